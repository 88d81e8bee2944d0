package dedup

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgpartition"
)

// PurgeDocumentDecisions examines the decisions of at most limit interchange keys that follow after, and returns the
// last of these keys, or the zero Ref if there is none. Unless a key has a hold, it deletes the decisions for which
// expired reports true. received is nil if the key is gone, because an earlier release has purged it.
func PurgeDocumentDecisions(ctx context.Context, tx pgx.Tx, after Ref, limit int,
	expired func(partner, class string, received *time.Time) bool) (last Ref, err error) {
	rows, err := tx.Query(ctx, `
		select k.partner_id, k.message_id, d.payload_sha256, d.class,
			coalesce((
				select first_at from variant v
				where v.partner_id = k.partner_id and v.message_id = k.message_id and v.payload_sha256 = d.payload_sha256),
				i.first_at),
			coalesce(i.hold, 0) <> 0
				or exists (select from legal_hold h where h.partner_id = k.partner_id and h.message_id = k.message_id)
		from (
			select distinct partner_id, message_id from document_decision
			where (partner_id, message_id) > ($1, $2) order by 1, 2 limit $3) k
		cross join lateral (
			select distinct payload_sha256, class from document_decision
			where partner_id = k.partner_id and message_id = k.message_id) d
		left join inbox i on i.partner_id = k.partner_id and i.message_id = k.message_id
		order by 1, 2`, after.Partner, after.ID, limit)
	if err != nil {
		return Ref{}, fmt.Errorf("find expired document decisions: %w", err)
	}
	var deletes pgx.Batch
	var variant []byte
	var class string
	var received *time.Time
	var held bool
	if _, err := pgx.ForEachRow(rows, []any{&last.Partner, &last.ID, &variant, &class, &received, &held}, func() error {
		if !held && expired(last.Partner, class, received) {
			deletes.Queue(`
				delete from document_decision
				where partner_id = $1 and message_id = $2 and payload_sha256 = $3 and class = $4`,
				last.Partner, last.ID, variant, class)
		}
		return nil
	}); err != nil {
		return Ref{}, fmt.Errorf("find expired document decisions: %w", err)
	}
	if err := tx.SendBatch(ctx, &deletes).Close(); err != nil {
		return Ref{}, fmt.Errorf("purge document decisions: %w", err)
	}
	return last, nil
}

// OriginalsInReview returns those of the documents with which a held message is being compared. Unlike InReview, it
// finds an original under another number or partner.
func OriginalsInReview(ctx context.Context, q pgpartition.Querier, documents []uuid.UUID) (ids []uuid.UUID, err error) {
	if err := q.QueryRow(ctx, `
		select array_agg(distinct d.original_id)
		from drift_alert a join document_decision d using (partner_id, message_id)
		where a.kind = 'document' and a.state in ('open', 'in_review', 'awaiting_approval')
			and d.action = 'hold' and d.original_id = any ($1)`, documents).Scan(&ids); err != nil {
		return nil, fmt.Errorf("list the originals of held messages: %w", err)
	}
	return ids, nil
}
