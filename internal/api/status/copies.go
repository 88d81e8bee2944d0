package status

import (
	"context"
	"fmt"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/pgrows"
)

// AlertsOnCopies returns the latest alerts, up to limit, about copies of the documents: resends of their interchanges,
// and documents of any partner and number that were held because of them. It omits automatically resolved resends.
func (r Reader) AlertsOnCopies(ctx context.Context, docs []api.DocumentItem, limit int) ([]uuid.UUID, error) {
	var partners, keys, ids []string
	for _, d := range docs {
		partners = append(partners, d.Partner)
		keys = append(keys, d.MessageID)
		ids = append(ids, d.ID.String())
	}
	// The subqueries fit the indexes drift_alert_key and drift_alert_original.
	alerts, err := pgrows.All(ctx, r.Alerts.Pool, pgx.RowTo[uuid.UUID], `
		select alert_id from unnest($1::text[], $2::text[]) as k (partner, key), lateral (
			select alert_id, kind, state from drift_alert where partner_id = k.partner and message_id = k.key offset 0) as resent
		where kind = $4 and state <> 'auto_resolved'
		union
		select alert_id from unnest($3::text[]) as k (id), lateral (
			select alert_id from drift_alert where detail -> 'suspicions' is not null
				and jsonb_path_query_array(detail, '$.suspicions[*].earlier.document_id') @> jsonb_build_array(k.id) offset 0) as held
		order by 1 desc limit $5`, partners, keys, ids, dedup.KindInterchange, limit)
	if err != nil {
		return nil, fmt.Errorf("find the copies of a document: %w", err)
	}
	return alerts, nil
}
