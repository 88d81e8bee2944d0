package partners

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// A partner's documents move with it. If it keeps its address in the new organisation, it is no predecessor of another
// partner with that address, which would therefore post those documents again when they are resent.

// Periods is a set of time ranges.
type Periods = pgtype.Multirange[pgtype.Range[time.Time]]

// shareAddress reports whether two partners of different organisations have an address in common. Either may be nil.
func shareAddress(a, b *stored) bool {
	return a != nil && b != nil && a.spec.Organisation != b.spec.Organisation &&
		slices.ContainsFunc(a.spec.Identifiers, func(id Identifier) bool { return slices.Contains(b.spec.Identifiers, id) })
}

// departedFaults refuses a change after which a partner shares its address with one that has left its organisation with
// documents.
func (s *Store) departedFaults(ctx context.Context, tx pgx.Tx, before, after *configuration, specs []Spec) (faults Faults, err error) {
	if s.HasDocuments == nil {
		return nil, nil
	}
	holders := owners[Identifier]{}
	for id, p := range sorted(after.partners) {
		for _, address := range p.spec.Identifiers {
			holders.addOnce(address, id)
		}
	}
	checked := map[[2]string]bool{}
	for _, spec := range specs {
		if spec.Partner == nil {
			continue
		}
		id := spec.Partner.ID
		for _, address := range spec.Partner.Identifiers {
			for _, other := range holders[address] {
				for _, pair := range [][2]string{{id, other}, {other, id}} {
					departed, successor := pair[0], pair[1]
					if checked[pair] || !newlyShareAddress(before, after, departed, successor) {
						continue
					}
					checked[pair] = true
					organisation := after.partners[successor].spec.Organisation
					found, err := s.hasDocumentsOf(ctx, tx, departed, organisation)
					if err != nil {
						return nil, fmt.Errorf("look for the documents of partner %s: %w", departed, err)
					}
					if found {
						faults = append(faults, spec.fault("identifiers", "partner %[1]s has received documents for organisation %[2]s "+
							"from %[3]s, and partner %[4]s would post them again if they were resent: keep %[1]s in %[2]s and add a partner "+
							"to the other organisation, or remove the address from %[1]s and add a partner to each",
							departed, organisation, address, successor))
					}
				}
			}
		}
	}
	return faults, nil
}

// newlyShareAddress reports whether an existing partner shares an address with successor, and the change causes that or
// moves successor.
func newlyShareAddress(before, after *configuration, existing, successor string) bool {
	if before.partners[existing] == nil || !shareAddress(after.partners[existing], after.partners[successor]) {
		return false
	}
	return !shareAddress(before.partners[existing], before.partners[successor]) ||
		before.partners[successor].spec.Organisation != after.partners[successor].spec.Organisation
}

// hasDocumentsOf reports whether a partner has documents from a time at which it belonged to an organisation. Imported
// documents can be older than the partner, and count for its first organisation.
func (s *Store) hasDocumentsOf(ctx context.Context, tx pgx.Tx, partner, organisation string) (bool, error) {
	periods, err := pgrows.One(ctx, tx, pgx.RowTo[Periods], `
		select coalesce(range_agg(tstzrange(since, until)), '{}') from (
			select spec ->> 'organisation' as organisation, case when revision > 1 then applied_at end as since,
				lead(applied_at) over (order by revision) as until
			from partner_revision where partner_id = $1) as r
		where organisation = $2 and (since < until) is not false`, partner, organisation)
	if err != nil || len(periods) == 0 {
		return false, err
	}
	return s.HasDocuments(ctx, tx, partner, periods)
}
