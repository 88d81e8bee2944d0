package recovery

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/projection/lost"
	"github.com/edigw/edigw/internal/restore/detection"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/receiptlog"
)

const (
	batchSize = 1000
	// resendPeriod is how long after a restore any partner may be resending, even if none of its messages is known to be missing.
	resendPeriod = 30 * 24 * time.Hour
	// pollTimeout limits each wait for a projection or another gateway.
	pollTimeout = 10 * time.Second
	// replayTimeout is how long after a restore the log of a running gateway counts as lost. An earlier release never replays.
	replayTimeout = 5 * time.Minute
)

// Pass is a projection. It records the decisions of other gateways, replays the archive, and follows the messages that
// partners resend.
func (k *Keeper) Pass(ctx context.Context) (more bool, err error) {
	k.LogHeartbeat(time.Time{})
	_, _, err = k.replayOnce(ctx)
	logged := errors.Join(k.logGateways(ctx), k.logDecisions(ctx))
	if err != nil {
		return false, errors.Join(logged, err)
	}
	replayed := k.followArchive(ctx)
	if ready := k.Ready(ctx); logged != nil || ready != nil {
		return false, errors.Join(logged, replayed, ready)
	}
	followed := errors.Join(replayed, k.applyWaiting(ctx, true), k.recogniseResends(ctx), k.followResends(ctx))
	more, err = k.followRestore(ctx)
	return more, errors.Join(followed, err)
}

// Ready replays the receipt log if a restore requires it. It returns projection.ErrWaiting until the archive has been
// replayed, and until the other gateways have replayed their logs or an operator resumes outbound delivery without them.
func (k *Keeper) Ready(ctx context.Context) error {
	awaited, _, err := k.replayOnce(ctx)
	if err == nil {
		err = k.awaitArchive(ctx)
	}
	if err != nil || awaited == 0 || k.resuming.Load() > 0 {
		return err
	}
	pause, err := outbox.Outgoing{Pool: k.Pool}.Standing(ctx)
	if err == nil && pause.Held && pause.By == "" {
		return projection.ErrWaiting
	}
	return err
}

// BeforeResume returns when the recovered decisions have reached the payment statuses, so that no ERP gets an invoice in
// between.
func (k *Keeper) BeforeResume(ctx context.Context) error {
	if restored, err := outbound.LastRestore(ctx, k.Pool); err != nil || restored.IsZero() {
		return err
	}
	var g *gap
	var awaited, running int
	if _, err := poll(func() (done bool, err error) {
		if awaited, running, err = k.replayOnce(ctx); err == nil {
			g, err = k.gapOfOthers(ctx, awaited)
		}
		return g == nil || !g.awaited, err
	}); err != nil {
		return err
	}
	if g != nil && running > 0 && k.Now().Sub(g.until) < replayTimeout {
		return notYet("another gateway is still replaying its receipt log; try again shortly")
	}
	if _, err := k.checkArchiveReplayed(ctx); err != nil {
		return err
	}
	if err := cmp.Or(k.checkAccess(ctx), k.checkDestinations(ctx)); err != nil {
		return err
	}
	if g != nil && k.blockedGap.Load() != g.until.UnixMicro() {
		if err := k.blockGap(ctx, g); err != nil {
			return err
		}
		k.blockedGap.Store(g.until.UnixMicro())
	}
	k.resuming.Add(1)
	defer k.resuming.Add(-1)
	var failure error // one partner's failure must not keep all delivery paused
	done, err := poll(func() (bool, error) {
		failure = k.CatchUp(ctx)
		due, err := k.Invoices.AnyReleaseDue(ctx)
		return !due, err
	})
	if err != nil {
		return err
	}
	if done {
		return k.continueAfterResume(ctx)
	}
	k.Gateway.Log.Warn("released invoices have not been checked since the restore", "err", failure)
	return notYet("released invoices are still being checked against the decisions from before the restore; try again shortly")
}

// Refusal explains why a step of the recovery cannot be taken now.
type Refusal struct{ Reason string }

func (r *Refusal) Error() string { return r.Reason }

func notYet(reason string) error { return &Refusal{reason} }

func poll(try func() (bool, error)) (bool, error) {
	for deadline := time.Now().Add(pollTimeout); ; time.Sleep(100 * time.Millisecond) {
		if done, err := try(); done || err != nil || time.Now().After(deadline) {
			return done, err
		}
	}
}

