package purge

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/periodic"
	"github.com/edigw/edigw/months"
	"github.com/edigw/edigw/outbox"
	"github.com/edigw/edigw/partners"
)

// Purger runs purges. Pool, Partners and NewID are required.
type Purger struct {
	Pool     *pgxpool.Pool
	Partners *partners.Store
	NewID    func() uuid.UUID
	Node     string // name of this process, shown to operators
	Log      *slog.Logger
	Batch    int                // keys per transaction; 0 means 500
	Rest     int                // pause after each transaction, as a multiple of its duration; see Gently
	Tries    int                // attempts to drop a partition in one run; 0 means 50 attempts, which take about half a minute
	Gone     func(Step)         // optional; called after data has been deleted
	Hook     func(point string) // fault injection in tests; otherwise nil
}

// Gently is the value of Rest for a gateway that is receiving messages. With this value the purge is idle two thirds
// of the time, which leaves CPU and disk capacity for deliveries.
const Gently = 2

func (p *Purger) batch() int {
	if p.Batch > 0 {
		return p.Batch
	}
	return 500
}

func (p *Purger) tries() int {
	if p.Tries > 0 {
		return p.Tries
	}
	return 50
}

func (p *Purger) reached(point string) {
	if p.Hook != nil {
		p.Hook(point)
	}
}

// Refusal explains why the purge is blocked until an operator acts.
type Refusal struct{ Reason string }

func (r *Refusal) Error() string { return r.Reason }

// run is one at work. Where dry is set, nothing is written.
type run struct {
	*Purger
	id      uuid.UUID
	dry     bool
	windows windows
	read    time.Time       // when windows were
	tally   tally           // of a dry one
	passed  func()          // of the transaction at work: goes on behind what it did, when it has committed
	busy    []string        // months that somebody reads, and what else was in the way: the next run does it
	waits   bool            // rows of a partner do not stand where his windows have them yet: no month may go
	settled map[string]bool // partners whose rows were moved to other months than their keys say
}

// Run purges everything that is due and reports what was deleted and kept. The report's State is Refused if the purge
// is blocked. The error wraps ErrElsewhere or ErrPaused if no run was started. Any other error means that the run
// ended early, which the report also records.
func (p *Purger) Run(ctx context.Context, by string) (*Report, error) {
	r, err := p.Begin(ctx, by)
	if err != nil {
		return nil, err
	}
	return r, p.Finish(ctx, r)
}

// Finish carries out a run started by Begin and completes its report. No other process can purge until it finishes or
// its lease expires.
func (p *Purger) Finish(ctx context.Context, r *Report) error {
	if r.State == Refused {
		return p.tell(ctx, r)
	}
	w := &run{Purger: p, id: r.ID}
	beating, stop := context.WithCancel(ctx)
	go p.beat(beating, r.ID)
	err := w.all(ctx)
	stop()
	var no *Refusal
	switch {
	case err == nil:
		r.State = Done
	case errors.As(err, &no):
		r.State, r.Reason, err = Refused, no.Reason, nil
	case ctx.Err() != nil:
		r.State, r.Reason = Stopped, context.Cause(ctx).Error()
	case errors.Is(err, ErrPaused), errors.Is(err, ErrLost), errors.Is(err, ErrBusy):
		r.State, r.Reason = Stopped, err.Error()
	default:
		r.State, r.Reason = Failed, err.Error()
	}
	end, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	if e := p.end(end, r); e != nil { // nobody is told by its report
		p.logger().Error("purge", "run", r.ID, "state", r.State, "reason", r.Reason, "err", e)
		return errors.Join(err, e)
	}
	if e := p.tell(end, r); e != nil {
		return errors.Join(err, e)
	}
	return err
}

// beatEvery is how often a run renews its lease beside its transactions: reading a large
// month lasts longer than the lease.
const beatEvery = 30 * time.Second

// beat renews the lease until ctx ends. What it fails at the run finds out by itself.
func (p *Purger) beat(ctx context.Context, run uuid.UUID) {
	periodic.RunDelayed(ctx, beatEvery, func() {
		_, _ = p.Pool.Exec(ctx, `update purge set lease_until = now() + `+leaseTerm+` where run_id = $1 and `+leaseStands, run) // see above
	})
}

// tell completes the report with its steps, and logs it.
func (p *Purger) tell(ctx context.Context, r *Report) (err error) {
	if r.Steps, err = p.stepsOf(ctx, r.ID); err != nil {
		return err
	}
	var rows, bytes int64
	for _, s := range r.Steps {
		if s.Reason == "" {
			rows, bytes = rows+s.Rows, bytes+s.Bytes
		}
	}
	level := slog.LevelInfo
	if r.State == Refused || r.State == Failed {
		level = slog.LevelError
	}
	p.logger().Log(ctx, level, "purge", "run", r.ID, "state", r.State, "reason", r.Reason, "rows", rows, "bytes", bytes)
	return nil
}

