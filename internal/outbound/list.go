package outbound

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// Get returns a message, or ErrNotFound.
func (s *Store) Get(ctx context.Context, id uuid.UUID) (*Message, error) {
	return load(ctx, s.Pool, `m.outbound_id = $1`, id)
}

// Filter selects the results of List. Empty fields match everything.
type Filter struct {
	Partner          string
	AnyOf            []Selection // if not nil, a message must be in one of these
	Status           Status
	NeedsAttention   bool
	Number           string    // of any document, ignoring case, punctuation and leading zeros
	Key              string    // idempotency key; requires Partner
	ControlReference string    // of the interchange or an X12 group; requires Partner
	Before           uuid.UUID // cursor: return only older messages
	Limit            int

	OldestFirst  bool
	After, Until uuid.UUID // return only messages newer than After, and not newer than Until
}

// Selection selects the messages to some partners or, if Number is not empty, those of them that have such a document.
type Selection struct {
	Partners []string
	Number   string      // compared like Filter.Number
	Also     []uuid.UUID // further messages, such as the result of Find
}

// List returns the matching messages, newest first unless f.OldestFirst is set.
func (s *Store) List(ctx context.Context, f Filter) ([]*Message, error) {
	var q pgbulk.Search
	q.Is(`m.partner_id`, f.Partner)
	q.Is(`m.status`, string(f.Status))
	if f.Key != "" {
		q.If(true, `m.outbound_id = any(array(select outbound_id from `+submissionKeys+` as k where partner_id = ? and idempotency_key in (?, ?)))`,
			f.Partner, f.Key, f.Key+secondUse)
	}
	q.If(f.NeedsAttention, `m.needs_attention`)
	if f.Number != "" {
		forms := docnumber.IndexForms(f.Number)
		q.If(true, `m.outbound_id = any(array(select outbound_id from outbound_document where number_form = any(?) or other_form = any(?)))`, forms, forms)
	}
	if f.AnyOf != nil {
		q.If(true, `m.outbound_id = any(array(`+f.matching(&q)+`))`)
	}
	if f.ControlReference != "" {
		q.If(true, `m.outbound_id = any(array(select outbound_id from outbound_reference where partner_id = ? and reference = ?))`,
			f.Partner, normalReference(f.ControlReference))
	}
	if f.Before != uuid.Nil {
		q.If(true, `m.outbound_id < ?`, f.Before)
	}
	if f.After != uuid.Nil {
		q.If(true, `m.outbound_id > ?`, f.After)
	}
	if f.Until != uuid.Nil {
		q.If(true, `m.outbound_id <= ?`, f.Until)
	}
	order := ` order by m.outbound_id desc`
	if f.OldestFirst {
		order = ` order by m.outbound_id`
	}
	sql := `select ` + messageColumns + ` from outbound_message m` + q.Where() + q.Bind(order+` limit ?`, f.Limit)
	list, err := pgbulk.Page(ctx, s.Pool, sql, q.Args, scanMessage)
	if err != nil {
		return nil, fmt.Errorf("list outbound messages: %w", err)
	}
	return list, nil
}

// matching returns a query for the IDs of the messages that are in one of f.AnyOf. For a whole partner, it returns
// those of the requested page.
func (f Filter) matching(q *pgbulk.Search) string {
	var branches []string
	for _, m := range f.AnyOf {
		if len(m.Also) > 0 {
			branches = append(branches, q.Bind(`select unnest(?::uuid[])`, m.Also))
		}
		if m.Number != "" {
			forms := docnumber.IndexForms(m.Number)
			branches = append(branches, q.Bind(`select outbound_id from outbound_document
				where (number_form = any(?) or other_form = any(?)) and array_position(?::text[], partner_id) is not null`, forms, forms, m.Partners))
			continue
		}
		limit := &f.Limit
		if f.OldestFirst || f.Status != "" || f.NeedsAttention || f.Number+f.Key+f.ControlReference != "" {
			limit = nil // the other conditions may reject any number of messages
		}
		branches = append(branches, q.Bind(`select x.outbound_id from unnest(?::text[]) as p (id), lateral (
			select outbound_id from outbound_message where partner_id = p.id and outbound_id < ? order by outbound_id desc limit ?) as x`,
			m.Partners, cmp.Or(f.Before, uuid.Max), limit))
	}
	return strings.Join(branches, ` union all `)
}

// AddAmounts sets the type code of each message's first document, and the amount of messages that have one document.
func (s *Store) AddAmounts(ctx context.Context, list []*Message) error {
	var partners []string
	var ids []uuid.UUID
	for _, m := range list {
		partners, ids = append(partners, m.Partner), append(ids, m.ID)
	}
	type first struct {
		Position int
		Header   model.Document
	}
	firsts, err := pgrows.All(ctx, s.Pool, pgx.RowToStructByPos[first], `
		select k.n, d.header from unnest($1::text[], $2::uuid[]) with ordinality as k (partner, id, n), lateral (
			select header from outbound_document where partner_id = k.partner and outbound_id = k.id order by seq limit 1) as d`, partners, ids)
	if err != nil {
		return fmt.Errorf("read the amounts of outbound messages: %w", err)
	}
	for _, d := range firsts {
		m := list[d.Position-1]
		if m.TypeCode = d.Header.TypeCode; m.DocumentCount != 1 {
			continue
		}
		m.Amount, m.Currency = AmountOf(&d.Header), d.Header.Currency
	}
	return nil
}

// AmountOf returns the amount due or else the total including tax. For a document that requests no payment, such as an
// order, it falls back to the total excluding tax and then to the line total. It is invalid if d states none of them.
func AmountOf(d *model.Document) model.Number {
	totals := []model.Number{d.Totals.Payable, d.Totals.TaxInclusive}
	if !msgtype.ClassOf(d.Class).Payable {
		totals = append(totals, d.Totals.TaxExclusive, d.Totals.Lines)
	}
	for _, total := range totals {
		if total.Valid() {
			return total
		}
	}
	return model.Number{}
}

// Documents returns up to limit documents of m, starting at the given index. They have no lines; submit.Service.Read
// maps whole documents.
func (s *Store) Documents(ctx context.Context, m *Message, from, limit int) ([]Document, error) {
	list, err := pgrows.All(ctx, s.Pool, pgx.RowToStructByPos[Document], `
		select seq, group_index, message_reference, acceptance, content_sha256, header from outbound_document
		where partner_id = $1 and outbound_id = $2 and seq >= $3 order by seq limit $4`, m.Partner, m.ID, from, limit)
	if err != nil {
		return nil, fmt.Errorf("read the documents of outbound message %s: %w", m.ID, err)
	}
	return list, nil
}

// Backlog counts the messages in one status that are being sent or need attention.
type Backlog struct {
	Status         Status
	NeedsAttention bool
	Count          int
	Oldest         time.Duration // since the oldest was submitted
}

// Backlog counts the messages that are being sent or need attention.
func (s *Store) Backlog(ctx context.Context) ([]Backlog, error) {
	const count = `select status, needs_attention, count(*), now() - min(created_at) from outbound_message where `
	list, err := pgrows.All(ctx, s.Pool, pgx.RowToStructByPos[Backlog], count+`needs_attention group by 1, 2
		union all `+count+`status in ('queued', 'unknown') and (progress->'sending')::bool and not needs_attention group by 1, 2`)
	if err != nil {
		return nil, fmt.Errorf("count outbound messages: %w", err)
	}
	return list, nil
}
