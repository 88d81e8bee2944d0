// Package invoices gives each received invoice one status.
//
// The status is not stored. A [Store] reads the [Facts] from the tables of the stages that an invoice passes, and [Derive]
// combines them. So it cannot lag behind those stages, adds no work to them, and covers the invoices of every release.
package invoices

import (
	"cmp"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/store/documents"
)

// The statuses; docs/erp/reference/invoices.md defines them.
const (
	Received   = "received"
	Held       = "held"
	Blocked    = "blocked"
	Released   = "released"
	Booked     = "booked"
	Paid       = "paid"
	Rejected   = "rejected"
	NotPayable = "not_payable"

	// Unbooked is only a filter. It selects the first four statuses, without copies.
	Unbooked = "unbooked"
)

// Statuses lists the statuses.
var Statuses = []string{Received, Held, Blocked, Released, Booked, Paid, Rejected, NotPayable}

// Who acts next.
const (
	Nobody          = "nobody"
	Gateway         = "gateway"
	ERP             = "erp"
	Supplier        = "supplier"
	AccountsPayable = "accounts_payable"
	Approver        = "approver"
	Administrator   = "administrator"
)

// Facts is everything that the status of an invoice depends on.
type Facts struct {
	// Variant is zero if the invoice has a document. Otherwise it and Message say why there is none.
	Variant dedup.State
	Message dedup.Fate

	Test, Cancellation, Cancelled, Replaced bool
	RequestsNothing                         bool // such as a pro forma invoice
	Proposed                                bool // a decision awaits a second person

	Payment   payment.Status // empty if none is stored
	Reason    string         // the code of its first reason
	Attention bool           // the payment status is in the work queue
	Unchecked bool           // it was received before there were payment checks, or while they were off
	SetAside  bool           // the payment job has failed for it

	Reported documents.Reported // the document's latest report

	Handover erp.State // empty if no ERP destination has handled it
	Problem  erp.Problem
	Entry    documents.Reported // the status of its entry at that destination
	Sent     bool               // a delivery has been attempted
	Absent   bool               // the destination no longer has the entry

	// EarlierProblem is set if a version that it replaces may stay in the ERP until a person acts.
	EarlierProblem erp.Problem
}

// Verdict is the status of an invoice.
type Verdict struct {
	Status    string
	Situation string // selects the sentence that explains the status
	Cause     string // the code of the payment reason or hand-over problem behind it, if any
	Next      string // who acts next
}

// NeedsPerson reports whether someone in the organisation has to act.
func (v Verdict) NeedsPerson() bool {
	return v.Next == AccountsPayable || v.Next == Approver || v.Next == Administrator
}

// Derive returns the status of an invoice. An entry in the ERP's books outranks the gateway's own decisions, so that the
// booked and paid invoices add up to the ERP's total. If the two conflict, the situation says so.
func Derive(f Facts) Verdict {
	if f.Variant != 0 {
		return f.unposted()
	}
	v := f.decided()
	if inERP := f.inERP(); inERP.InBooks() && !f.Test && !f.Cancellation {
		v = f.booked(v, inERP == documents.Paid)
	}
	switch {
	case f.Problem != "" && (f.Problem.Critical() || v.Cause == "" || !v.NeedsPerson()):
		v.Cause = string(f.Problem)
		v.Next = AccountsPayable
		if f.Problem == erp.Failing || f.Problem == erp.MissingValue {
			v.Next = Administrator
		}
		if v.Status == Released || v.Status == Received {
			v.Status, v.Situation = Blocked, "erp-problem"
		}
	case f.Attention, f.Proposed:
		v.Next = f.reviewer()
	}
	return v
}

func (f Facts) reviewer() string {
	if f.Proposed {
		return Approver
	}
	return AccountsPayable
}

