package gateway

import (
	"context"
	"errors"

	"github.com/edigw/edigw/internal/inbound/admission"
	"github.com/edigw/edigw/internal/postgres/pgtx"
)

// Receive processes one delivery and returns its receipt. The receipt is durable: it was committed by this call or,
// for a duplicate, by the original delivery.
//
// Receive returns ErrBusy if another copy of the message is still in progress, ErrCrowded if the partner has exceeded its
// limits or the process is at capacity, a *Paused if the sender of an interchange is paused, and a *Rejection if the
// delivery was refused before any key was recorded. Any other error except Delivery.Expired is an internal failure, after
// which the partner can safely send the delivery again.
//
// Cancelling ctx does not stop the work, so that a client that disconnects cannot interrupt a commit. The work is
// bounded by Gateway.Patience instead.
func (g *Gateway) Receive(ctx context.Context, d *Delivery) (*Receipt, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), g.timeout(d))
	defer cancel()
	if d.Fault != nil { // the transport could not verify or decode it
		return nil, g.recordRejection(ctx, d)
	}

	key := cacheKeyOf(d)
	if r, err := g.answerDuplicateFromCache(ctx, d, key); r != nil || err != nil {
		return r, err
	}

	// Find the interchanges in the payload, with their keys and digests.
	defer admission.CollectFor(d.Payload.Size())()
	in, err := g.splitPayload(ctx, d, modeOf(d))
	if errors.As(err, &d.Fault) {
		return nil, g.recordRejection(ctx, d)
	}
	if err != nil {
		return nil, err
	}
	defer in.close()
	if err := g.checkStageIsCurrent(ctx, in); err != nil {
		return nil, err
	}

	in.cacheKey, in.cacheGeneration = key, g.recent.currentGeneration()

	// Copies of one message take turns in this process, so that they do not each hold a database connection.
	unlock, err := g.lockKeysInTurn(ctx, in)
	if err != nil {
		return nil, err
	}
	defer unlock()
	if r, err := g.answerDuplicateFromCache(ctx, d, key); r != nil || err != nil { // an earlier copy may have filled it
		return r, err
	}

	// Keys are first read without locks. If they change before the commit, the delivery restarts here.
	return restartOnConflict(func() (*Receipt, error) {
		if r, err := g.lookUpAndAnswerDuplicate(ctx, in); r != nil || err != nil {
			return r, err
		}
		if err := g.checkKeys(ctx, in); err != nil {
			return nil, err
		}
		if d.Expired != nil && in.variant(in.key, in.SHA256) == nil {
			return nil, d.Expired
		}

		// Parse, validate and map the messages, and compare possible drifts. No connection is held while computing.
		if err := g.prepareInterchanges(ctx, in); err != nil {
			return nil, g.updateReadiness(err)
		}

		// Claim the keys, classify each interchange, and store documents, receipt and events in one transaction.
		var r *Receipt
		err := in.traceCommit(ctx, func() (err error) {
			r, err = g.commitInGroupOrAlone(ctx, in)
			return err
		})
		if errors.Is(g.updateReadiness(err), pgtx.ErrUnknownCommit) {
			if r, err = g.confirmCommit(ctx, in, r, err); err != nil {
				return nil, err
			}
			return in.outcome(r)
		}
		if err != nil {
			return nil, err
		}
		g.wakeDeferredWorkers(in)
		return in.outcome(r)
	})
}
