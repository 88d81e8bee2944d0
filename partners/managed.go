package partners

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// These constants specify how a partner or organisation is managed. The console does not edit an entry that is managed
// in a file, since applying the file again would undo the change. This setting does not affect deliveries, so it is
// not part of a spec and creates no revision.
const (
	ByFile    = "file"
	ByConsole = "console"
)

// Managed maps each ID to ByFile or ByConsole.
type Managed struct {
	Partners, Organisations map[string]string
}

// Managed returns how each partner and organisation is managed.
func (s *Store) Managed(ctx context.Context) (m Managed, err error) { return s.managed(ctx, ``) }

// ManagedAmong is like Managed for the given partners and all organisations.
func (s *Store) ManagedAmong(ctx context.Context, partners ...string) (Managed, error) {
	return s.managed(ctx, `where partner_id = any($1)`, partners)
}

func (s *Store) managed(ctx context.Context, where string, args ...any) (m Managed, err error) {
	err = s.Pool.QueryRow(ctx, `
		select (select jsonb_object_agg(partner_id, managed_by) from partner `+where+`),
			(select jsonb_object_agg(organisation_id, managed_by) from organisation)`, args...).Scan(&m.Partners, &m.Organisations)
	if err != nil {
		return m, fmt.Errorf("read managed_by: %w", err)
	}
	return m, nil
}

// ManageTx records how the entries in specs are managed. Call it after Apply, in the same transaction. It returns the
// entries whose setting changed, such as "partner acme".
func (s *Store) ManageTx(ctx context.Context, tx pgx.Tx, specs []Spec, by string) (marked []string, err error) {
	ids := map[string][]string{}
	for _, spec := range specs {
		kind, id := spec.name()
		ids[kind] = append(ids[kind], id)
	}
	err = tx.QueryRow(ctx, `
		with o as (update organisation set managed_by = $1 where organisation_id = any($2) and managed_by <> $1 returning organisation_id),
			p as (update partner set managed_by = $1 where partner_id = any($3) and managed_by <> $1 returning partner_id)
		select array(select 'organisation ' || organisation_id from o union all select 'partner ' || partner_id from p order by 1)`,
		by, ids["Organisation"], ids["Partner"]).Scan(&marked)
	if err != nil {
		return nil, fmt.Errorf("set managed_by: %w", err)
	}
	return marked, nil
}
