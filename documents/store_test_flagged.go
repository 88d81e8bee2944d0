package documents

import (
	"context"
	"fmt"
	"time"

	"github.com/edigw/edigw/internal/platform/pgrows"
)

// CountTestFlagged calls found for each partner that has sent documents with the test indicator since the given time, outside
// its testing stage. first is when the earliest of them was stored. The message types in except do not count.
func (s Store) CountTestFlagged(ctx context.Context, since time.Time, except []string,
	found func(partner string, count int, first time.Time)) error {
	var partner string
	var count int
	var first time.Time
	if err := pgrows.Each(ctx, s.Pool, []any{&partner, &count, &first}, func() { found(partner, count, first) }, `
		select partner_id, count(*), min(received_at) from (
			select partner_id, message_type, received_at from document
			where test and message_id not like 'testing:%' and received_at >= $1 order by received_at offset 0) as flagged
		where array_position($2::text[], split_part(message_type, ' ', 1)) is null
		group by partner_id`, since, except); err != nil {
		return fmt.Errorf("count the documents with the test indicator: %w", err)
	}
	return nil
}
