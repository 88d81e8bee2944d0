package baselines

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

func saveSeries(ctx context.Context, tx pgx.Tx, partner, name string, s *Series, at time.Time) error {
	var due *time.Time
	if next := s.nextDue(); !next.IsZero() {
		due = &next
	}
	_, err := tx.Exec(ctx, `
		insert into habit_series as h (partner_id, series, test, state, last_at, due_at) values ($1, $2, $3, $4, $5, $6)
		on conflict (partner_id, series) do update set state = excluded.state, last_at = greatest(h.last_at, excluded.last_at), due_at = excluded.due_at`,
		partner, name, isTest(name), s, at, due)
	if err != nil {
		return fmt.Errorf("write series %s: %w", name, err)
	}
	return nil
}

// maxSeries limits the series of a partner. Random references that contain letters create a new series each time.
const maxSeries = 500

func pruneSeries(ctx context.Context, tx pgx.Tx, partner string) error {
	_, err := tx.Exec(ctx, `
		delete from habit_series
		where partner_id = $1 and series in (
			select series from habit_series where partner_id = $1
			order by state ? 'strands' desc, last_at desc offset $2)`, partner, maxSeries)
	if err != nil {
		return fmt.Errorf("delete old series: %w", err)
	}
	return nil
}

// readSeries returns those of a partner's series that meet a condition on $2, by name.
func readSeries(ctx context.Context, tx pgx.Tx, partner, condition string, arg any) (map[string]*Series, error) {
	found := map[string]*Series{}
	var name string
	var s *Series
	if err := pgrows.Each(ctx, tx, []any{&name, &s}, func() { found[name], s = s, nil },
		`select series, state from habit_series where partner_id = $1 and `+condition, partner, arg); err != nil {
		return nil, fmt.Errorf("read series: %w", err)
	}
	return found, nil
}
