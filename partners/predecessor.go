package partners

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// loadPredecessors fills in Partner.Predecessors and Partner.FormerOrganisations from the revision history.
func (s *Store) loadPredecessors(ctx context.Context, partners map[string]*Partner) error {
	if err := s.loadFormerOrganisations(ctx, partners); err != nil {
		return err
	}
	rows, err := s.Pool.Query(ctx, `
		select distinct r.partner_id, a.address->>'qualifier', a.address->>'id'
		from partner_revision r cross join lateral jsonb_path_query(r.spec, '$.identifiers[*] ? (exists (@.id))') as a (address)
		order by 1`)
	if err != nil {
		return fmt.Errorf("read former identifiers: %w", err)
	}
	owners := map[Identifier][]*Partner{}
	for _, p := range partners {
		for _, address := range p.Identifiers {
			owners[address] = append(owners[address], p)
		}
	}
	var former string
	var address Identifier
	_, err = pgx.ForEachRow(rows, []any{&former, &address.Qualifier, &address.ID}, func() error {
		// A partner that is missing was created after the snapshot.
		if partners[former] == nil || slices.Contains(partners[former].Identifiers, address) {
			return nil
		}
		for _, p := range owners[address] {
			if p.hasSharedOrganisation(partners[former]) && !slices.Contains(p.Predecessors, former) {
				p.Predecessors = append(p.Predecessors, former)
			}
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("read former identifiers: %w", err)
	}
	return nil
}

// hasSharedOrganisation reports whether there is an organisation to which both partners belong or have belonged. Otherwise the
// documents of one are no evidence about those of the other.
func (p *Partner) hasSharedOrganisation(other *Partner) bool {
	hasBelonged := func(id string) bool { return p.Organisation == id || slices.Contains(p.FormerOrganisations, id) }
	return hasBelonged(other.Organisation) || slices.ContainsFunc(other.FormerOrganisations, hasBelonged)
}

func (s *Store) loadFormerOrganisations(ctx context.Context, partners map[string]*Partner) error {
	var id, organisation string
	add := func() {
		if p := partners[id]; p != nil && organisation != p.Organisation {
			p.FormerOrganisations = append(p.FormerOrganisations, organisation)
		}
	}
	if err := pgrows.Each(ctx, s.Pool, []any{&id, &organisation}, add, `
		select partner_id, spec ->> 'organisation' from partner_revision where spec ->> 'organisation' <> ''
		group by 1, 2 order by max(revision) desc`); err != nil {
		return fmt.Errorf("read former organisations: %w", err)
	}
	return nil
}
