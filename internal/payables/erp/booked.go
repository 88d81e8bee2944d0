package erp

// This file has the rules for an invoice that has reached the ERP.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/store/documents"
)

// planBooked compares an invoice that has reached the ERP with its payment status and with the ERP's entry.
func (h *Handover) planBooked(f facts) work {
	if h.Ref.Advice {
		return h.planShipment(f)
	}
	if !f.demand.over() {
		h.Stopped = h.Stopped || h.Problem == RemoveEntry || h.accepted(RemoveEntry) || h.accepted(StopPayment)
		h.reopen(RemoveEntry, StillPayable)
	}
	reachable := f.canWithdraw && h.State == Delivered && !h.removed() && !h.paid()
	if f.demand == released {
		return h.planReleased(reachable)
	}
	enforce := reachable && h.Enforced != revived && h.Enforced != h.situation(f.demand)
	gone := h.removed() && !h.reentered() && !(h.hasRival() && f.demand.concernsRival())
	switch {
	case h.paid() && !h.accepted(PaidUnreleased) && f.demand == replaced:
		h.set(h.State, PaidUnreleased, "The ERP reports it as paid, but it is replaced, and its replacement would be paid too. "+
			"Before you confirm, recall the money or settle it with a credit note, or else reject the replacement.")
	case h.paid() && !h.accepted(PaidUnreleased):
		h.set(h.State, PaidUnreleased, fmt.Sprintf("The ERP reports it as paid, but it is %s. Unless the payment was right or "+
			"a credit note has settled it, recall or reclaim the money.", f.demand))
	case gone && (f.demand.over() || h.Stopped):
		h.set(Withdrawn, "", "")
	case gone:
		h.set(h.State, "", "")
	case f.demand == blocked:
		return h.planBlocked(enforce)
	case enforce:
		return withdraw
	case h.accepted(RemoveEntry):
		h.set(h.State, StillPayable, "The ERP has not confirmed the reversal, so any replacement waits. This ends by itself "+
			"when it does. If a credit note has settled the entry instead, confirm again.")
	case h.State == Manual && f.demand == rejected:
		h.set(Manual, RemoveEntry, "It was rejected after it had been booked by other means. If it was rejected as a copy of "+
			"that entry, keep the entry. Otherwise reverse it in the ERP.")
	case h.Destination == otherRoute && f.demand == replaced:
		h.set(h.State, RemoveEntry, "It was replaced after the ERP had booked it. Reverse it there, unless the replacement "+
			"has already overwritten the entry.")
	default:
		h.set(h.State, RemoveEntry, h.explain(fmt.Sprintf("It was %s after it had reached the ERP. Reverse it there.", f.demand)))
	}
	return idle
}

func (h *Handover) planBlocked(enforce bool) work {
	enforced := !enforce && h.BlockedInERP() && h.Obstacle == ""
	if enforced || h.paid() || h.accepted(StopPayment) {
		h.compareEntry()
		return idle
	}
	// The problem lasts while the job runs, because the ERP may be unreachable and still make payments.
	h.set(h.State, StopPayment, h.explain("It was blocked after it had reached the ERP. Stop its payment there."))
	if enforce {
		return withdraw
	}
	return idle
}

func (h *Handover) planReleased(reachable bool) work {
	h.reopen(StopPayment, PaidUnreleased)
	h.Enforced, h.Obstacle = "", ""
	if h.OwnBlock && reachable {
		h.set(h.State, "", "")
		return withdraw
	}
	h.Stopped = h.Stopped || h.OwnBlock
	h.OwnBlock = false
	advice := "The supplier is notified only if you reject the invoice or the ERP reports the refusal through the API."
	if h.hasRival() {
		advice = fmt.Sprintf("The ERP also has %s for this supplier and number. If that is this invoice, record it as booked by hand.", h.Rival)
	}
	switch {
	case h.Absent && !h.accepted(EntryMissing):
		what := "The ERP no longer has the invoice."
		if !h.confirmed() {
			what = "The ERP does not have the invoice, and has never confirmed it. Look for the cause in its import log."
		}
		h.set(h.State, EntryMissing, sentences(what, advice))
	case h.Entry.Status == documents.Refused && !h.accepted(Refused):
		h.set(h.State, Refused, sentences("The ERP has refused or cancelled the invoice.", h.Entry.Note, advice))
	case h.Stopped && h.Entry.Status != documents.Paid:
		h.set(h.State, ResumePayment, "It was released again after its payment was to be stopped or its entry reversed. Make sure "+
			"that the ERP has it and can pay it.")
	default:
		h.compareEntry()
	}
	return idle
}

