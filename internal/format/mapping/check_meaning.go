package mapping

import (
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
)

// CheckTypeCode warns if the invoice has a type code that does not say whether it is a debit or a credit.
func (m *State) CheckTypeCode(at edi.Location) {
	if meaning := model.MeaningOf(m.Doc); meaning.Effect == msgtype.Unknown && m.Doc.TypeCode != "" {
		m.Warn("type-unknown", at, "the type %s does not say whether the document is a debit or a credit, so it needs "+
			"review before payment; documents.roles.types can give it a meaning", codeAndName(m.Doc.TypeCode, meaning.Name))
	}
}

// CheckFunction warns of a function code that is not known, or that leaves open whether an invoice is to be paid or
// another document is in force.
func (m *State) CheckFunction(at edi.Location) {
	code := m.Doc.Function
	switch f, payable := msgtype.FunctionOf(code), msgtype.ClassOf(m.Doc.Class).Payable; {
	case f.Stage == msgtype.Unclear && payable:
		m.Warn("function-unknown", at, "the function %s does not say whether the invoice is to be paid, so it needs "+
			"review before payment; documents.roles.functions can give it a meaning", codeAndName(code, f.Name))
	case msgtype.MarksTest(code) && !payable:
		m.Warn("function-unknown", at, "with the function %s the document is test data, and has no business effect",
			codeAndName(code, f.Name))
	case msgtype.MayBeVoid(code) && !payable:
		m.Warn("function-unknown", at, "with the function %s the document may not be in force, so it needs review before it "+
			"takes effect", codeAndName(code, f.Name))
	case f.Name == "", f.Stage == msgtype.Unclear && !m.IsResponse() && !m.IsChange():
		m.Warn("function-unknown", at, "the function %s has no known meaning for this kind of document, which is treated "+
			"as an original", codeAndName(code, f.Name))
	}
}

// checkPayable reports why an invoice requests no payment from its recipient.
func (m *State) checkPayable() {
	d := m.Doc
	meaning, function := model.MeaningOf(d), msgtype.FunctionOf(d.Function)
	switch {
	case meaning.Effect == msgtype.NotPayable:
		m.warnAt("not-payable", m.head, "a document of type %s requests no payment", codeAndName(d.TypeCode, meaning.Name))
	case function.Stage == msgtype.Provisional:
		m.warnAt("not-payable", m.head, "an invoice with the function %s requests no payment", codeAndName(d.Function, function.Name))
	case model.IsSelfBilled(d):
		m.noteAt("self-billed", m.head, "the buyer issues a document of type %s, so it records a sale and is not a bill to pay",
			codeAndName(d.TypeCode, meaning.Name))
	}
}

// codeAndName returns a code as it was sent, with its name if it has one.
func codeAndName(code, name string) string {
	if code = model.Shorten(strings.TrimPrefix(code, "x12:")); name != "" {
		return code + " (" + name + ")"
	}
	return code
}

// paidInAdvance reports whether an invoice may record a payment that was due before it was issued. The French rule
// BR-FR-CO-07 allows that for prepayments and for the business processes (BT-23) of invoices that are already paid.
func paidInAdvance(d *model.Document) bool {
	for _, t := range d.Detail.Texts {
		if t.Role == "specification" && (t.Code == "B2" || t.Code == "S2" || t.Code == "M2") {
			return true
		}
	}
	paid := d.Totals.Payable.Valid() && d.Totals.Payable.Sign() == 0
	return paid || msgtype.MeaningOf(d.TypeCode).Is(msgtype.Prepayment)
}
