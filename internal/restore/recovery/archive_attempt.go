package recovery

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/inbound/recorded"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/restore/detection"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/stagekey"
)

// This file decides which originals are received again.

// attempt is one reading of the archive. It does not change once it has ended.
type attempt struct {
	*Keeper
	*period
	requested func(partner string) bool // an operator has asked for its originals

	revision   int32 // of the configuration
	retryAt    time.Time
	failure    error
	unreadable error // the archive's part of failure

	found, received int // originals
	awaitsMessages  bool
	left            []leftover
	leftKeys        map[dedup.Ref]bool
}

// leftover is an original that the database still lacks.
type leftover struct {
	detection.Unreplayed
	keys    []message
	awaited bool
}

// isEmpty reports whether messages are missing although the archive has nothing from their time, as an unmounted folder would.
func (a *attempt) isEmpty() bool { return a.found == 0 && a.awaitsMessages }

// evidence is the state of the recovery at the start of an attempt.
type evidence struct {
	outcomes map[[3]string]string // of the lost messages that a receipt log acknowledges
	awaited  map[[3]string]bool
	accepted map[[2]string]bool // the partners and digests of the held payloads that an operator posted
	closed   map[string]bool
	changes  map[string]*ownerChange // see unrepeatedChanges
	logged   bool                    // a data directory has survived, so a message without a log entry was not acknowledged
}

func (a *attempt) readEvidence(ctx context.Context) (e *evidence, err error) {
	e = &evidence{outcomes: map[[3]string]string{}, accepted: map[[2]string]bool{}}
	var m message
	if err := pgrows.Each(ctx, a.Pool, []any{&m.Partner, &m.ID, &m.SHA256, &m.Outcome}, func() { e.outcomes[m.name()] = m.Outcome },
		`select partner_id, message_id, payload_sha256, outcome from recovery_content`); err != nil {
		return nil, fmt.Errorf("list the acknowledged messages: %w", err)
	}
	// These are read second. A message that another gateway adds in between must not look acknowledged and returned.
	if e.awaited, err = a.awaited(ctx); err != nil {
		return nil, err
	}
	if e.closed, err = a.closedSince(ctx, a.RestoredAt); err != nil {
		return nil, err
	}
	if e.changes, err = a.unrepeatedChanges(ctx); err != nil {
		return nil, err
	}
	history, err := a.history(ctx)
	if err != nil {
		return nil, err
	}
	e.logged = a.Dir != "" && slices.ContainsFunc(history.Returns, func(r detection.Return) bool {
		return r.SeenAt != nil && r.FoundAt.After(*a.Since)
	})
	return e, a.Reload(ctx) // a repeated change must be in force
}

// run receives the originals that the database lacks, repeats the decisions between them, and lists their packs.
func (a *attempt) run(ctx context.Context) (err error) {
	defer func() {
		if a.received == 0 {
			return
		}
		a.Gateway.Log.Info("received lost messages from the archive", "originals", a.received)
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), logTimeout)
		defer cancel()
		err = errors.Join(err, documents.Store{Pool: a.Pool}.RewindIndexes(ctx, *a.Since)) // they may have moved on
	}()
	a.revision = a.Gateway.ConfigRevision()
	e, err := a.readEvidence(ctx)
	if err != nil {
		return err
	}
	a.awaitsMessages = len(e.awaited) > 0
	// An original may depend on a later pack of another partner, as a hub's file does on the copies of its interchanges.
	for {
		before := a.received
		diverged, failure := a.readArchive(ctx, e)
		if a.unreadable != nil {
			return a.unreadable
		}
		if !diverged || a.received == before {
			a.unreadable = a.Archive.ReindexSince(ctx, *a.Since)
			return errors.Join(failure, a.unreadable, a.reevaluate(ctx, e))
		}
	}
}

