package outbox

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// deliveryEnabled is the SQL condition that outbound delivery is not paused and the database has not been restored or
// copied. The row in outgoing stores where it was written: a restore changes its xmin, and a copy changes the database
// OID. Every statement that takes a lease includes the condition, so it applies to all processes at once.
const deliveryEnabled = `not exists (select from outgoing where held_since is not null or ` + rowCopied + `)`

// rowCopied is the SQL condition that the row in outgoing was written in another database. The SQL function
// event_position repeats it.
const rowCopied = `((row_xid <> xmin or table_oid <> tableoid) and not ` + tableRewritten + `
	or database_oid <> (select d.oid from pg_database d where d.datname = current_database()))`

// tableRewritten is the SQL condition that a tool such as pg_repack has copied the row in outgoing within this database.
// The evidence is the table restore_marker, which a restore changes and such a tool does not.
const tableRewritten = `outgoing_rewritten(row_xid, tableoid)`

// forSchema adapts an SQL condition to a database that may have pending migrations. Without a restore marker, every
// rewrite counts as a restore.
func forSchema(ctx context.Context, q rowQuerier, condition string) (string, error) {
	var hasMarker bool
	if err := q.QueryRow(ctx, `select to_regclass('restore_marker') is not null`).Scan(&hasMarker); err != nil {
		return "", err
	}
	if hasMarker {
		return condition, nil
	}
	return strings.ReplaceAll(condition, tableRewritten, "false"), nil
}

// Outgoing is the switch that pauses and resumes all outbound delivery. After a restore, delivery is paused until an
// operator resumes it. In this type and its functions, "hold" means pause and "confirm" means resume.
type Outgoing struct {
	Pool *pgxpool.Pool

	// Restored, if not nil, runs in the transaction that pauses delivery from a restored database.
	Restored Change
}

// Hold is the state of outbound delivery.
type Hold struct {
	Held        bool       `json:"held"`
	Since       *time.Time `json:"held_since,omitempty"`
	By          string     `json:"held_by,omitempty"` // empty if the gateway paused delivery
	Reason      string     `json:"reason,omitempty"`
	ConfirmedAt *time.Time `json:"confirmed_at,omitempty"` // when delivery was last resumed
	ConfirmedBy string     `json:"confirmed_by,omitempty"`
}

// ErrNotHeld reports an attempt to resume outbound delivery when it is not paused.
var ErrNotHeld = errors.New("outbound delivery is not paused")

// Standing returns the state of outbound delivery, which all processes share.
func (o Outgoing) Standing(ctx context.Context) (h Hold, err error) {
	err = o.Pool.QueryRow(ctx, `
		select not `+deliveryEnabled+`, held_since, held_by, reason, confirmed_at, confirmed_by from outgoing`,
	).Scan(&h.Held, &h.Since, &h.By, &h.Reason, &h.ConfirmedAt, &h.ConfirmedBy)
	if errors.Is(err, pgx.ErrNoRows) {
		return Hold{}, nil
	}
	if err != nil {
		return h, fmt.Errorf("read the outbound delivery state: %w", err)
	}
	if h.Held && h.Since == nil { // restored, but Look has not run yet
		h.Reason = RestoredReason
	}
	return h, nil
}

// HoldTx pauses outbound delivery until ConfirmTx is called. Requests in progress are allowed to finish. An existing
// pause keeps its reason, unless an operator made it and by is empty: whoever resumes must learn of a restore.
func HoldTx(ctx context.Context, tx pgx.Tx, by, reason string) error {
	_, err := tx.Exec(ctx, `
		insert into outgoing as o (`+originColumns+`, held_since, held_by, reason)
		values (`+currentOrigin+`, now(), $1, $2)
		on conflict (id) do update set (`+originColumns+`) = row (`+currentOrigin+`), held_since = coalesce(o.held_since, now()),
			held_by = case when o.held_since is null or $1 = '' then $1 else o.held_by end,
			reason = case when o.held_since is null or $1 = '' and o.held_by <> '' then $2 else o.reason end`, by, reason)
	if err != nil {
		return fmt.Errorf("pause outbound delivery: %w", err)
	}
	return nil
}

// ConfirmTx resumes outbound delivery and marks this database as the authoritative one. It returns ErrNotHeld if
// delivery is not paused.
func ConfirmTx(ctx context.Context, tx pgx.Tx, by string) error {
	system, err := systemIdentifier(ctx, tx)
	if err != nil {
		return fmt.Errorf("resume outbound delivery: %w", err)
	}
	tag, err := tx.Exec(ctx, `
		update outgoing set (`+originColumns+`) = row (`+currentOrigin+`), system_identifier = $2,
			held_since = null, held_by = '', reason = '', confirmed_at = now(), confirmed_by = $1
		where not `+deliveryEnabled, by, system)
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

// Hold pauses outbound delivery on behalf of the gateway, as after a restore.
func (o Outgoing) Hold(ctx context.Context, reason string) error {
	return pgx.BeginFunc(ctx, o.Pool, func(tx pgx.Tx) error { return o.pause(ctx, tx, reason) })
}

// pause runs o.Restored unless the gateway has already paused this copy of the database. Any other pause may have come
// with the backup, and have ended in the original since.
func (o Outgoing) pause(ctx context.Context, tx pgx.Tx, reason string) error {
	var handled bool
	if err := tx.QueryRow(ctx, `
		select exists (select from outgoing where held_since is not null and held_by = '' and not `+rowCopied+`)`).Scan(&handled); err != nil {
		return err
	}
	if !handled && o.Restored != nil {
		if err := o.Restored(ctx, tx); err != nil {
			return err
		}
	}
	return HoldTx(ctx, tx, "", reason)
}
