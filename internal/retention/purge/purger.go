package purge

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/projection/archive"
	"github.com/edigw/edigw/internal/store/expiry"
	"github.com/edigw/edigw/partners"
)

// Purger runs purges. Pool, Partners, Layer and NewID are required.
type Purger struct {
	Pool     *pgxpool.Pool
	Partners *partners.Store
	Layer    *Layer
	NewID    func() uuid.UUID
	Node     string // name of this process, shown to operators
	Log      *slog.Logger
	Batch    int                // keys per transaction; 0 means 500
	Rest     int                // pause after each transaction, as a multiple of its duration; see Gently
	Tries    int                // attempts to drop a partition in one run; 0 means 50 attempts, which take about half a minute
	Archive  *archive.Archive   // nil keeps the originals in the database
	Records  []expiry.Func      // optional; delete the lasting records of the packages above this one
	Gone     func(Step)         // optional; called after data has been deleted
	Hook     func(point string) // fault injection in tests; otherwise nil
}

// Gently is the value of Rest for a gateway that is receiving messages. With this value the purge is idle two thirds
// of the time, which leaves CPU and disk capacity for deliveries.
const Gently = 2

func (p *Purger) batchSize() int { return cmp.Or(max(p.Batch, 0), 500) }

func (p *Purger) dropTries() int { return cmp.Or(max(p.Tries, 0), 50) }

func (p *Purger) hook(point string) {
	if p.Hook != nil {
		p.Hook(point)
	}
}

// Refusal explains why the purge is blocked until an operator acts.
type Refusal struct{ Reason string }

func (r *Refusal) Error() string { return r.Reason }

// Run purges everything that is due and reports what was deleted and kept. The report's State is Refused if the purge
// is blocked. The error wraps ErrElsewhere or ErrPaused if no run was started. Any other error means that the run
// ended early, which the report also records.
func (p *Purger) Run(ctx context.Context, by string) (*Report, error) {
	report, err := p.Begin(ctx, by)
	if err != nil {
		return nil, err
	}
	return report, p.Finish(ctx, report)
}

// Finish carries out a run started by Begin and completes its report. No other process can purge until it finishes or
// its lease expires.
func (p *Purger) Finish(ctx context.Context, report *Report) error {
	if report.State == Refused {
		return p.logReport(ctx, report)
	}
	r := &run{Purger: p, id: report.ID}
	heartbeatCtx, stop := context.WithCancel(ctx)
	go p.heartbeat(heartbeatCtx, report.ID)
	err := r.runSteps(ctx)
	stop()
	var refusal *Refusal
	switch {
	case err == nil:
		report.State = Done
	case errors.As(err, &refusal):
		report.State, report.Reason, err = Refused, refusal.Reason, nil
	case ctx.Err() != nil:
		report.State, report.Reason = Stopped, context.Cause(ctx).Error()
	case errors.Is(err, ErrPaused), errors.Is(err, ErrLost), errors.Is(err, ErrBusy):
		report.State, report.Reason = Stopped, err.Error()
	default:
		report.State, report.Reason = Failed, err.Error()
	}
	end, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	if e := p.endRun(end, report); e != nil { // the report was not saved, so only the log has the result
		p.logger().Error("purge", "run", report.ID, "state", report.State, "reason", report.Reason, "err", e)
		return errors.Join(err, e)
	}
	if e := p.logReport(end, report); e != nil {
		return errors.Join(err, e)
	}
	return err
}

func (p *Purger) logger() *slog.Logger { return cmp.Or(p.Log, slog.Default()) }
