package outbound

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
)

// Document is one business document of a message, reduced to what identifies it.
type Document struct {
	Index      int            `json:"index"`             // position in the message, from 0
	Group      int            `json:"group"`             // index into Description.Groups, or -1
	Reference  string         `json:"message_reference"` // UNH 0062 or ST02
	Acceptance string         `json:"acceptance,omitempty"`
	Content    []byte         `json:"content_sha256"`
	Header     model.Document `json:"header"` // without lines and packages
}

// DocumentOf returns the record of d, which is message i of ic.
func DocumentOf(ic *edi.Interchange, i int, d *model.Document) Document {
	content := d.GuardContent()
	header := *d
	header.Lines, header.Packages, header.Segments = nil, nil, nil
	header.Detail = model.Detail{Parties: d.Detail.Parties, References: d.Detail.References, Dates: d.Detail.Dates}
	return Document{Index: i, Group: int(ic.Messages[i].Group), Reference: normalReference(ic.Messages[i].Reference),
		Content: content[:], Header: header}
}

// forms returns the values under which earlier versions of d are found. A document without a number is found by its
// content.
func (d *Document) forms() (form string, other *string) {
	if d.Header.Number == "" {
		return "#" + hex.EncodeToString(d.Content), nil
	}
	list := docnumber.IndexForms(d.Header.Number)
	if len(list) > 1 {
		other = &list[1]
	}
	return list[0], other
}

// maxCandidates bounds the earlier documents that one document is compared with. If there are more, it is held.
const maxCandidates = 100

// correction collects the documents of an earlier message that a submission repeats, and that seem not to have been
// processed.
type correction struct {
	partner string
	indexes []int
	hold    Hold // applies if one of them may have been processed after all
}

// storeDocuments records the documents of m, and sets m.Hold if one of them may have been submitted before. Rejected
// messages that m corrects are marked as replaced, so that nobody sends them again.
func (s *Store) storeDocuments(ctx context.Context, tx querier, m *Message, all func(func([]Document) error) error) error {
	corrected := map[uuid.UUID]*correction{}
	err := all(func(list []Document) error {
		b := &pgx.Batch{}
		if err := queueDocuments(b, m, list); err != nil {
			return err
		}
		if m.Hold == nil {
			queueCandidates(b, m, s.sharingRecipients(m.Partner), list, func(d *Document, c *candidate) {
				if s.addressesAnother(c.Partner, c.Recipient, m.Partner) || s.addressesAnother(m.Partner, m.Recipient, c.Partner) {
					return
				}
				hold := Hold{Earlier: c.Message, Number: d.Header.Number, Reasons: c.repeatedBy(d)}
				switch {
				case hold.Reasons == nil:
				case !c.rejected():
					m.Hold = &hold
				case corrected[c.Message] == nil:
					corrected[c.Message] = &correction{c.Partner, []int{c.Index}, hold}
				default:
					corrected[c.Message].indexes = append(corrected[c.Message].indexes, c.Index)
				}
			})
		}
		if err := tx.SendBatch(ctx, b).Close(); err != nil {
			return fmt.Errorf("record the submitted documents: %w", err)
		}
		return nil
	})
	if err != nil {
		return err
	}
	m.corrects = len(corrected) > 0
	for _, id := range slices.SortedFunc(maps.Keys(corrected), func(a, b uuid.UUID) int { return bytes.Compare(a[:], b[:]) }) {
		if err := s.correct(ctx, tx, m, id, corrected[id]); err != nil {
			return err
		}
	}
	hold, err := s.forgottenHold(ctx, tx, m)
	if hold != nil {
		m.hold(*hold)
	}
	return err
}

// correct marks an earlier message as replaced by m. It locks that message and applies its latest evidence first, and
// holds m instead if the documents no longer count as rejected.
func (s *Store) correct(ctx context.Context, tx querier, m *Message, id uuid.UUID, c *correction) error {
	old, err := s.change(ctx, tx, c.partner, id, func(old *Message, b *pgx.Batch) error { return s.applyAnswers(ctx, tx, old, b) })
	if err != nil {
		return err
	}
	rejected := old.void()
	if !rejected {
		if err := tx.QueryRow(ctx, `
			select bool_and(acceptance = 'rejected') from outbound_document where partner_id = $1 and outbound_id = $2 and seq = any($3)`,
			c.partner, id, c.indexes).Scan(&rejected); err != nil {
			return fmt.Errorf("read the documents of outbound message %s: %w", id, err)
		}
	}
	if !rejected {
		m.Hold = cmp.Or(m.Hold, &c.hold)
	} else if old.Status == Rejected && old.ReplacedBy == nil {
		_, err = s.change(ctx, tx, c.partner, id, func(old *Message, _ *pgx.Batch) error {
			old.ReplacedBy, old.task.PartlyReplaced = &m.ID, old.Submissions > 1
			return nil
		})
	}
	return err
}

