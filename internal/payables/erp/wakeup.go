package erp

import (
	"context"
	"fmt"
)

// Heartbeats is the query for the transactions that only begin or end a turn at reading statuses; see wakeup.Watcher.
const Heartbeats = `select unnest(status_xids) from erp_destination`

// Timers returns the queries for the times at which the jobs of this package get work; see wakeup.Watcher.
func Timers() []string {
	return []string{
		`select due_at from erp_handover`,
		`select job_at from erp_handover`,
		`select fetch_at from erp_handover`,
		`select due_at from erp_advice`,
		`select job_at from erp_advice`,
		`select suppliers_due_at from erp_destination`,
		`select idle_at from books`,
		fmt.Sprintf(`select (state ->> 'read_at')::timestamptz + interval '%.0f seconds' from books`, booksInterval.Seconds()),
	}
}

// Used reports whether there is a destination, a hand-over that is left to plan or reconcile, or the health record of
// a deleted destination.
func (s *Store) Used(ctx context.Context) (used bool, err error) {
	if err := s.Pool.QueryRow(ctx, `
		select exists (select from erp_destination) or exists (select from erp_reconcile)
			or exists (select from erp_handover where due_at is not null)
			or exists (select from erp_handover where fetch_at is not null)
			or exists (select from erp_advice where due_at is not null)
			or exists (select from service_health where starts_with(service, $1))`, servicePrefix).Scan(&used); err != nil {
		return false, fmt.Errorf("check whether an ERP is in use: %w", err)
	}
	return used, nil
}