func (f Facts) unposted() Verdict {
	switch {
	case f.Test:
		return Verdict{NotPayable, "test", "", Nobody}
	case f.Variant == dedup.Quarantined:
		return Verdict{Held, "drift", "", f.reviewer()}
	case f.Variant == dedup.Refused, f.Message == dedup.HeldClosed:
		return Verdict{Rejected, "refused-in-review", "", Nobody}
	case f.Message == dedup.Held:
		return Verdict{Held, "suspected", "", f.reviewer()}
	case f.Message == dedup.Pending:
		return Verdict{Received, "checking", "", Gateway}
	case f.Message.IsDead():
		return Verdict{Held, "failed", "", Administrator}
	case f.Message == dedup.Discarded:
		return Verdict{Rejected, "discarded", "", Supplier}
	}
	return Verdict{Rejected, "invalid", "", Supplier}
}

// decided returns the status that an invoice has unless the ERP has booked it.
func (f Facts) decided() Verdict {
	switch {
	case f.Test:
		return Verdict{NotPayable, "test", "", Nobody}
	case f.Cancellation:
		return Verdict{NotPayable, "cancellation", "", Nobody}
	case f.Cancelled:
		return Verdict{NotPayable, "cancelled", "", Nobody}
	case f.Replaced:
		return Verdict{NotPayable, "replaced", "", Nobody}
	case f.Payment == payment.Rejected:
		return Verdict{Rejected, "rejected", f.Reason, Nobody}
	case f.Payment == payment.Blocked:
		return Verdict{Blocked, "check-failed", f.Reason, f.reviewer()}
	case f.RequestsNothing:
		return Verdict{NotPayable, "information", "", Nobody}
	case f.Handover == "" && f.Reported == documents.Refused:
		return Verdict{Rejected, "refused-by-erp", "", Nobody}
	case f.Payment == payment.Released:
		return f.released()
	case f.Payment == "" && f.Unchecked:
		return Verdict{Received, "unchecked", "", ERP}
	case f.SetAside:
		return Verdict{Blocked, "set-aside", "", Administrator}
	case f.Reason != "":
		return Verdict{Received, "waiting", f.Reason, ERP}
	}
	return Verdict{Received, "checking", "", Gateway}
}

func (f Facts) released() Verdict {
	switch {
	case f.handedOver() && (f.Absent || f.Entry == documents.Refused):
		return Verdict{Released, "removed", "", ERP}
	case f.handedOver(), f.inERP() == documents.Taken:
		return Verdict{Released, "sent", "", ERP}
	case f.EarlierProblem != "" && (f.Handover == erp.Waiting || f.Handover == ""):
		return Verdict{Released, "awaits-reversal", string(f.EarlierProblem), AccountsPayable}
	case f.Handover != "":
		return Verdict{Released, "sending", "", Gateway}
	}
	return Verdict{Released, "released", "", ERP}
}

// booked returns the status of an invoice in the ERP's books, given the one that it would otherwise have.
func (f Facts) booked(own Verdict, paid bool) Verdict {
	v := Verdict{Booked, Booked, "", ERP}
	if paid {
		v = Verdict{Paid, Paid, "", Nobody}
	}
	switch {
	case f.Cancelled, f.Replaced:
		v.Situation += "-ended"
	case own.Status == Rejected, own.Status == Blocked:
		v.Situation += "-" + own.Status
		v.Cause = own.Cause
	case f.Attention:
		v.Cause = f.Reason
		return v
	default:
		return v
	}
	if !paid { // the payment can still be prevented
		v.Next = f.reviewer()
	}
	return v
}

func (f Facts) handedOver() bool {
	return f.Handover == erp.Delivered || f.Handover == erp.Manual || f.Handover == erp.Withdrawing
}

// inERP returns the status of the invoice in the ERP, as far as it is known. A hand-over is more recent than the
// document's report, which remains when an entry is withdrawn or sent again.
func (f Facts) inERP() documents.Reported {
	switch {
	case f.Absent:
		return ""
	case f.Handover == erp.Manual:
		return cmp.Or(f.Entry, documents.Posted)
	case f.handedOver():
		return f.Entry
	case f.Handover == erp.Withdrawn && (f.Entry == documents.Paid || f.Problem == erp.StillPayable):
		return f.Entry
	case f.Handover == erp.Withdrawn, f.Sent:
		return ""
	}
	return f.Reported
}
