package erp

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
)

// demand says whether an invoice belongs in the ERP.
type demand int

const (
	undecided demand = iota // its payment status has not caught up with the document
	released
	blocked
	replaced
	cancelled // by the supplier
	rejected  // by an operator
)

func (d demand) String() string {
	return [...]string{"undecided", "released", "blocked", "replaced", "cancelled", "rejected"}[d]
}

// over reports whether the invoice has to leave the ERP.
func (d demand) over() bool { return d == replaced || d == cancelled || d == rejected }

// concernsRival reports whether another entry with the invoice's number needs an operator. A replacement asks for itself,
// and the entry is probably its own. A rejected invoice may be a copy, and the entry its original.
func (d demand) concernsRival() bool { return d != replaced && d != rejected }

// facts is what the rules need to know besides the hand-over.
type facts struct {
	demand      demand
	canWithdraw bool // the adapter can withdraw or block the entry
	canRestore  bool // the adapter can bring a withdrawn entry back
	unsettled   bool // another version of the invoice is, or may be, in the ERP and is due to leave it
	twin        bool // another released invoice with the same key has been handed over
}

// work is the next step of a hand-over.
type work int

const (
	idle    work = iota
	recheck      // plan again shortly
	ask
	deliver
	withdraw // or block, unblock or restore; see run.enforce
)

const twinRival = "twin"

// plan decides the next step from what the gateway knows, and records a result that needs no work.
func (h *Handover) plan(f facts) work {
	switch {
	case h.State == Queued || h.State == Withdrawing:
		return idle // the task makes it due when it ends
	case f.demand == undecided:
		return recheck
	case h.wantsRestore(f):
		h.Restoring = true
		return withdraw
	case h.booked():
		h.Restoring = false
		return h.planBooked(f)
	case h.State == Withdrawn && f.demand == released && h.outlivedWithdrawal(): // sending it again could double it
		h.set(Delivered, "", "")
		return h.planBooked(f)
	case h.State == Unknown && (h.Problem != OtherEntry || f.demand.concernsRival()):
		return idle
	case h.Unmanaged && f.demand != blocked:
		h.set(Unknown, UnknownResult, "It, or the invoice that it replaces, may have been booked before this destination took over.")
		return idle
	case f.demand != released && h.State == Withdrawn && h.mayHaveBeenRenewed() && f.canRestore: // or brought back
		h.Stopped = true
		return withdraw
	case f.demand != released && h.State == Withdrawn && h.mayHaveBeenRenewed():
		h.renew()
		return ask
	case f.demand != released && h.State == Withdrawn:
		h.reportRevived()
		return idle
	case f.demand != released && h.doubtful():
		return ask
	case f.demand != released:
		h.set(NotSent, "", "")
		return idle
	}
	if h.State == Withdrawn {
		h.renew()
	}
	switch {
	case f.unsettled:
		h.set(Waiting, "", "An earlier version has to be withdrawn from the ERP first.")
		return recheck
	case f.twin && !slices.Contains(h.Overruled, twinRival):
		h.Rival = twinRival
		h.set(Unknown, OtherEntry, "Another "+h.noun()+" with the same document key has been handed over.")
		return idle
	}
	return deliver
}

// lookupHorizon is how long after a possible attempt "not found" proves that it did not arrive. An ERP may archive its closed
// years, and forget their idempotency keys.
const lookupHorizon = 180 * 24 * time.Hour

