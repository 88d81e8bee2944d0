package dedup

import (
	"context"
	"fmt"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// PayloadsOf returns the payloads of all variants of the keys, by partner.
func PayloadsOf(ctx context.Context, q pgpartition.Querier, refs []Ref) (map[string][]uuid.UUID, error) {
	partners, ids := split(refs)
	payloads := map[string][]uuid.UUID{}
	var partner string
	var id uuid.UUID
	err := pgrows.Each(ctx, q, []any{&partner, &id}, func() { payloads[partner] = append(payloads[partner], id) }, `
		select distinct k.partner, p.payload_id from unnest($1::text[], $2::text[]) as k (partner, id), lateral (
			select payload_id from inbox where partner_id = k.partner and message_id = k.id
			union all
			select payload_id from variant where partner_id = k.partner and message_id = k.id offset 0) as p
		where p.payload_id is not null`, partners, ids)
	if err != nil {
		return nil, fmt.Errorf("read the payloads of keys: %w", err)
	}
	return payloads, nil
}
