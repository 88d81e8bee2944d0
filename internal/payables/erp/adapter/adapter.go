// Package adapter is the interface between package erp, which decides when an invoice is handed over, and the code that
// talks to one kind of ERP. An adapter never retries a delivery, and keeps state about it only in Ref.Notes.
//
// To add one, write a package that returns a [Kind], and add it to the list in internal/server/erp_kinds.go.
package adapter

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/due"
	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
)

// Timeout bounds each call of an adapter, through its context.
const Timeout = 2 * time.Minute

// Adapter talks to one ERP. Its methods are called concurrently, but Deliver never twice at once for one invoice. If it
// is an io.Closer, it is closed when the destination's settings change.
type Adapter interface {
	// Deliver hands an invoice over, and returns as much as it knows of the ERP's entry. It is called only after Lookup
	// has returned Absent or Repeatable; or CannotTell, if no earlier attempt can have arrived.
	//
	// An error that wraps [ErrNotDone] means that this attempt certainly had no effect and is to be retried. [ErrFinal]
	// means that the ERP has refused the invoice and has no entry for it; the text is shown to the operator. After any
	// other error, the invoice may have arrived.
	Deliver(ctx context.Context, invoice *Invoice) (Entry, error)

	// Lookup asks the ERP for an invoice: before every attempt, and periodically afterwards to read the status. An error
	// means "ask again later", for example because the ERP is down or may still be processing an attempt.
	Lookup(ctx context.Context, ref *Ref) (Result, error)
}

// Withdrawer is an adapter that can remove or cancel an invoice that is no longer released. A replacement
// is delivered only after its predecessor has been withdrawn. Without this interface, an operator does that.
type Withdrawer interface {
	// Withdraw returns nil once the entry that ref.ID created can no longer be booked or paid, also if that was already
	// the case. It must not touch another entry. [ErrFinal] means that the entry is unchanged and cannot be withdrawn,
	// and outbox.ErrInconclusive that only an operator can find out the result. Other errors are retried.
	Withdraw(ctx context.Context, ref *Ref) error
}

// Restorer is a Withdrawer that can bring a withdrawn draft back, with the changes that users have made to it.
type Restorer interface {
	// Restore makes the entry that ref.ID created payable again, and returns it. It can be repeated. [ErrFinal] means that
	// the entry stays withdrawn; the invoice is then delivered again. Other errors are retried.
	Restore(ctx context.Context, ref *Ref) (Entry, error)
}

// RequestSharer is an adapter that combines the requests of deliveries; see [Batch].
type RequestSharer interface {
	SharesRequests()
}

// Blocker is an adapter that can keep an entry from being paid without removing it.
type Blocker interface {
	// SetBlock sets or lifts the payment block of the entry that ref.ID created. It can be repeated. [ErrFinal] means
	// that the entry is unchanged and that retrying will not help, and outbox.ErrInconclusive that it may be paid all the
	// same. Other errors are retried.
	SetBlock(ctx context.Context, ref *Ref, blocked bool) error
}

// StatusReader is an adapter that can read the status of many delivered invoices at once.
type StatusReader interface {
	// Statuses returns results by Ref.ID, and changes nothing in the ERP. Lookup is called for the invoices that it
	// omits. It need not set Result.Other.
	Statuses(ctx context.Context, refs []*Ref) (map[uuid.UUID]Result, error)
}

// TransferWithholder is an adapter that can book an invoice so that no payment run transfers its amount. Without it, an
// operator sees each invoice that has Ref.NoTransfer.
type TransferWithholder interface {
	// WithholdsTransfer reports whether Deliver obeys Ref.NoTransfer with the current settings. It does no I/O.
	WithholdsTransfer() bool
}

// InstalmentBooker is an adapter that enters an invoice's instalments in the ERP, or else reports them in Entry.Unresolved.
type InstalmentBooker interface {
	BooksInstalments()
}

// Ability is something that not every destination can do.
type Ability int

// The abilities.
const (
	Confirm          Ability = iota // find a delivered invoice later
	Withdraw                        // see Withdrawer
	Block                           // see Blocker
	ReadInBulk                      // see StatusReader
	ReadBooks                       // see BooksReader
	ReceiveAdvices                  // see AdviceReceiver
	WithholdTransfer                // see TransferWithholder
	BookInstalments                 // see InstalmentBooker
	Restore                         // see Restorer
	ShareRequests                   // see RequestSharer
)

// Limited is an adapter that can do less than its methods suggest, for example because a setting is empty.
type Limited interface {
	Can(Ability) bool
}

