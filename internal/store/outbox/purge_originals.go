package outbox

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/undelivered"
)

// owedOriginals selects the keys of the partners in $1 that a subscription to originals has yet to deliver.
var owedOriginals = `
	select partner_id, id as message_id from (` + undelivered.Keys("$1::text[]") + `) as k where reason = 'undelivered_original'`

// OwedOriginals returns the keys of the given partners whose interchanges a subscription to originals has yet to
// deliver, even if it is paused or has parked them. They are ordered, and start after the given key.
//
// Deprecated: The gateway does not use this function. It is kept for compatibility.
func OwedOriginals(ctx context.Context, q pgpartition.Querier, partners []string, after Key, limit int) ([]Key, error) {
	list, err := pgrows.All(ctx, q, pgx.RowToStructByPos[Key], `
		select distinct partner_id, message_id from (`+owedOriginals+`) as owed
		where (partner_id, message_id) > ($2, $3) order by 1, 2 limit $4`, partners, after.Partner, after.ID, limit)
	if err != nil {
		return nil, fmt.Errorf("list the undelivered originals: %w", err)
	}
	return list, nil
}

// OwedOf returns those of the keys that OwedOriginals would list.
//
// Deprecated: The gateway does not use this function. It is kept for compatibility.
func OwedOf(ctx context.Context, q pgpartition.Querier, keys []Key) ([]Key, error) {
	var distinct, partners, ids []string
	seen := map[string]bool{}
	for _, k := range keys {
		partners, ids = append(partners, k.Partner), append(ids, k.ID)
		if !seen[k.Partner] {
			seen[k.Partner], distinct = true, append(distinct, k.Partner)
		}
	}
	list, err := pgrows.All(ctx, q, pgx.RowToStructByPos[Key], `
		select distinct partner_id, message_id from (`+owedOriginals+`) as owed
		where (partner_id, message_id) in (select * from unnest($2::text[], $3::text[]))`, distinct, partners, ids)
	if err != nil {
		return nil, fmt.Errorf("find the undelivered originals: %w", err)
	}
	return list, nil
}
