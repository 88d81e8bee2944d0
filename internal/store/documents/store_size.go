package documents

import (
	"context"
	"fmt"
	"reflect"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// Size estimates the memory that stored documents take while they are read and encoded. All sizes are bytes.
type Size struct {
	Detail, Segments int64
	Rows             int64 // all lines and packages
	LargestRow       int64
}

// Whole returns the memory for the complete documents.
func (s Size) Whole() int64 { return s.Detail + s.Segments + s.Rows }

// OfRows returns the most memory that n lines or packages can take.
func (s Size) OfRows(n int) int64 { return min(s.Rows, int64(n)*s.LargestRow) }

// Memory per byte of stored JSON. Detail is decoded into structs that are mostly empty; segments stay text.
const detailFactor, segmentsFactor = 12, 3

// jsonSize is SQL for the uncompressed size of a jsonb column.
func jsonSize(column string) string {
	return `case when pg_column_compression(` + column + `) is null then pg_column_size(` + column + `)
  else octet_length(` + column + `::text) end::bigint`
}

// Measure returns the size of the given documents together, without reading them. Their lines and packages are
// measured only if rows is true.
func (s Store) Measure(ctx context.Context, partner string, ids []uuid.UUID, rows bool) (total Size, err error) {
	sizes, err := refsOf(partner, ids).measure(ctx, s.Pool, rows)
	for _, size := range sizes {
		total.Detail += size.Detail
		total.Segments += size.Segments
		total.Rows += size.Rows
		total.LargestRow = max(total.LargestRow, size.LargestRow)
	}
	return total, err
}

// Measure is like [Store.Measure] with rows, for each document by itself.
func (refs Refs) Measure(ctx context.Context, q Querier) (map[uuid.UUID]Size, error) {
	return refs.measure(ctx, q, true)
}

// MeasureFirst returns the sizes of a batch of documents from the first, in order. The batch is limited like those of
// [Store.Each], because measuring costs in proportion to the size, and is empty only if refs is. rows is as in
// [Store.Measure]. A document that does not exist has the zero Size.
func (refs Refs) MeasureFirst(ctx context.Context, q Querier, rows bool) ([]Size, error) {
	n, err := refs[:min(len(refs), eachDocuments)].countWithin(ctx, q, weightSQL, eachWeight)
	if err != nil {
		return nil, err
	}
	byID, err := refs[:n].measure(ctx, q, rows)
	if err != nil {
		return nil, err
	}
	sizes := make([]Size, n)
	for i := range sizes {
		sizes[i] = byID[refs[i].ID]
	}
	return sizes, nil
}

func (refs Refs) measure(ctx context.Context, q Querier, rows bool) (map[uuid.UUID]Size, error) {
	sizes := make(map[uuid.UUID]Size, len(refs))
	if len(refs) == 0 {
		return sizes, nil
	}
	selected := refs.selection()
	var id uuid.UUID
	var size Size
	err := pgrows.Each(ctx, pgrows.Generic(q), []any{&id, &size.Detail, &size.Segments, &size.Rows, &size.LargestRow}, func() {
		size.Detail *= detailFactor
		size.Segments *= segmentsFactor
		sizes[id] = size
	}, forEachSelected(measureSQL()), selected.partners, selected.ids, rows, lineSize, packageSize)
	if err != nil {
		return nil, fmt.Errorf("measure documents: %w", err)
	}
	return sizes, nil
}

var (
	lineSize    = int64(reflect.TypeFor[model.Line]().Size())
	packageSize = int64(reflect.TypeFor[model.Package]().Size())
)

// measureSQL returns the query for the size of a selected document. $3 says whether to measure its rows, $4 is lineSize and $5 is
// packageSize.
func measureSQL() string {
	const these = ` where ` + isSelected
	// A row takes its struct and its values, and its detail takes another struct and several times its JSON.
	rest := `coalesce(600 + 6 * ` + jsonSize("rest") + `, 0)`
	return `select wanted.id, d.detail, d.segments, r.total, r.largest
from (
  select coalesce(sum(` + jsonSize("detail") + `), 0)::bigint as detail,
    coalesce(sum(` + jsonSize("segments") + `), 0)::bigint as segments
  from document` + these + `
) d, (
  select coalesce(sum(size), 0)::bigint as total, coalesce(max(size), 0) as largest
  from (
    select $4::bigint + pg_column_size(l.*) + coalesce(octet_length(description), 0) + ` + rest + ` as size
    from document_line l` + these + ` and $3
    union all
    select $5::bigint + pg_column_size(p.*) + coalesce(octet_length(marks), 0) + ` + rest + `
    from document_package p` + these + ` and $3
  ) sizes
) r`
}

// HeadersThatFit returns how many of the documents, from the first, LoadHeaders can read into about limit bytes of
// memory. It is at least 1 unless refs is empty.
func (refs Refs) HeadersThatFit(ctx context.Context, q Querier, limit int64) (int, error) {
	return refs.countWithin(ctx, q, jsonSize("detail"), limit/detailFactor)
}

// countWithin returns how many documents, from the first, have a total size of at most limit. The first always counts. size
// is SQL for a row of the table document.
func (refs Refs) countWithin(ctx context.Context, q Querier, size string, limit int64) (int, error) {
	partners, ids := refs.Arrays()
	n, err := pgrows.One(ctx, pgrows.Generic(q), pgx.RowTo[int], `
		select count(*) from (
			select k.place, sum(coalesce(d.size, 0)) over (order by k.place) as total
			from unnest((select $1::text[]), (select $2::uuid[])) with ordinality as k (partner, id, place) left join lateral (
				select `+size+` as size from document
				where partner_id = k.partner and `+pgrows.Seek("document_id", "k.id")+`) as d on true
		) as sizes where place = 1 or total <= $3`, partners, ids, limit)
	if err != nil {
		return 0, fmt.Errorf("measure documents: %w", err)
	}
	return n, nil
}
