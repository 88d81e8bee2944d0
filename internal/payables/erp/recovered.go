package erp

import (
	"context"
	"fmt"
	"time"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// PartnersRecovered records that some partners have nothing to resend after the restore at the given time. Their later
// invoices are new, unless they are dated before the restore. The first such time of a partner is kept.
func (s *Store) PartnersRecovered(ctx context.Context, partners []string, restored time.Time) error {
	if _, err := s.Pool.Exec(ctx, `
		update erp_destination d set recovered_partners = recovered_partners || (
			select jsonb_object_agg(p, $3::timestamptz) from unnest($1::text[]) as p
			where coalesce((d.recovered_partners ->> p)::timestamptz <= $2, true))
		where exists (select from unnest($1::text[]) as p where coalesce((d.recovered_partners ->> p)::timestamptz <= $2, true))`,
		partners, restored, s.Now()); err != nil {
		return fmt.Errorf("record that partners have nothing to resend: %w", err)
	}
	return nil
}

// partnerRecoveries holds, by destination and partner, the times that PartnersRecovered has recorded.
type partnerRecoveries map[string]map[string]time.Time

func readPartnerRecoveries(ctx context.Context, q pgrows.Querier, restored time.Time) (partnerRecoveries, error) {
	all := partnerRecoveries{}
	if restored.IsZero() {
		return all, nil
	}
	var name string
	var times map[string]time.Time
	if err := pgrows.Each(ctx, q, []any{&name, &times}, func() {
		all[name] = times
		times = nil
	}, `select name, recovered_partners from erp_destination`); err != nil {
		return nil, fmt.Errorf("read which partners have nothing to resend: %w", err)
	}
	return all, nil
}

// recoveredAt returns the time since which a partner has nothing to resend, by the gateway's records or by an administrator's
// word for the whole destination. It is not after the restore if neither applies.
func (r partnerRecoveries) recoveredAt(d *Destination, partner string, restored time.Time) time.Time {
	own := r[d.Name][partner]
	if !own.After(restored) || d.RecoveredAt.After(restored) && d.RecoveredAt.Before(own) {
		return d.RecoveredAt
	}
	return own
}
