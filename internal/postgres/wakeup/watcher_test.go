package wakeup

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// rig steps a watcher by hand. It has a server of its own, because writes to any database end an epoch.
type rig struct {
	*Watcher
	t       *testing.T
	offset  time.Duration // of the process's clock
	version int64
}

func (r *rig) exec(sql string) {
	r.t.Helper()
	if _, err := r.Pool.Exec(r.t.Context(), sql); err != nil {
		r.t.Fatal(err)
	}
}

func (r *rig) begin(sql string) pgx.Tx {
	r.t.Helper()
	tx, err := r.Pool.Begin(r.t.Context())
	if err != nil {
		r.t.Fatal(err)
	}
	if _, err := tx.Exec(r.t.Context(), sql); err != nil {
		r.t.Fatal(err)
	}
	return tx
}

func (r *rig) commit(tx pgx.Tx) {
	r.t.Helper()
	if err := tx.Commit(r.t.Context()); err != nil {
		r.t.Fatal(err)
	}
}

// expect makes one step, and checks whether it wakes the pollers.
func (r *rig) expect(wakes bool, after string) {
	r.t.Helper()
	epoch := r.Epoch()
	epoch.Began = time.Now() // so that a slow machine does not reach longestEpoch
	if err := r.step(r.t.Context()); err != nil {
		r.t.Fatal(err)
	}
	if epoch.Ended() != wakes {
		r.t.Errorf("after %s: woke = %v, want %v", after, epoch.Ended(), wakes)
	}
	if !wakes && epoch.Confirmed().Before(epoch.Began) {
		r.t.Errorf("after %s: the epoch was not confirmed", after)
	}
}

// expectEarlyProbe checks that Wake announces a write to the pollers, although the next regular probe is far off.
func (r *rig) expectEarlyProbe(write string) {
	ctx, stop := context.WithCancel(r.t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	epoch := r.Epoch()
	running.Go(func() { r.run(ctx, time.Hour) })
	wait.Until(r.t, "the first probe has confirmed the epoch", func() bool { return !epoch.Confirmed().IsZero() })
	r.exec(write)
	urgent := r.Urgent()
	r.Wake()
	wait.Receive(r.t, "the change is reported as urgent", urgent)
	if !epoch.Ended() {
		r.t.Error("Wake has not ended the epoch")
	}
}

func TestWakeIsIgnoredOnABusyGateway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := &Watcher{wake: make(chan struct{}, 10)}
		for _, pause := range []time.Duration{0, probeInterval / 2, probeInterval / 2, probeInterval / 2, probeInterval} {
			time.Sleep(pause)
			w.Wake()
		}
		if len(w.wake) != 2 {
			t.Errorf("%d early probes, want those of the first and the last call", len(w.wake))
		}
	})
}

func TestWatcherWakesOnlyForWork(t *testing.T) {
	t.Parallel()
	pg, _ := pgtest.Server(t)
	r := &rig{t: t}
	r.Watcher = &Watcher{Pool: pgtest.Pool(t, pg.URL()), Log: slog.New(slog.DiscardHandler),
		Now: func() time.Time { return time.Now().Add(r.offset) }, Version: func() int64 { return r.version },
		Timers: []string{`select due from work`}, Heartbeats: []string{`select xmin from beat`},
		Settings: []string{"work_mem", "edigw.unset"}}
	r.exec(`alter system set autovacuum = off`) // ANALYZE writes
	r.exec(`select pg_reload_conf()`)
	r.exec(`create table work (due timestamptz); create table beat as select 0 as n`)
	const write, heartbeat = `insert into work values (null)`, `update beat set n = n + 1`

	r.expect(true, "the start")
	r.expect(false, "nothing")
	r.exec(write)
	r.expect(true, "a write")
	r.exec(heartbeat)
	r.expect(false, "a heartbeat")
	r.exec(write)
	r.exec(heartbeat)
	r.expect(true, "a write and a heartbeat")

	for _, overtaken := range []string{write, heartbeat} {
		late := r.begin(overtaken)
		r.expect(false, "the start of "+overtaken)
		r.exec(write)
		r.expect(true, "a write that overtakes "+overtaken)
		r.expect(false, "nothing, during "+overtaken)
		r.commit(late)
		r.expect(true, "the late commit of "+overtaken)
	}

	r.version++
	r.expect(true, "a change in memory")
	r.exec(`alter system set work_mem = '5MB'`)
	r.exec(`select pg_reload_conf()`)
	wait.Until(t, "the setting is in force", func() bool {
		now, err := r.probe(t.Context())
		return err == nil && strings.Contains(now.settings, "5MB")
	})
	r.expect(true, "a reload of the server's settings")
	r.expect(false, "nothing, after a reload")
	r.last.started = r.last.started.Add(-time.Hour)
	r.expect(true, "a failover")
	r.last.xmax += 100
	r.expect(true, "a restore")

	r.exec(`insert into work values (now() - interval '1 day'), (now() + interval '1 day')`)
	r.expect(true, "setting timers")
	r.expect(false, "nothing, between timers")
	r.offset = 25 * time.Hour
	r.expect(true, "setting the clock")
	r.expect(true, "a timer has arrived by one clock only")
	r.offset = 0
	r.expect(true, "setting the clock back")
	r.expect(false, "nothing, before a timer")

	// The timer arrives after the epoch has begun, but before the watcher has read it.
	due := time.Now().Add(300 * time.Millisecond).Truncate(time.Millisecond)
	r.exec(`insert into work values ('` + due.Format(time.RFC3339Nano) + `')`)
	r.expect(true, "setting a timer")
	if r.since.Before(due) { // otherwise that step has already woken the pollers for it
		wait.Until(t, "the timer has arrived", func() bool { return time.Now().After(due) })
		r.expect(true, "a timer")
		r.expect(false, "a timer that has woken the pollers")
	}

	epoch := r.Epoch()
	epoch.Began = epoch.Began.Add(-longestEpoch)
	if err := r.step(t.Context()); err != nil || !epoch.Ended() {
		t.Errorf("an old epoch: ended = %v, error %v", epoch.Ended(), err)
	}

	r.expectEarlyProbe(write)

	r.exec(`drop table beat`)
	if err := r.step(t.Context()); err == nil || !r.Epoch().Ended() {
		t.Errorf("a failed probe must keep the pollers awake: ended = %v, error %v", r.Epoch().Ended(), err)
	}
}