// readArchive goes through the period once. It reports whether an original would have had another outcome.
func (a *attempt) readArchive(ctx context.Context, e *evidence) (diverged bool, failure error) {
	acceptances, err := a.lostAcceptances(ctx, *a.Since)
	if err != nil {
		return false, err
	}
	for _, d := range acceptances {
		e.accepted[[2]string{d.Partner, string(d.Accepted.Payload)}] = true
	}
	acceptances = slices.DeleteFunc(acceptances, func(d *decision) bool { return !a.mayPost(e, d.Partner, d.At) })
	a.found = 0
	a.left = nil
	a.leftKeys = map[dedup.Ref]bool{}
	behind := map[string]string{} // for partners with an original that must come first, the temporary cause of its absence
	until := a.RestoredAt.Add(clockError)
	var stopped error
	err = a.Archive.EachReceived(ctx, *a.Since, until, func(d *recorded.Delivery) error {
		a.found++
		if acceptances, stopped = a.repeatAcceptances(ctx, acceptances, d.At); stopped != nil {
			return stopped
		}
		switch err := a.receiveIfLost(ctx, e, d, behind); {
		case errors.Is(err, recorded.ErrDiverges):
			diverged = true
		case err != nil:
			failure = err
		}
		return ctx.Err()
	})
	if stopped != nil {
		return false, stopped
	}
	if err != nil {
		a.unreadable = err
		return false, err
	}
	_, err = a.repeatAcceptances(ctx, acceptances, until)
	return diverged, errors.Join(failure, err)
}

// receiveIfLost receives an original that the database lacks, or adds it to a.left. Gateways that replay together take
// turns, so that none of them records a duplicate.
func (a *attempt) receiveIfLost(ctx context.Context, e *evidence, d *recorded.Delivery, behind map[string]string) error {
	if !a.isReplayable(d) {
		return nil
	}
	err := pgx.BeginFunc(ctx, a.Pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, `select pg_advisory_xact_lock(hashtextextended('edigw replay ' || $1, 0))`, d.Partner); err != nil {
			return err
		}
		o, err := e.weigh(ctx, tx, d)
		if o == nil {
			return err
		}
		cause, detail := a.obstacle(e, o, behind)
		if cause == "" {
			if err = a.receive(ctx, d); err == nil {
				a.received++
				return nil
			}
			a.Gateway.Log.Warn("failed to receive a lost message from the archive", "partner", d.Partner, "payload_id", d.Payload, "err", err)
			cause, detail = detection.CauseFailed, err.Error()
			if errors.Is(err, recorded.ErrDiverges) {
				cause = detection.CauseOtherOutcome
			}
		}
		// Nobody relies on a message that was refused, or on a document that the purge would delete.
		if isNeeded := o.awaited || (o.hasEffect || !e.logged) && cause != detection.CauseExpired; isNeeded && o.absent != nil {
			a.left = append(a.left, leftover{keys: o.absent, awaited: o.awaited, Unreplayed: detection.Unreplayed{
				Partner: d.Partner, At: d.At, Payload: d.Payload, MessageID: o.absent[0].ID, Cause: cause, Detail: detail}})
			for _, key := range d.Keys {
				a.leftKeys[dedup.Ref{Partner: d.Partner, ID: key.ID}] = true
			}
		}
		return err
	})
	// After any failure, such as a lock timeout, a later original could overtake this one, as a cancellation its invoice.
	if err != nil && !errors.Is(err, recorded.ErrDiverges) {
		behind[d.Partner] = detection.CauseFailed
	}
	return err
}

func (a *attempt) receive(ctx context.Context, d *recorded.Delivery) (err error) {
	defer projection.Recover(&err)
	return a.Gateway.ReceiveRecorded(ctx, d, a.MaxBody)
}

// lostOriginal is an original with a key that the database lacks. The other fields describe its absent interchanges.
type lostOriginal struct {
	*recorded.Delivery
	absent      []message
	awaited     bool // a receipt log acknowledges one, and the wait for it has not ended
	hasEffect   bool // one was not merely rejected, held or failed
	unconfirmed bool // one had an effect that neither an acknowledgement nor a decision confirms
}

// weigh returns nil if the database has an original, if the partner has resent it, or if an operator has given it up. It
// adds the acknowledged outcomes to d.
func (e *evidence) weigh(ctx context.Context, tx pgx.Tx, d *recorded.Delivery) (*lostOriginal, error) {
	var refs []dedup.Ref
	decided := false
	for _, key := range d.Keys {
		refs = append(refs, dedup.Ref{Partner: d.Partner, ID: key.ID})
		decided = decided || e.accepted[[2]string{d.Partner, string(key.SHA256[:])}]
	}
	stored, err := dedup.Load(ctx, tx, dedup.SortRefs(refs))
	if err != nil {
		return nil, err
	}
	o := &lostOriginal{Delivery: d}
	lost := false
	settled := e.closed[d.Partner]
	for i := range d.Keys {
		key := &d.Keys[i]
		if s := stored[dedup.Ref{Partner: d.Partner, ID: key.ID}]; s != nil && s.Find(key.SHA256) != nil {
			continue
		}
		lost = true
		if key.Transport {
			continue
		}
		m := message{Partner: d.Partner, ID: key.ID, SHA256: slices.Clone(key.SHA256[:])}
		awaited := e.awaited[m.name()]
		var acknowledged bool
		key.Outcome, acknowledged = e.outcomes[m.name()]
		settled = settled || acknowledged && !awaited
		o.absent = append(o.absent, m)
		o.awaited = o.awaited || awaited
		o.hasEffect = o.hasEffect || key.HasEffect()
		o.unconfirmed = o.unconfirmed || key.HasEffect() && !acknowledged && !awaited && !decided
	}
	if !lost || settled && !o.awaited {
		return nil, nil
	}
	return o, nil
}

