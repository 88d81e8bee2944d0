package dedup

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

// FirstSeen returns the time at which each of the given keys of a partner was first received. Keys that do not exist
// are omitted.
func FirstSeen(ctx context.Context, q interface {
	Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error)
}, partner string, keys []string) (map[string]time.Time, error) {
	rows, err := q.Query(ctx, `
		select message_id, first_at from inbox where partner_id = $1 and message_id = any($2)`, partner, keys)
	if err != nil {
		return nil, fmt.Errorf("read the times when keys were first received: %w", err)
	}
	seen := map[string]time.Time{}
	var key string
	var at time.Time
	if _, err := pgx.ForEachRow(rows, []any{&key, &at}, func() error {
		seen[key] = at.UTC()
		return nil
	}); err != nil {
		return nil, fmt.Errorf("read the times when keys were first received: %w", err)
	}
	return seen, nil
}

// SeenSince reports which of the given interchange keys of a partner were received at or after the given time. A given
// key also matches stored keys that extend it with further fields, because unique_per_day appends the date to the key.
func SeenSince(ctx context.Context, q interface {
	Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error)
}, partner string, keys []string, since time.Time) (map[string]bool, error) {
	rows, err := q.Query(ctx, `
		select k.key
		from unnest($2::text[]) as k (key)
		where exists (select from inbox where partner_id = $1 and message_id = k.key collate "C" and last_at >= $3)
			or exists (
				select from inbox
				where partner_id = $1 and message_id > k.key || ':' collate "C" and message_id < k.key || ';' collate "C" and last_at >= $3)`,
		partner, keys, since)
	if err != nil {
		return nil, fmt.Errorf("find received keys: %w", err)
	}
	list, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		return nil, fmt.Errorf("find received keys: %w", err)
	}
	seen := map[string]bool{}
	for _, k := range list {
		seen[k] = true
	}
	return seen, nil
}
