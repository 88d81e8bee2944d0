package reporting

import (
	"cmp"
	"context"
	"slices"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/doc/checks"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/documents"
)

// Category says what was prevented for an invoice.
type Category string

// The categories. Transport retries are only counted, so they have no entries.
const (
	DuplicateInvoice Category = "duplicate"
	RefusedChange    Category = "refused_change"
)

// Reason says how an invoice came into its category.
type Reason string

// The reasons for a duplicate.
const (
	Resent       Reason = "resent"        // absorbed in another interchange
	OtherFormat  Reason = "other_format"  // absorbed in another format
	OtherChannel Reason = "other_channel" // the same interchange arrived over another transport
	Confirmed    Reason = "confirmed"     // an operator refused it
)

// The reasons for a refused change.
const (
	Increase     Reason = "increase"
	Decrease     Reason = "decrease"
	Currency     Reason = "currency"
	Cancellation Reason = "cancellation"
	BankAccount  Reason = "bank_account" // the amount is unchanged
	OtherChange  Reason = "other"
)

// duplicateSuspicions are the codes with which the gateway holds an invoice as a possible duplicate.
var duplicateSuspicions = []string{string(identity.Duplicate), "other-number", "imported-number", "cancelled-document"}

// absorbed classifies an invoice that the gateway absorbed. It returns nil if the invoice is not counted.
func (x *examination) absorbed(_ context.Context, s *stopped) (*Entry, error) {
	reason, o := x.reason, s.original
	switch {
	case s.facts.Revision == model.RevisionCancel: // a repeated cancellation asks for no payment
		return nil, nil
	case o == nil || reason == OtherChannel:
	case x.underSameKey(o) && !x.postedHere(o): // a completion or replacement repeats the messages that it leaves unchanged
		return nil, nil
	case model.FormatOf(o.MessageType) != s.facts.Format:
		reason = OtherFormat
	}
	return x.duplicate(s, reason), nil
}

// postedHere reports whether the examined payload itself brought c.
func (x *examination) postedHere(c *documents.Candidate) bool {
	m := x.variant.Messages
	return c.MessageIndex < len(m) && m[c.MessageIndex].Fate == dedup.Posted && m[c.MessageIndex].SHA256 == c.MessageSHA256
}

// refused classifies an invoice that an operator refused. It returns nil if the invoice is not counted.
func (x *examination) refused(ctx context.Context, s *stopped) (*Entry, error) {
	if s.original != nil && !s.suspects(s.original) && !x.existed(s.original) {
		s.original = nil // the partner sent it again after the refusal
	}
	o, suspicion := s.original, s.suspicion.Code
	processed := x.alert.Decided.Reason == "already_processed"
	cancels := s.facts.Revision == model.RevisionCancel
	if o == nil {
		switch {
		case suspicion == checks.NewBankAccount:
			e := x.entry(s, RefusedChange, BankAccount)
			e.BankAccount = true
			return e, nil
		case !cancels && (processed || slices.Contains(duplicateSuspicions, suspicion)):
			return x.duplicate(s, Confirmed), nil
		}
		return nil, nil // a new invoice under a reused ID is neither a duplicate nor a change
	}

	earlier := identity.Summarise(&o.Document)
	changes := identity.Diff(earlier, s.facts)
	if x.alert.Kind != dedup.KindDocument { // the whole payload was refused, with the invoices that did not change
		same, err := x.unchanged(ctx, s, len(changes) == 0)
		if err != nil || same && (cancels || x.underSameKey(o)) {
			return nil, err
		}
		if same {
			return x.duplicate(s, Confirmed), nil
		}
	}
	suspicion = cmp.Or(suspicion, string(x.compare(o, s).Suspicion))
	before, credit := owed(o.TypeCode, o.Function, dueOf(&o.Document))
	after, _ := owed(s.facts.TypeCode, s.function, s.due)
	suspected := slices.Contains(duplicateSuspicions, suspicion)
	account := suspicion == string(identity.PaymentMoved) || suspicion == checks.NewBankAccount ||
		slices.ContainsFunc(changes, func(c compare.Change) bool {
			// A suspected duplicate often identifies the same supplier differently, which is no change of payee.
			return c.Facet == compare.Account || c.Facet == compare.Payee && !(suspected && c.Field == "supplier")
		})
	otherCurrency := o.Currency != "" && s.currency != "" && o.Currency != s.currency
	if !account && !cancels && (suspected || processed && !otherCurrency && after.Equal(before)) {
		return x.duplicate(s, Confirmed), nil
	}

	e := x.entry(s, RefusedChange, OtherChange)
	e.Currency, e.Credit, e.BankAccount = cmp.Or(o.Currency, s.currency), credit, account
	switch {
	case cancels: // without its credit note, the buyer would owe more
		e.Reason, e.Amount = Cancellation, decimal.Max(decimal.Zero, before.Neg())
	case otherCurrency:
		e.Reason = Currency
	case after.GreaterThan(before):
		e.Reason, e.Amount = Increase, after.Sub(before)
	case after.LessThan(before):
		e.Reason = Decrease
	case account:
		e.Reason = BankAccount
	}
	return e, nil
}

// unchanged reports whether s has the content of its original. If the contents cannot be compared, the headers decide.
func (x *examination) unchanged(ctx context.Context, s *stopped, sameHeader bool) (bool, error) {
	if x.sameMessage(s.original, s) {
		return true, nil
	}
	if !sameHeader || model.FormatOf(s.original.MessageType) != s.facts.Format {
		return sameHeader, nil
	}
	content, err := x.contentOf(ctx, s.original)
	return content == s.facts.Content || content == [32]byte{}, err
}

func (x *examination) duplicate(s *stopped, reason Reason) *Entry {
	e := x.entry(s, DuplicateInvoice, reason)
	amount, _ := owed(s.facts.TypeCode, s.function, s.due)
	e.Amount = amount.Abs()
	return e
}

// entry returns an entry without an amount.
func (x *examination) entry(s *stopped, category Category, reason Reason) *Entry {
	e := &Entry{Owner: x.key.Partner, Key: s.invoiceKey(), Category: category, At: x.at, Partner: x.key.Partner, Reason: reason,
		Number: s.facts.Number, Supplier: s.supplier, Currency: s.currency, MessageID: x.key.ID}
	_, e.Credit = owed(s.facts.TypeCode, s.function, s.due)
	if o := s.original; o != nil {
		e.Owner, e.Document, e.Number = o.Partner, &o.ID, o.Number
		e.Supplier, e.Currency = cmp.Or(o.Supplier.Name, s.supplier), cmp.Or(s.currency, o.Currency)
	}
	if x.alert != nil {
		e.Alert = &x.alert.ID
	}
	return e
}
