package recovery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/projection/lost"
	"github.com/edigw/edigw/internal/restore/detection"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/receiptlog"
)

// If the receipt log does not cover the period that a restore has removed, any invoice of that time may have been paid or
// rejected.

// heartbeat is a record that distinguishes a quiet period from one that was not logged.
type heartbeat struct {
	At       time.Time `json:"at"`
	Unlogged time.Time `json:"unlogged,omitzero"` // until when an earlier process ran without logging decisions
}

// LogHeartbeat records, at most hourly, that decisions are being logged. The first call must precede the first checkpoint,
// and pass the result of [detection.LastUnlogged].
func (k *Keeper) LogHeartbeat(unlogged time.Time) {
	now := k.Now()
	if hour := now.Unix() / 3600; k.Own != nil && k.heartbeatHour.Swap(hour) != hour {
		k.Own.AppendRecord(kindHeartbeat, now, heartbeat{now, unlogged})
		_ = k.Own.Sync() // a failure is recorded as a hole
	}
}

func (k *Keeper) logGateways(ctx context.Context) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.gateways == nil {
		k.gateways = map[uuid.UUID]time.Time{}
	}
	return k.LogGateways(ctx, k.gateways)
}

// gap is a period that a restore may have removed, and that the receipt log does not cover.
type gap struct {
	from, until time.Time
	awaited     bool // it ends if the other gateways replay their logs
}

func gapOf(r detection.Return) *gap {
	g := &gap{from: time.Unix(0, 0), until: r.FoundAt}
	if r.BackTo != nil {
		g.from = *r.BackTo
	}
	return g
}

func (g *gap) lastDay() string { return g.until.UTC().Format(time.DateOnly) }

// registeredAt returns when a gateway first used its data directory with the database, rounded up.
func registeredAt(gateway uuid.UUID) time.Time {
	return time.Unix(gateway.Time().UnixTime()).Add(time.Millisecond)
}

// currentRestore returns the restore for which outbound delivery is paused, or nil. Since is the time of its detection,
// and Others lists all gateways.
func (k *Keeper) currentRestore(ctx context.Context) (*detection.Report, error) {
	pause, err := outbox.Outgoing{Pool: k.Pool}.Standing(ctx)
	if err != nil || pause.Since == nil || pause.By != "" {
		return nil, err
	}
	detected, err := outbound.LastRestore(ctx, k.Pool)
	if err != nil || detected.IsZero() {
		return nil, err
	}
	history, err := observer(k.Recovery, uuid.Nil).Report(ctx, &detected)
	if err != nil {
		return nil, err
	}
	history.Returns = slices.DeleteFunc(history.Returns, func(r detection.Return) bool { return r.FoundAt.Before(*pause.Since) })
	return history, nil
}

// ownGap returns the gap in this gateway's log, or nil.
func (k *Keeper) ownGap(ctx context.Context) (*gap, error) {
	history, err := k.currentRestore(ctx)
	if history == nil {
		return nil, err
	}
	for _, r := range history.Returns {
		if r.Node == k.Node() {
			return k.gapInLog(r)
		}
	}
	return nil, nil
}

// gapOfOthers returns the gap that remains unless further gateways replay their logs, or nil.
func (k *Keeper) gapOfOthers(ctx context.Context, awaited int) (*gap, error) {
	history, err := k.currentRestore(ctx)
	switch {
	case history == nil:
		return nil, err
	case len(history.Returns) == 0:
		return k.gapWithoutWitness(ctx, history.Others, *history.Since)
	case awaited == 0:
		return nil, nil
	}
	g := gapOf(history.Returns[len(history.Returns)-1])
	g.until = history.Returns[0].FoundAt
	g.awaited = true
	return g, nil
}

// gapWithoutWitness returns the gap of a restore for which no data directory shows a loss, or nil.
func (k *Keeper) gapWithoutWitness(ctx context.Context, gateways []detection.Other, detected time.Time) (*gap, error) {
	pause, err := outbox.Outgoing{Pool: k.Pool}.Standing(ctx)
	if err != nil {
		return nil, err
	}
	// An operator may declare a restore long after it, whereas a copy is detected by the first gateway that starts.
	const startup = time.Hour // includes renumbering the events of a large database
	earliest := detected.Add(-resendPeriod)
	if pause.Reason == outbox.RestoredReason {
		earliest = detected.Add(-startup)
	}
	if wasResumed(pause, earliest) {
		earliest = *pause.ConfirmedAt
	}
	for i, o := range gateways {
		if o.Node == k.Node() || o.MarkedAt.After(detected) { // it is running, and may be between two checkpoints
			gateways[i].MarkedAt = k.Now()
		}
	}
	g := gapOfNewGateways(gateways, earliest)
	if g != nil {
		g.until = detected
	}
	return g, nil
}

