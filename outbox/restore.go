package outbox

import (
	"context"
	"fmt"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/platform/pgrows"
)

// RestoredReason is the reason given for pausing outbound delivery after a restore.
const RestoredReason = "the database was restored from a backup, copied or moved, so messages already sent " +
	"may be sent again; to resume outbound delivery, confirm that this is the production database"

// renumberedXID is the transaction ID given to events from another cluster. It is lower than any that this cluster will
// assign.
const renumberedXID = 3

// xidsAheadSQL reports whether a cursor or event has a transaction ID that this cluster has not assigned yet. That
// happens when a dump is restored into a younger cluster. New events would sort before the cursors and never be sent.
const xidsAheadSQL = `
	with recursive ` + partnerIDs + `
	select exists (select from subscription where from_xid > pg_snapshot_xmax(pg_current_snapshot()))
		or exists (select from subscription_stream where xid > pg_snapshot_xmax(pg_current_snapshot()))
		or coalesce(pg_snapshot_xmax(pg_current_snapshot()) < case -- the feed has readers even if there is no subscription
			when ` + feedIndexed + ` then (select xid from outbox where ` + inFeed + ` order by xid desc limit 1)
			else (select max(last.xid) from partner_ids p cross join lateral (
				select o.xid from outbox o where o.partner_id = p.id order by o.xid desc, o.event_id desc limit 1) as last)
			end, false)`

// Look reports whether the database has been restored, copied or moved since the last check, and if so pauses outbound
// delivery until an operator resumes it. Events and cursors that come from another cluster are renumbered so that they
// precede all new events; each cursor stays before its first unsent event. Call Look at startup and periodically, since
// a database can be replaced while the gateway runs.
func (o Outgoing) Look(ctx context.Context) (wasRestored bool, err error) {
	found, err := o.check(ctx, o.Pool)
	if err != nil || found == unchanged {
		return false, wrapCheckError(err)
	}
	err = pgx.BeginFunc(ctx, o.Pool, func(tx pgx.Tx) error {
		// Renumbering ten million events takes minutes. It happens once, and no gateway starts until it is done.
		if _, err := tx.Exec(ctx, `set local statement_timeout = 0; set local lock_timeout = 0`); err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, `lock table subscription in exclusive mode`); err != nil { // only one process may handle the restore
			return err
		}
		if found, err = o.check(ctx, tx); err != nil {
			return err
		}
		switch found {
		case unchanged:
			return nil
		case unrecorded:
			return o.recordOrigin(ctx, tx)
		case foreignXIDs:
			if err := renumberEvents(ctx, tx); err != nil {
				return err
			}
		}
		wasRestored = true
		return o.pause(ctx, tx, RestoredReason)
	})
	return wasRestored && err == nil, wrapCheckError(err)
}

func wrapCheckError(err error) error {
	if err != nil {
		return fmt.Errorf("check whether the database was restored: %w", err)
	}
	return nil
}

// restoreCheck is the result of Outgoing.check.
type restoreCheck int

const (
	unchanged   restoreCheck = iota
	unrecorded               // the origin has not been recorded, or lacks the system identifier
	restored                 // the row in outgoing was written in another database
	foreignXIDs              // events or cursors have the transaction IDs of another cluster
)

// check compares the recorded origin of the database with its current location.
func (o Outgoing) check(ctx context.Context, q rowQuerier) (found restoreCheck, err error) {
	system, err := systemIdentifier(ctx, q)
	if err != nil {
		return 0, err
	}
	var rows int
	var xidsAhead, copied, otherCluster, incomplete, held bool
	err = q.QueryRow(ctx, `
		select count(*), coalesce(bool_or(held_since is not null), false),
			coalesce(bool_or(`+rowCopied+`), false), coalesce(bool_or(system_identifier <> $1), false),
			coalesce(bool_or(system_identifier is null and $1 is not null), false)
		from outgoing`, system).Scan(&rows, &held, &copied, &otherCluster, &incomplete)
	if err != nil {
		return 0, err
	}
	if err := q.QueryRow(ctx, xidsAheadSQL).Scan(&xidsAhead); err != nil {
		return 0, err
	}
	switch {
	case xidsAhead:
		return foreignXIDs, nil
	case copied, otherCluster && !held: // the cluster is recorded only when delivery resumes
		return restored, nil
	case rows == 0 || incomplete && !held:
		return unrecorded, nil
	}
	return unchanged, nil
}

