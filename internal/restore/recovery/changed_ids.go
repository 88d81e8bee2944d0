package recovery

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/outbox"
)

// ChangedIDs implements backend.Restores. It needs only Pool.
func (k *Keeper) ChangedIDs(ctx context.Context) (changes []IDChange, err error) {
	restored, err := outbound.LastRestore(ctx, k.Pool)
	if err != nil || restored.IsZero() {
		return nil, err
	}
	statusesApart, err := outbox.Feed{Pool: k.Pool}.StatusesReadApart(ctx, restored.Add(-resendPeriod))
	if err != nil {
		return nil, err
	}
	earliest, err := k.earliestListed(ctx)
	if err != nil {
		return nil, err
	}
	if changes, err = pgrows.All(ctx, k.Pool, pgx.RowToStructByPos[IDChange], `
		with marks as not materialized (select * from recovery_delivery where partner_id = any(array(select partner_id from partner)))
		select cause, max(restored_at) from (
			select $1::text as cause, restored_at from marks where recipient = $2
			union all
			select $3, restored_at from (
				select restored_at from marks where recipient = $4 union all select restored_at from recovery_gap) as losses
			where $5 and restored_at > $6) as changes
		group by cause order by cause`,
		CauseNewEventIDs, lostUnstable, CauseNewDocumentIDs, lostMessage, statusesApart, earliest); err != nil {
		return nil, fmt.Errorf("look for documents that return under new IDs: %w", err)
	}
	return changes, nil
}

// markUnstableGap assumes that the release that published the backup's last document also ran in the unlogged period.
func (k *Keeper) markUnstableGap(ctx context.Context, restored time.Time) error {
	if _, err := k.Pool.Exec(ctx, `
		insert into recovery_delivery (partner_id, recipient, message_id, content, restored_at)
		select partner_id, $1, '', $2, $3 from (
			select partner_id, stable_id from outbox
			where octet_length(kind) >= 0 and type = $4 and created_at < $3 -- uses the index outbox_feed
			order by xid desc, event_id desc limit 1) as last
		where stable_id is null on conflict do nothing`,
		lostUnstable, restored.UTC().String(), restored, outbox.DocumentCreated); err != nil {
		return fmt.Errorf("find the release that published the backup's last document: %w", err)
	}
	return nil
}