// judge applies the ERP's answer to a queued hand-over, and reports whether to deliver now. place is where it was asked.
func (h *Handover) judge(d demand, r adapter.Result, place string, now time.Time) (send bool) {
	ready := d == released && h.hasContent
	switch {
	case r.Presence == adapter.Found:
		if h.Attempted.IsZero() {
			h.Attempted = cmp.Or(h.Doubt, now)
		}
		h.Place = place
		h.arrive(foundEntry(r))
		return false
	case h.doubtful() && h.Place != "" && h.Place != place:
		h.set(Unknown, UnknownResult, "It may have been sent before the destination was changed to another system.")
		return false
	case d == released && h.doubtful() && now.Sub(h.Doubt) > lookupHorizon:
		h.set(Unknown, UnknownResult, "It may have been sent over 180 days ago, and the ERP may have archived it since. Look for it in the ERP.")
		return false
	case r.Presence == adapter.Absent:
		h.Doubt = time.Time{}
		h.Rival = ""
	case r.Presence == adapter.Other:
		h.Doubt, h.Rival = time.Time{}, rivalOf(r.Entry)
		if (d == released || d == cancelled) && !slices.Contains(h.Overruled, h.Rival) {
			h.set(Unknown, OtherEntry, strings.TrimSpace("The ERP already has another entry that may be this invoice. "+describe(clean(r.Entry))))
			return false
		}
	case h.doubtful() && !h.Attempted.After(h.Restore):
		// An idempotency key does not help: it may have expired, or the ERP may have another version under another key.
		h.set(Unknown, UnknownResult, "It may have been sent before the database was restored, and the ERP cannot be asked.")
		return false
	case h.doubtful() && (r.Presence != adapter.Repeatable || !ready):
		h.set(Unknown, UnknownResult, sentences("An attempt may have arrived, and the ERP cannot be asked. Look for it in the ERP.", h.Detail))
		return false
	}
	if !ready {
		h.set(Pending, "", "")
	}
	return ready
}

// begin records that an attempt may arrive. It returns the doubt that remains if this attempt has no effect.
func (h *Handover) begin(place string, now time.Time) (earlier time.Time) {
	earlier = h.Doubt
	h.Doubt, h.Attempted, h.InFlight, h.Place = now, now, true, place
	return earlier
}

// end records the result of an attempt, and reports whether to try again.
func (h *Handover) end(entry adapter.Entry, err error, earlier, now time.Time) (retry bool) {
	h.InFlight, h.Attempted = false, now
	switch {
	case err == nil:
		h.arrive(entry)
		return false
	case errors.Is(err, adapter.ErrFinal) && earlier.IsZero():
		h.Doubt = earlier
		h.set(Failed, Refused, "The ERP has refused the "+h.noun()+": "+causeOf(err))
		return false
	case errors.Is(err, adapter.ErrFinal): // some systems refuse a repeat
		h.Doubt = earlier
		h.set(Unknown, UnknownResult, "An attempt may have arrived, and the ERP has refused the next: "+causeOf(err))
		return false
	case errors.Is(err, outbox.ErrInconclusive):
		h.Doubt = now
		h.set(Unknown, UnknownResult, "The "+h.noun()+" may have arrived: "+causeOf(err))
		return false
	case errors.Is(err, adapter.ErrNotDone):
		h.Doubt = earlier
	default:
		h.Doubt = now
	}
	h.fail(err, now)
	return true
}

// interrupt accounts for an attempt whose process did not record a result.
func (h *Handover) interrupt(now time.Time) {
	if latest := h.Attempted.Add(adapter.Timeout); latest.Before(now) {
		now = latest
	}
	if h.InFlight = false; now.After(h.Doubt) {
		h.Doubt = now
	}
}

// failingAfter is how long a task may fail before it enters the work queue. It is retried regardless.
const failingAfter = 10 * time.Minute

// fail notes a failure that will be retried.
func (h *Handover) fail(err error, now time.Time) {
	const failed, waiting = "The last attempt failed: ", ". The ERP may still be processing it, so the next attempt has to wait."
	if errors.Is(err, adapter.ErrSettling) && strings.HasPrefix(h.Detail, failed) { // keep the cause of that attempt
		h.Detail = strings.TrimSuffix(h.Detail, waiting) + waiting
	} else {
		h.Detail = failed + causeOf(err)
	}
	switch {
	case h.Problem.Critical() && h.Ref.Advice:
	case h.Problem.Critical():
		h.Detail = "It is not released, but the ERP may still pay it. Stop its payment there. " + h.Detail
	case now.Sub(h.Since) >= failingAfter:
		h.Problem = Failing
	}
}

