package outbox

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// Holder describes the oldest open transaction in the cluster and explains how to end it. Such a transaction can delay
// event delivery. Holder returns "" if there is no such transaction. Prepared transactions are included, although
// pg_stat_activity does not show them.
func (s Subscriptions) Holder(ctx context.Context) (holder string, err error) {
	err = s.Pool.QueryRow(ctx, `
		with oldest as (select pg_snapshot_xmin(pg_current_snapshot())::xid as xid)
		select format('process %s of %s in database %s, %s; to end it, run select pg_terminate_backend(%s)', a.pid, coalesce(nullif(a.application_name, ''), a.usename, 'an unknown application'), a.datname,
			coalesce('open since ' || to_char(a.xact_start at time zone 'utc', 'YYYY-MM-DD HH24:MI:SS') || 'Z', 'owned by another role'), a.pid)
		from pg_stat_activity a join oldest o on o.xid = a.backend_xid
		where a.pid <> pg_backend_pid()
		union all
		select format('the prepared transaction %L of %s in database %s, open since %s; to end it, run rollback prepared or commit prepared', p.gid, p.owner, p.database,
			to_char(p.prepared at time zone 'utc', 'YYYY-MM-DD HH24:MI:SS') || 'Z')
		from pg_prepared_xacts p join oldest o on o.xid = p.transaction
		limit 1`).Scan(&holder)
	if errors.Is(err, pgx.ErrNoRows) {
		return "", nil
	}
	if err != nil {
		return "", fmt.Errorf("find the transaction that is blocking events: %w", err)
	}
	return holder, nil
}