func (k *Keeper) replayOnce(ctx context.Context) (awaited, running int, err error) {
	k.replay.Lock()
	defer k.replay.Unlock()
	defer func() { k.replayed.Store(err == nil) }()
	return k.Replay(ctx, func(since, detected time.Time) error {
		k.archive.idle.Store(0)
		k.mu.Lock()
		clear(k.revisions) // they have gone back
		k.mu.Unlock()
		for _, step := range []func(context.Context, time.Time, time.Time) error{
			k.replayInvoices, k.replayDecisions, k.replayOrders, k.replayMessages, k.replayDeliveries,
		} {
			if err := step(ctx, since, detected); err != nil {
				return fmt.Errorf("replay the receipt log: %w", err)
			}
		}
		k.settingsSeen.Store(0)
		g, err := k.ownGap(ctx)
		return errors.Join(err, k.blockGap(ctx, g), k.applyWaiting(ctx, false))
	})
}

// countAwaitedLogs returns how many gateways have yet to replay their receipt logs, without replaying any. It returns 1 while
// r's own log is due, because the others cannot be counted then. That is so again whenever another gateway detects the restore.
func countAwaitedLogs(ctx context.Context, r detection.Recovery) (int, error) {
	awaited, _, err := r.Replay(ctx, func(_, _ time.Time) error { return io.EOF })
	if errors.Is(err, io.EOF) {
		return 1, nil
	}
	return awaited, err
}

// clockError allows for the gateway's estimate of the database's time.
const clockError = time.Second

func (k *Keeper) replayInvoices(ctx context.Context, since, detected time.Time) error {
	var batch []json.RawMessage
	if err := receiptlog.ReadRecords(k.Dir, kindInvoice, since, detected.Add(clockError), func(r *json.RawMessage) (err error) {
		if batch = append(batch, *r); len(batch) == batchSize {
			err = k.Invoices.ReplayInvoices(ctx, batch)
			batch = nil
		}
		return err
	}); err != nil {
		return err
	}
	return k.Invoices.ReplayInvoices(ctx, batch)
}

func (k *Keeper) replayDecisions(ctx context.Context, since, detected time.Time) error {
	decisions, err := k.lostDecisions(ctx, k.Pool, since.Add(-overlap))
	if err != nil {
		return err
	}
	destinations, err := k.Invoices.Destinations(ctx)
	if err != nil {
		return err
	}
	for chunk := range slices.Chunk(decisions, batchSize) {
		var records []json.RawMessage
		var losses []lost.Loss
		var b pgx.Batch
		for _, d := range chunk {
			if d.Invoice != nil {
				records = append(records, d.Invoice)
				d.Invoice = nil
			}
			if d.Action == destinationApplied && d.Changes != nil && slices.ContainsFunc(destinations, func(x lost.Destination) bool {
				return x.Name == d.Subject && !x.ThreeWay
			}) {
				d.Outcome = waiting
			}
			if d.Import != "" {
				losses = append(losses, importLoss(d, destinations))
			}
			for _, digest := range d.Refused {
				losses = append(losses, lost.Loss{Kind: lost.Refusal, At: d.At, Partner: d.Partner,
					MessageID: d.Subject, SHA256: digest, By: d.Who})
			}
			// A decision that began long before the backup is still listed with this restore.
			b.Queue(`
				insert into recovery_decision (entry_id, at, outcome, decision)
				values ($1, greatest($2::timestamptz, $5), $3, $4) on conflict do nothing`,
				d.ID, d.At, d.Outcome, d, since.Add(-overlap))
		}
		if err := k.Invoices.ReplayInvoices(ctx, records); err != nil {
			return err
		}
		if err := k.Invoices.Block(ctx, losses...); err != nil {
			return err
		}
		if err := k.Pool.SendBatch(ctx, &b).Close(); err != nil {
			return err
		}
	}
	return nil
}

// replayOrders recovers the numbers of sent orders. An invoice for an unknown order would have no limit.
func (k *Keeper) replayOrders(ctx context.Context, since, detected time.Time) error {
	return receiptlog.ReadSubmissions(k.Dir, since, detected.Add(clockError), func(s *receiptlog.Submission) error {
		var losses []lost.Loss
		for _, form := range s.Forms {
			r := lost.Loss{Kind: lost.Order, At: s.At, Partner: s.Partner}
			switch class, number, _ := strings.Cut(form, " "); class {
			case msgtype.Order:
				r.Number = number
			case msgtype.OrderChange: // it may concern any order, until GiveUpOrderChanges
			default:
				continue
			}
			losses = append(losses, r)
		}
		if len(losses) == 0 || s.Test {
			return nil
		}
		if missing, err := outbound.AnyMissing(ctx, k.Pool, []*receiptlog.Submission{s}); err != nil || !missing {
			return err
		}
		return k.Invoices.Block(ctx, losses...)
	})
}
