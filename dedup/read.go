package dedup

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/columns"
)

// Inbox reads keys for people: the API, the console, the command line.
type Inbox struct {
	Pool *pgxpool.Pool
}

// Get gives a key with all its variants, nil if it is unknown.
func (s Inbox) Get(ctx context.Context, r Ref) (*Key, error) {
	keys, err := Load(ctx, s.Pool, []Ref{r})
	if err != nil {
		return nil, fmt.Errorf("get key: %w", err)
	}
	return keys[r], nil
}

// GetAll gives those of the keys that are known.
func (s Inbox) GetAll(ctx context.Context, refs []Ref) (map[Ref]*Key, error) {
	if len(refs) < 2 {
		return Load(ctx, s.Pool, refs)
	}
	partners, ids := make([]string, len(refs)), make([]string, len(refs))
	for i, r := range refs {
		partners[i], ids[i] = r.Partner, r.ID
	}
	known, err := columns.Page(ctx, s.Pool, `
		select distinct i.partner_id, i.message_id
		from unnest($1::text[], $2::text[]) as k (partner, id),
			lateral (select partner_id, message_id from inbox where partner_id = k.partner and message_id = k.id offset 0) as i`,
		[]any{partners, ids}, pgx.RowToStructByPos[Ref])
	if err != nil {
		return nil, fmt.Errorf("get keys: %w", err)
	}
	return Load(ctx, s.Pool, known)
}

// Completed gives those of the keys that there are, and for each up to most that go on with
// further fields, as a Shape adds them.
func (s Inbox) Completed(ctx context.Context, refs []Ref, most int) ([]Ref, error) {
	partners, ids := make([]string, len(refs)), make([]string, len(refs))
	for i, r := range refs {
		partners[i], ids[i] = r.Partner, r.ID
	}
	known, err := columns.Page(ctx, s.Pool, `
		select i.partner_id, i.message_id
		from unnest($1::text[], $2::text[]) as k (partner, id), lateral (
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

// Several gives those of the keys that there are, each with the variants that stand and those
// asked for, as LoadFor.
func (s Inbox) Several(ctx context.Context, refs []Ref, asked []Asked) (map[Ref]*Key, error) {
	keys, err := LoadFor(ctx, s.Pool, refs, asked)
	if err != nil {
		return nil, fmt.Errorf("get keys: %w", err)
	}
	return keys, nil
}
