// Package ubl writes invoices and credit notes as UBL 2.1 (ISO/IEC 19845), following the EN 16931 binding in CEN/TS
// 16931-3-2.
//
// Amounts, quantities and prices keep the digits they were sent with. If the document lacks a value that UBL or EN
// 16931 requires, such as the line amount of an 810, the value is derived where possible and reported in a Remark. The
// totals either add up or have a Remark of kind Inconsistent. The
// output is always valid against the UBL 2.1 schema; if a document cannot be expressed as valid UBL, nothing is
// written. Conformance to the EN 16931 business rules depends on the sender's data.
//
// WritePeppol is the strict variant for documents that are sent to a partner. The package does not read UBL or write
// despatch advices.
package ubl

import (
	"fmt"
	"io"

	"github.com/edigw/edigw/internal/doc/amounts"
	"github.com/edigw/edigw/internal/doc/model"
)

// ContentType is the media type of the output of Write.
const ContentType = "application/xml"

// customization is BT-24: the core of EN 16931, without extensions.
const customization = "urn:cen.eu:en16931:2017"

func newOut(w io.Writer, d *model.Document) *out {
	o := &out{x: newWriter(w), d: d, invoice: d.Detail.Invoice, credit: d.IsCredit(), guide: guideOf(d)}
	if o.invoice == nil {
		o.invoice = &model.Invoice{}
	}
	return o
}

func (o *out) write() ([]Remark, error) {
	if err := o.fit(); err != nil {
		return nil, err
	}
	root, namespace := "Invoice", namespaceInvoice
	if o.credit {
		root, namespace = "CreditNote", namespaceCreditNote
	}
	err := o.x.root(root, namespace, func() {
		o.head()
		o.references()
		o.parties()
		o.delivery()
		o.payment()
		for i := range o.calc.Adjustments {
			o.allowance(&o.calc.Adjustments[i], -1)
		}
		o.taxes()
		o.totals()
		o.lines()
		o.leftOutOfDocument()
	})
	if err != nil {
		return nil, fmt.Errorf("write invoice %s as UBL: %w", o.d.Number, err)
	}
	o.verify(&o.x.audit)
	return o.list, nil
}

// out is one document being written.
type out struct {
	remarks
	x       *writer
	d       *model.Document
	invoice *model.Invoice
	credit  bool // a CreditNote, not an Invoice
	peppol  bool // declare Peppol BIS Billing 3.0
	added   Additions
	guide   guide // how the sender uses what guides leave open
	calc    amounts.Calculation
	ordered string // BT-13: the order of the document, or that of all lines
}

// guide is how a sender uses what message guides understand in different ways.
type guide int

const (
	guideOther   guide = iota
	guideEN16931       // CEN/TS 16931-3-4: the binding of EN 16931 to INVOIC
)

// guideOf determines the guide from BT-24, which the binding puts into FTX+DOC. XML documents are stored as in that
// binding, whichever profile they declare.
func guideOf(d *model.Document) guide {
	if fromXML(d) {
		return guideEN16931
	}
	for i := range d.Detail.Texts {
		if isEN16931(&d.Detail.Texts[i]) {
			return guideEN16931
		}
	}
	return guideOther
}

// fromXML reports whether d was received in an XML format.
func fromXML(d *model.Document) bool {
	return model.FormatOf(d.MessageType).IsXML()
}

// tell remarks something of the document as a whole.
func (o *out) tell(kind, term, format string, args ...any) {
	if len(args) > 0 {
		format = fmt.Sprintf(format, args...)
	}
	o.add(kind, term, -1, format)
}

// fit finds what the UBL schema demands and d does not say, and derives what can be.
func (o *out) fit() error {
	d := o.d
	switch {
	case d.Class != model.ClassInvoice:
		return &Unfit{"it is not an invoice or credit note"}
	case d.Revision() == model.RevisionCancel:
		return &Unfit{"it is a cancellation, which UBL cannot express; if written as an invoice, it would request payment again"}
	case !known(d.TypeCode):
		return &Unfit{fmt.Sprintf("its type %q is not a known invoice or credit note type", d.TypeCode)}
	case d.Number == "":
		return &Unfit{"it has no number"}
	case d.IssueDate == "":
		return &Unfit{"it has no document date"}
	case d.Currency == "":
		return &Unfit{"it has no currency, which UBL requires; export it as JSON or CSV instead, and ask the partner to " +
			"state the currency in its invoices, as in CUR*SE*USD (X12) or CUX+2:EUR:4 (EDIFACT)"}
	case len(d.Lines) == 0:
		return &Unfit{"it has no lines"}
	}
	if err := o.derive(); err != nil {
		return err
	}
	if d.Test {
		o.tell(LeftOut, "", "the test indicator, because UBL has no such field (a note marks the document as a test instead)")
	}
	switch d.Revision() {
	case model.RevisionReplace:
		o.tell(LeftOut, "", "the replacement indicator (function %s)", d.Function)
	case model.RevisionCopy:
		o.tell(LeftOut, "", "the copy indicator (function %s)", d.Function)
	case model.RevisionPartial:
		o.tell(LeftOut, "", "the partial-document indicator (function %s)", d.Function)
	}
	return nil
}

// known reports whether a type is a code of UNTDID 1001 at all.
func known(typeCode string) bool {
	for i := 0; i < len(typeCode); i++ {
		if c := typeCode[i]; c < '0' || c > '9' {
			return false
		}
	}
	return typeCode != ""
}
