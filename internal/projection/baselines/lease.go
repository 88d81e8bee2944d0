package baselines

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

const (
	leaseTerm = 2 * time.Minute
	minOutage = 10 * time.Minute // a longer time without a pass means that all gateways were down
)

var errLeaseHeld = errors.New("another process holds the lease")

// acquireLease takes the lease, or returns errLeaseHeld. The lease row also records that a gateway is running, which is
// how outages are detected. It returns all outages, and whether it has just found one.
func (w *Watcher) acquireLease(ctx context.Context) (outages []Span, newOutage bool, err error) {
	now := w.Now()
	err = pgx.BeginFunc(ctx, w.Pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, `insert into habit_pass (up_at) values ($1) on conflict do nothing`, now); err != nil {
			return err
		}
		var up time.Time
		err := tx.QueryRow(ctx, `
			select up_at from habit_pass
			where lease_id is null or lease_id = $1 or leased_until < now()
			for update`, w.lease).Scan(&up)
		if errors.Is(err, pgx.ErrNoRows) {
			return errLeaseHeld
		}
		if err != nil {
			return err
		}
		if now.Sub(up) > minOutage {
			newOutage = true
			if _, err := tx.Exec(ctx, `insert into habit_outage (began_at, ended_at) values ($1, $2) on conflict do nothing`, up, now); err != nil {
				return err
			}
			if _, err := tx.Exec(ctx, `delete from habit_outage where ended_at < $1`, now.AddDate(-2, 0, 0)); err != nil {
				return err
			}
		}
		if _, err := tx.Exec(ctx, `
			update habit_pass set lease_id = $1, leased_until = now() + make_interval(secs => $2), up_at = greatest(up_at, $3)`,
			w.lease, leaseTerm.Seconds(), now); err != nil {
			return err
		}
		outages, err = pgrows.All(ctx, tx, pgx.RowToStructByPos[Span], `select began_at, ended_at from habit_outage order by began_at`)
		return err
	})
	if err != nil {
		return nil, false, fmt.Errorf("acquire the lease for updating traffic baselines: %w", err)
	}
	w.renewed = now
	return outages, newOutage, nil
}

// renewLease extends the lease if an eighth of its term has passed. It returns errLeaseHeld if the lease was lost.
func (w *Watcher) renewLease(ctx context.Context) error {
	now := w.Now()
	if now.Sub(w.renewed) < leaseTerm/8 {
		return nil
	}
	tag, err := w.Pool.Exec(ctx, `
		update habit_pass set leased_until = now() + make_interval(secs => $2), up_at = greatest(up_at, $3) where lease_id = $1`,
		w.lease, leaseTerm.Seconds(), now)
	if err != nil {
		return fmt.Errorf("renew the lease for updating traffic baselines: %w", err)
	}
	if tag.RowsAffected() == 0 {
		return errLeaseHeld
	}
	w.renewed = now
	return nil
}