// gapOfNewGateways spans the periods that no data directory has witnessed and that end after earliest, or returns nil. Such
// a period ends when a new data directory is first used, if no earlier one has written a checkpoint since. A restore within
// it leaves no trace.
func gapOfNewGateways(gateways []detection.Other, earliest time.Time) (g *gap) {
	var witnessed time.Time
	for _, o := range slices.SortedFunc(slices.Values(gateways), func(a, b detection.Other) int {
		return registeredAt(a.Node).Compare(registeredAt(b.Node))
	}) {
		if at := registeredAt(o.Node); !witnessed.IsZero() && at.After(witnessed) && at.After(earliest) {
			g = cmp.Or(g, &gap{from: witnessed})
			g.until = at
		}
		if o.MarkedAt.After(witnessed) {
			witnessed = o.MarkedAt
		}
	}
	return g
}

// gapInLog compares this gateway's log with a restore that it has detected.
func (k *Keeper) gapInLog(r detection.Return) (*gap, error) {
	g := gapOf(r)
	if k.Own == nil {
		return g, nil
	}
	err := receiptlog.ReadRecords(k.Dir, kindHeartbeat, time.Unix(0, 0), r.FoundAt, func(first *heartbeat) error {
		g.until = first.At
		return io.EOF
	})
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if r.SeenAt != nil && g.until.Before(registeredAt(r.Node)) { // the log is as old as the gateway
		g.until = g.from
	}
	if err := receiptlog.ReadRecords(k.Dir, kindHeartbeat, g.from, g.from.Add(endless), func(h *heartbeat) error {
		if !h.Unlogged.Before(g.until) {
			g.until = h.Unlogged.Add(time.Microsecond) // the process may have outlived that checkpoint
		}
		return nil
	}); err != nil {
		return nil, err
	}
	holes, err := receiptlog.Holes(k.Dir, k.Own, g.from, r.FoundAt)
	for _, h := range holes {
		if h.Until.After(g.until) {
			g.until = h.Until
		}
	}
	if err != nil || !g.until.After(g.from) {
		return nil, err
	}
	return g, nil
}

// blockGap records a gap for the originals and the work queue, and blocks the invoices that it may concern. g may be nil.
func (k *Keeper) blockGap(ctx context.Context, g *gap) error {
	if g == nil {
		return nil
	}
	restored, err := outbound.LastRestore(ctx, k.Pool)
	if err != nil {
		return err
	}
	if _, err := k.Pool.Exec(ctx, `
		insert into recovery_gap as g (restored_at, since, until) values ($1, $2, $3)
		on conflict (restored_at) do update set since = least(g.since, $2), until = greatest(g.until, $3)`,
		restored, g.from, g.until); err != nil {
		return fmt.Errorf("record the period that no receipt log covers: %w", err)
	}
	if err := k.markUnstableGap(ctx, restored); err != nil {
		return err
	}
	return k.Invoices.Block(ctx, lost.Loss{Kind: lost.Unlogged, At: g.from, Number: g.lastDay()})
}

// Warning describes the missing receipt logs to the operator who is about to resume outbound delivery, or returns "".
func (k *Keeper) Warning(ctx context.Context) (string, error) {
	g, err := k.ownGap(ctx)
	if g == nil && err == nil {
		// This must not wait for a replay, or fail with it.
		awaited, _, failure := k.Replay(ctx, func(_, _ time.Time) error { return io.EOF })
		if failure != nil && !errors.Is(failure, io.EOF) {
			return "", failure
		}
		g, err = k.gapOfOthers(ctx, awaited)
	}
	if g == nil {
		return "", err
	}
	advice, joint := "the receipt log does not cover the time since the backup, so edigw cannot tell which messages are missing; "+
		"first repeat any rejections, legal holds and register or configuration changes since then, and "+askAllPartners, "; "
	if g.awaited {
		advice, joint = "not every gateway has replayed its receipt log, so edigw cannot tell which messages are missing; "+
			"first start the others with their data directories; otherwise "+askAllPartners, ", and "
	}
	if !k.Invoices.InUse() {
		return advice, nil
	}
	return advice + joint + "unreleased invoices dated up to " + g.lastDay() + " will be blocked", nil
}
