package erp

import (
	"cmp"
	"context"
	"errors"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/store/outbox"
)

// measure is a request that makes an entry in the ERP follow the invoice's payment status.
type measure int

const (
	withdrawEntry measure = iota
	blockEntry
	unblockEntry
)

func canEnforce(a adapter.Adapter) bool {
	return adapter.Can(a, adapter.Withdraw) || adapter.Can(a, adapter.Block)
}

// measures returns the requests to try until one succeeds. A block is preferred for an invoice that may be released
// again, because it keeps the work that accountants have done on the entry.
func (h *Handover) measures(d demand) []measure {
	switch {
	case h.removed() || h.paid():
		return nil
	case d.over():
		return []measure{withdrawEntry, blockEntry}
	case d == blocked:
		return []measure{blockEntry, withdrawEntry}
	case d == released && h.OwnBlock:
		return []measure{unblockEntry}
	}
	return nil
}

// intend records that a request may take effect, so that a later release undoes it or asks an operator.
func (h *Handover) intend(m measure) {
	switch {
	case m == withdrawEntry, m == blockEntry && h.BlockedInERP() && !h.OwnBlock: // someone else's block is never lifted
		h.Stopped = true
	case m == blockEntry:
		h.OwnBlock = true
	}
}

// achieve records that a request has succeeded.
func (h *Handover) achieve(m measure, d demand) {
	switch {
	case m == withdrawEntry && !h.paid(): // a report may have arrived meanwhile
		h.OwnBlock = false
		h.Restoring = false
		h.reopen(RemoveEntry)
		h.set(Withdrawn, "", "")
	case m == blockEntry:
		h.Entry.Payment = adapter.PaymentBlocked
		if d == blocked {
			h.Obstacle = ""
		}
	case m == unblockEntry:
		h.Entry.Payment = adapter.PaymentAllowed
		h.OwnBlock = false
	}
}

// endEnforcement ends the job for demand d. The next plan raises a problem for whatever it has not achieved.
func (h *Handover) endEnforcement(d demand) {
	if h.State != Withdrawing {
		return
	}
	if d == released && h.OwnBlock {
		h.Stopped = true
		h.OwnBlock = false
	}
	h.Enforced = h.situation(d)
	h.set(Delivered, h.Problem, h.Detail)
}

// enforce is the job of a hand-over in state Withdrawing. It reads the entry, and then withdraws, blocks, unblocks or restores it.
func (r *run) enforce(ctx context.Context) error {
	result, err := r.lookup(ctx)
	if err != nil {
		return r.fail(ctx, err)
	}
	var d demand
	var measures []measure
	var redelivery *adapter.Ref
	var restoring bool
	if err := r.update(ctx, func(c *change) {
		d = c.demand
		if c.Place != "" && c.Place != r.place {
			c.Restoring = false
			return
		}
		if result.Presence != adapter.CannotTell && result.Presence != adapter.Repeatable {
			c.learn(result, r.place, c.now)
		}
		c.Obstacle = ""
		measures = c.measures(d)
		restoring = c.Restoring && d == released
		if c.mayHaveBeenRedelivered() {
			renewed := Handover{Progress: Progress{Ref: c.Ref}}
			renewed.renew()
			redelivery = new(renewed.adapterRef(c.Restore, c.now))
		}
		if result.Pickup != 0 && (c.confirmed() || c.Vouched) { // taking the file back would not remove the entry
			c.Obstacle = "The ERP has already imported the file."
			measures = nil
		}
	}); err != nil {
		return err
	}
	if redelivery != nil {
		if ended, err := r.adoptRedelivery(ctx, *redelivery); ended || err != nil {
			return err
		}
	}
	if restoring {
		return r.restoreEntry(ctx, result)
	}
	for _, m := range measures {
		if ended, err := r.try(ctx, m, d); ended || err != nil {
			return err
		}
	}
	r.finish(ctx, nil)
	return r.update(ctx, func(c *change) { c.endEnforcement(d) })
}

// mayHaveBeenRedelivered reports whether the gateway may have withdrawn the entry and delivered the invoice again in the
// period that a restore has removed.
func (h *Handover) mayHaveBeenRedelivered() bool {
	return h.removed() && !h.Restore.IsZero() && !h.Attempted.After(h.Restore)
}

// needsRedeliveryCheck reports whether a job has to look for such a delivery before the invoice counts as withdrawn.
func (h *Handover) needsRedeliveryCheck(f facts) bool {
	unwanted := f.demand == blocked || f.demand.over()
	return unwanted && f.canWithdraw && h.State == Delivered && h.mayHaveBeenRedelivered() && h.Enforced != h.situation(f.demand)
}

// adoptRedelivery asks for the invoice under its next ID. An entry that it finds becomes the hand-over's, which ends the
// attempt.
func (r *run) adoptRedelivery(ctx context.Context, next adapter.Ref) (ended bool, err error) {
	limited, cancel := context.WithTimeout(ctx, adapter.Timeout)
	defer cancel()
	result, err := r.adapter.Lookup(limited, &next)
	if err != nil {
		return true, r.fail(ctx, err)
	}
	if result.Presence != adapter.Found {
		return false, nil
	}
	r.finish(ctx, nil)
	return true, r.update(ctx, func(c *change) {
		c.renew()
		c.Attempted = c.Restore
		c.Place = r.place
		c.Rival = ""
		c.arrive(foundEntry(result))
	})
}

// try makes one request if the adapter can and the demand is still d, and reports whether that has ended the attempt.
func (r *run) try(ctx context.Context, m measure, d demand) (ended bool, err error) {
	ability := adapter.Block
	if m == withdrawEntry {
		ability = adapter.Withdraw
	}
	if !adapter.Can(r.adapter, ability) {
		return false, nil
	}
	var stopped, ownBlock bool
	if err := r.update(ctx, func(c *change) {
		if ended = c.demand != d; ended {
			c.set(Delivered, c.Problem, c.Detail) // planned again
			return
		}
		stopped, ownBlock = c.Stopped, c.OwnBlock
		c.intend(m)
	}); err != nil || ended {
		return ended, err
	}
	limited, cancel := context.WithTimeout(ctx, adapter.Timeout)
	defer cancel()
	var outcome error
	if m == withdrawEntry {
		outcome = r.adapter.(adapter.Withdrawer).Withdraw(limited, &r.ref)
	} else {
		outcome = r.adapter.(adapter.Blocker).SetBlock(limited, &r.ref, m == blockEntry)
	}
	refused := errors.Is(outcome, adapter.ErrFinal)
	if !refused {
		r.finish(ctx, outcome)
	}
	return !refused, r.update(ctx, func(c *change) {
		if refused || errors.Is(outcome, adapter.ErrNotDone) {
			c.Stopped, c.OwnBlock = stopped, ownBlock
		}
		switch {
		case outcome == nil:
			c.achieve(m, d)
			c.endEnforcement(d)
		case errors.Is(outcome, outbox.ErrInconclusive):
			c.Obstacle = "Cause: " + causeOf(outcome)
			c.endEnforcement(d)
		case refused:
			c.Obstacle = cmp.Or(c.Obstacle, "Cause: "+causeOf(outcome))
		default:
			c.fail(outcome, c.now)
			c.retryJob(outcome)
		}
	})
}
