package documents

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// Refs names documents of any number of partners, which its methods read with a constant number of statements. Only
// Partner and ID need to be set.
type Refs []Ref

func refsOf(partner string, ids []uuid.UUID) Refs {
	refs := make(Refs, len(ids))
	for i, id := range ids {
		refs[i] = Ref{Partner: partner, ID: id}
	}
	return refs
}

// Arrays returns the partners and IDs as parallel arrays, for unnest.
func (refs Refs) Arrays() (partners []string, ids []uuid.UUID) {
	partners = make([]string, len(refs))
	ids = make([]uuid.UUID, len(refs))
	for i, r := range refs {
		partners[i], ids[i] = r.Partner, r.ID
	}
	return partners, ids
}

// Distinct returns the documents without repetitions, oldest first.
func (refs Refs) Distinct() Refs {
	sorted := slices.SortedFunc(slices.Values(refs), func(a, b Ref) int { return slices.Compare(a.ID[:], b.ID[:]) })
	return slices.CompactFunc(sorted, func(a, b Ref) bool { return a.ID == b.ID && a.Partner == b.Partner })
}

// Load returns part of each document that exists, oldest first.
func (refs Refs) Load(ctx context.Context, q Querier, part Part) ([]Stored, error) {
	return (*Recent)(nil).Load(ctx, q, refs, part)
}

// EachLine passes the lines of the documents to visit, in order, without holding them all in memory.
func (refs Refs) EachLine(ctx context.Context, q Querier, visit func(document uuid.UUID, l *model.Line)) error {
	if err := scanLines(ctx, q, refs.selection(), 0, math.MaxInt32, visit); err != nil {
		return fmt.Errorf("read the lines of documents: %w", err)
	}
	return nil
}

// selection holds the parameters $1 and $2 of a query that forEachSelected returns. They are parallel.
type selection struct {
	partners []string
	ids      []uuid.UUID

	cached map[uuid.UUID]recentEntry // those whose detail and lines load need not read
}

func (refs Refs) selection() selection {
	partners, ids := refs.Distinct().Arrays()
	return selection{partners: partners, ids: ids}
}

func selectOne(partner string, id uuid.UUID) selection {
	return selection{partners: []string{partner}, ids: []uuid.UUID{id}}
}

// isSelected is the condition for the rows of the current document in forEachSelected.
const isSelected = `partner_id = wanted.partner and document_id = wanted.id`

// forEachSelected returns a query that runs sql once for each document of a selection, in order. The WITH query hides the
// table of the same name, so that its primary key is used whatever the statistics say. The subqueries hide the length of
// the arrays, so that one plan suits every call. Run it with pgrows.Generic.
func forEachSelected(sql string) string {
	return `select found.* from unnest((select $1::text[]), (select $2::uuid[])) as wanted (partner, id) cross join lateral (
		with document as not materialized (
			select * from document where partner_id = wanted.partner and ` + pgrows.Seek("document_id", "wanted.id") + `) ` +
		sql + ` offset 0) as found`
}
