package server

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"time"

	"github.com/edigw/edigw/internal/payables"
	"github.com/edigw/edigw/internal/platform/periodic"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/restore/recovery"
	"github.com/edigw/edigw/internal/retention/purge"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/expiry"
	"github.com/edigw/edigw/internal/transport/source/store"
)

// PurgeConfig schedules automatic purges.
type PurgeConfig struct {
	PurgeEvery time.Duration `setting:"" default:"24h" placeholder:"TIME" help:"Interval between automatic purges, at least 1m. 0 disables them in this process."`
	PurgeHours string        `setting:"" placeholder:"HH:MM-HH:MM" help:"Daily UTC window for automatic purges, such as 22:00-05:00. An unfinished purge continues in the next window. By default, purges can run at any time."`
}

const (
	minPurgeInterval = time.Minute
	// purgeStartDelay is the time after startup during which no automatic purge begins.
	purgeStartDelay = 10 * time.Minute
	// purgeCheckInterval is how often the scheduler checks the database clock and whether a purge is due.
	purgeCheckInterval = time.Minute
)

var (
	errShuttingDown = errors.New("the process is shutting down")
	errPurgeHours   = errors.New("the --purge-hours window has ended; purging will continue in the next window")
)

// dailyWindow is a period of each day, in UTC. The zero value is the whole day.
type dailyWindow struct{ from, to time.Duration }

func parseDailyWindow(text string) (h dailyWindow, err error) {
	if text == "" {
		return h, nil
	}
	var fh, fm, th, tm int
	var rest string
	n, _ := fmt.Sscanf(text, "%d:%d-%d:%d%s", &fh, &fm, &th, &tm, &rest) // n is checked below
	h.from = time.Duration(fh)*time.Hour + time.Duration(fm)*time.Minute
	h.to = time.Duration(th)*time.Hour + time.Duration(tm)*time.Minute
	if n != 4 || len(text) != len("22:00-05:00") || fh < 0 || fh > 23 || th < 0 || th > 23 || fm < 0 || fm > 59 ||
		tm < 0 || tm > 59 || h.from == h.to {
		return h, usage.Errorf("--purge-hours must be two times of day such as 22:00-05:00, not %q", text)
	}
	return h, nil
}

// remaining returns the time from t to the end of the window, or 0 if t is outside it.
func (h dailyWindow) remaining(t time.Time) time.Duration {
	if h == (dailyWindow{}) {
		return 24 * time.Hour
	}
	t = t.UTC()
	at := t.Sub(time.Date(t.Year(), t.Month(), t.Day(), 0, 0, 0, 0, time.UTC))
	to := h.to
	if to < h.from {
		if to += 24 * time.Hour; at < h.from {
			at += 24 * time.Hour
		}
	}
	if at < h.from || at >= to {
		return 0
	}
	return to - at
}

// purgeScheduler runs scheduled and manual purges. A database lease ensures that only one process purges at a time.
type purgeScheduler struct {
	*purge.Purger
	every time.Duration
	hours dailyWindow
	log   *slog.Logger

	ctx     context.Context
	abort   context.CancelCauseFunc
	mu      sync.Mutex // guards stopped, so that no run starts while stop waits
	stopped bool
	running sync.WaitGroup
}

// preparePurge creates the purge scheduler without starting it.
func (s *Server) preparePurge() error {
	c := &s.config
	if c.PurgeEvery != 0 && c.PurgeEvery < minPurgeInterval {
		return usage.Errorf("--purge-every must be at least %v, or 0 to disable automatic purges", minPurgeInterval)
	}
	day, err := parseDailyWindow(c.PurgeHours)
	if err != nil {
		return err
	}
	node, err := os.Hostname()
	if err != nil {
		node = "unknown host"
	}
	p := &purgeScheduler{every: c.PurgeEvery, hours: day, log: s.log, Purger: &purge.Purger{
		Pool: s.database.Pool, Partners: s.Admin.partners, Archive: s.archive, Rest: purge.Gently, NewID: s.clock.NewID, Log: s.log,
		Layer:   payables.Purge(),
		Records: []expiry.Func{store.ExpireRecords, recovery.ExpireMessages, recovery.ExpireDecisions, recovery.ExpireDeliveries},
		Node:    fmt.Sprintf("%s, process %d", node, os.Getpid()),
		Hook:    func(point string) { s.hook("purge " + point) },
	}}
	p.ctx, p.abort = context.WithCancelCause(context.Background())
	if err := registerPurge(s.registry, p.Purger, s.collectFailed("purge")); err != nil {
		return err
	}
	s.purger = p
	return nil
}

// run checks the clock and starts due purges until ctx is cancelled.
func (p *purgeScheduler) run(ctx context.Context) {
	rested := time.Now().Add(purgeStartDelay)
	periodic.Run(ctx, purgeCheckInterval, func() {
		if err := p.Look(ctx); err != nil && ctx.Err() == nil {
			p.log.Error("failed to check the database clock", "err", err)
		}
		if p.every > 0 && time.Now().After(rested) {
			p.runIfDue(ctx)
		}
	})
}

// runIfDue runs a purge if the interval has passed and the daily window is open.
func (p *purgeScheduler) runIfDue(ctx context.Context) {
	at, err := p.Standing(ctx)
	if err != nil {
		if ctx.Err() == nil {
			p.log.Error("failed to check whether a purge is due", "err", err)
		}
		return
	}
	left := p.hours.remaining(at.Now)
	if left == 0 || !at.Due(p.every) {
		return
	}
	p.mu.Lock()
	if p.stopped {
		p.mu.Unlock()
		return
	}
	p.running.Add(1)
	p.mu.Unlock()
	defer p.running.Done()
	within := p.ctx
	if p.hours != (dailyWindow{}) {
		var cancel context.CancelFunc
		within, cancel = context.WithTimeoutCause(p.ctx, left, errPurgeHours)
		defer cancel()
	}
	// Run logs and records its result. Another process may have taken the lease.
	_, _ = p.Run(within, "")
}

// startManual starts a purge in the background and returns its initial report.
func (p *purgeScheduler) startManual(ctx context.Context, by string) (*purge.Report, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.stopped {
		return nil, errShuttingDown
	}
	r, err := p.Begin(ctx, by)
	if err != nil {
		return nil, err
	}
	initial := *r
	p.running.Go(func() { _ = p.Finish(p.ctx, r) }) // Finish logs and records its result
	return &initial, nil
}

// stop interrupts a running purge between transactions and waits for it.
func (p *purgeScheduler) stop() {
	if p == nil {
		return
	}
	p.mu.Lock()
	p.stopped = true
	p.mu.Unlock()
	p.abort(errShuttingDown)
	p.running.Wait()
}

// requestPurge audits a user's request and starts a purge.
func (s *Server) requestPurge(ctx context.Context, by accounts.Identity) (*purge.Report, error) {
	e := accounts.Entry{Action: "retention.purge_asked", Subject: "retention", Who: by.Person, Role: by.Role, Detail: []byte("{}")}
	if err := s.Admin.record(ctx, e); err != nil {
		return nil, err
	}
	return s.purger.startManual(context.WithoutCancel(ctx), by.Person)
}
