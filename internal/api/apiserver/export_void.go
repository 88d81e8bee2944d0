package apiserver

import (
	"io"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/convention"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/docwrite/ubl"
	"github.com/edigw/edigw/internal/payables/invoices"
	"github.com/edigw/edigw/internal/store/documents"
)

// UBL has no element for an invoice's state, status or message function, so every file would look like a bill to pay.

// VoidReason returns why an invoice with the given status is not a current bill, or "". It ignores the test indicator.
func VoidReason(d *documents.Stored, status string) string {
	function := msgtype.FunctionOf(d.Function)
	switch {
	case d.Document.Revision() == model.RevisionCancel:
		return "it is a cancellation"
	case d.CancelledBy != nil:
		return "it has been cancelled"
	case d.SupersededBy != nil:
		return "it has been replaced"
	case d.State == documents.StateHeld:
		return "it is held for review"
	case d.Test:
		return ""
	case function.Stage == msgtype.Provisional, msgtype.MayBeVoid(d.Function):
		return "its sender has given it the function " + function.Name
	case status == invoices.Rejected:
		return "it has been rejected"
	}
	return ""
}

// ublWarning returns the first note of an invoice that must not be paid as it is, or "".
func ublWarning(d *documents.Stored, status string) string {
	switch reason := VoidReason(d, status); {
	case reason != "":
		return "VOID: this document must not be paid, because " + reason + "."
	case status == invoices.Blocked:
		return "BLOCKED: this document must not be paid until it is released."
	case msgtype.FunctionOf(d.Function).Stage == msgtype.Unclear:
		return "REVIEW: the message function of this document does not say whether it is to be paid."
	}
	return ""
}

// WriteUBL writes an invoice with the given status as ubl.Write does, with a warning if it must not be paid.
func WriteUBL(w io.Writer, d *documents.Stored, status string) ([]ubl.Remark, error) {
	return ubl.WriteWith(w, convention.Localised(&d.Document), ubl.Additions{Warning: ublWarning(d, status)})
}

// StoppedStatus returns the status of an invoice if it forbids payment, and otherwise "".
func StoppedStatus(status string) string {
	if status == invoices.Blocked || status == invoices.Rejected {
		return status
	}
	return ""
}
