package recovery

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/inbound/recorded"
	"github.com/edigw/edigw/internal/projection"
)

// This file decides when the archive is replayed, and what waits for that.

// Archive is the store of originals; see package archive.
type Archive interface {
	EachReceived(ctx context.Context, since, until time.Time, each func(*recorded.Delivery) error) error
	ReindexSince(ctx context.Context, since time.Time) error
	ListedUntil(ctx context.Context, before time.Time) (time.Time, error)
}

const (
	// Without a change of the configuration, a replay is repeated after these delays.
	retryFailed = 30 * time.Second
	retryLeft   = time.Hour

	requestedReplayTimeout = 15 * time.Minute
)

// archiveReplay is this process's progress.
type archiveReplay struct {
	mu   sync.Mutex              // held during an attempt
	last atomic.Pointer[attempt] // the latest that has ended
	idle atomic.Int64            // one more than Keeper.Restores when nothing had to wait any more
}

// lastAttempt returns this process's latest attempt, or nil if a restore or a receipt log has outdated it.
func (k *Keeper) lastAttempt(p *period) *attempt {
	if a := k.archive.last.Load(); a != nil && a.RestoredAt.Equal(p.RestoredAt) && a.logsAwaited == p.logsAwaited {
		return a
	}
	return nil
}

func (k *Keeper) isIdle() bool { return k.archive.idle.Load() == k.Restores()+1 }

// awaitArchive returns projection.ErrWaiting until the first attempt to replay the archive has ended. A failed attempt ends
// the wait too, because the messages that are still missing block invoices themselves.
func (k *Keeper) awaitArchive(ctx context.Context) error {
	if k.isIdle() {
		return nil
	}
	restores := k.Restores()
	p, err := k.lostPeriod(ctx)
	switch {
	case err != nil:
		return err
	case p == nil, p.Attempted:
	case k.lastAttempt(p) == nil:
		return projection.ErrWaiting
	case p.logsAwaited: // the wait begins again when they have come
		return nil
	}
	k.archive.idle.Store(restores + 1)
	return nil
}

// AfterArchive makes a projection wait for the replay of the archive, whose documents have the IDs of their first receipt.
// A job that follows IDs would otherwise pass them.
func (k *Keeper) AfterArchive(pass func(context.Context) (bool, error)) func(context.Context) (bool, error) {
	return func(ctx context.Context) (bool, error) {
		if err := k.awaitArchive(ctx); err != nil {
			return false, err
		}
		return pass(ctx)
	}
}

// checkArchiveReplayed waits briefly until this process has made an attempt, and returns it. The attempt is nil if nothing
// remains to be replayed.
func (k *Keeper) checkArchiveReplayed(ctx context.Context) (a *attempt, err error) {
	done, err := poll(func() (bool, error) {
		p, err := k.lostPeriod(ctx)
		if p == nil || p.Finished {
			return true, err
		}
		a = k.lastAttempt(p)
		return a != nil, nil
	})
	if err != nil || done {
		return a, err
	}
	return nil, notYet("the messages that the restore removed are still being received from the archive; try again shortly")
}

var errReplaying = fmt.Errorf("a message with this ID may be about to return from the archive: %w", gateway.ErrCrowded)

// CheckKeys implements gateway.Gateway.CheckKeys. It keeps a delivery from taking the place of a lost original.
func (k *Keeper) CheckKeys(ctx context.Context, keys func() []dedup.Ref) error {
	if k.isIdle() {
		return nil
	}
	err := k.awaitArchive(ctx)
	if !errors.Is(err, projection.ErrWaiting) {
		if a := k.archive.last.Load(); err == nil && a != nil && a.reserves(keys(), k.Now()) {
			return errReplaying
		}
		return err
	}
	// Without all receipt logs, only the attempt can tell which keys are lost. Pass reports a log that cannot be replayed.
	if awaited, _, _ := k.replayOnce(ctx); awaited > 0 {
		return errReplaying
	}
	var partners, ids []string
	for _, key := range keys() {
		partners = append(partners, key.Partner)
		ids = append(ids, key.ID)
	}
	var lost bool
	if err := k.Pool.QueryRow(ctx, `
		select exists (select from recovery_message
			where (partner_id, message_id) in (select unnest($1::text[]) collate "C", unnest($2::text[]) collate "C"))`,
		partners, ids).Scan(&lost); err != nil {
		return fmt.Errorf("look for the keys among the missing messages: %w", err)
	}
	if lost {
		return errReplaying
	}
	return nil
}

// followArchive replays the archive if a restore requires it, and tries again while originals are left. Between attempts
// it returns the latest failure.
func (k *Keeper) followArchive(ctx context.Context) error {
	if !k.archive.mu.TryLock() { // an operator's attempt is running
		return nil
	}
	defer k.archive.mu.Unlock()
	p, err := k.lostPeriod(ctx)
	if p == nil || p.Finished {
		return err
	}
	last := k.lastAttempt(p)
	if last != nil && last.revision == k.Gateway.ConfigRevision() && k.Now().Before(last.retryAt) {
		return last.failure
	}
	if last == nil && !p.Attempted {
		k.archive.idle.Store(0)
	}
	return k.attemptReplay(ctx, &attempt{Keeper: k, period: p, requested: func(string) bool { return false }})
}

// ReplayArchive replays the originals of a partner, or of all if it is "", including those that wait for an operator.
func (k *Keeper) ReplayArchive(ctx context.Context, partner string) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), requestedReplayTimeout)
	defer cancel()
	if _, _, err := k.replayOnce(ctx); err != nil {
		return err
	}
	k.archive.mu.Lock()
	defer k.archive.mu.Unlock()
	p, err := k.lostPeriod(ctx)
	if err != nil {
		return err
	}
	if p == nil {
		return notYet("there is nothing to replay: that needs a bucket or folder archive, and a restore")
	}
	a := &attempt{Keeper: k, period: p, requested: func(id string) bool { return partner == "" || id == partner }}
	if err = k.attemptReplay(ctx, a); a.unreadable != nil {
		return notYet("the archive cannot be read: " + a.unreadable.Error())
	}
	return err
}

// attemptReplay makes an attempt and records its result. The caller holds archive.mu.
func (k *Keeper) attemptReplay(ctx context.Context, a *attempt) error {
	err := a.run(ctx)
	if isInterrupted := errors.Is(ctx.Err(), context.Canceled) || ctx.Err() != nil && a.received > 0; isInterrupted {
		return err // the next pass continues
	}
	a.retryAt = k.Now().Add(retryLeft)
	if err == nil && !a.logsAwaited {
		a.Attempted = true
		a.Finished = len(a.left) == 0 && !a.isEmpty()
		err = k.save(ctx, a.period)
	}
	if err != nil {
		a.failure = fmt.Errorf("replay the archive: %w", err)
		a.retryAt = k.Now().Add(retryFailed)
	}
	k.archive.last.Store(a)
	return a.failure
}

// reserves reports whether one of the keys belongs to an original that the log of a starting gateway may yet confirm.
func (a *attempt) reserves(keys []dedup.Ref, now time.Time) bool {
	return a.logsAwaited && !a.isIdle() && now.Sub(a.RestoredAt) < replayTimeout &&
		slices.ContainsFunc(keys, func(key dedup.Ref) bool { return a.leftKeys[key] })
}
