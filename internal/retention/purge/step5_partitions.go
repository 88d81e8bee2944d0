package purge

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// errRetained reports that a hold or a retention change appeared while a partition was being prepared for dropping.
var errRetained = errors.New("a row in the partition must now be kept")

// purgePartitions is step 5. It purges every month that has ended. A partition that is in use is left for the next run.
func (r *run) purgePartitions(ctx context.Context) error {
	if r.reschedulePending {
		return nil
	}
	for _, t := range monthlyTables {
		passed, err := pgpartition.Passed(ctx, r.Pool, t.table, r.rules.Now)
		if pgpartition.Busy(err) && ctx.Err() == nil {
			r.skipped = append(r.skipped, "the partitions of "+t.kind)
			continue
		}
		if err != nil {
			return err
		}
		for _, p := range passed {
			err := r.purgePartition(ctx, t.kind, p)
			if r.reschedulePending {
				return err
			}
			if (pgpartition.Busy(err) || errors.Is(err, errRetained)) && ctx.Err() == nil {
				r.skipped = append(r.skipped, p.Name)
				continue
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// maxPartitionRestarts limits how often purgePartition starts again after errRetained.
const maxPartitionRestarts = 5

// purgePartition moves the rows that must be kept out of an expired month, then drops it. If a hold or a retention
// change appears in between, it starts again.
func (r *run) purgePartition(ctx context.Context, kind string, p pgpartition.Partition) error {
	for try := 0; ; try++ {
		// A period may have been extended since step 1, which takes rows out of this month.
		if err := r.refreshRules(ctx); err != nil {
			return err
		}
		if err := r.reschedule(ctx); err != nil || r.reschedulePending {
			return err
		}
		before, err := r.readVersion(ctx, r.Pool)
		if err != nil {
			return err
		}
		if before.counter != r.rules.Counter {
			continue
		}

		if err := r.moveOutRetained(ctx, kind, p); err != nil {
			return err
		}
		sizes, err := r.countPartition(ctx, p)
		if err != nil {
			return err
		}
		if kind == kindPayloads {
			if err := r.securePartition(ctx, p, slices.Sorted(maps.Keys(sizes))); err != nil {
				return err
			}
		}
		r.hook("drop")
		if p.Default() {
			err = r.deleteFromDefault(ctx, kind, p, before.counter, slices.Sorted(maps.Keys(sizes)))
		} else {
			err = r.dropPartition(ctx, kind, p, before, sizes)
		}
		if err == nil {
			r.hook("dropped")
		}
		if !errors.Is(err, errRetained) || try >= maxPartitionRestarts {
			return err
		}
	}
}

// version identifies the state of the retention settings and the legal holds.
type version struct {
	counter int64
	holds   dedup.HoldsMark
}

func (r *run) readVersion(ctx context.Context, q pgpartition.Querier) (v version, err error) {
	if v.counter, err = partners.Counter(ctx, q); err == nil {
		v.holds, err = dedup.MarkHolds(ctx, q)
	}
	return v, err
}

// countTimeout is generous, because counting reads a whole partition. It locks no rows.
const countTimeout = time.Hour

// scanPartition runs read in a transaction that may read a whole partition.
func (r *run) scanPartition(ctx context.Context, read func(pgx.Tx) error) error {
	return pgx.BeginFunc(ctx, r.Pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, fmt.Sprintf(`set local statement_timeout = %d; set local enable_seqscan = on`, countTimeout.Milliseconds())); err != nil {
			return err
		}
		return read(tx)
	})
}

// countPartition returns the rows and bytes of a partition, by partner.
func (r *run) countPartition(ctx context.Context, p pgpartition.Partition) (sizes map[string]pgpartition.Has, err error) {
	err = r.scanPartition(ctx, func(tx pgx.Tx) error {
		sizes, err = p.Count(ctx, tx)
		return err
	})
	return sizes, err
}

// prepareDrop returns the change that must commit with the drop of a partition.
func (r *run) prepareDrop(ctx context.Context, kind string, p pgpartition.Partition) (change outbox.Change, err error) {
	if kind != kindEvents {
		return outbox.All(), nil
	}
	err = r.scanPartition(ctx, func(tx pgx.Tx) error {
		change, err = outbox.PrepareDrop(ctx, tx, p.Month)
		return err
	})
	return change, err
}

// dropPartition drops a partition and reports its sizes, given by partner, as deleted. Under the lock, it returns
// errRetained if the version has changed or the partition contains a row that must be kept.
func (r *run) dropPartition(ctx context.Context, kind string, p pgpartition.Partition, before version, sizes map[string]pgpartition.Has) error {
	t := tally{}
	for partner, size := range sizes {
		t.add(partner, kind, "", size)
	}
	record, err := r.prepareDrop(ctx, kind, p)
	if err != nil {
		return err
	}
	err = p.Drop(ctx, r.Pool, r.dropTries(), func(tx pgx.Tx) error {
		if err := r.renewLease(ctx, tx, r.id); err != nil {
			return err
		}
		if _, err := partners.CounterLocked(ctx, tx); err != nil {
			return err
		}
		if now, err := r.readVersion(ctx, tx); err != nil {
			return err
		} else if now != before {
			return errRetained
		}
		if found, err := r.hasRetainedRows(ctx, tx, kind, p); err != nil {
			return err
		} else if found {
			return errRetained
		}
		if err := record(ctx, tx); err != nil {
			return err
		}
		return t.save(ctx, tx, r.id)
	})
	if err == nil {
		r.notifyDeleted(t)
	}
	return err
}

// deleteFromDefault deletes a month that has no partition of its own from the default partition, in batches. There is
// no table lock, so each batch is checked for new holds both before and after its deletion.
func (r *run) deleteFromDefault(ctx context.Context, kind string, p pgpartition.Partition, counter int64, partnerIDs []string) error {
	for _, partner := range partnerIDs {
		if err := r.inBatches(ctx, func(tx pgx.Tx, t tally) (bool, error) {
			if r.rules.Counter != counter { // a period may have been extended
				return false, errRetained
			}
			rows, err := readBatch(ctx, tx, kind, partner, p.Month, uuid.Nil)
			if err != nil || len(rows) == 0 {
				return false, err
			}
			ids := idsOf(rows)
			for _, row := range rows {
				t.add(partner, kind, "", row.Has)
			}
			if err := r.checkNoneRetained(ctx, tx, partner, kind, ids); err != nil {
				return false, err
			}
			n, err := deleteRows(ctx, tx, kind, partner, ids, p.Month)
			if err == nil && n == 0 {
				err = fmt.Errorf("the %s of partner %s for the month %s were not deleted", kind, partner, p.Month.Format("2006-01"))
			}
			if err != nil {
				return false, err
			}
			return true, r.checkNoneRetained(ctx, tx, partner, kind, ids)
		}); err != nil {
			return err
		}
	}
	return nil
}
