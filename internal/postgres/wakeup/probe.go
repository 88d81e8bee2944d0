package wakeup

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
)

// reading is the result of one probe.
type reading struct {
	at      time.Time // just before the probe, with Go's monotonic reading
	process time.Time // Watcher.Now at the same moment
	version int64

	database   time.Time
	started    time.Time // of the server; a restart or failover changes it
	xmax       uint64    // no transaction from this ID on has ended
	open       string    // the earlier transactions that have not ended
	heartbeats []int64   // 32-bit transaction IDs
	settings   string
}

func (w *Watcher) probe(ctx context.Context) (reading, error) {
	r := reading{at: time.Now(), process: w.Now()}
	if w.Version != nil {
		r.version = w.Version()
	}
	heartbeats := `'{}'::bigint[]`
	if len(w.Heartbeats) > 0 {
		heartbeats = `array(select x::text::bigint from (` + strings.Join(w.Heartbeats, " union all ") + `) as h (x))`
	}
	err := w.Pool.QueryRow(ctx, `
		select now(), pg_postmaster_start_time(), pg_snapshot_xmax(s), split_part(s::text, ':', 3), `+heartbeats+`,
			array(select current_setting(name, true) from unnest($1::text[]) as name)::text
		from pg_current_snapshot() as s`, w.Settings).Scan(&r.database, &r.started, &r.xmax, &r.open, &r.heartbeats, &r.settings)
	if err != nil {
		return r, fmt.Errorf("read the transaction snapshot: %w", err)
	}
	return r, nil
}

// differsFrom reports whether a poller may have got work between the previous reading and r.
func (r reading) differsFrom(previous reading) bool {
	replaced := !r.started.Equal(previous.started) || r.xmax < previous.xmax
	clockSet := (r.process.Sub(previous.process) - r.at.Sub(previous.at)).Abs() >= clockJump
	// Even the end of a heartbeat counts if it had been overtaken, because it held back the events of later transactions.
	horizonMoved := r.open != previous.open
	reconfigured := r.version != previous.version || r.settings != previous.settings
	return replaced || clockSet || horizonMoved || reconfigured || r.wroteSince(previous.xmax)
}

// wroteSince reports whether any transaction from xid on, other than a heartbeat, has ended.
func (r reading) wroteSince(xid uint64) bool {
	for ; xid < r.xmax; xid++ {
		if !slices.Contains(r.heartbeats, int64(uint32(xid))) {
			return true
		}
	}
	return false
}

// clocks returns the times of the database and of the process, in order.
func (r reading) clocks() (slower, faster time.Time) {
	if r.process.Before(r.database) {
		return r.process, r.database
	}
	return r.database, r.process
}

// firstTimer returns the earliest timer after since, or nil.
func (w *Watcher) firstTimer(ctx context.Context, since time.Time) (first *time.Time, err error) {
	if len(w.Timers) == 0 {
		return nil, nil
	}
	earliest := make([]string, len(w.Timers))
	for i, query := range w.Timers {
		earliest[i] = `(select min(t) from (` + query + `) as timer (t) where t > $1::timestamptz)`
	}
	if err := w.Pool.QueryRow(ctx, `select least(`+strings.Join(earliest, ", ")+`)`, since).Scan(&first); err != nil {
		return nil, fmt.Errorf("read the timers: %w", err)
	}
	return first, nil
}
