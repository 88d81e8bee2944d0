package documents

import (
	"context"
	"fmt"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// ReplacedOrPurged returns the IDs of those documents that have a later version, or no longer exist.
func (refs Refs) ReplacedOrPurged(ctx context.Context, q Querier) (map[uuid.UUID]bool, error) {
	found := map[uuid.UUID]bool{}
	if len(refs) == 0 {
		return found, nil
	}
	partners, ids := refs.Arrays()
	var id uuid.UUID
	err := pgrows.Each(ctx, pgrows.Generic(q), []any{&id}, func() { found[id] = true }, forEachSelected(`
		select wanted.id where not exists (select from document where `+isSelected+` and superseded_by is null)`), partners, ids)
	if err != nil {
		return nil, fmt.Errorf("find replaced documents: %w", err)
	}
	return found, nil
}
