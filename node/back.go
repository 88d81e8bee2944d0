package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/journal"
	"github.com/edigw/edigw/outbox"
	"github.com/edigw/edigw/receiptlog"
)

// Check uses a newly opened connection to test whether the database has been restored to a state before the last
// checkpoint. If it has, Check puts outbound delivery on hold before the connection is used. Check does nothing if m
// is nil.
func (m *Mark) Check(ctx context.Context, conn *pgx.Conn) error {
	if m == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, checkTime)
	defer cancel()
	k := m.known.Load()
	if back, err := m.compare(ctx, conn, k); err != nil || !back.is && back.server.Equal(k.server) {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.settle(ctx, conn, m.known.Load()) // another connection may have seen to it
}

// settle compares the database with the checkpoint and handles a restore. If the server has changed or restarted, it
// also looks up the messages acknowledged since the checkpoint. The caller holds mu.
func (m *Mark) settle(ctx context.Context, conn *pgx.Conn, k *known) error {
	back, err := m.compare(ctx, conn, k)
	if err == nil && !back.is && !back.server.Equal(k.server) {
		back.to = &k.at.MarkedAt
		back.is, err = m.lost(ctx, conn, k)
	}
	switch {
	case err != nil:
		return err
	case back.is:
		return m.wentBack(ctx, conn, k, back.to)
	}
	m.known.Store(&known{k.at, k.identity, back.server})
	return nil
}

// lost reports whether a message that was acknowledged since the last checkpoint is missing from the database.
func (m *Mark) lost(ctx context.Context, conn *pgx.Conn, k *known) (bool, error) {
	since := k.at.uncovered()
	last := m.recent.all()
	if m.Receipts != "" {
		if err := receiptlog.Last(m.Receipts, since, func(e *receiptlog.Entry) { last = append(last, e) }); err != nil {
			return false, fmt.Errorf("read the receipt log: %w", err)
		}
	}
	last = slices.DeleteFunc(last, func(e *receiptlog.Entry) bool { return e.Database != k.identity || e.At.Before(since) })
	for batch := range slices.Chunk(last, lookedAtOnce) {
		missing, err := absent(ctx, conn, batch)
		if err != nil || len(missing) > 0 {
			return len(missing) > 0, err
		}
	}
	return false, nil
}

// back says whether the database stands behind the mark, and to when it went.
type back struct {
	is     bool
	to     *time.Time // the last mark of this gateway that stands; nil: none does
	server time.Time  // when it was started
}

// compare asks for the row after k was durable: one that is only being written stands
// ahead of it.
func (m *Mark) compare(ctx context.Context, conn *pgx.Conn, k *known) (b back, err error) {
	var identity uuid.UUID
	var number *int64
	var token *uuid.UUID
	err = conn.QueryRow(ctx, `
		select d.identity, n.number, n.token, n.marked_at, pg_postmaster_start_time()
		from database_identity d left join node n on n.node_id = $1`, k.at.Node).Scan(&identity, &number, &token, &b.to, &b.server)
	switch {
	case err != nil:
		return b, fmt.Errorf("check whether the database was restored: %w", err)
	case identity != k.identity: // exchanged for another beneath this process
		b.is, b.to = true, nil
	case number == nil:
		b.is = true
	default:
		b.is = *number < k.at.Number || *number == k.at.Number && *token != k.at.Token
	}
	return b, nil
}

// wentBack holds outbound delivery, advances the control numbers, records the restore and brings the database's
// checkpoint up to k. backTo is the time of the last checkpoint found in the database, or nil if there is none.
//
// The checkpoint keeps its number and token. The server may be a deposed primary that has not yet shut down, and a
// checkpoint that only that server has would make the real primary look restored.
func (m *Mark) wentBack(ctx context.Context, conn *pgx.Conn, k *known, backTo *time.Time) error {
	m.distrusted = true
	m.Stands(false)
	next := k.at
	var seenAt *time.Time
	if !k.at.MarkedAt.IsZero() {
		seenAt = &k.at.MarkedAt
	}
	var identity uuid.UUID
	var server time.Time
	err := pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
		if err := tx.QueryRow(ctx, `select identity, pg_postmaster_start_time() from database_identity`).Scan(&identity, &server); err != nil {
			return err
		}
		if backTo == nil { // a gateway that is gone may have marked it
			if err := tx.QueryRow(ctx, `select max(marked_at) from node`).Scan(&backTo); err != nil {
				return err
			}
		}
		if err := outbox.HoldTx(ctx, tx, "", reason(backTo, seenAt)); err != nil {
			return err
		}
		if err := journal.SkipTx(ctx, tx, append(m.Numbers(), k.at.Numbers...)); err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, `
			insert into node_return (return_id, node_id, found_at, back_to, seen_at) values ($1, $2, clock_timestamp(), $3, $4)`,
			m.NewID(), next.Node, backTo, seenAt); err != nil {
			return err
		}
		return tx.QueryRow(ctx, `
			insert into node (node_id, number, token, marked_at) values ($1, $2, $3, clock_timestamp())
			on conflict (node_id) do update set number = $2, token = $3, marked_at = clock_timestamp()
			returning marked_at`, next.Node, next.Number, next.Token).Scan(&next.MarkedAt)
	})
	if err != nil {
		return fmt.Errorf("hold outbound delivery after a restore: %w", err)
	}
	m.Log.Error("the database was restored to an earlier state", "database_checkpoint", backTo, "local_checkpoint", seenAt,
		"do", "run `edigw database recovery show` to list missing messages, and `edigw outbound show` to see what is on hold")
	m.known.Store(&known{next, identity, server})
	if err := writeMark(m.file(identity), next); err != nil {
		m.Log.Error("failed to write the local checkpoint", "err", err)
	}
	return nil
}

// reason is why nothing leaves.
func reason(backTo, seenAt *time.Time) string {
	where := "the database was copied, moved or replaced"
	switch {
	case seenAt != nil && backTo != nil && backTo.Equal(*seenAt):
		where = fmt.Sprintf("the database was restored to an earlier state and is missing messages that were acknowledged after %s", stamp(*seenAt))
	case seenAt != nil && backTo != nil:
		where = fmt.Sprintf("the database was restored to an earlier state (rolled back from %s to %s)", stamp(*seenAt), stamp(*backTo))
	case seenAt != nil:
		where = fmt.Sprintf("the database was restored to an earlier state (rolled back from %s to a time before this gateway's first checkpoint)", stamp(*seenAt))
	}
	return where + "; acknowledged messages may be missing (run `edigw database recovery show`) and messages already " +
		"sent may be sent again; to resume outbound delivery, confirm that this is the production database"
}

func stamp(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05Z") }

// Identity returns the ID of the database.
func (m *Mark) Identity() uuid.UUID { return m.known.Load().identity }

// ID returns the ID of this gateway.
func (m *Mark) ID() uuid.UUID { return m.known.Load().at.Node }

var errMany = errors.New("this data directory is already used by 16 gateways: use a separate directory for this gateway")

// RestoredTx records that the database was restored from a backup. The backup must contain everything that was
// acknowledged before the given time. The record has a zero gateway ID.
func RestoredTx(ctx context.Context, tx pgx.Tx, holds time.Time) error {
	_, err := tx.Exec(ctx, `
		insert into node_return (return_id, node_id, found_at, back_to, seen_at) values (gen_random_uuid(), $1, clock_timestamp(), $2, null)`, uuid.Nil, holds)
	if err != nil {
		return fmt.Errorf("record the restore: %w", err)
	}
	return nil
}
