package outbox

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// RestoredReason is the reason given for pausing outbound delivery after a restore.
const RestoredReason = "the database was restored from a backup, copied or moved, so messages already sent " +
	"may be sent again; to resume outbound delivery, confirm that this is the production database"

// Look reports whether the database has been restored, copied or moved since the last check, and if so pauses outbound
// delivery until an operator resumes it. If a dump's transaction IDs were ahead of this cluster, all events and cursors are
// renumbered so that they keep their order and precede all new events. Both happen in one transaction, so Look may be
// interrupted, and several processes may call it at once. Call Look at startup and periodically, since a database can be
// replaced while the gateway runs.
func (o Outgoing) Look(ctx context.Context) (wasRestored bool, err error) {
	return o.look(ctx, o.Pool)
}

// LookOn is like [Outgoing.Look], but uses only conn. Calling it before each new connection is used keeps a running
// gateway from writing or reading events in a restored dump before they have been renumbered.
func (o Outgoing) LookOn(ctx context.Context, conn *pgx.Conn) (wasRestored bool, err error) {
	return o.look(ctx, conn)
}

// database is a pool or a single connection.
type database interface {
	rowQuerier
	Begin(ctx context.Context) (pgx.Tx, error)
	Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error)
}

func (o Outgoing) look(ctx context.Context, db database) (wasRestored bool, err error) {
	found, err := o.check(ctx, db)
	if err != nil || found == unchanged {
		return false, wrapCheckError(err)
	}
	for {
		err = pgx.BeginFunc(ctx, db, func(tx pgx.Tx) (err error) {
			wasRestored, err = o.handleRestore(ctx, tx)
			return err
		})
		const deadlockDetected = "40P01" // with a running gateway, whose transactions lock the tables in other orders
		if behind, ok := errors.AsType[*counterBehindError](err); ok {
			if err := advanceCounter(ctx, db, behind.last); err != nil {
				return false, wrapCheckError(err)
			}
		} else if failure, ok := errors.AsType[*pgconn.PgError](err); !ok || failure.Code != deadlockDetected {
			return wasRestored && err == nil, wrapCheckError(err)
		}
	}
}

// handleRestore repeats the check under a lock, and acts on its result.
func (o Outgoing) handleRestore(ctx context.Context, tx pgx.Tx) (wasRestored bool, err error) {
	// Renumbering ten million events takes minutes. It happens once, and no gateway starts until it is done.
	if _, err := tx.Exec(ctx, `set local statement_timeout = 0; set local lock_timeout = 0`); err != nil {
		return false, err
	}
	if _, err := tx.Exec(ctx, `lock table subscription in exclusive mode`); err != nil { // only one process may handle the restore
		return false, err
	}
	found, err := o.check(ctx, tx)
	if err != nil {
		return false, err
	}
	needsRenumbering := found == foreignXIDs
	switch found {
	case unchanged:
		return false, nil
	case unrecorded:
		return false, o.recordOrigin(ctx, tx)
	case restored:
		if err := tx.QueryRow(ctx, xidsWereAheadSQL).Scan(&needsRenumbering); err != nil {
			return false, err
		}
	}
	if !needsRenumbering {
		return true, o.pause(ctx, tx, RestoredReason)
	}
	if err := renumber(ctx, tx); err != nil {
		return false, err
	}
	if err := o.pause(ctx, tx, RestoredReason); err != nil {
		return false, err
	}
	_, err = tx.Exec(ctx, `update outgoing set renumbered_at = now()`) // after pause, which creates the row and records its origin
	return true, err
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
	isEnabled, err := forSchema(ctx, tx, deliveryEnabled) // PostgreSQL may be upgraded before the schema is
	if err == nil {
		_, err = tx.Exec(ctx, `
			update outgoing set (`+originColumns+`) = row (`+currentOrigin+`), system_identifier = $2
			where system_identifier = $1 and `+isEnabled, former, system)
	}
	if err == nil {
		err = tx.QueryRow(ctx, `select `+isEnabled+` and not exists (select from outgoing where system_identifier <> $1)`, system).Scan(&enabled)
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