func (h *Handover) arrive(e adapter.Entry) {
	h.Doubt, h.Entry = time.Time{}, clean(e)
	h.set(Delivered, "", "")
}

// renew starts again under a new ID, because the ERP remembers the old one. The ID is derived, so that it is the same
// after a restore.
func (h *Handover) renew() {
	if h.Entry.Status != "" {
		h.Former = append(h.Former, formerEntry{h.Ref.ID, h.Entry.ID})
	}
	h.Retired, h.Ref.ID = append(h.Retired, h.Ref.ID), nextID(h.Ref.ID)
	h.Notes, h.Attempted, h.Place = nil, time.Time{}, ""
	h.Assigned = false
	h.forgetEntry()
	h.set(Pending, "", "")
}

// mayHaveBeenRenewed reports whether a withdrawn invoice may have been released and delivered again in the period that a
// restore has removed.
func (h *Handover) mayHaveBeenRenewed() bool {
	return h.Reversible && h.doubtful() && h.Restore.After(h.Since) && !h.outlivedWithdrawal()
}

func (h *Handover) forgetEntry() {
	h.Entry, h.Absent, h.Stopped, h.Accepted = adapter.Entry{}, false, false, nil
	h.OwnBlock, h.Misplaced, h.Vouched = false, false, false
	h.Restoring = false
	h.Enforced, h.Obstacle = "", ""
	h.Copies = nil
}

func nextID(id uuid.UUID) uuid.UUID { return uuid.NewSHA1(id, []byte("again")) }

// chooseID returns the first ID for a document that its other versions have not taken. It depends on nothing else that a
// restore can remove.
func chooseID(d *documents.Stored, taken []uuid.UUID) uuid.UUID {
	id := d.Key
	if d.Document.Revision() == model.RevisionReplace || slices.Contains(taken, id) {
		id = uuid.NewSHA1(d.Key, []byte(d.MessageSHA256))
	}
	for slices.Contains(taken, id) {
		id = nextID(id)
	}
	return id
}

// resendWindow is how long after a restore every received invoice may be a resent one, unless an administrator confirms
// earlier that the partners have resent everything.
const resendWindow = 30 * 24 * time.Hour

func endOfRecovery(restored, recovered time.Time) time.Time {
	if recovered.After(restored) && recovered.Sub(restored) < resendWindow {
		return recovered
	}
	return restored.Add(resendWindow)
}

// noteRestore casts doubt on an invoice that may have been handed over in the period that a restore has removed. Even the
// document may have been removed, so an invoice that arrives later can be a resent one. recovered may be zero.
func (h *Handover) noteRestore(restored, recovered, received time.Time, issueDate string) {
	if restored.IsZero() || restored.Equal(h.Restore) {
		return
	}
	h.Restore, h.Notes = restored, nil
	latestIssue := restored.UTC().Add(14 * time.Hour).Format(time.DateOnly) // in any time zone
	if (received.Before(endOfRecovery(restored, recovered)) || issueDate <= latestIssue) && restored.After(h.Doubt) {
		h.Doubt = restored
	}
}

// maxLine limits text from the ERP, in characters.
const maxLine = 400

func oneLine(text string) string {
	return display.Shorten(display.Printable(strings.Join(strings.Fields(strings.ToValidUTF8(text, "?")), " ")), maxLine)
}

// causeOf returns the text of an adapter's error without its class.
func causeOf(err error) string {
	text := err.Error()
	for _, class := range []error{adapter.ErrFinal, adapter.ErrNotDone, outbox.ErrInconclusive} {
		text = strings.TrimSuffix(strings.ReplaceAll(text, class.Error()+": ", ""), ": "+class.Error())
	}
	return oneLine(text)
}

