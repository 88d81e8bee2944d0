package projection_test

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/edigw/edigw/internal/projection"
)

type pass = func(context.Context) (bool, error)

// scrape returns the lag and the failures of a projection.
func scrape(t *testing.T, r *projection.Runner, name string) (lag time.Duration, failures int) {
	t.Helper()
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(r)
	families, err := registry.Gather()
	if err != nil || len(families) != 2 {
		t.Fatalf("%d metrics, error %v", len(families), err)
	}
	for _, family := range families {
		for _, m := range family.GetMetric() {
			if m.GetLabel()[0].GetValue() == name {
				lag += time.Duration(m.GetGauge().GetValue() * float64(time.Second))
				failures += int(m.GetCounter().GetValue())
			}
		}
	}
	return lag, failures
}

func idle(context.Context) (bool, error) { return false, nil }

func TestLagGrowsUnlessAPassLeavesNoWork(t *testing.T) {
	const elapsed = 20*time.Minute + time.Second
	for name, c := range map[string]struct {
		pass           pass
		lag            time.Duration
		failures, logs int
	}{
		"up to date": {idle, time.Second, 0, 0},
		"failing":    {func(context.Context) (bool, error) { return false, errors.New("no") }, elapsed, 121, 21},
		"panicking":  {func(context.Context) (bool, error) { panic("no") }, elapsed, 121, 21},
		"hanging":    {func(ctx context.Context) (bool, error) { <-ctx.Done(); return false, ctx.Err() }, elapsed, 0, 0},
		"waiting":    {func(context.Context) (bool, error) { return false, projection.ErrWaiting }, elapsed, 0, 0},
		"overloaded": {func(context.Context) (bool, error) { time.Sleep(time.Minute); return true, nil }, elapsed, 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var log strings.Builder
				r := projection.NewRunner(slog.New(slog.NewTextHandler(&log, nil)),
					projection.Projection{Name: "tested", Interval: 10 * time.Second, Pass: c.pass},
					projection.Projection{Name: "other", Interval: 10 * time.Second, Pass: idle})
				ctx, stop := context.WithCancel(t.Context())
				done := make(chan struct{})
				go func() { r.Run(ctx); close(done) }()
				time.Sleep(elapsed)
				lag, _ := scrape(t, r, "tested")
				if other, _ := scrape(t, r, "other"); lag != c.lag || other != time.Second {
					t.Errorf("the lag is %v, want %v; that of the other projection is %v", lag, c.lag, other)
				}
				stop()
				<-done
				time.Sleep(time.Hour)
				lag, failures := scrape(t, r, "tested")
				if logs := strings.Count(log.String(), "level=WARN"); lag < time.Hour || failures != c.failures || logs != c.logs {
					t.Errorf("an hour after stopping: lag %v, %d failures, %d warnings; want %+v", lag, failures, logs, c)
				}
			})
		})
	}
}

func TestCatchUpWorksOffTheBacklog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		backlog, broken := 5, errors.New("one partner fails")
		failure := broken
		r := projection.NewRunner(slog.New(slog.DiscardHandler), projection.Projection{Name: "p", Interval: time.Hour,
			Pass: func(context.Context) (bool, error) { backlog = max(backlog-1, 0); return backlog > 0, failure }})
		time.Sleep(time.Minute)
		if err := r.CatchUp(t.Context(), "p"); !errors.Is(err, broken) || backlog != 0 {
			t.Errorf("error %v, backlog %d; a failure must not hold up the other work", err, backlog)
		}
		failure = nil
		err := r.CatchUp(t.Context(), "p")
		if lag, failures := scrape(t, r, "p"); err != nil || lag != 0 || failures != 5 {
			t.Errorf("after recovery: error %v, lag %v, %d failures", err, lag, failures)
		}
		if r.CatchUp(t.Context(), "q") == nil {
			t.Error("an unknown projection has caught up")
		}
	})
}

func TestPassesDoNotOverlap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := projection.NewRunner(slog.New(slog.DiscardHandler), projection.Projection{Name: "p", Interval: time.Hour,
			Pass: func(context.Context) (bool, error) { time.Sleep(time.Minute); return false, nil }})
		began := time.Now()
		go r.Run(t.Context())
		synctest.Wait()
		if err := r.CatchUp(t.Context(), "p"); err != nil || time.Since(began) != 2*time.Minute {
			t.Errorf("two passes of a minute took %v (error %v)", time.Since(began), err)
		}
	})
}

func TestAProjectionRunsAfterEachPassOfItsSource(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		var last time.Duration
		r := projection.NewRunner(slog.New(slog.DiscardHandler),
			projection.Projection{Name: "source", Interval: time.Second, Pass: idle},
			projection.Projection{Name: "reader", After: "source", Interval: time.Hour, Pass: func(context.Context) (bool, error) {
				last = time.Since(began)
				return false, nil
			}})
		ctx, cancel := context.WithTimeout(t.Context(), 3500*time.Millisecond)
		defer cancel()
		r.Run(ctx)
		if last != 3*time.Second {
			t.Errorf("the last pass ran after %v, want 3s", last)
		}
	})
}
