package journal

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/platform/periodic"
	"github.com/edigw/edigw/internal/postgres/pgtx"
)

// Batch writes the journal rows for retries in the background, after their responses have been sent.
// After a database error it keeps the rows and retries. Rows are lost only if the process crashes before writing them,
// or if more than 20,000 accumulate.
type Batch struct {
	Pool  Batcher
	Log   *slog.Logger
	Every time.Duration // flush interval; 0 means one second
	// Also, if set, is called to queue further statements in the transaction that inserts the rows. The statements
	// must be idempotent, because a transaction with an unknown outcome is repeated.
	Also func(*pgx.Batch, []*Delivery)

	flushing sync.Mutex // held for a whole Flush
	mu       sync.Mutex
	pending  []*Delivery // includes the rows being written
	dropped  int
	jobs     *periodic.Group
	abort    context.CancelFunc // interrupts a running flush
}

const (
	maxPending   = 20_000
	flushTimeout = 30 * time.Second
	stopTimeout  = 5 * time.Second
	stopRetry    = 250 * time.Millisecond
)

// Start flushes the batch periodically until Stop is called.
func (w *Batch) Start() {
	// A flush has its own context, so that Stop lets it finish.
	flushing, cancel := context.WithCancel(context.Background())
	w.jobs, w.abort = periodic.NewGroup(flushing), cancel
	w.jobs.Go(func(ctx context.Context) {
		periodic.RunDelayed(ctx, cmp.Or(w.Every, time.Second), func() { w.Flush(flushing) })
		for left := w.flush(flushing); left > 0; left = w.flush(flushing) {
			if flushing.Err() != nil {
				w.Log.Error("journal rows for retries were lost at shutdown", "rows", left)
				return
			}
			time.Sleep(stopRetry)
		}
	})
}

// Stop writes the remaining rows and stops the background writer. It gives up after five seconds.
func (w *Batch) Stop() {
	timeout := time.AfterFunc(stopTimeout, w.abort)
	w.jobs.Stop()
	timeout.Stop()
	w.abort()
}

// Add queues rows for the next flush. It never waits for the database; if the queue is full, the rows are dropped.
func (w *Batch) Add(ds ...*Delivery) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.pending)+len(ds) > maxPending {
		w.dropped += len(ds)
		return
	}
	w.pending = append(w.pending, ds...)
}

// Flush writes the queued rows. If that fails, it logs the error and leaves them queued.
func (w *Batch) Flush(ctx context.Context) { w.flush(ctx) }

// flush returns the number of rows that remain queued.
func (w *Batch) flush(ctx context.Context) int {
	w.flushing.Lock()
	defer w.flushing.Unlock()
	w.mu.Lock()
	ds, dropped := w.pending, w.dropped
	w.dropped = 0
	w.mu.Unlock()
	if dropped > 0 {
		w.Log.Warn("journal rows for retries were dropped because the queue was full", "rows", dropped)
	}
	if len(ds) == 0 {
		return 0
	}
	ctx, cancel := context.WithTimeout(ctx, flushTimeout)
	defer cancel()
	done, err := w.write(ctx, ds)
	if err != nil {
		w.Log.Warn("failed to write journal rows for retries; the write will be retried", "rows", len(ds)-done, "err", err)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.pending = slices.Delete(w.pending, 0, done)
	return len(w.pending)
}

// write inserts rows and returns how many at the start of ds need no retry. A row that the database rejects for its
// content would block the queue for ever, so write bisects to find it, drops it, and runs only Also for it.
func (w *Batch) write(ctx context.Context, ds []*Delivery) (done int, err error) {
	if err = w.send(ctx, ds, ds); err == nil {
		return len(ds), nil
	}
	if !pgtx.IsDataError(err) {
		return 0, err
	}
	if len(ds) == 1 {
		w.Log.Error("the database rejected the journal row for a retry", "partner", ds[0].Partner, "delivery_id", ds[0].ID, "err", err)
		if err = w.send(ctx, nil, ds); err != nil && !pgtx.IsDataError(err) {
			return 0, err
		}
		return 1, nil
	}
	if done, err = w.write(ctx, ds[:len(ds)/2]); err != nil {
		return done, err
	}
	rest, err := w.write(ctx, ds[done:])
	return done + rest, err
}

// send runs one transaction. Rows that exist are skipped, since an earlier attempt may have committed unnoticed.
func (w *Batch) send(ctx context.Context, insert, also []*Delivery) error {
	var b pgx.Batch
	queueDeliveries(&b, insert, "on conflict do nothing")
	if w.Also != nil {
		w.Also(&b, also)
	}
	return w.Pool.SendBatch(ctx, &b).Close()
}
