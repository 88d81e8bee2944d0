package invoices

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
)

// Header describes an invoice. Its amounts are negative for a credit.
type Header struct {
	Number       string       `json:"number,omitempty"`
	Supplier     string       `json:"supplier,omitempty"`
	TypeCode     string       `json:"type_code,omitempty"`
	IssueDate    string       `json:"issue_date,omitempty"`
	DueDate      string       `json:"due_date,omitempty"`
	Order        string       `json:"order,omitempty"`
	Currency     string       `json:"currency,omitempty"`
	Total        model.Number `json:"total,omitzero"` // including tax and rounding, as an ERP books it
	Tax          model.Number `json:"tax,omitzero"`
	Due          model.Number `json:"due,omitzero"`
	Credit       bool         `json:"credit,omitempty"`
	Test         bool         `json:"test,omitempty"`
	Cancellation bool         `json:"cancellation,omitempty"`
}

func headerOf(d *model.Document) Header {
	t := &d.Totals
	h := Header{Number: d.Number, Supplier: d.Supplier.Name, TypeCode: d.TypeCode, IssueDate: d.IssueDate,
		DueDate: d.DueDate, Order: d.OrderReference, Currency: strings.ToUpper(d.Currency), Test: d.Test,
		Cancellation: d.Revision() == model.RevisionCancel, Credit: model.EffectOfType(d) == msgtype.Credit}
	if h.Cancellation { // it repeats the amounts of another invoice
		return h
	}
	h.Total, h.Tax, h.Due = t.TaxInclusive, t.Tax, t.Due()
	if !h.Total.Valid() {
		h.Total = h.Due
	} else if t.Rounding.Sign() != 0 {
		h.Total = model.Add(h.Total, t.Rounding)
	}
	// An invoice whose prepayments exceed its total (BT-113, BT-112) is still an expense: only its amount due is negative.
	if h.Credit && h.Total.Sign() > 0 && msgtype.EffectOf(d.TypeCode) != msgtype.Debit {
		h.Total, h.Tax = negated(h.Total), negated(h.Tax)
	}
	if h.Credit && h.Due.Sign() > 0 {
		h.Due = negated(h.Due)
	}
	return h
}

func negated(n model.Number) model.Number {
	if !n.Valid() {
		return n
	}
	return model.NumberOf(n.Decimal().Neg())
}

// Invoice is an invoice or credit note with its status.
type Invoice struct {
	ID         uuid.UUID // of its document, if it has one
	Partner    string
	MessageID  string
	ReceivedAt time.Time
	Header
	Verdict
	Facts Facts

	Key          *uuid.UUID // the document key; nil if it has no document
	Alert        *uuid.UUID // the review of an invoice without a document
	Copy         bool       // it has no document, and corrects a live invoice or has its supplier and number
	Detail       string     // the text of its cause, or the note of its rejection
	VendorNumber string
	ERPNumber    string
	BookedTotal  model.Number // absent unless it is booked or paid

	// Only a grouped list sets these.
	Versions int      // including this one, and those that are held or were refused in a review
	Open     *Invoice // the latest other version that needs a person

	supersedes, supersededBy uuid.UUID
	versionOf                uuid.UUID  // the document of which it is a held or refused version
	earlier                  []*Invoice // the versions that it replaces, latest first

	originals []uuid.UUID // the live invoices of which it may be a copy
	handled   string      // the cause for which a person has dealt with it, if any
}

// The causes of manual work that are not codes of payment reasons or hand-over problems.
const (
	CauseReview   = "review"
	CauseFailure  = "failure"
	CauseDecision = "decision" // a person has rejected or booked it without being asked to
)

// ManualCause returns the reason why the invoice needs or needed a person, or "".
func (i *Invoice) ManualCause() string {
	switch {
	case i.Key == nil && i.Alert != nil:
		return CauseReview
	case i.Key == nil, i.Situation == "set-aside":
		return CauseFailure
	case i.NeedsPerson():
		return cmp.Or(i.Cause, i.handled, CauseDecision)
	}
	return i.handled
}

// unbooked reports whether i may yet be booked. Each debt counts once.
func (i *Invoice) unbooked() bool { return i.bookable() && !i.repeatsDebt() }

func (i *Invoice) bookable() bool {
	return i.Status == Received || i.Status == Held || i.Status == Blocked || i.Status == Released
}

func (i *Invoice) inBooks() bool { return i.Status == Booked || i.Status == Paid }

// repeatsDebt reports whether another version stands for the debt of i: the original of a copy, or a replaced version whose
// entry has yet to be reversed.
func (i *Invoice) repeatsDebt() bool {
	unreversed := func(e *Invoice) bool { return e.inBooks() && e.NeedsPerson() }
	return i.bookable() && (i.Copy || slices.ContainsFunc(i.earlier, unreversed))
}

// counts reports whether i belongs in a list with one row per invoice. An earlier version counts only while it is in the
// ERP's books or needs a person.
func (i *Invoice) counts() bool {
	switch i.Situation {
	case "test", "cancellation", "replaced":
		return i.NeedsPerson()
	}
	return true
}