func queueDocuments(b *pgx.Batch, m *Message, list []Document) error {
	var seq, group []int
	var reference, form, header []string
	var other []*string
	var content [][]byte
	for i := range list {
		d := &list[i]
		text, err := json.Marshal(&d.Header)
		if err != nil {
			return fmt.Errorf("encode document %s: %w", d.Header.Number, err)
		}
		first, second := d.forms()
		seq, group, reference = append(seq, d.Index), append(group, d.Group), append(reference, d.Reference)
		form, other, content, header = append(form, first), append(other, second), append(content, d.Content), append(header, string(text))
	}
	b.Queue(`
		insert into outbound_document (partner_id, outbound_id, seq, group_index, message_reference, number_form, other_form,
			content_sha256, header)
		select $1, $2, unnest($3::int4[]), unnest($4::int4[]), unnest($5::text[]), unnest($6::text[]), unnest($7::text[]),
			unnest($8::bytea[]), unnest($9::text[])::jsonb`, m.Partner, m.ID, seq, group, reference, form, other, content, header)
	return nil
}

// candidate is an earlier document with a similar number.
type candidate struct {
	Partner    string
	Recipient  edi.Party // in the envelope of its message
	Message    uuid.UUID
	Index      int
	Transport  Status // of its message; empty if that is the message being submitted
	Acceptance string
	Content    []byte
	Header     model.Document
	Rank       int // among the candidates under one form, from 1
}

// rejected reports whether the partner has certainly not processed the document, and will not.
func (c *candidate) rejected() bool {
	return c.Transport == Cancelled || c.Transport == Rejected || c.Acceptance == edi.Rejected.String()
}

func (c *candidate) where() string {
	if c.Transport == "" {
		return "occurs earlier in this submission."
	}
	return "was submitted before."
}

// repeatedBy returns the reasons why d may repeat c, or nil if it does not. It uses the identity rule of received
// documents. A marked replacement or cancellation is no repeat, unless it was itself submitted before.
func (c *candidate) repeatedBy(d *Document) []string {
	if c.Rank >= maxCandidates {
		return []string{fmt.Sprintf("At least %d earlier documents have a similar number.", maxCandidates)}
	}
	if bytes.Equal(c.Content, d.Content) {
		return []string{"The same document " + c.where()}
	}
	later := identity.Summarise(&d.Header)
	result := identity.CompareHeaders(identity.Summarise(&c.Header), later, identity.OwnPartner)
	if result.Verdict == identity.Different || later.Corrects() && c.Header.Revision() != later.Revision {
		return nil
	}
	reasons := []string{fmt.Sprintf("A document with the number %q %s", c.Header.Number, c.where())}
	for _, r := range result.Reasons {
		if r.Code != "same-number" {
			reasons = append(reasons, r.Text)
		}
	}
	return reasons
}

// queueCandidates queues the search for the earlier documents of the given partners, including those before each in m.
// The form of the condition on the partner keeps the planner from reading all its documents by the primary key.
func queueCandidates(b *pgx.Batch, m *Message, partners []string, list []Document, found func(*Document, *candidate)) {
	var index, seq []int
	var forms []string
	for i := range list {
		first, second := list[i].forms()
		index, seq, forms = append(index, i), append(seq, list[i].Index), append(forms, first)
		if second != nil {
			index, seq, forms = append(index, i), append(seq, list[i].Index), append(forms, *second)
		}
	}
	const earlier = `select partner_id, outbound_id, seq, acceptance, content_sha256, header from outbound_document
		where partner_id || '' = any($1) and (outbound_id <> $2 or seq < n.seq) and (header->'test')::bool = $7 and `
	b.Queue(`
		select n.index, e.partner_id, coalesce(m.recipient, '{}'), e.outbound_id, e.seq, coalesce(m.transport, ''),
			e.acceptance, e.content_sha256, e.header, e.rank
		from unnest($3::int4[], $4::int4[], $5::text[]) as n (index, seq, form)
			cross join lateral (
				select *, row_number() over () as rank
				from (`+earlier+`number_form = n.form union all `+earlier+`other_form = n.form limit $6) as found) as e
			left join lateral (
				select progress->>'transport_status' as transport, description->'recipient' as recipient from outbound_message
				where partner_id = e.partner_id and outbound_id = e.outbound_id limit 1) as m on true`,
		partners, m.ID, index, seq, forms, maxCandidates, list[0].Header.Test,
	).Query(func(rows pgx.Rows) error {
		for m.Hold == nil && rows.Next() {
			var i int
			var c candidate
			if err := rows.Scan(&i, &c.Partner, &c.Recipient, &c.Message, &c.Index, &c.Transport, &c.Acceptance,
				&c.Content, &c.Header, &c.Rank); err != nil {
				return err
			}
			found(&list[i], &c)
		}
		return nil
	})
}
