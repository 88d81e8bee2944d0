package outbound

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// Matched is an answer as it applies to one outbound message.
type Matched struct {
	ID     uuid.UUID
	Answer Answer
}

// Match returns, for each answer, the partner's outbound messages that it refers to.
func Match(ctx context.Context, pool *pgxpool.Pool, partner string, answers []*Answer) ([][]Matched, error) {
	return MatchAddressed(ctx, pool, partner, answers, func(edi.Party) bool { return true })
}

// MatchAddressed is like Match, but considers only the messages whose recipient the answers may come from. A hub's
// messages have many recipients, and none of them may answer for another.
func MatchAddressed(ctx context.Context, pool *pgxpool.Pool, partner string, answers []*Answer, mayAnswer func(recipient edi.Party) bool,
) ([][]Matched, error) {
	var references, forms []string
	for _, a := range answers {
		references = append(references, a.reference)
		for _, n := range a.numbers {
			forms = append(forms, docnumber.IndexForms(n.number)...)
		}
	}
	messages, err := withReference(ctx, pool, partner, references)
	if err != nil {
		return nil, err
	}
	byReference := map[string][]*Message{}
	for _, m := range slices.DeleteFunc(messages, func(m *Message) bool { return !mayAnswer(m.Recipient) }) {
		for _, reference := range m.references() {
			byReference[reference] = append(byReference[reference], m)
		}
	}
	byForm, err := withNumber(ctx, pool, partner, forms)
	if err != nil {
		return nil, err
	}
	for form, list := range byForm {
		byForm[form] = slices.DeleteFunc(list, func(d *numbered) bool { return !mayAnswer(d.Recipient) })
	}
	matches := make([][]Matched, len(answers))
	for i, a := range answers {
		matches[i] = a.matchEither(a.matchNumbers(byForm), a.matchReference(byReference[a.reference]))
	}
	return matches, nil
}

// prefer returns the elements that satisfy good, or all if none does.
func prefer[T any](list []T, good func(T) bool) []T {
	if !slices.ContainsFunc(list, good) {
		return list
	}
	return slices.DeleteFunc(slices.Clone(list), func(x T) bool { return !good(x) })
}

// matchReference selects the message whose control number a names.
func (a *Answer) matchReference(candidates []*Message) []Matched {
	list := slices.DeleteFunc(slices.Clone(candidates), func(m *Message) bool { return !a.refersTo(m) })
	list = prefer(list, func(m *Message) bool { return m.Test == a.test })
	// A partner may answer from another of its addresses, so that address decides only between several messages.
	exact := slices.IndexFunc(list, func(m *Message) bool { return strings.EqualFold(m.Recipient.ID, a.recipient.ID) })
	if exact < 0 && len(list) != 1 {
		return nil
	}
	m := list[max(exact, 0)]
	answer := *a
	answer.TestMismatch = m.Test != a.test
	// The document number matched nothing, or the answer does not say which documents of the message it means.
	if a.fromApplication() && (len(a.numbers) > 0 || a.Verdicts[0].Level == edi.LevelDocument.String() && a.Verdicts[0].Message == "") {
		v := a.Verdicts[0].weakened()
		if v.Message == "" {
			v.Level = edi.LevelGroup.String()
		}
		answer.Verdicts = []Verdict{v}
	}
	return []Matched{{m.ID, answer}}
}

func (a *Answer) refersTo(m *Message) bool {
	switch {
	case m.Status == Cancelled, m.Syntax != a.syntax(), m.Syntax == edi.SyntaxXML, !strings.EqualFold(m.Sender.ID, a.sender.ID):
		return false
	case m.Syntax != syntaxX12, a.Kind == "TA1":
		return normalReference(m.ControlReference) == a.reference
	}
	return m.groupIndex(a.functionalID, a.reference) >= 0
}

// weakened returns v for a document that it may not be about. It then neither accepts nor rejects.
func (v Verdict) weakened() Verdict {
	switch v.Acceptance {
	case edi.Accepted.String(), edi.AcceptedWithErrors.String(), edi.AcceptanceReceived.String():
		v.Acceptance = edi.AcceptanceReceived.String()
	default:
		v.Acceptance, v.Cause = edi.AcceptanceUnknown.String(), ""
	}
	return v
}

// numbered is a document that may have reached the partner.
type numbered struct {
	Void       bool // its transfer was rejected or has failed, so only an acceptance is taken to be about it
	Message    uuid.UUID
	Index      int
	Forms      []string
	Class      string
	Number     string
	Acceptance string
	Test       bool
	Queued     bool
	Groups     []Group
	Forgotten  bool // a submission that a restore has removed may have had the same number
	TypeCode   string
	Issued     string // CCYYMMDD, or empty
	Created    time.Time
	Sent       time.Time // the present time, if no transfer is known
	Recipient  edi.Party
	Order      string // the number of the order that it refers to
}