// Can reports whether an adapter has an ability, and so implements its interface.
func Can(a Adapter, ability Ability) bool {
	able := true
	switch ability {
	case Withdraw:
		_, able = a.(Withdrawer)
	case Block:
		_, able = a.(Blocker)
	case ReadInBulk:
		_, able = a.(StatusReader)
	case ReadBooks:
		_, able = a.(BooksReader)
	case ReceiveAdvices:
		_, able = a.(AdviceReceiver)
	case BookInstalments:
		_, able = a.(InstalmentBooker)
	case Restore:
		_, able = a.(Restorer)
	case ShareRequests:
		_, able = a.(RequestSharer)
	case WithholdTransfer:
		w, ok := a.(TransferWithholder)
		able = ok && w.WithholdsTransfer()
	}
	limited, isLimited := a.(Limited)
	return able && (!isLimited || limited.Can(ability))
}

// Tester is an adapter that can check its settings without creating an invoice.
type Tester interface {
	// Test returns one line on what it found, such as the name of the company, or the cause of a failure with a remedy.
	Test(ctx context.Context) (string, error)
}

// SupplierLister is an adapter that can read the ERP's vendors, which then replace the supplier register periodically.
type SupplierLister interface {
	// Suppliers returns all vendors or an error, never a part of the list. An entry without Partners keeps the partners
	// that it has in the register. Invalid entries are skipped and reported. With ERPID, a vendor keeps its entry when its
	// number changes.
	Suppliers(ctx context.Context) ([]suppliers.Supplier, error)
}

// The classes of errors, which are those of package outbox.
var (
	ErrNotDone = outbox.ErrNotDone
	ErrFinal   = outbox.ErrFinal
)

// Unsent wraps the error of a request in ErrNotDone if no connection was established. Use it only for a request that
// the HTTP client does not repeat by itself, as it does one with an Idempotency-Key header and a replayable body.
func Unsent(err error) error {
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "dial" {
		return fmt.Errorf("%w: %w", ErrNotDone, err)
	}
	return err
}

// Ref identifies one hand-over of an invoice or credit note.
type Ref struct {
	// Key is the document key. A replacement with the same number has the same key.
	Key uuid.UUID `json:"document_key"`
	// ID is the idempotency key. It is the same for every attempt, also after a restore and a resend. It equals Key for
	// the first version of an invoice, and differs for a replacement and for an invoice that is sent after its withdrawal.
	ID uuid.UUID `json:"id"`

	Partner      string `json:"partner"`
	Supplier     string `json:"supplier"`                // its name
	VendorNumber string `json:"vendor_number,omitempty"` // from the supplier register, if there is one
	Number       string `json:"number"`
	Credit       bool   `json:"credit,omitempty"`
	Overpaid     bool   `json:"overpaid,omitempty"`   // a credit only because its prepayments exceed its total
	IssueDate    string `json:"issue_date,omitempty"` // 2026-11-27
	DueDate      string `json:"due_date,omitempty"`
	Currency     string `json:"currency,omitempty"`

	Total model.Number `json:"total,omitzero"` // including tax and rounding, before any prepayment; positive also for a credit
	Tax   model.Number `json:"tax,omitzero"`   // with the same sign as Total

	// VendorRecord is the supplier's suppliers.Lineage.Record, and VendorID the ID in it if it belongs to this ERP.
	VendorRecord string `json:"vendor_record,omitempty"`
	VendorID     string `json:"-"`

	// DefaultDueDate is set if DueDate only follows from the register's default, so that the ERP's own term outranks it.
	DefaultDueDate bool         `json:"default_due_date,omitempty"`
	Discount       due.Discount `json:"discount,omitzero"`
	Accounts       []string     `json:"accounts,omitempty"` // that the invoice asks to be paid to
	// NoAccount is set if the invoice states none. Release 67662624 records neither this nor Accounts.
	NoAccount bool `json:"no_account,omitempty"`

	// NoTransfer means "book, but do not transfer". It names how the invoice is paid instead, such as "card".
	NoTransfer string `json:"no_transfer,omitempty"`
	// Instalments lists the parts of an invoice that has no single due date: "2027-01-10 59.50, 2027-02-10 59.50".
	Instalments string `json:"instalments,omitempty"`
	// Unassigned names the lines that matching could not assign to an order line, as a sentence for the operator.
	Unassigned string `json:"unassigned,omitempty"`

	// Advice is set if the document is a despatch advice; see AdviceReceiver.
	Advice bool `json:"advice,omitempty"`

	// EntryID is the Entry.ID that an earlier call returned, if any.
	EntryID string `json:"-"`
	// Attempted is zero if the gateway knows that no attempt can have arrived. Otherwise no request of an earlier attempt
	// was sent after that time, although the ERP may still be processing one. After a restore, it is the time of the
	// restore.
	Attempted time.Time `json:"-"`
	// Notes holds the values of the last call of Remember for this ID. A restore discards them.
	Notes []string `json:"-"`
	// Remember durably stores what the adapter needs to recognise the result of an attempt later. It is nil while the
	// status of a delivered invoice is read.
	Remember func(ctx context.Context, notes []string) error `json:"-"`
}