// compareEntry sets the problem that follows from the values of the ERP's entry, if any.
func (h *Handover) compareEntry() {
	switch differences := h.differences(); {
	case h.Revived != "" && !h.accepted(EntryRevived):
		h.reportRevived()
	case len(h.Copies) > 0 && !h.removed():
		h.set(h.State, DuplicateEntry, h.describeCopies())
	case h.Entry.Unreadable != "" && !h.accepted(Unreadable):
		h.set(h.State, Unreadable, "The ERP's answer has a value that cannot be read: "+h.Entry.Unreadable+". Check the entry there.")
	case h.totalDiffers() && !h.accepted(TotalDiffers):
		h.set(h.State, TotalDiffers, fmt.Sprintf("The ERP has a total of %s %s, but the invoice states %s %s.",
			h.Entry.Total, cmp.Or(h.Entry.Currency, h.Ref.Currency), h.Ref.Total, h.Ref.Currency))
	case differences != "" && !h.accepted(EntryDiffers):
		h.set(h.State, EntryDiffers, differences)
	default:
		h.set(h.State, "", "")
	}
}

// explain adds to a request to an operator what the gateway has achieved or found in the ERP.
func (h *Handover) explain(request string) string {
	switch {
	case h.removed() && h.hasRival():
		return fmt.Sprintf("%s Its own entry is gone, but the ERP has %s for this supplier and number.", request, h.Rival)
	case h.BlockedInERP():
		return sentences(request, "The entry has a payment block.", h.Obstacle)
	}
	return sentences(request, h.Obstacle)
}

func sentences(parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), " ")
}

// situation identifies the circumstances of an attempt to enforce a decision. Another attempt follows when they change.
func (h *Handover) situation(d demand) string { return d.String() + "/" + string(h.Entry.Status) }

// revived is the value of Enforced for an entry that came back after its withdrawal. Someone in the ERP may have had a
// reason, so an operator decides.
const revived = "revived"

func (h *Handover) paid() bool { return h.Entry.Status == documents.Paid && !h.Absent }

// removed reports whether the ERP has said that the entry is cancelled or deleted.
func (h *Handover) removed() bool { return h.Absent || h.Entry.Status == documents.Refused }

// reentered reports whether an operator has dealt with a removed entry, and so may have entered the invoice again.
func (h *Handover) reentered() bool { return h.accepted(EntryMissing) || h.accepted(Refused) }

func (h *Handover) hasRival() bool { return h.Rival != "" && !slices.Contains(h.Overruled, h.Rival) }

func rivalOf(e adapter.Entry) string { return "entry " + oneLine(e.ID+" "+e.Number) }

// BlockedInERP reports whether the ERP has an unpaid entry with a payment block.
func (h *Handover) BlockedInERP() bool {
	return h.Entry.Payment == adapter.PaymentBlocked && !h.removed() && !h.paid()
}

// The status is read for watchFor after the delivery, but only for watchRemovedFor after a confirmed withdrawal. It is read for
// longer while a row of the work queue depends on it.
const (
	watchFor        = 366 * 24 * time.Hour
	watchRemovedFor = 90 * 24 * time.Hour
)

// learn applies the answer of the ERP at place about an invoice that was delivered, and ends the watch if no further
// answer can matter.
func (h *Handover) learn(r adapter.Result, place string, now time.Time) {
	here := h.Place == "" || h.Place == place
	wasAbsent := h.Absent
	other := r.Other
	h.Misplaced = r.Pickup == adapter.Misplaced && here
	switch {
	case r.Presence == adapter.Found:
		h.observe(foundEntry(r))
		h.Place = place
	case r.Presence == adapter.Absent && here:
		h.Absent = true
	case r.Presence == adapter.Other && here:
		h.Absent = true
		other = &r.Entry
	case !h.Misplaced || h.State == Withdrawn || h.Vouched || h.confirmed():
		h.pollAt = nil
		return
	}
	if h.removed() {
		h.reopen(RemoveEntry, StillPayable) // the operator's word is no longer needed
	}
	if h.State == Withdrawn {
		alive := r.Presence == adapter.Found && !h.removed() && (r.Entry.Status != "" || wasAbsent || r.Pickup != 0)
		if alive && h.restoredUnrecorded() {
			h.Stopped = false
			h.Enforced, h.Obstacle = "", ""
			h.set(Delivered, "", "")
		} else if alive && !h.accepted(RemoveEntry) || h.paid() && !h.accepted(PaidUnreleased) {
			h.Enforced, h.Obstacle = revived, "The ERP shows the entry again after its withdrawal."
			h.set(Delivered, "", "")
		}
	} else if other != nil {
		h.Rival = rivalOf(*other)
	} else if h.removed() {
		h.Rival = ""
	}
	settled := h.State == Withdrawn && h.removed() && now.Sub(h.Since) > watchRemovedFor
	final := h.paid() || h.Ref.Advice && h.Entry.Status == documents.Posted
	awaited := h.Confirmation() == Awaited || h.Problem != ""
	expired := now.Sub(h.Attempted) > watchFor && !awaited
	if final && !h.watchesFormer(now) || r.Pickup == adapter.Collected || settled || expired {
		h.pollAt = nil
	}
}