// recordOrigin records the current location of the database as its origin.
func (o Outgoing) recordOrigin(ctx context.Context, tx pgx.Tx) error {
	system, err := systemIdentifier(ctx, tx)
	if err != nil {
		return err
	}
	_, err = tx.Exec(ctx, `
		insert into outgoing (`+originColumns+`, system_identifier) values (`+currentOrigin+`, $1)
		on conflict (id) do update set (`+originColumns+`) = row (`+currentOrigin+`), system_identifier = $1`, system)
	return err
}

// renumberEvents moves the events and cursors of another cluster before every new event of this cluster.
func renumberEvents(ctx context.Context, tx pgx.Tx) error {
	type stream struct {
		Partner, Name string
		Unsent        *uuid.UUID // the lowest event ID after the cursor
	}
	list, err := pgrows.All(ctx, tx, pgx.RowToStructByPos[stream], `
		select t.partner_id, t.subscription,
			(select min(o.event_id::text)::uuid from outbox o where o.partner_id = t.partner_id and (o.xid, o.event_id) > (t.xid, t.event_id))
		from subscription_stream t for update`)
	if err != nil {
		return err
	}
	var b pgx.Batch
	b.Queue(`update outbox set xid = $1 where xid > pg_snapshot_xmax(pg_current_snapshot())`, uint64(renumberedXID))
	for _, s := range list {
		at := uuid.Max
		if s.Unsent != nil {
			at = previousID(*s.Unsent)
		}
		b.Queue(`
			update subscription_stream set xid = $3, event_id = $4, lease_id = null, due_at = now()
			where partner_id = $1 and subscription = $2`, s.Partner, s.Name, uint64(renumberedXID), at)
	}
	b.Queue(`update subscription set from_xid = least(from_xid, pg_snapshot_xmin(pg_current_snapshot()))`)
	return tx.SendBatch(ctx, &b).Close()
}

// previousID returns the UUID that sorts immediately before id.
func previousID(id uuid.UUID) uuid.UUID {
	for i := len(id) - 1; i >= 0; i-- {
		if id[i]--; id[i] != 0xff {
			break
		}
	}
	return id
}

// originColumns record where the row in outgoing was written, and currentOrigin holds their values for this
// transaction. Do not write them inside a savepoint: the row's xmin would be the ID of the subtransaction.
const (
	originColumns = `database_oid, table_oid, row_xid`
	currentOrigin = `(select d.oid from pg_database d where d.datname = current_database()), 'outgoing'::regclass::oid, pg_current_xact_id()::xid`
)

// CarriedTx records that the database was moved intact into the current cluster while offline, for example by
// pg_upgrade, so that the move is not mistaken for a restore. The parameter former is the system identifier of the
// previous cluster. CarriedTx reports whether outbound delivery is enabled; if it was paused before the move, it stays
// paused.
func CarriedTx(ctx context.Context, tx pgx.Tx, former int64) (enabled bool, err error) {
	system, err := systemIdentifier(ctx, tx)
	if err != nil {
		return false, fmt.Errorf("transfer the outbound delivery state to the new cluster: %w", err)
	}
	_, err = tx.Exec(ctx, `
		update outgoing set (`+originColumns+`) = row (`+currentOrigin+`), system_identifier = $2
		where system_identifier = $1 and `+deliveryEnabled, former, system)
	if err == nil {
		err = tx.QueryRow(ctx, `select `+deliveryEnabled+` and not exists (select from outgoing where system_identifier <> $1)`, system).Scan(&enabled)
	}
	if err != nil {
		return false, fmt.Errorf("transfer the outbound delivery state to the new cluster: %w", err)
	}
	return enabled, nil
}

// SeesCluster reports whether the database role may read the cluster's system identifier. Without that permission, the
// gateway cannot detect that the database files were moved into another cluster, for example by pg_upgrade. A dump and
// restore is detected either way.
func (o Outgoing) SeesCluster(ctx context.Context) (bool, error) {
	id, err := systemIdentifier(ctx, o.Pool)
	if err != nil {
		return false, fmt.Errorf("read the cluster identifier: %w", err)
	}
	return id != nil, nil
}

// systemIdentifier returns the cluster's system identifier, or nil if the role may not read it.
func systemIdentifier(ctx context.Context, q rowQuerier) (id *int64, err error) {
	var allowed bool
	if err := q.QueryRow(ctx, `select has_function_privilege('pg_control_system()', 'execute')`).Scan(&allowed); err != nil || !allowed {
		return nil, err
	}
	err = q.QueryRow(ctx, `select system_identifier from pg_control_system()`).Scan(&id)
	return id, err
}