// obstacle returns why an original must not be received now, or "".
func (a *attempt) obstacle(e *evidence, o *lostOriginal, behind map[string]string) (cause, detail string) {
	partner := a.Gateway.Partner(o.Partner)
	switch {
	case partner == nil:
		return detection.CauseUnknownPartner, ""
	case !partner.Retention.LegalHold && slices.ContainsFunc(o.Classes, func(class string) bool {
		period := partner.Retention.Document(class)
		return period > 0 && a.Now().Sub(o.At) > period
	}):
		return detection.CauseExpired, ""
	case a.requested(o.Partner):
		return "", ""
	case !a.automatic:
		return detection.CauseResumed, ""
	case e.changes[o.Partner].concerns(o.At):
		return detection.CauseLostChange, summaryOf(e.changes[o.Partner].FieldChange)
	case behind[o.Partner] == detection.CauseFailed:
		return detection.CauseFailed, "an earlier original of the partner has failed"
	case a.logsAwaited && (behind[o.Partner] != "" || o.absent != nil && (o.unconfirmed || !o.awaited)):
		behind[o.Partner] = detection.CauseOtherLogs
		return detection.CauseOtherLogs, ""
	case o.unconfirmed, !o.awaited && !e.logged:
		return detection.CauseUnconfirmed, ""
	}
	return "", ""
}

// mayPost reports whether something that a partner's stored message caused at a time may be repeated.
func (a *attempt) mayPost(e *evidence, partner string, at time.Time) bool {
	return a.requested(partner) || a.automatic && !e.changes[partner].concerns(at)
}

// isReplayable is false for tests, and for an original whose key may be absent only because it has been purged.
func (k *Keeper) isReplayable(d *recorded.Delivery) bool {
	if p := k.Gateway.Partner(d.Partner); p != nil && k.Now().Sub(d.At) > p.Retention.DedupWindow {
		return false
	}
	return !slices.ContainsFunc(d.Keys, func(key recorded.Key) bool { return stagekey.Is(key.ID) })
}

// reevaluate evaluates the messages again that the backup has as rejected or dead, and that were accepted after it.
func (a *attempt) reevaluate(ctx context.Context, e *evidence) error {
	var list []message
	for name := range e.awaited {
		if m := (message{Partner: name[0], ID: name[1], SHA256: []byte(name[2]), Outcome: e.outcomes[name]}); m.Outcome != "" {
			list = append(list, m)
		}
	}
	_, missing, err := a.split(ctx, list)
	if err != nil {
		return err
	}
	for _, m := range missing {
		if !m.fallsShort {
			continue
		}
		left := detection.Unreplayed{Partner: m.Partner, At: *a.Since, MessageID: m.ID, Cause: detection.CauseOtherOutcome}
		switch {
		case a.mayPost(e, m.Partner, a.RestoredAt):
			done, err := a.reevaluateOne(ctx, m)
			if err != nil {
				return err
			}
			if done {
				continue
			}
		case a.automatic:
			left.Cause, left.Detail = detection.CauseLostChange, summaryOf(e.changes[m.Partner].FieldChange)
		default:
			left.Cause = detection.CauseResumed
		}
		a.left = append(a.left, leftover{Unreplayed: left, keys: []message{m}, awaited: true})
	}
	return nil
}

// reevaluateOne changes nothing unless the message gets its acknowledged outcome.
func (a *attempt) reevaluateOne(ctx context.Context, m message) (done bool, err error) {
	for _, dry := range []bool{true, false} {
		r, err := a.Gateway.Replay(ctx, gateway.Letter{Partner: m.Partner, MessageID: m.ID, Digest: m.SHA256},
			gateway.Person{Name: "recovery"}, dry)
		if _, refused := errors.AsType[*gateway.Refusal](err); refused {
			return false, nil
		}
		if err != nil || r.State != m.Outcome {
			return false, err
		}
	}
	return true, nil
}
