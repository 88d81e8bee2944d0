package detection

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/receiptlog"
)

// Check uses a newly opened connection to test whether the database has been restored to a state before the last
// checkpoint. If it has, Check pauses outbound delivery before the connection is used. Check does nothing if m is nil.
func (m *Mark) Check(ctx context.Context, conn *pgx.Conn) error {
	if m == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	k := m.durable.Load()
	if c, err := m.compare(ctx, conn, k); err != nil || !c.restored && c.serverStart.Equal(k.serverStart) {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.verify(ctx, conn, m.durable.Load()) // another connection may have handled it meanwhile
}

// verify compares the database with the checkpoint and handles a restore. If the server has changed or restarted, it
// also looks up the messages acknowledged since the checkpoint. The caller holds mu.
func (m *Mark) verify(ctx context.Context, conn *pgx.Conn, k *durableState) error {
	c, err := m.compare(ctx, conn, k)
	if err == nil && !c.restored && !c.serverStart.Equal(k.serverStart) {
		c.checkpointAt = &k.checkpoint.MarkedAt
		c.restored, err = m.messagesLost(ctx, conn, k)
	}
	switch {
	case err != nil:
		return err
	case c.restored:
		return m.handleRestore(ctx, conn, k, c.checkpointAt)
	}
	m.durable.Store(&durableState{k.checkpoint, k.identity, c.serverStart})
	return nil
}

// messagesLost reports whether a message that was acknowledged since the last checkpoint is missing from the database.
func (m *Mark) messagesLost(ctx context.Context, conn *pgx.Conn, k *durableState) (bool, error) {
	// The losses before a recorded restore are known. Soon after it, they would otherwise count as a second restore.
	var since time.Time
	if err := conn.QueryRow(ctx, `select greatest($2, max(found_at)) from node_return where node_id = $1`,
		k.checkpoint.Node, k.checkpoint.coveredUntil()).Scan(&since); err != nil {
		return false, fmt.Errorf("read the restore history: %w", err)
	}
	last := m.recent.all()
	if m.Receipts != "" {
		if err := receiptlog.Last(m.Receipts, since, func(e *receiptlog.Entry) { last = append(last, e) }); err != nil {
			return false, fmt.Errorf("read the receipt log: %w", err)
		}
	}
	last = slices.DeleteFunc(last, func(e *receiptlog.Entry) bool { return e.Database != k.identity || e.At.Before(since) })
	for batch := range slices.Chunk(last, lookupBatch) {
		missing, err := findMissing(ctx, conn, batch, nil)
		if err != nil || len(missing) > 0 {
			return len(missing) > 0, err
		}
	}
	if m.Lost != nil {
		if lost, err := m.Lost(ctx, conn, k.identity, since); lost || err != nil {
			return lost, err
		}
	}
	return m.submissionsLost(ctx, conn, k.identity, since)
}

// comparison is the result of comparing the database with a checkpoint.
type comparison struct {
	restored     bool
	checkpointAt *time.Time // this gateway's checkpoint in the database; nil if there is none
	serverStart  time.Time  // identifies the server process
}

// compare compares this gateway's row with k, which is known to have been durable. A row that is ahead of k is a
// checkpoint in progress, not a restore.
func (m *Mark) compare(ctx context.Context, conn *pgx.Conn, k *durableState) (b comparison, err error) {
	var identity uuid.UUID
	var number *int64
	var token *uuid.UUID
	err = conn.QueryRow(ctx, `
		select d.identity, n.number, n.token, n.marked_at, pg_postmaster_start_time()
		from database_identity d left join node n on n.node_id = $1`, k.checkpoint.Node).Scan(&identity, &number, &token, &b.checkpointAt, &b.serverStart)
	switch {
	case err != nil:
		return b, fmt.Errorf("check whether the database was restored: %w", err)
	case identity != k.identity: // the database was replaced while this process was running
		b.restored, b.checkpointAt = true, nil
	case number == nil:
		b.restored = true
	default:
		b.restored = *number < k.checkpoint.Number || *number == k.checkpoint.Number && *token != k.checkpoint.Token
	}
	return b, nil
}

// handleRestore pauses outbound delivery, advances the control numbers, records the restore and brings the database's
// checkpoint up to k. backTo is the time of the last checkpoint found in the database, or nil if there is none.
//
// The checkpoint keeps its number and token. The server may be a deposed primary that has not yet shut down, and a
// checkpoint that only that server has would make the real primary look restored.
func (m *Mark) handleRestore(ctx context.Context, conn *pgx.Conn, k *durableState, backTo *time.Time) error {
	m.distrusted = true
	m.Stands(false)
	next := k.checkpoint
	next.Logged = m.Receipts != ""
	var seenAt *time.Time
	if !k.checkpoint.MarkedAt.IsZero() {
		seenAt = &k.checkpoint.MarkedAt
	}
	var identity uuid.UUID
	var server time.Time
	err := pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
		if err := tx.QueryRow(ctx, `select identity, pg_postmaster_start_time() from database_identity`).Scan(&identity, &server); err != nil {
			return err
		}
		if backTo == nil { // use the checkpoint of any other gateway
			if err := tx.QueryRow(ctx, `select max(marked_at) from node`).Scan(&backTo); err != nil {
				return err
			}
		}
		if err := outbox.HoldTx(ctx, tx, "", pauseReason(backTo, seenAt)); err != nil {
			return err
		}
		if err := journal.SkipTx(ctx, tx, append(m.Numbers(), k.checkpoint.Numbers...)); err != nil {
			return err
		}
		if err := outbound.RestoredTx(ctx, tx); err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, `
			insert into node_return (return_id, node_id, found_at, back_to, seen_at) values ($1, $2, clock_timestamp(), $3, $4)`,
			m.NewID(), next.Node, backTo, seenAt); err != nil {
			return err
		}
		return tx.QueryRow(ctx, `
			insert into node (node_id, number, own_number, token, marked_at) values ($1, $2, $2, $3, clock_timestamp())
			on conflict (node_id) do update set number = $2, token = $3, marked_at = clock_timestamp(),
				own_number = $2, `+keepEarlier+`
			returning marked_at`, next.Node, next.Number, next.Token).Scan(&next.MarkedAt)
	})
	if err != nil {
		return fmt.Errorf("pause outbound delivery after a restore: %w", err)
	}
	m.restores.Add(1)
	m.Log.Error("the database was restored to an earlier state", "database_checkpoint", backTo, "local_checkpoint", seenAt,
		"do", "run `edigw database recovery show` to list missing messages, and `edigw outbound show` to see the outbound backlog")
	m.durable.Store(&durableState{next, identity, server})
	if err := writeCheckpoint(m.file(identity), next); err != nil {
		m.Log.Error("failed to write the local checkpoint", "err", err)
	}
	return nil
}

