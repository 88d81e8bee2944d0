package erp

// An invoice that is released again gets its withdrawn draft back if the adapter can do that, so that the accountants'
// work on the draft is kept. Otherwise it is delivered again under a new ID.

import (
	"cmp"
	"context"
	"errors"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
)

// canRestore reports whether the hand-over is withdrawn from an ERP that can bring its entry back.
func (c *change) canRestore() bool {
	withdrawn := c.State == Withdrawn || c.Restoring || c.withdrawnUnrecorded()
	if !withdrawn || c.destination == nil || c.Ref.Advice {
		return false
	}
	a, err := c.store.open(c.destination) // the delivery reports a failure
	return err == nil && adapter.Can(a, adapter.Restore) && c.Place == c.store.place(c.destination)
}

// withdrawnUnrecorded reports whether the gateway has withdrawn the entry, and a lost response or a database restore has
// kept that from the hand-over.
func (h *Handover) withdrawnUnrecorded() bool {
	marked := h.Entry.Mark == adapter.MarkWithdrawn && !h.Absent
	return h.State == Delivered && marked && !h.reentered()
}

// restoredUnrecorded reports whether the gateway has restored a withdrawn entry in the period that a database restore has
// removed.
func (h *Handover) restoredUnrecorded() bool {
	return h.Entry.Mark == adapter.MarkRestored && h.Restore.After(h.Since)
}

func (h *Handover) wantsRestore(f facts) bool {
	if f.demand != released || !f.canRestore {
		return false
	}
	if h.State == Delivered {
		return h.Restoring || h.withdrawnUnrecorded() // the former after an interrupted job
	}
	otherVersion := f.unsettled || f.twin
	return h.State == Withdrawn && !otherVersion && !h.outlivedWithdrawal()
}

// restoreEntry ends the job of a hand-over that is Restoring. found is the result of its lookup.
func (r *run) restoreEntry(ctx context.Context, found adapter.Result) error {
	found, err := r.store.withOtherEntry(ctx, r.destination, r.document, &r.ref, found)
	if err != nil {
		return r.fail(ctx, err)
	}
	var wanted bool
	var assigned bool
	var assignments []ledger.Assignment
	if err := r.update(ctx, func(c *change) {
		c.Stopped = true
		c.Enforced = ""
		assigned, assignments = c.Assigned, c.Assignments
		if wanted = c.demand == released; !wanted {
			c.set(Delivered, c.Problem, c.Detail) // planned again
		}
	}); err != nil || !wanted {
		return err
	}
	restorer, possible := r.adapter.(adapter.Restorer)
	possible = possible && found.Presence == adapter.Found && found.Other == nil // a new delivery asks about another entry
	if possible && found.Entry.Status == documents.Refused {
		if possible, err = r.linksFit(ctx, assigned, assignments); err != nil {
			return r.fail(ctx, adapter.InvoiceOnly(err))
		}
	}
	var entry adapter.Entry
	outcome := adapter.ErrFinal
	if possible {
		limited, cancel := context.WithTimeout(ctx, adapter.Timeout)
		defer cancel()
		entry, outcome = restorer.Restore(limited, &r.ref)
	}
	if outcome == nil && entry.Status == documents.Refused {
		outcome = adapter.ErrFinal
	}
	if outcome != nil && !errors.Is(outcome, adapter.ErrFinal) {
		return r.fail(ctx, outcome)
	}
	r.finish(ctx, nil)
	return r.update(ctx, func(c *change) {
		if outcome != nil {
			c.renew()
			return
		}
		c.forgetEntry()
		c.Rival = ""
		c.Attempted = c.now
		c.arrive(foundEntry(adapter.Result{Entry: entry}))
		c.watch()
		c.events = append(c.events, outbox.ERPDelivered)
		c.record(Step{At: c.now, What: string(Delivered), Text: cmp.Or(c.Entry.Number, c.Entry.ID)})
	})
}
