package outbox

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// mayLeave is the condition under which anything is taken to be sent: nobody holds what
// leaves, and the row that says so is the one that was written here. A restored row has
// another xmin than the one written in it, a copied database another oid. It stands in
// the statements that take, so that every process goes by it at once, whatever each was
// told at its start.
const mayLeave = `not exists (
	select from outgoing
	where held_since is not null or row_xid <> xmin or table_oid <> tableoid
		or database_oid <> (select d.oid from pg_database d where d.datname = current_database()))`

// identity are the columns that say where the row of outgoing was written, and here
// their values. The transaction that writes them must not do so within a savepoint,
// whose id the row would have.
const (
	identity = `database_oid, table_oid, row_xid`
	here     = `(select d.oid from pg_database d where d.datname = current_database()), 'outgoing'::regclass::oid, pg_current_xact_id()::xid`
)

// Outgoing controls whether outbound delivery is allowed. After a restore, delivery is on hold until an operator
// resumes it.
type Outgoing struct {
	Pool *pgxpool.Pool

	// Restored, if not nil, runs in the transaction that places the hold on a restored database.
	Restored Change
}

// Hold is the state of outbound delivery.
type Hold struct {
	Held        bool       `json:"held"`
	Since       *time.Time `json:"held_since,omitempty"`
	By          string     `json:"held_by,omitempty"` // empty if the gateway placed the hold
	Reason      string     `json:"reason,omitempty"`
	ConfirmedAt *time.Time `json:"confirmed_at,omitempty"` // most recent confirmation
	ConfirmedBy string     `json:"confirmed_by,omitempty"`
}

// ErrNotHeld reports an attempt to resume outbound delivery when it is not on hold.
var ErrNotHeld = errors.New("outbound delivery is not on hold")

// Standing returns the state of outbound delivery, which all processes share.
func (o Outgoing) Standing(ctx context.Context) (h Hold, err error) {
	err = o.Pool.QueryRow(ctx, `
		select not `+mayLeave+`, held_since, held_by, reason, confirmed_at, confirmed_by from outgoing`,
	).Scan(&h.Held, &h.Since, &h.By, &h.Reason, &h.ConfirmedAt, &h.ConfirmedBy)
	if errors.Is(err, pgx.ErrNoRows) {
		return Hold{}, nil
	}
	if err != nil {
		return h, fmt.Errorf("read the outbound delivery state: %w", err)
	}
	if h.Held && h.Since == nil { // seen by the statements, and by no look yet
		h.Reason = RestoredReason
	}
	return h, nil
}

// HoldTx stops outbound delivery until ConfirmTx is called. Requests in progress are allowed to finish. An existing
// hold is left unchanged.
func HoldTx(ctx context.Context, tx pgx.Tx, by, reason string) error {
	_, err := tx.Exec(ctx, `
		insert into outgoing as o (`+identity+`, held_since, held_by, reason)
		values (`+here+`, now(), $1, $2)
		on conflict (id) do update set (`+identity+`) = row (`+here+`), held_since = coalesce(o.held_since, now()),
			held_by = case when o.held_since is null then $1 else o.held_by end,
			reason = case when o.held_since is null then $2 else o.reason end`, by, reason)
	if err != nil {
		return fmt.Errorf("hold outbound delivery: %w", err)
	}
	return nil
}

// ConfirmTx resumes outbound delivery and marks this database as the authoritative one. It returns ErrNotHeld if there
// is no hold.
func ConfirmTx(ctx context.Context, tx pgx.Tx, by string) error {
	system, err := systemIdentifier(ctx, tx)
	if err != nil {
		return fmt.Errorf("resume outbound delivery: %w", err)
	}
	tag, err := tx.Exec(ctx, `
		update outgoing set (`+identity+`) = row (`+here+`), system_identifier = $2,
			held_since = null, held_by = '', reason = '', confirmed_at = now(), confirmed_by = $1
		where not `+mayLeave, by, system)
	if err != nil {
		return fmt.Errorf("resume outbound delivery: %w", err)
	}
	if tag.RowsAffected() == 0 {
		return ErrNotHeld
	}
	return nil
}

// HoldAll returns the Change that runs HoldTx.
func HoldAll(by, reason string) Change {
	return func(ctx context.Context, tx pgx.Tx) error { return HoldTx(ctx, tx, by, reason) }
}

// Confirm returns the Change that runs ConfirmTx.
func Confirm(by string) Change {
	return func(ctx context.Context, tx pgx.Tx) error { return ConfirmTx(ctx, tx, by) }
}

// Hold stops outbound delivery on behalf of the gateway, as after a restore.
func (o Outgoing) Hold(ctx context.Context, reason string) error {
	return pgx.BeginFunc(ctx, o.Pool, func(tx pgx.Tx) error { return o.hold(ctx, tx, reason) })
}

func (o Outgoing) hold(ctx context.Context, tx pgx.Tx, reason string) error {
	var held bool
	if err := tx.QueryRow(ctx, `select exists (select from outgoing where held_since is not null)`).Scan(&held); err != nil {
		return err
	}
	if !held && o.Restored != nil {
		if err := o.Restored(ctx, tx); err != nil {
			return err
		}
	}
	return HoldTx(ctx, tx, "", reason)
}

// queryer is a pool or a transaction.
type queryer interface {
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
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

// systemIdentifier is the cluster's, or nil where the role may not read it.
func systemIdentifier(ctx context.Context, q queryer) (id *int64, err error) {
	var may bool
	if err := q.QueryRow(ctx, `select has_function_privilege('pg_control_system()', 'execute')`).Scan(&may); err != nil || !may {
		return nil, err
	}
	err = q.QueryRow(ctx, `select system_identifier from pg_control_system()`).Scan(&id)
	return id, err
}
