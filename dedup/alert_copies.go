package dedup

import (
	"context"
	"fmt"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// OnCopies returns the latest alerts, up to limit, about copies of some documents: resends of their interchanges, and
// documents of any partner and number that were held because of them. It omits automatically resolved resends. The three
// slices give the partner, the interchange key and the ID of each document.
func (s Alerts) OnCopies(ctx context.Context, partners, keys, ids []string, limit int) ([]uuid.UUID, error) {
	// The subqueries fit the indexes drift_alert_key and drift_alert_original.
	alerts, err := pgrows.All(ctx, s.Pool, pgx.RowTo[uuid.UUID], `
		select alert_id from unnest($1::text[], $2::text[]) as k (partner, key), lateral (
			select alert_id, kind, state from drift_alert where partner_id = k.partner and message_id = k.key offset 0) as resent
		where kind = $4 and state <> 'auto_resolved'
		union
		select alert_id from unnest($3::text[]) as k (id), lateral (
			select alert_id from drift_alert where detail -> 'suspicions' is not null
				and jsonb_path_query_array(detail, '$.suspicions[*].earlier.document_id') @> jsonb_build_array(k.id) offset 0) as held
		order by 1 desc limit $5`, partners, keys, ids, KindInterchange, limit)
	if err != nil {
		return nil, fmt.Errorf("find the copies of a document: %w", err)
	}
	return alerts, nil
}
