package journal

import (
	"cmp"
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/periodic"
)

// Batch writes journal rows of plain duplicates after their answer has left, a
// batch a second: a crash may lose a second of them, never anything else.
type Batch struct {
	Pool  Batcher
	Log   *slog.Logger
	Every time.Duration                 // 0 is one second
	Also  func(*pgx.Batch, []*Delivery) // queued with the rows: the keys' last delivery

	mu      sync.Mutex
	pending []*Delivery
	dropped int
	jobs    *periodic.Group
	giveUp  context.CancelFunc // of the flush that is running
}

// lastFlush bounds the flush of Stop, and any that runs then: the database may
// hang.
const lastFlush = 5 * time.Second

// maxPending bounds the rows kept while the database does not answer.
const maxPending = 20_000

// Start flushes the batch periodically until Stop is called.
func (w *Batch) Start() {
	// A flush has its own context, so that Stop lets it finish.
	flushing, cancel := context.WithCancel(context.Background())
	w.jobs, w.giveUp = periodic.NewGroup(flushing), cancel
	w.jobs.Go(func(ctx context.Context) {
		periodic.RunDelayed(ctx, cmp.Or(w.Every, time.Second), func() { w.Flush(flushing) })
		w.Flush(flushing)
	})
}

// Stop writes what is left and ends the writer, within some seconds.
func (w *Batch) Stop() {
	late := time.AfterFunc(lastFlush, w.giveUp)
	w.jobs.Stop()
	late.Stop()
	w.giveUp()
}

// Add takes rows to be written soon. It never waits for the database.
func (w *Batch) Add(ds ...*Delivery) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.pending)+len(ds) > maxPending {
		w.dropped += len(ds)
		return
	}
	w.pending = append(w.pending, ds...)
}

// Flush writes what waits now.
func (w *Batch) Flush(ctx context.Context) {
	w.mu.Lock()
	ds, dropped := w.pending, w.dropped
	w.pending, w.dropped = nil, 0
	w.mu.Unlock()
	if dropped > 0 {
		w.Log.Warn("journal rows of duplicates lost: the database was too slow", "rows", dropped)
	}
	if len(ds) == 0 {
		return
	}
	var b pgx.Batch
	QueueDeliveries(&b, ds)
	if w.Also != nil {
		w.Also(&b, ds)
	}
	if err := w.Pool.SendBatch(ctx, &b).Close(); err != nil {
		w.Log.Warn("journal rows of duplicates not written", "rows", len(ds), "err", err)
	}
}
