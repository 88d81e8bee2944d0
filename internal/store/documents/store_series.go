package documents

import (
	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
)

// Series identifies a partner's documents with one class and number.
type Series struct {
	Partner, Class, Number string
	TypeCode               string // only of generic documents
	Test                   bool
}

// SeriesTail is a document that may be the last of its series.
type SeriesTail struct {
	Series
	Document uuid.UUID
}

// QueueLastInSeries queues a lookup that calls last with the index of each document that is still stored, and after which
// none was posted in its series.
func QueueLastInSeries(b *pgx.Batch, tails []SeriesTail, last func(i int)) {
	n := len(tails)
	partners, classes, types, numbers := make([]string, n), make([]string, n), make([]string, n), make([]string, n)
	tests, ids := make([]bool, n), make([]uuid.UUID, n)
	for i, t := range tails {
		partners[i], classes[i], types[i], numbers[i], tests[i], ids[i] = t.Partner, t.Class, t.TypeCode, t.Number, t.Test, t.Document
	}
	// Both searches are ranges of the index document_any_number. Earlier releases stored X12 documents without their number;
	// those belong to the series if the number occurs in their opening segments.
	const later = `d.document_id > k.id and d.partner_id || '' = k.partner and d.class = k.class and d.test = k.test
		and k.type in ('', d.type_code)`
	b.Queue(`
		select k.place::int
		from unnest($1::text[], $2::text[], $3::text[], $4::bool[], $5::uuid[], $6::text[])
			with ordinality as k (partner, type, number, test, id, class, place)
		cross join lateral (select from document where partner_id = k.partner and document_id = k.id offset 0) tail
		where not exists (select from document d where d.number || '' = k.number collate "C" and `+later+` offset 0)
			and (k.number = '' or not exists (
				select from document d where d.number || '' = '' and `+later+`
					and strpos(concat(d.segments -> 1, d.segments -> 2, d.segments -> 3), btrim(to_jsonb(k.number)::text, '"')) > 0
				offset 0))`,
		partners, types, numbers, tests, ids, classes,
	).Query(func(rows pgx.Rows) error {
		var place int
		_, err := pgx.ForEachRow(rows, []any{&place}, func() error {
			last(place - 1)
			return nil
		})
		return err
	})
}
