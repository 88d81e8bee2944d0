// Package complete turns a received invoice or credit note into a UBL file that an ERP can book. It fills in the values
// that the sender left out from the organisation, the supplier register and the mappings, and reports those that it
// cannot find. The stored document is never changed.
//
// [Invoice] is a pure function. [Store] loads its input for a stored document, and owns the tables erp_mapping and
// erp_mapping_set.
package complete

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/amounts"
	"github.com/edigw/edigw/internal/doc/codelist"
	"github.com/edigw/edigw/internal/doc/due"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/docwrite/ubl"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/partners"
)

// Input is everything that completion depends on.
type Input struct {
	Document     *model.Document // with its lines
	Key          uuid.UUID       // its document_key
	Received     time.Time       // for payment terms that start on receipt
	Partner      Partner
	Organisation partners.OrganisationSpec
	Supplier     *suppliers.Supplier // nil if the register does not identify the supplier
	HasRegister  bool                // the organisation has a supplier register
	Mappings     []Mapping           // of the organisation; those of other suppliers and partners are ignored
	Original     *Original           // nil if the payload has been purged
	Accepted     Accepted

	// SkipRules omits the rules of EN 16931, which only add to Result.Warnings and set Result.Conforms. The file is the same.
	SkipRules bool
}

// Partner is the partner that delivered an invoice.
type Partner struct {
	ID, Name    string
	Identifiers []string
}

// Result is a completed invoice, or the reasons why there is none.
type Result struct {
	// Missing lists the values that an ERP needs and that are unknown. Unless it is empty, UBL and Document are nil.
	Missing []Gap

	UBL []byte

	// Document is the content of UBL. It has a currency, every line has a quantity, unit, price, amount and VAT
	// category, and the totals add up. Totals.Payable is the amount due of the stored document, and is positive for a
	// credit note. Totals.Tax is VAT only: sales tax is a charge. Tax that the buyer withholds is part of Totals.Prepaid.
	// DueDate is empty if it is unknown, or if the invoice is payable in instalments.
	Document *model.Document

	Instalments []due.Instalment // by date; none, or at least two that add up to the amount due
	UnreadTerms bool             // the invoice states payment terms that give no certain date, so no default applies
	TaxScheme   string           // VAT or GST; the tax categories of the file always say VAT, as EN 16931 requires

	DefaultDueDate bool // the due date comes from the register, and not from the invoice
	Discount       due.Discount

	// ReliesOnRelease is set if the invoice could not have been completed without Input.Accepted.
	ReliesOnRelease bool

	SupplierName string    // as in the register, or else as on the invoice
	VendorNumber string    // empty without an entry in the register
	VendorRecord string    // see suppliers.Lineage
	Original     *Original // as in the Input

	// Derived lists the values that the sender did not state. The file lists them in a note.
	Derived []Value

	// Warnings lists what an ERP does not need, but is absent or breaks a rule of EN 16931.
	Warnings []Gap

	// Conforms reports whether the file passes the schema and all rules of EN 16931.
	Conforms bool
}

// Complete reports whether the invoice can be handed over.
func (r *Result) Complete() bool { return len(r.Missing) == 0 }

// Source is where a derived value comes from.
type Source string

// The sources.
const (
	FromOrganisation Source = "organisation"
	FromPartner      Source = "partner"
	FromRegister     Source = "register"
	FromMapping      Source = "mapping"
	FromInvoice      Source = "invoice" // calculated from its other values
)

// Value is a derived value.
type Value struct {
	Term   string // the business term of EN 16931, such as BT-9
	Source Source
	Text   string // such as "due date 2026-12-27, 30 days after the invoice date"
}

func (v Value) String() string {
	text := strings.TrimSpace(v.Term + " " + v.Text)
	if v.Source != FromInvoice {
		text += " (from the " + string(v.Source) + ")"
	}
	return text
}

// Gap is a value that is missing.
type Gap struct {
	Code   string // one of the Gap constants
	Term   string // the business term or rule of EN 16931, if there is one
	Text   string // names the value; in Result.Missing it contains no amounts
	Remedy string

	// Mapping is the mapping that would close the gap, without its Target; nil if none would.
	Mapping *Mapping
}

func (g Gap) String() string { return g.Text + "; " + g.Remedy }

// The codes of gaps.
const (
	GapCurrency = "currency"
	GapSupplier = "supplier"
	GapBuyer    = "buyer"
	GapUnit     = "unit"
	GapTax      = "tax"
	GapTotals   = "totals"   // the amounts of the invoice contradict each other
	GapDocument = "document" // UBL cannot express the document, or it requests no payment
	GapDueDate  = "due-date"
	GapOriginal = "original"
	GapRule     = "rule" // any other rule of EN 16931
)

// Invoice completes an invoice or credit note. Equal input gives equal bytes. An error is an internal failure; a
// document that cannot be completed has Result.Missing instead.
func Invoice(in Input) (*Result, error) {
	r, err := attempt(in, false)
	if err != nil || !in.Accepted.Total || !in.Document.Totals.Due().Valid() || !slices.ContainsFunc(r.Missing, Gap.isContradiction) {
		return r, err
	}
	summary, err := attempt(in, true)
	if err == nil && slices.ContainsFunc(summary.Missing, Gap.isContradiction) {
		return r, nil
	}
	return summary, err
}