// pauseReason explains to an operator why outbound delivery was paused.
func pauseReason(backTo, seenAt *time.Time) string {
	where := "the database was copied, moved or replaced"
	switch {
	case seenAt != nil && backTo != nil && backTo.Equal(*seenAt):
		where = fmt.Sprintf("the database was restored to an earlier state and is missing messages that were acknowledged after %s", formatTime(*seenAt))
	case seenAt != nil && backTo != nil:
		where = fmt.Sprintf("the database was restored to an earlier state (rolled back from %s to %s)", formatTime(*seenAt), formatTime(*backTo))
	case seenAt != nil:
		where = fmt.Sprintf("the database was restored to an earlier state (rolled back from %s to a time before this gateway's first checkpoint)", formatTime(*seenAt))
	}
	return where + "; acknowledged messages may be missing (run `edigw database recovery show`) and messages already " +
		"sent may be sent again; to resume outbound delivery, confirm that this is the production database"
}

func formatTime(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05Z") }

// RestoredTx records that the database was restored from a backup. The backup must contain everything that was
// acknowledged before the given time. The record has a zero gateway ID.
func RestoredTx(ctx context.Context, tx pgx.Tx, completeUntil time.Time) error {
	_, err := tx.Exec(ctx, `
		insert into node_return (return_id, node_id, found_at, back_to, seen_at) values (gen_random_uuid(), $1, clock_timestamp(), $2, null)`, uuid.Nil, completeUntil)
	if err != nil {
		return fmt.Errorf("record the restore: %w", err)
	}
	return nil
}