func (p *Purger) logger() *slog.Logger {
	if p.Log == nil {
		return slog.Default()
	}
	return p.Log
}

// all is every step of a run, in order: what goes with a key is looked for before what
// points at it.
func (w *run) all(ctx context.Context) error {
	if err := w.fresh(ctx, w.Pool); err != nil {
		return err
	}
	for _, step := range []func(context.Context) error{
		w.settle, w.keys, w.keyless, w.guards, w.documents, w.copies, w.months, w.sweep, w.forgetReports,
	} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	if len(w.busy) > 0 {
		return fmt.Errorf("%w: %s", ErrBusy, strings.Join(w.busy, ", "))
	}
	return nil
}

// windowsFor is how long windows are gone by before they are read again where nobody
// changed them: days pass, and graces end.
const windowsFor = time.Minute

// fresh sees to it that the windows are those that are in force, and that nothing forbids
// the purge: it is asked in every transaction.
func (w *run) fresh(ctx context.Context, q interface {
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
}) error {
	counter, err := partners.Counter(ctx, q)
	if err != nil {
		return err
	}
	if w.windows.Retentions != nil && counter == w.windows.Counter && time.Since(w.read) < windowsFor {
		return nil
	}
	read := time.Now()
	all, err := w.Partners.Retentions(ctx)
	if errors.Is(err, partners.ErrUnknownRetention) {
		return &Refusal{err.Error()}
	}
	if err != nil {
		return err
	}
	hold, err := outbox.Outgoing{Pool: w.Pool}.Standing(ctx)
	if err != nil {
		return err
	}
	if hold.Held {
		return &Refusal{fmt.Sprintf("outbound delivery is on hold (%s): resume it before purging", hold.Reason)}
	}
	w.windows, w.read = windows{all}, read
	return nil
}

// statementsEnd is how long one statement of a purge may last, and how long it waits for a
// lock.
const statementsEnd = `set local statement_timeout = '60s'; set local lock_timeout = '1s'`

// batchTries are made of a transaction that is in somebody's way.
const batchTries = 10

// batched runs one transaction of the run: under its lease, by the windows in force. What
// do adds to t stands in the report with it. Where somebody was in its way for a second it
// is done again.
func (w *run) batched(ctx context.Context, do func(tx pgx.Tx, t tally) error) error {
	for try := 1; ; try++ {
		err := w.oneBatch(ctx, do)
		if err == nil || !months.Busy(err) || try == batchTries || ctx.Err() != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(50*time.Millisecond + rand.N(200*time.Millisecond)):
		}
	}
}

func (w *run) oneBatch(ctx context.Context, do func(tx pgx.Tx, t tally) error) error {
	t, began := tally{}, time.Now()
	// Windows are read on a connection of their own: before this one is taken.
	if err := w.fresh(ctx, w.Pool); err != nil {
		return err
	}
	w.passed = nil
	if err := pgx.BeginFunc(ctx, w.Pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, statementsEnd); err != nil {
			return fmt.Errorf("begin a batch: %w", err)
		}
		if err := w.keep(ctx, tx, w.id); err != nil {
			return err
		}
		if counter, err := partners.CounterLocked(ctx, tx); err != nil {
			return err
		} else if counter != w.windows.Counter {
			return errChanged
		}
		if err := do(tx, t); err != nil {
			return err
		}
		if err := t.note(ctx, tx, w.id); err != nil {
			return err
		}
		w.reached("batch")
		return nil
	}); err != nil {
		return err
	}
	if w.passed != nil {
		w.passed()
	}
	w.gone(t)
	w.reached("committed")
	if w.Rest == 0 {
		return nil
	}
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(min(time.Duration(w.Rest)*time.Since(began), longestRest)):
		return nil
	}
}

// longestRest is far below the term of the lease.
const longestRest = 10 * time.Second

// gone tells what a transaction that was committed removed.
func (p *Purger) gone(t tally) {
	if p.Gone == nil {
		return
	}
	for _, s := range t.steps() {
		if s.Reason == "" {
			p.Gone(s)
		}
	}
}

// errChanged: a setting changed between reading it and the transaction that goes by it.
var errChanged = errors.New("a retention setting changed during the run")

// again runs batches until one says that there is no more. What changed meanwhile makes it
// begin anew.
func (w *run) again(ctx context.Context, do func(tx pgx.Tx, t tally) (more bool, err error)) error {
	for {
		more := false
		err := w.batched(ctx, func(tx pgx.Tx, t tally) (err error) {
			more, err = do(tx, t)
			return err
		})
		switch {
		case errors.Is(err, errChanged):
			continue
		case err != nil:
			return err
		case !more:
			return nil
		}
		if err := ctx.Err(); err != nil {
			return err
		}
	}
}