// attempt completes an invoice from its lines, or with fromTotal from its amount due.
func attempt(in Input, fromTotal bool) (*Result, error) {
	c := &completion{in: in, fromTotal: fromTotal, format: model.FormatOf(in.Document.MessageType), derived: map[Value]bool{},
		r: &Result{Original: in.Original}}
	c.selectMappings()
	if c.resolve() {
		c.makeCreditPositive()
		c.completeParties()
		c.completeDueDate()
		c.completeLines()
		c.completeTaxes()
	}
	if !c.r.Complete() {
		return c.r, nil
	}
	c.conform()
	if err := c.write(); err != nil {
		return nil, fmt.Errorf("complete invoice %s: %w", in.Document.Number, err)
	}
	return c.r, nil
}

// completion is the state of one call of Invoice.
type completion struct {
	in       Input
	format   model.Format
	mappings map[mappingKey]string // the targets that apply to this invoice
	d        *model.Document       // the copy that is being completed
	calc     amounts.Calculation
	r        *Result

	derived      map[Value]bool
	fromTotal    bool // see calculateFromTotal
	reversed     bool // the signs of the amounts
	foreignBuyer bool // the invoice is addressed to another company
}

// The remedies for gaps that no setting closes.
const (
	enterByHand = "enter it in the ERP by hand"
	askSupplier = "ask the supplier for a corrected invoice, or enter it in the ERP by hand"
)

// maxGaps limits the missing values, and the warnings, of one invoice.
const maxGaps = 20

func (c *completion) derive(term string, from Source, format string, args ...any) {
	if v := (Value{term, from, fmt.Sprintf(format, args...)}); !c.derived[v] {
		c.derived[v], c.r.Derived = true, append(c.r.Derived, v)
	}
}

func (c *completion) miss(g Gap) { c.r.Missing = withGap(c.r.Missing, g) }
func (c *completion) warn(g Gap) { c.r.Warnings = withGap(c.r.Warnings, g) }

func withGap(list []Gap, g Gap) []Gap {
	if len(list) == maxGaps || slices.ContainsFunc(list, func(other Gap) bool {
		return other.Text == g.Text || g.Mapping != nil && other.Mapping != nil && *g.Mapping == *other.Mapping
	}) {
		return list
	}
	return append(list, g)
}

// resolve makes the copy, with a currency, a type of EN 16931 and explicit amounts. It reports whether there is one.
func (c *completion) resolve() bool {
	d := c.in.Document
	refuse := func(text, remedy string) bool {
		c.miss(Gap{Code: GapDocument, Text: text, Remedy: remedy})
		return false
	}
	switch {
	case d.Class != model.ClassInvoice:
		return refuse("the document is not an invoice or credit note", "download it as JSON")
	case d.Revision() == model.RevisionCancel:
		return refuse("the document is a cancellation, which UBL cannot express", "cancel the invoice in the ERP")
	case d.Effect() == string(msgtype.NotPayable):
		return refuse("the document requests no payment", "do not book it as a supplier invoice")
	case model.EffectOfType(d) == msgtype.Unknown && !c.takeAcceptedEffect():
		c.miss(Gap{Code: GapDocument, Term: termType, Remedy: enterByHand,
			Text: "its type and the sign of its total do not say whether the document is a debit or a credit"})
		return false
	}
	// Earlier releases stored TDS01 as the amount due of every 810, and released that amount.
	if due := amounts.SeparateAmountDue(d); due.Valid() && d.Totals.Due().Valid() && model.Sub(due, d.Totals.Due()).Sign() != 0 {
		return refuse("the invoice was released for its total, but states another amount due in AMT*BAP", enterByHand)
	}
	if d = c.calculate(); d == nil {
		return refuse(fmt.Sprintf("the invoice has more than %d lines, which cannot be added up by VAT rate", MaxLines), enterByHand)
	}
	if c.calc.Unconfirmed() {
		c.miss(Gap{Code: GapDocument, Term: termLineAmount, Remedy: askSupplier,
			Text: fmt.Sprintf("line %d has no amount, and the totals do not give it", c.calc.Unpriced)})
		return false
	}
	if types, general := typesOf(d); !types.Has(d.TypeCode) || msgtype.EffectOf(d.TypeCode) == msgtype.Unknown {
		c.derive("BT-3", FromInvoice, "type %s for %s", general, d.TypeCode)
		d.TypeCode = general
	}
	c.completeCurrency(d)
	resolved, remarks, err := ubl.Resolve(d)
	if unfit, ok := errors.AsType[*ubl.Unfit](err); ok {
		return refuse("the document cannot be written as UBL, because "+unfit.Reason, askSupplier)
	}
	c.d = resolved
	c.takeRemarks(remarks)
	return true
}

// typesOf returns the type codes that EN 16931 allows for d, and the most general of them.
func typesOf(d *model.Document) (*codelist.List, string) {
	if d.IsCredit() {
		return codelist.CreditNoteTypes, "381"
	}
	return codelist.InvoiceTypes, "380"
}
