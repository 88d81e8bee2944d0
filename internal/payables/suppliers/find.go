package suppliers

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// Query asks for the party that an invoice names in an organisation's register.
type Query struct {
	Organisation string
	Party        identity.Claim
	From         Sender
}

// The kinds of term by which an entry is found.
const (
	termIdentifier = "i"
	termNumber     = "v"
	termName       = "n"
	termPartner    = "p"
)

// Terms returns the values by which the query finds entries. A new or changed entry can become its result only if
// [TermsChangedSince] returns one of them.
func (q Query) Terms() []string {
	terms := []string{termName + identity.NormalName(q.Party.Name)}
	for _, key := range searchKeys(slices.Concat(q.Party.Identifiers, q.From.Identifiers)) {
		terms = append(terms, termIdentifier+key)
	}
	for _, number := range q.Party.VendorNumbers {
		terms = append(terms, termNumber+VendorKey(number), termIdentifier+VendorAlias(number)) // see indexKeys
	}
	if q.Party.Empty() {
		terms = append(terms, termPartner+q.From.Partner)
	}
	slices.Sort(terms)
	return slices.Compact(terms)
}

// FindAll looks for the party of each query in its register; see [Identify]. It uses one statement, which looks up each
// distinct term once.
func FindAll(ctx context.Context, q pgrows.Querier, queries []Query) ([]Match, error) {
	var organisations, terms []string
	positions := map[[2]string]int{}
	asked := make([][]int, len(queries))
	for i, query := range queries {
		// The empty term finds an arbitrary entry, so that no entry means no register.
		for _, term := range append(query.Terms(), "") {
			key := [2]string{query.Organisation, term}
			if positions[key] == 0 {
				organisations = append(organisations, query.Organisation)
				terms = append(terms, term)
				positions[key] = len(terms)
			}
			asked[i] = append(asked[i], positions[key])
		}
	}
	type candidate struct {
		Supplier
		position, rank int
	}
	scanCandidate := func(row pgx.CollectableRow) (c candidate, err error) {
		c.Supplier, err = scanWith(row, &c.position, &c.rank)
		return c, err
	}
	// The array lookups test the organisation afterwards; otherwise the planner may read its whole register.
	rows, err := pgrows.All(ctx, q, scanCandidate, `
		select `+supplierColumns+`, k.position, dense_rank() over (order by vendor_number)
		from (
			select organisation, left(term, 1) as kind, substr(term, 2) as value, position
			from unnest($1::text[], $2::text[]) with ordinality as t (organisation, term, position) offset 0) as k
		cross join lateral (
			select * from supplier
			where kind = '`+termIdentifier+`' and search_keys && array[value] and organisation_id || '' = organisation
			union all
			(select * from supplier where kind = '`+termNumber+`' and organisation_id = organisation
				and `+pgrows.Seek("vendor_key", "value")+`)
			union all
			(select * from supplier where kind = '`+termName+`' and organisation_id = organisation
				and cardinality(partners) > 0 and `+pgrows.Seek("name_key", "value")+`)
			union all
			(select * from supplier
			where kind = '`+termPartner+`' and partners @> array[value] and organisation_id || '' = organisation limit 2)
			union all
			(select * from supplier where kind = '' and organisation_id = organisation order by vendor_key limit 1)
			offset 0) as s`, organisations, terms)
	if err != nil {
		return nil, fmt.Errorf("find the supplier: %w", err)
	}
	found := map[int][]candidate{}
	for _, c := range rows {
		found[c.position] = append(found[c.position], c)
	}
	matches := make([]Match, len(queries))
	for i, query := range queries {
		byRank := map[int]Supplier{}
		for _, position := range asked[i] {
			for _, c := range found[position] {
				// A name only selects among the sender's entries. Those that list no partners are found by its identifiers.
				if !strings.HasPrefix(terms[position-1], termName) || slices.Contains(c.Partners, query.From.Partner) {
					byRank[c.rank] = c.Supplier
				}
			}
		}
		var candidates []Supplier
		for _, rank := range slices.Sorted(maps.Keys(byRank)) {
			candidates = append(candidates, byRank[rank])
		}
		matches[i] = Match{Outcome: NoRegister}
		if len(candidates) > 0 {
			matches[i] = Identify(query.Party, query.From, candidates)
		}
	}
	return matches, nil
}

// TermsChangedSince returns the terms of the entries that were added or changed after a revision; see [Query.Terms].
// It reports all instead if the register is now empty, or if there are too many entries to list.
func TermsChangedSince(ctx context.Context, q pgrows.Querier, organisation string, revision int64) (terms []string, all bool, err error) {
	const maxEntries = 200
	err = pgrows.Each(ctx, q, []any{&terms, &all}, func() {}, `
		with changed as (select * from supplier where organisation_id = $1 and revision > $2 limit $3)
		select array(
				select '`+termIdentifier+`' || unnest(search_keys) from changed
				union select '`+termNumber+`' || vendor_key from changed
				union select '`+termName+`' || name_key from changed
				union select '`+termPartner+`' || unnest(partners) from changed),
			(select count(*) from changed) = $3 or not exists (select from supplier where organisation_id = $1)`,
		organisation, revision, maxEntries)
	if err != nil {
		return nil, false, fmt.Errorf("find the changed suppliers: %w", err)
	}
	return terms, all, nil
}