// foundEntry returns the entry of a result whose presence is Found.
func foundEntry(r adapter.Result) adapter.Entry {
	r.Entry.Confirmed = r.Pickup != adapter.Uncollected
	return r.Entry
}

// observation holds what learn can change, in a form that can be compared.
type observation struct {
	state                      State
	entry                      adapter.Entry
	total, tax, place, rival   string
	absent, misplaced, watched bool
}

func (h *Handover) observation() observation {
	entry := h.Entry
	entry.Total, entry.Tax = model.Number{}, model.Number{}
	entry.Confirmed = h.confirmed()
	entry.Payment = cmp.Or(entry.Payment, adapter.PaymentAllowed)
	return observation{h.State, entry, amountText(h.Entry.Total), amountText(h.Entry.Tax), h.Place, h.Rival, h.Absent, h.Misplaced, h.pollAt != nil}
}

// amountText returns an amount without trailing zeros, which may differ between two answers.
func amountText(n model.Number) string {
	if !n.Valid() {
		return ""
	}
	return n.Decimal().String()
}

// isNews reports whether learn would change the hand-over.
func (h *Handover) isNews(r adapter.Result, place string, now time.Time) bool {
	trial := *h
	trial.Accepted = slices.Clone(h.Accepted)
	trial.learn(r, place, now)
	return trial.observation() != h.observation()
}

// dealtWith applies an operator's statement that the problem has been dealt with in the ERP.
func (h *Handover) dealtWith(d demand, now time.Time) {
	payable := h.pollAt != nil && h.Entry.Status != "" && !h.removed() && !h.paid() && !h.Ref.Advice
	switch {
	case h.State == Withdrawing && d == blocked:
		h.markAccepted(StopPayment)
		h.set(Delivered, "", "")
	case h.State == Withdrawing && !d.over():
		h.OwnBlock = false
		h.set(Delivered, "", "")
	case h.Problem == RemoveEntry && payable: // the ERP can confirm it
		h.markAccepted(RemoveEntry)
		h.Detail = "An operator has confirmed the reversal. edigw is checking that with the ERP."
		h.Enforced = ""
		h.pollAt = &now
	case h.Problem == RemoveEntry, h.Problem == StillPayable, h.Problem == PaidUnreleased && d.over(), h.State == Withdrawing:
		h.markAccepted(RemoveEntry, h.Problem)
		h.set(Withdrawn, "", "")
	case h.Problem == DuplicateEntry:
		h.overruleCopies()
	case h.Problem == ResumePayment:
		h.Stopped = false
	default:
		h.markAccepted(h.Problem)
	}
}

// outlivedWithdrawal reports whether only an operator calls the entry withdrawn, while the ERP still shows it.
func (h *Handover) outlivedWithdrawal() bool {
	return h.accepted(RemoveEntry) && !h.removed() && (h.paid() || h.pollAt != nil && h.Entry.Status != "")
}

// totalDiffers compares the ERP's total with the invoice's. Systems state a credit with either sign, but a negative total for
// a debit means that it was booked as a credit.
func (h *Handover) totalDiffers() bool {
	ours, theirs := &h.Ref, &h.Entry
	return theirs.Total.Valid() && ours.Total.Valid() && !theirs.Total.Decimal().Abs().Equal(ours.Total.Decimal().Abs()) ||
		theirs.Total.Sign() < 0 && !ours.Credit ||
		theirs.Currency != "" && ours.Currency != "" && !strings.EqualFold(theirs.Currency, ours.Currency)
}

// observe records what the ERP says about a delivered invoice. Empty values keep the known ones.
func (h *Handover) observe(e adapter.Entry) {
	e, was := clean(e), h.Entry
	e.ID, e.Number, e.Status = cmp.Or(e.ID, was.ID), cmp.Or(e.Number, was.Number), cmp.Or(e.Status, was.Status)
	if e.Currency = cmp.Or(e.Currency, was.Currency); !e.Total.Valid() {
		e.Total = was.Total
	}
	e.Payment = cmp.Or(e.Payment, was.Payment)
	e.Confirmed = e.Confirmed || was.Confirmed
	e.VendorNumber, e.Supplier = cmp.Or(e.VendorNumber, was.VendorNumber), cmp.Or(e.Supplier, was.Supplier)
	e.DueDate = cmp.Or(e.DueDate, was.DueDate)
	e.Unresolved = cmp.Or(e.Unresolved, was.Unresolved)
	if !e.Tax.Valid() {
		e.Tax = was.Tax
	}
	seen := h.differences()
	h.Entry, h.Absent = e, false
	if !strings.Contains(seen, h.differences()) {
		h.reopen(EntryDiffers)
	}
	if amountText(e.Total) != amountText(was.Total) || e.Currency != was.Currency {
		h.reopen(TotalDiffers)
	}
	if e.Unreadable != was.Unreadable {
		h.reopen(Unreadable)
	}
	if e.Status != documents.Refused {
		h.reopen(Refused, EntryMissing)
	}
}
