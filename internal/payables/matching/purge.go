package matching

import (
	"context"
	"fmt"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/postgres/pgpartition"
)

// Forget deletes what matching has stored about a partner's purged documents. tx is the transaction that deletes them.
// The findings of the remaining documents are kept, and their orders are no longer compared by quantity. The
// number and supplier of an order are kept, so that it cannot be billed again, and so are its unbilled lines.
func Forget(ctx context.Context, tx pgpartition.Querier, partner string, ids []uuid.UUID) error {
	if err := waitForLock(ctx, tx, partner); err != nil {
		return err
	}
	_, err := tx.Exec(ctx, `
		with marked as (
			update match_link l set incomplete = true, closed = l.closed or l.order_id = any($2)
			from (
				select distinct `+linkHome+` as home, order_number, order_id from match_link
				where partner_id = $1 and document_id = any($2) and (state = 'live' or document_id = order_id)) as purged
			where coalesce(l.home, l.partner_id) = purged.home and l.order_number = purged.order_number and l.order_id = purged.order_id
				and l.document_id <> all($2)),
		unbilled as (
			insert into match_purged (class, partner_id, document_id, number, issue_date, seller, totals)
			select 'order', partner_id, document_id, number, coalesce(summary ->> 'issue_date', ''), `+sellerColumn+`,
				jsonb_path_query_array(totals, `+unbilledLines+`, silent => true)
			from match_link join match_document using (partner_id, document_id)
			where partner_id = $1 and document_id = any($2) and totals @? `+unbilledLines+` on conflict do nothing),
		links as (delete from match_link where partner_id = $1 and document_id = any($2)),
		changes as (delete from match_change where partner_id = $1 and document_id = any($2)),
		cited as (delete from match_reference where partner_id = $1 and document_id = any($2)),
		orders as (update match_document set `+rememberOrder+` where partner_id = $1 and document_id = any($2) and class || '' = 'order')
		delete from match_document where partner_id = $1 and document_id = any($2) and class || '' <> 'order'`, partner, ids)
	if err != nil {
		return fmt.Errorf("purge the order links of partner %s: %w", partner, err)
	}
	return nil
}

// rememberOrder reduces a row of match_document to what findSimilar needs.
const rememberOrder = `class = 'purged_order', outbound_id = null, line_count = 0, lines = 'null',
	summary = jsonb_build_object('id', document_id, 'number', summary -> 'number', 'seller', ` + sellerColumn + `)`

// ForgetSent is like Forget for the documents of purged outbound messages.
func ForgetSent(ctx context.Context, tx pgpartition.Querier, partner string, messages []uuid.UUID) error {
	if err := waitForLock(ctx, tx, partner); err != nil {
		return err
	}
	ids, err := sentIDs(ctx, tx, partner, messages...)
	if err != nil || len(ids) == 0 {
		return err
	}
	return Forget(ctx, tx, partner, ids)
}

func waitForLock(ctx context.Context, tx pgpartition.Querier, partner string) error {
	if _, err := tx.Exec(ctx, `select pg_advisory_xact_lock(`+purgeLock+`), pg_advisory_xact_lock(`+lockKey+`)`, partner); err != nil {
		return fmt.Errorf("lock the order links of partner %s: %w", partner, err)
	}
	return nil
}