// describes reports whether the type and date in n, as far as a states them, are those of d. An 824 or APERAK may give the
// date of the transmission instead, in any time zone.
func (a *Answer) describes(n documentNumber, d *numbered) bool {
	const layout = "20060102"
	switch side := sideOfType(d.TypeCode); {
	case n.side != "" && side != "" && n.side != side:
		return false
	case n.date == "", d.Issued == "", n.date == d.Issued:
		return true
	}
	first, last := min(d.Issued, d.Created.AddDate(0, 0, -1).Format(layout)), d.Sent.AddDate(0, 0, 1).Format(layout)
	return a.Kind != KindInvoiceResponse && first <= n.date && n.date <= last
}

// withNumber returns the documents that have one of the number forms, oldest first, by form.
func withNumber(ctx context.Context, q querier, partner string, forms []string) (map[string][]*numbered, error) {
	if len(forms) == 0 {
		return nil, nil
	}
	list, err := pgrows.All(ctx, q, pgx.RowToAddrOfStructByPos[numbered], `
		select m.progress->>'transport_status' in ('failed', 'rejected'),
			d.outbound_id, d.seq, array_remove(array[d.number_form, d.other_form], null), d.header->>'class',
			coalesce(d.header->>'number', ''), d.acceptance, (m.description->'test')::bool, m.status = 'queued', m.description->'groups',
			m.progress->'task' ? 'warned', coalesce(d.header->>'type_code', ''), replace(coalesce(d.header->>'issue_date', ''), '-', ''),
			m.created_at, coalesce((m.progress->>'sent_at')::timestamptz, now()), m.description->'recipient',
			coalesce(d.header->>'order_reference', '')
		from outbound_document d cross join lateral (
			select status, description, progress, created_at from outbound_message
			where partner_id = $1 and outbound_id = d.outbound_id limit 1) as m
		where d.partner_id || '' = $1 and (d.number_form = any($2) or d.other_form = any($2))
			and m.progress->>'transport_status' not in ('held', 'cancelled')
		order by d.outbound_id, d.seq`, partner, forms)
	if err != nil {
		return nil, fmt.Errorf("look up document numbers: %w", err)
	}
	byForm := map[string][]*numbered{}
	for _, d := range list {
		for _, form := range d.Forms {
			byForm[form] = append(byForm[form], d)
		}
	}
	return byForm, nil
}

// matchNumbers applies the verdict of an application response to the documents whose numbers it names.
func (a *Answer) matchNumbers(byForm map[string][]*numbered) (matches []Matched) {
	for _, n := range a.numbers {
		var list []*numbered
		for _, form := range docnumber.IndexForms(n.number) {
			for _, d := range byForm[form] {
				if (n.class == "" || n.class == d.Class) && !slices.Contains(list, d) {
					list = append(list, d)
				}
			}
		}
		described := func(d *numbered) bool { return a.describes(n, d) }
		list = prefer(list, described)
		anotherLeft := slices.ContainsFunc(list, func(d *numbered) bool { return !d.Void && !d.Queued && d.Test == a.test })
		if anotherLeft || !a.ruling(&a.Verdicts[0]).accepts() {
			list = slices.DeleteFunc(list, func(d *numbered) bool { return d.Void })
		}
		list = prefer(list, func(d *numbered) bool { return d.Test == a.test })
		list = prefer(list, func(d *numbered) bool { return strings.EqualFold(d.Number, n.number) })
		list = prefer(list, func(d *numbered) bool { return a.Kind == "824" && findGroup(d.Groups, "", a.reference) >= 0 })

		// If a document was sent again after a rejection, a further rejection may be about either. An acceptance is
		// about the new one, provided that it has left.
		v, open := a.Verdicts[0], prefer(list, func(d *numbered) bool { return d.Acceptance != edi.Rejected.String() })
		accepts := a.ruling(&v).accepts()
		switch {
		case !slices.ContainsFunc(list, described): // it means a document that is not on record, or misquotes this one
			v, list = v.weakened(), open
		case !accepts && len(list) == 1 && list[0].Forgotten:
			v = v.weakened()
		case len(list) <= 1:
		case accepts && len(open) == 1 && open[0].Queued:
		case accepts && len(open) == 1:
			list = open
		case !accepts && open[0].Acceptance == edi.Rejected.String(): // all are rejected already
			list = list[len(list)-1:]
		default:
			v, list = v.weakened(), open
		}
		for _, d := range list {
			i := slices.IndexFunc(matches, func(m Matched) bool { return m.ID == d.Message })
			if i < 0 {
				i, matches = len(matches), append(matches, Matched{d.Message, Answer{Kind: a.Kind, TestMismatch: d.Test != a.test}})
			}
			v.Document = &d.Index
			matches[i].Answer.Verdicts = append(matches[i].Answer.Verdicts, v)
		}
	}
	return matches
}
