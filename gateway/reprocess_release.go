package gateway

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/platform/periodic"
	"github.com/edigw/edigw/internal/store/journal"
)

const (
	releaseInterval = 10 * time.Minute
	releaseBatch    = 100 // payloads per query
)

// KeepReleasing calls Release periodically until ctx ends. Decisions and replays release their payloads immediately.
// KeepReleasing handles the remaining cases: payloads whose hold was ended by a partner's delivery, and payloads that
// a crashed process did not release.
func (g *Gateway) KeepReleasing(ctx context.Context) {
	periodic.RunDelayed(ctx, releaseInterval, func() {
		if _, err := g.Release(ctx); err != nil && ctx.Err() == nil {
			g.Log.Warn("failed to release held payloads", "retry_in", releaseInterval, "err", err)
		}
	})
}

// Release moves payloads that no longer need to be held from the held partition to a monthly partition, and returns
// how many it moved. One whose month has ended moves to the current month, from which the next purge deletes it.
// Payloads of a partner under legal hold are not moved.
func (g *Gateway) Release(ctx context.Context) (moved int, err error) {
	var after dedup.HeldPayload
	for {
		list, err := dedup.Inbox{Pool: g.Pool}.Released(ctx, after, releaseBatch)
		for _, p := range list {
			if after = p; !g.mayRelease(p.Partner) {
				after.ID = uuid.Max // the next query skips this partner
				continue
			}
			switch released, err := g.releasePayload(ctx, p); {
			case errors.Is(err, ErrBusy) || errors.Is(err, errRestart): // the next run finds it again
			case err != nil:
				return moved, fmt.Errorf("release a payload of %s: %w", p.Partner, err)
			case released:
				moved++
			}
		}
		if err != nil || len(list) < releaseBatch {
			return moved, err
		}
	}
}

func (g *Gateway) mayRelease(partner string) bool {
	owner := g.Partner(partner)
	return owner != nil && !owner.Retention.LegalHold
}

// releasePayload moves one payload unless a key still needs it. The interchanges of a delivery share one payload, so it
// locks all their keys.
func (g *Gateway) releasePayload(ctx context.Context, p dedup.HeldPayload) (bool, error) {
	owner := g.Partner(p.Partner)
	if owner == nil || owner.Retention.LegalHold {
		return false, nil
	}
	tx, err := g.begin(ctx)
	if err != nil {
		return false, err
	}
	defer tx.End()
	tx.Batch.Queue("set local lock_timeout = '200ms'") // yield to other work on these keys
	var refs []dedup.Ref
	dedup.QueueHeldBy(tx.Batch, p, func(r dedup.Ref, _ uuid.UUID, _ dedup.State, _ bool) { refs = append(refs, r) })
	if err := tx.Flush(ctx); err != nil {
		return false, err
	}
	refs = dedup.SortRefs(refs)
	if err := lockRows(ctx, tx, refs); err != nil {
		return false, err
	}
	var deliveries []uuid.UUID
	var keep time.Duration // the longest retention among its variants
	needed := false
	dedup.QueueHeldBy(tx.Batch, p, func(r dedup.Ref, delivery uuid.UUID, state dedup.State, holds bool) {
		if state == dedup.Refused {
			keep = max(keep, owner.Retention.Quarantine)
		} else {
			keep = max(keep, owner.Retention.Payloads)
		}
		// A key that appeared after the first read is not locked, so the payload waits for the next run.
		deliveries, needed = append(deliveries, delivery), needed || holds || !slices.Contains(refs, r)
	})
	if err := tx.Flush(ctx); err != nil || needed || len(deliveries) == 0 {
		return false, err
	}
	remaining := journal.TimeOf(p.ID).Add(keep).Sub(g.Now())
	to := journal.Month(g.Now(), max(0, remaining))
	journal.QueueRelease(tx.Batch, p.Partner, p.ID, to, deliveries)
	dedup.QueuePayloadMonth(tx.Batch, p, to)
	return true, tx.Commit(ctx)
}

// releasePayloadsOf releases the payloads of a key that has nothing unfinished. KeepReleasing retries after a failure.
func (g *Gateway) releasePayloadsOf(ctx context.Context, k *dedup.Key) {
	if k.Hold() != 0 {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), defaultTimeout)
	defer cancel()
	seen := map[uuid.UUID]bool{}
	for _, v := range k.Variants {
		if v.Payload.Month.Equal(journal.Held) && !seen[v.Payload.ID] {
			seen[v.Payload.ID] = true
			if _, err := g.releasePayload(ctx, dedup.HeldPayload{Partner: k.Partner, ID: v.Payload.ID}); err != nil {
				g.Log.Info("failed to release a held payload; it will be retried", "partner", k.Partner, "message_id", k.ID, "err", err)
			}
		}
	}
}
