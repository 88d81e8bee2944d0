package dedup

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

// Inbox reads keys for the API, the console and the command line.
type Inbox struct {
	Pool *pgxpool.Pool
}

// Get returns a key with all its variants, or nil if it does not exist.
func (s Inbox) Get(ctx context.Context, r Ref) (*Key, error) {
	keys, err := Load(ctx, s.Pool, []Ref{r})
	if err != nil {
		return nil, fmt.Errorf("get key: %w", err)
	}
	return keys[r], nil
}

// GetAll returns the keys identified by refs, omitting any that do not exist.
func (s Inbox) GetAll(ctx context.Context, refs []Ref) (map[Ref]*Key, error) {
	if len(refs) == 0 {
		return nil, nil
	}
	partners, ids := split(refs)
	return s.found(ctx, keysOf(`unnest($1::text[], $2::text[])`), partners, ids)
}

// keysOf returns a query for the keys named by a source of partners and IDs.
func keysOf(source string) string {
	return `select ` + keyColumns + ` from ` + source + ` as k (partner, id),
		lateral (select * from inbox where partner_id = k.partner and message_id = k.id offset 0) as i`
}

// found is like Load for the keys that a query of keyColumns selects. It uses generic plans.
func (s Inbox) found(ctx context.Context, sql string, args ...any) (map[Ref]*Key, error) {
	keys, b := map[Ref]*Key{}, pgbulk.AsWritten()
	b.Queue(sql, args...).Query(func(rows pgx.Rows) error { return scanKeys(rows, keys, false) })
	if err := s.Pool.SendBatch(ctx, b).Close(); err != nil {
		return nil, fmt.Errorf("find keys: %w", err)
	}
	if len(keys) == 0 {
		return keys, nil
	}
	partners, ids := split(slices.Collect(maps.Keys(keys)))
	b = pgbulk.AsWritten()
	b.Queue(`
		select `+variantColumns+`, v.first_at
		from unnest($1::text[], $2::text[]) as k (partner, id),
			lateral (select * from variant where partner_id = k.partner and message_id = k.id offset 0) as v
		order by first_at, payload_sha256`, partners, ids,
	).Query(func(rows pgx.Rows) error { return scanVariants(rows, keys) })
	return keys, readAll(ctx, s.Pool, b, keys)
}

// Completed returns the stored keys that match refs. A key matches if it equals a ref, or consists of a ref followed by
// the optional fields of a Shape. The last argument is the maximum number of keys with optional fields to return for
// each ref.
func (s Inbox) Completed(ctx context.Context, refs []Ref, most int) ([]Ref, error) {
	partners, ids := split(refs)
	// Most refs do not exist in any form, which one probe shows.
	known, err := pgbulk.Page(ctx, s.Pool, `
		select i.partner_id, i.message_id
		from (select k.* from unnest($1::text[], $2::text[]) as k (partner, id),
			lateral (select from inbox where partner_id = k.partner and message_id >= k.id and message_id < k.id || ';' limit 1) as begun offset 0) as k, lateral (
			(select partner_id, message_id from inbox where partner_id = k.partner and message_id = k.id offset 0)
			union all
			(select partner_id, message_id from inbox where partner_id = k.partner and message_id >= k.id || ':' and message_id < k.id || ';'
				order by message_id desc limit $3)) as i`,
		[]any{partners, ids, most}, pgx.RowToStructByPos[Ref])
	if err != nil {
		return nil, fmt.Errorf("complete keys: %w", err)
	}
	return known, nil
}

// Several is like GetAll, but includes only the variants that LoadFor would read.
func (s Inbox) Several(ctx context.Context, refs []Ref, asked []Asked) (map[Ref]*Key, error) {
	keys, err := LoadFor(ctx, s.Pool, refs, asked)
	if err != nil {
		return nil, fmt.Errorf("get keys: %w", err)
	}
	return keys, nil
}
