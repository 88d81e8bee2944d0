package dedup

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// DriftStanding counts the undecided alerts of one class and severity.
type DriftStanding struct {
	Class, Severity string
	Count           int
	Oldest          time.Duration // age of the oldest alert
}

// Undecided counts the undecided alerts of all partners. It omits alerts about test interchanges, because nobody
// should be paged for those.
func (a Alerts) Undecided(ctx context.Context) ([]DriftStanding, error) {
	rows, err := a.Pool.Query(ctx, `
		select class, severity, count(*), extract(epoch from now() - min(opened_at))
		from drift_alert
		where state in ('open', 'in_review', 'awaiting_approval') and not test
		group by class, severity
		order by class, severity`)
	if err != nil {
		return nil, fmt.Errorf("count undecided drift: %w", err)
	}
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (d DriftStanding, err error) {
		var seconds float64
		err = row.Scan(&d.Class, &d.Severity, &d.Count, &seconds)
		d.Oldest = time.Duration(seconds * float64(time.Second))
		return d, err
	})
	if err != nil {
		return nil, fmt.Errorf("count undecided drift: %w", err)
	}
	return list, nil
}

// RecentByPartner counts the payloads of the undecided alerts that were opened in the last day, up to 100 for each alert.
// Like Undecided, it omits test interchanges.
func (a Alerts) RecentByPartner(ctx context.Context) (map[string]int, error) {
	rows, err := a.Pool.Query(ctx, `
		select partner_id, sum(cardinality(digests))
		from drift_alert
		where state in ('open', 'in_review', 'awaiting_approval') and not test and opened_at > now() - interval '1 day'
		group by partner_id`)
	if err != nil {
		return nil, fmt.Errorf("count recent drift: %w", err)
	}
	counts := map[string]int{}
	var partner string
	var n int
	if _, err := pgx.ForEachRow(rows, []any{&partner, &n}, func() error { counts[partner] = n; return nil }); err != nil {
		return nil, fmt.Errorf("count recent drift: %w", err)
	}
	return counts, nil
}

// Desk holds the counts of undecided alerts that are shown to one user.
type Desk struct {
	Undecided int `json:"undecided"`
	Critical  int `json:"critical"`
	Assigned  int `json:"assigned"`   // assigned to the user
	ToApprove int `json:"to_approve"` // alerts with a decision proposed by another user
}

// DeskOf returns the counts of undecided alerts for a user. Like the alert list, the counts include alerts about test
// interchanges.
func (a Alerts) DeskOf(ctx context.Context, person string) (d Desk, err error) {
	if err := a.Pool.QueryRow(ctx, `
		select count(*), count(*) filter (where severity = 'critical'), count(*) filter (where assignee = $1),
			count(*) filter (where state = 'awaiting_approval' and proposed_by <> $1)
		from drift_alert
		where state in ('open', 'in_review', 'awaiting_approval')`, person).Scan(&d.Undecided, &d.Critical, &d.Assigned, &d.ToApprove); err != nil {
		return d, fmt.Errorf("count drift alerts for user %s: %w", person, err)
	}
	return d, nil
}

// DeadKeys counts, across all partners, the keys that have a dead message, as listed by `edigw messages deadletters list`.
func DeadKeys(ctx context.Context, pool *pgxpool.Pool) (count int, err error) {
	// The condition matches that of the partial index.
	if err := pool.QueryRow(ctx, `select count(*) from inbox where (hold::int & 8) <> 0`).Scan(&count); err != nil {
		return 0, fmt.Errorf("count dead letters: %w", err)
	}
	return count, nil
}
