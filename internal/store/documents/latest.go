package documents

import (
	"context"
	"fmt"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

// Plain reports whether the filter uses only the number and the time of receipt, as Latest requires.
func (f Filter) Plain() bool {
	f.Number = ""
	return !f.sifts()
}

// Latest returns the given partners' documents that match a plain filter (see Filter.Plain), newest first. The last
// argument limits the number of results. If before is not zero, only documents older than the document with that ID are
// returned.
func (s Store) Latest(ctx context.Context, partners []string, f Filter, before uuid.UUID, most int) ([]Stored, error) {
	var q pgbulk.Search
	order := latestOf(&q, partners, f.Number)
	q.If(!f.ReceivedFrom.IsZero(), f.rangeColumn()+` >= ? and d.document_id >= ?`, f.ReceivedFrom, idAt(f.ReceivedFrom.Add(-idSlack)))
	q.If(!f.ReceivedTo.IsZero(), f.rangeColumn()+` < ?`, f.ReceivedTo)
	last, args := f.lastID()
	q.If(!f.ReceivedTo.IsZero(), `d.document_id <= `+last, args...)
	q.If(before != uuid.Nil, `d.document_id < ?`, before)
	sql := `select ` + listedColumns + ` from document d` + q.Where() + q.Bind(order+` limit ?`, most)
	list, err := pgbulk.Page(ctx, s.Pool, sql, q.Args, scanListed)
	if err != nil {
		return nil, fmt.Errorf("list the latest documents: %w", err)
	}
	return list, nil
}

// latestOf adds the partner and number conditions and returns the ORDER BY clause. Both are written so that exactly
// one index fits; for several partners that is an expression index from migration 00040.
func latestOf(q *pgbulk.Search, partners []string, number string) (order string) {
	if len(partners) == 1 {
		q.Is(`d.partner_id`, partners[0])
		if q.Is(`d.number`, number); number != "" {
			return ` order by uuid_send(d.document_id) desc` // few rows match, so sorting them is cheap; see listSQL
		}
		return ` order by d.document_id desc`
	}
	q.If(true, `array_position(?::text[], d.partner_id) is not null`, partners)
	q.Is(`d.number || ''`, number)
	q.If(number == "", `octet_length(d.partner_id) > 0`)
	return ` order by d.document_id desc nulls last`
}