// Invoice is an invoice to hand over. Every attempt that follows an uncertain one has the same content.
type Invoice struct {
	Ref
	UBL      []byte    `json:"ubl"` // complete, with the original embedded
	Original File      `json:"original"`
	Prepared time.Time `json:"prepared"`           // when the content was fixed, for headers such as Date
	Shipment *Shipment `json:"shipment,omitempty"` // only for a despatch advice

	Assignments []ledger.Assignment `json:"assignments,omitempty"`

	// Still, if not nil, fails once another process may have taken over. An adapter that makes several requests calls it
	// immediately before the one that creates the entry, and returns its error unchanged.
	Still func(ctx context.Context) error `json:"-"`
}

// File is a document as it was received.
type File struct {
	Name      string `json:"name"`
	MediaType string `json:"media_type"`
	Content   []byte `json:"content"`
}

// Entry is an invoice in the ERP. Every field is optional.
type Entry struct {
	ID     string `json:"id,omitempty"`     // the ERP's internal identifier
	Number string `json:"number,omitempty"` // the number that the ERP's users see
	// Status is Refused for an entry that is cancelled, or that the ERP failed to import.
	Status   documents.Reported `json:"status,omitempty"`
	Total    model.Number       `json:"total,omitzero"` // compared with Ref.Total, ignoring the sign
	Currency string             `json:"currency,omitempty"`
	Note     string             `json:"note,omitempty"` // one line for the operator, such as the reason for Refused
	// Unreadable names the values that the ERP has stated and the adapter could not interpret, such as `status "void"`.
	// An operator then looks at the entry.
	Unreadable string `json:"unreadable,omitempty"`
	// Unresolved is what the adapter had to leave to a person, as a sentence. It puts the invoice into the work queue.
	Unresolved string `json:"unresolved,omitempty"`
	// Confirmed is set if the ERP itself has said that it has this invoice. A Number or Status implies it.
	Confirmed bool    `json:"confirmed,omitempty"`
	Payment   Payment `json:"payment,omitempty"`
	Mark      Mark    `json:"mark,omitempty"`

	// These are compared with the values of Ref.
	VendorNumber string       `json:"vendor_number,omitempty"`
	Supplier     string       `json:"supplier,omitempty"` // its name
	Tax          model.Number `json:"tax,omitzero"`
	DueDate      string       `json:"due_date,omitempty"`
	VendorID     string       `json:"vendor_id,omitempty"`
	// Accounts lists the bank accounts that the ERP would pay to, separated by commas. Slashes separate several numbers of
	// one account. Untrusted is set if the ERP itself does not trust one of the accounts.
	Accounts  string `json:"accounts,omitempty"`
	Untrusted bool   `json:"untrusted,omitempty"`
}

// Mark is a Restorer's record in the ERP that the gateway has caused an entry's current status. It outlasts a lost response
// and a restore of the gateway's database. It is empty if a user may have caused the status.
type Mark string

// The values of Mark.
const (
	MarkWithdrawn Mark = "withdrawn" // with the status Refused
	MarkRestored  Mark = "restored"  // with any other status
)

// Payment says whether an entry has a payment block. It is empty if the ERP does not say.
type Payment string

// The values of Payment.
const (
	PaymentAllowed Payment = "allowed"
	PaymentBlocked Payment = "blocked"
)

// Presence is the answer to a lookup.
type Presence int

// The answers. If several apply, the first in this order counts: Found, an error, Other, Absent.
const (
	// CannotTell means that asking again will not help. After an uncertain attempt, an operator must decide.
	CannotTell Presence = iota
	// Found means that the ERP has the entry that Ref.ID created, with whichever status.
	Found
	// Other means that Ref.ID is absent, but the ERP has another entry that is not cancelled and has the same Key, or the
	// same supplier and number (but see BooksReader). An operator must decide.
	Other
	// Absent needs positive evidence that the ERP has no entry for Ref.ID and that no attempt up to Ref.Attempted can
	// still create one. While such an attempt may be in progress, Lookup returns an error instead.
	Absent
	// Repeatable means that the adapter cannot ask, but the ERP ignores a second delivery with the same Ref.ID. After a
	// restore, it counts as CannotTell.
	Repeatable
)

// Result is the result of a lookup.
type Result struct {
	Presence Presence
	Entry    Entry // for Found and Other
	// Other is set if the entry was found with status Refused, and the ERP has another one as described for [Other].
	Other  *Entry
	Pickup Pickup
}

// Pickup is the progress of a file that the ERP collects. It is zero for an adapter that asks the ERP itself.
type Pickup int

// The values of Pickup.
const (
	Uncollected Pickup = iota + 1 // with Found: it was sent, but the ERP does not have it yet
	Collected                     // with Found: the ERP has it, and no status will follow
	Misplaced                     // with CannotTell: it is gone, but is not where the ERP puts imported files
)
