package store

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/transport/source"
)

// AddGap implements source.GapStore. It does nothing if the source has been deleted.
func (s Store) AddGap(ctx context.Context, name string, g source.Gap) error {
	_, err := s.Pool.Exec(ctx, `
		insert into source_gap (source, missing, cause) select name, $2, $3 from source where name = $1 for key share
		on conflict do nothing`, name, storable(g.Missing), g.Cause)
	if err != nil {
		return fmt.Errorf("record a gap in source %s: %w", name, err)
	}
	return nil
}

// Positions implements source.GapStore.
func (s Store) Positions(ctx context.Context, name string) (offsets map[string]int64, err error) {
	err = s.Pool.QueryRow(ctx, `select positions from source where name = $1`, name).Scan(&offsets)
	if err != nil && !errors.Is(err, pgx.ErrNoRows) {
		return nil, fmt.Errorf("read the positions of source %s: %w", name, err)
	}
	return offsets, nil
}

// SetPositions implements source.GapStore.
func (s Store) SetPositions(ctx context.Context, name string, offsets map[string]int64) error {
	if len(offsets) == 0 {
		return nil
	}
	if _, err := s.Pool.Exec(ctx, `update source set positions = positions || $2 where name = $1`, name, offsets); err != nil {
		return fmt.Errorf("save the positions of source %s: %w", name, err)
	}
	return nil
}
