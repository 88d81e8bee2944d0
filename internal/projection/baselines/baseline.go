package baselines

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/journal"
)

// baseline is a partner's row in the table habit.
type baseline struct {
	Cursor   journal.Mark // the last journal row that Evidence includes
	Evidence Evidence

	Silence      string // the silenceSetting from which the deadline was computed
	LastDelivery *time.Time
	CountedFrom  *time.Time // when monitoring began, or the partner was last resumed
	ExpectedAt   *time.Time // when the next delivery would normally arrive
	ExpectedBy   *time.Time // the deadline, after which the partner is silent
	SilentSince  *time.Time
	SilentEvent  *uuid.UUID
}

const baselineColumns = `partner_id, delivery_id, seq, evidence, silence, heard_at, counted_from, expected_at, expected_by, silent_since, silent_event`

func scanBaseline(row pgx.CollectableRow) (h baseline, err error) {
	err = row.Scan(&h.Cursor.Partner, &h.Cursor.ID, &h.Cursor.Seq, &h.Evidence, &h.Silence, &h.LastDelivery, &h.CountedFrom, &h.ExpectedAt, &h.ExpectedBy, &h.SilentSince, &h.SilentEvent)
	return h, err
}

// lockBaseline locks and returns a partner's baseline, which it creates if necessary.
func lockBaseline(ctx context.Context, tx pgx.Tx, partner string, now time.Time) (h baseline, err error) {
	if _, err := tx.Exec(ctx, `
		insert into habit (partner_id, delivery_id, seq, evidence, silence, counted_from) values ($1, $2, 0, '{}', '', $3)
		on conflict do nothing`, partner, uuid.Nil, now); err != nil {
		return h, fmt.Errorf("create a baseline: %w", err)
	}
	if h, err = pgrows.One(ctx, tx, scanBaseline, `select `+baselineColumns+` from habit where partner_id = $1 for update`, partner); err != nil {
		return h, fmt.Errorf("read a baseline: %w", err)
	}
	return h, nil
}

func (h *baseline) save(ctx context.Context, tx pgx.Tx) error {
	_, err := tx.Exec(ctx, `
		update habit set delivery_id = $2, seq = $3, evidence = $4, silence = $5, heard_at = $6, counted_from = $7, expected_at = $8,
			expected_by = $9, silent_since = $10, silent_event = $11
		where partner_id = $1`,
		h.Cursor.Partner, h.Cursor.ID, h.Cursor.Seq, h.Evidence, h.Silence, h.LastDelivery, h.CountedFrom, h.ExpectedAt, h.ExpectedBy, h.SilentSince, h.SilentEvent)
	if err != nil {
		return fmt.Errorf("write a baseline: %w", err)
	}
	return nil
}

// position is the part of a baseline that Pass reads to decide whether the partner needs an update.
type position struct {
	journal.Mark
	silence     string
	hasDeadline bool
}

func (w *Watcher) readPositions(ctx context.Context) (map[string]position, error) {
	known := map[string]position{}
	var s position
	dest := []any{&s.Partner, &s.ID, &s.Seq, &s.silence, &s.hasDeadline}
	if err := pgrows.Each(ctx, w.Pool, dest, func() { known[s.Partner] = s },
		`select partner_id, delivery_id, seq, silence, expected_by is not null from habit`); err != nil {
		return nil, fmt.Errorf("read baseline positions: %w", err)
	}
	return known, nil
}
