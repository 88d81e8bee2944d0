package partners

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/platform/pgrows"
)

// loadPredecessors fills in Partner.Predecessors and Partner.FormerOrganisations from the revision history. A
// predecessor belongs to the same organisation, because evidence about a supplier never spans organisations.
func (s *Store) loadPredecessors(ctx context.Context, partners map[string]*Partner) error {
	rows, err := s.Pool.Query(ctx, `
		select distinct r.partner_id, a.address->>'qualifier', a.address->>'id'
		from partner_revision r cross join lateral jsonb_path_query(r.spec, '$.identifiers[*] ? (exists (@.id))') as a (address)
		order by 1`)
	if err != nil {
		return fmt.Errorf("read former identifiers: %w", err)
	}
	owners := map[senderAddress]*Partner{}
	for _, p := range partners {
		for _, address := range p.Identifiers {
			owners[senderAddress{p.Organisation, address}] = p
		}
	}
	var former string
	var address Identifier
	_, err = pgx.ForEachRow(rows, []any{&former, &address.Qualifier, &address.ID}, func() error {
		if partners[former] == nil { // it was created after the snapshot
			return nil
		}
		p := owners[senderAddress{partners[former].Organisation, address}]
		if p != nil && p.ID != former && (len(p.Predecessors) == 0 || p.Predecessors[len(p.Predecessors)-1] != former) {
			p.Predecessors = append(p.Predecessors, former)
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("read former identifiers: %w", err)
	}
	return s.loadFormerOrganisations(ctx, partners)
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