// clean makes an entry safe to store and print.
func clean(e adapter.Entry) adapter.Entry {
	e.ID, e.Number, e.Currency, e.Note = oneLine(e.ID), display.Shorten(oneLine(e.Number), 100), oneLine(e.Currency), oneLine(e.Note)
	if e.Status != "" && !slices.Contains(documents.Reports, e.Status) {
		e.Status, e.Unreadable = "", fmt.Sprintf("status %.30q %s", e.Status, e.Unreadable)
	}
	e.Unreadable = oneLine(e.Unreadable)
	e.Unresolved = oneLine(e.Unresolved)
	e.VendorNumber, e.Supplier = oneLine(e.VendorNumber), oneLine(e.Supplier)
	e.DueDate = oneLine(e.DueDate)
	e.VendorID, e.Accounts = oneLine(e.VendorID), oneLine(e.Accounts)
	return e
}

// describe names an entry for an operator.
func describe(e adapter.Entry) string {
	var parts []string
	if name := cmp.Or(e.Number, e.ID); name != "" {
		parts = append(parts, "Entry "+name)
	}
	if e.Total.Valid() {
		parts = append(parts, strings.TrimSpace(fmt.Sprint(e.Total, " ", e.Currency)))
	}
	return strings.Join(parts, ", ")
}

// Action is an operator's decision on a hand-over.
type Action string

// The actions.
const (
	Arrived Action = "arrived" // the ERP has the invoice
	Resend  Action = "resend"  // the ERP does not have it; deliver it if it is released
	ByHand  Action = "manual"  // it was booked by other means
	Done    Action = "done"    // the problem has been dealt with in the ERP
	Check   Action = "check"   // ask the ERP now
)

// Actions returns the decisions that are possible now.
func (h *Handover) Actions() []Action {
	switch {
	case h.InFlight:
		return nil
	case h.State == Unknown, h.State == Queued && h.Problem == Failing && h.doubtful():
		return []Action{Arrived, Resend, ByHand, Check}
	case h.State == Withdrawing && (h.Problem == Failing || h.Problem.Critical()):
		return []Action{Done}
	case h.State == Withdrawing:
		return nil
	case h.Problem.Critical(), h.Problem == TotalDiffers, h.Problem == EntryDiffers, h.Problem == Unreadable:
		return []Action{Done, Check}
	case h.Problem == DuplicateEntry:
		return []Action{Done}
	case h.booked() && h.Problem != "":
		return []Action{Resend, ByHand, Done, Check}
	case h.Confirmation() == Awaited && h.Misplaced:
		return []Action{Arrived, Resend, ByHand, Check}
	case h.Confirmation() == Awaited: // it may still be imported, so it must not be sent or booked again
		return []Action{Arrived, Check}
	case h.State == Delivered, h.State == Withdrawn && h.pollAt != nil:
		return []Action{Check}
	case h.doubtful():
		return nil
	case h.State == Failed:
		return []Action{Resend, ByHand}
	case h.State == Incomplete, h.State == Pending && h.Problem == Failing:
		return []Action{ByHand, Check}
	case h.State == Queued && h.Problem == Failing:
		return []Action{ByHand}
	}
	return nil
}

// decide applies one of Actions.
func (h *Handover) decide(a Action, d demand, now time.Time) {
	foreign := h.Unmanaged || h.Problem == OtherEntry
	switch {
	case a == Check && h.State == Unknown:
		h.set(Pending, "", "")
	case a == Check:
		h.Enforced = ""
	case a == Done:
		h.Restoring = false
		h.dealtWith(d, now)
	case a == Resend && h.booked():
		h.renew()
	case a == Resend:
		if h.Problem == OtherEntry {
			h.Overruled = append(h.Overruled, h.Rival)
		}
		h.Doubt, h.Unmanaged, h.Notes, h.Digest = time.Time{}, false, nil, ""
		h.set(Pending, "", "")
	case a == Arrived && !foreign:
		h.Attempted = cmp.Or(h.Attempted, now)
		h.Vouched = true
		h.arrive(h.Entry)
	default:
		h.Doubt, h.Unmanaged = time.Time{}, false
		h.forgetEntry()
		h.set(Manual, "", "")
	}
}
