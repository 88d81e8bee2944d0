package recovery

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/receiptlog"
)

const kindCommit = "commit"

// commit is a record of audit entries that had committed by a time. Their own times are those at which their transactions
// began, which may be before a checkpoint that does not cover them.
type commit struct {
	At       time.Time   `json:"at"`
	Database uuid.UUID   `json:"database"`
	Earliest time.Time   `json:"earliest"`
	Entries  []uuid.UUID `json:"entry_ids"`
	// Release 0.6 wrote this list instead. It must not read Entries, because it would take the actions that it does not log
	// for lost ones.
	FormerEntries []uuid.UUID `json:"entries,omitempty"`
}

// logDecisions appends the committed decisions that the receipt log lacks, and syncs it. If the log loses a line meanwhile,
// which it reports itself, the next call appends them again.
func (k *Keeper) logDecisions(ctx context.Context) error {
	if k.Own == nil {
		return nil
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	// A transaction that is still open may commit an entry with the time at which it began.
	var now, complete time.Time
	if err := k.Pool.QueryRow(ctx, `
		select now(), now() - coalesce(max(transaction_timestamp() - xact_start), '0') from pg_stat_activity
		where datname = current_database() and backend_type = 'client backend'`).Scan(&now, &complete); err != nil {
		return fmt.Errorf("find the oldest open transaction: %w", err)
	}
	if k.copied == nil {
		if err := k.readCopied(now); err != nil {
			return err
		}
	}
	since := k.copiedAt.Add(-overlap)
	maps.DeleteFunc(k.copied, func(_ uuid.UUID, at time.Time) bool { return at.Before(since) })
	entries, err := accounts.AuditSince(ctx, k.Pool, since, loggedActions, slices.Collect(maps.Keys(k.copied)))
	if err != nil {
		return err
	}
	c := commit{At: k.Now(), Database: k.Database()}
	lost := k.Own.Lost()
	copied := map[uuid.UUID]time.Time{}
	var failure error // one entry must not keep the later ones out of the log
	for _, e := range entries {
		d, err := k.describe(ctx, e)
		if err != nil {
			failure = err
			continue
		}
		if d != nil {
			k.Own.AppendRecord(kindDecision, d.At, d)
			c.Entries = append(c.Entries, e.ID)
		}
		copied[e.ID] = e.At
	}
	if len(c.Entries) > 0 {
		c.Earliest = entries[0].At
		k.Own.AppendRecord(kindCommit, c.At, c)
		if err := k.Own.Sync(); err != nil || k.Own.Lost() != lost {
			clear(k.revisions) // the next delta must not build on a lost one
			return errors.Join(failure, err)
		}
	}
	maps.Copy(k.copied, copied)
	if failure == nil {
		k.copiedAt = complete
	}
	return failure
}

// readCopied prepares the first reading of the audit log, which finds the decisions that committed while this gateway was
// not running. The caller holds mu.
func (k *Keeper) readCopied(now time.Time) error {
	start := now.AddDate(0, 0, -k.Own.Days)
	copied := map[uuid.UUID]time.Time{}
	if err := receiptlog.ReadRecords(k.Dir, kindDecision, start.Add(-overlap), now.Add(clockError), func(d *decision) error {
		copied[d.ID] = d.At
		return nil
	}); err != nil {
		return err
	}
	k.copiedAt = start
	k.copied = copied
	k.revisions = map[string]int64{}
	return nil
}

// committedSince returns the logged entries that committed since a time, and when the first of them began. If database is
// not zero, it omits the entries of other databases.
func (k *Keeper) committedSince(database uuid.UUID, since time.Time) (ids map[uuid.UUID]bool, earliest time.Time, err error) {
	ids = map[uuid.UUID]bool{}
	earliest = since
	err = receiptlog.ReadRecords(k.Dir, kindCommit, since, since.Add(endless), func(c *commit) error {
		if database != uuid.Nil && c.Database != database {
			return nil
		}
		if c.Earliest.Before(earliest) {
			earliest = c.Earliest
		}
		for _, id := range slices.Concat(c.Entries, c.FormerEntries) {
			ids[id] = true
		}
		return nil
	})
	return ids, earliest, err
}

// AnyLost implements detection.Options.Lost.
func (k *Keeper) AnyLost(ctx context.Context, conn *pgx.Conn, database uuid.UUID, since time.Time) (bool, error) {
	missing, earliest, err := k.committedSince(database, since)
	if err != nil || len(missing) == 0 {
		return false, err
	}
	entries, err := accounts.AuditSince(ctx, conn, earliest, loggedActions, nil)
	if err != nil {
		return false, err
	}
	for _, e := range entries {
		delete(missing, e.ID)
	}
	return len(missing) > 0, nil
}
