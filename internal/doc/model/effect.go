package model

import (
	"regexp"
	"slices"
	"strings"

	"github.com/edigw/edigw/edi/msgtype"
)

// CodeSelfBilled is the finding of a self-billed invoice. It is a warning if the parties show that the recipient is
// the buyer rather than the seller.
const CodeSelfBilled = "self-billed"

// Effect returns the effect of an invoice on the amount that its recipient owes: "debit", "credit", "not_payable" or
// "unknown". It applies to the amount without its sign. A provisional invoice is not payable, and neither is a
// self-billed one, which its issuer pays, unless a finding casts doubt on that. Effect is empty for other classes.
func (d *Document) Effect() string {
	effect := EffectOfType(d)
	switch stage := msgtype.FunctionOf(d.Function).Stage; {
	case effect == "" || effect == msgtype.NotPayable:
	case stage == msgtype.Provisional:
		effect = msgtype.NotPayable
	case IsSelfBilled(d) && slices.ContainsFunc(d.Detail.Findings, doubtsSelfBilling):
		effect = msgtype.Unknown
	case IsSelfBilled(d):
		effect = msgtype.NotPayable
	case stage == msgtype.Unclear, MayBeInvoiceList(d):
		effect = msgtype.Unknown
	}
	return string(effect)
}

// LooksLikeInvoiceList reports whether d has the form that EANCOM guides use to total invoices that were sent separately:
// type 393 without lines or order. Reports add no amount for it, but only those invoices can show that it is not payable.
func LooksLikeInvoiceList(d *Document) bool {
	return MayBeInvoiceList(d) && strings.Contains(d.MessageType, " EAN") && d.OrderReference == ""
}

// MayBeInvoiceList reports whether d is either an invoice list or, as UNTDID 1001 defines its type, a factored invoice.
func MayBeInvoiceList(d *Document) bool {
	return d.TypeCode == "393" && d.LineCount == 0 && len(d.Lines) == 0 && FormatOf(d.MessageType) == FormatEDIFACT
}

func doubtsSelfBilling(f Finding) bool { return f.Code == CodeSelfBilled && f.Severity == "warning" }

// IsSelfBilled reports whether d is an invoice that the buyer issued to the seller.
func IsSelfBilled(d *Document) bool {
	return MeaningOf(d).Is(msgtype.SelfBilled) && msgtype.ClassOf(d.Class).Payable
}

// bookedTotal returns the total to which the effect applies.
func bookedTotal(d *Document) Number {
	if d.Totals.Payable.Valid() {
		return d.Totals.Payable
	}
	return d.Totals.TaxInclusive
}

// bdewInvoice matches the MessageType of the German energy market's INVOIC, such as "INVOIC D.06A 2.8e".
var bdewInvoice = regexp.MustCompile(`^INVOIC D\.06A \d\.\d`)

// MeaningOf returns the meaning of an invoice's type. BDEW reverses an invoice by negating all its amounts, so such a
// reversal has the meaning of its original. A reversal that was stored with the finding type-unknown keeps its effect.
func MeaningOf(d *Document) msgtype.Meaning {
	m := msgtype.MeaningOf(d.TypeCode)
	if m.Effect != msgtype.Unknown || FormatOf(d.MessageType) != FormatEDIFACT {
		return m
	}
	reported := slices.ContainsFunc(d.Detail.Findings, func(f Finding) bool { return f.Code == "type-unknown" })
	negatesRefund := d.Totals.TaxInclusive.Sign() < 0 && !reported // more had been prepaid than was billed
	switch {
	case d.TypeCode == "457" && (bookedTotal(d).Sign() < 0 || negatesRefund):
		m.Effect = msgtype.Debit
	case d.TypeCode == "Z25" && !reported && bdewInvoice.MatchString(d.MessageType):
		m = msgtype.Meaning{Name: "reversal of a self-billed invoice", Effect: msgtype.Debit, Traits: msgtype.SelfBilled}
	}
	return m
}

// EffectOfType returns the effect on the buyer that the type and the total of an invoice imply, whoever receives it and
// whatever its function is. The result is empty for other classes.
func EffectOfType(d *Document) msgtype.Effect {
	if !msgtype.ClassOf(d.Class).Payable {
		return ""
	}
	effect := MeaningOf(d).Effect
	switch format := FormatOf(d.MessageType); {
	case bookedTotal(d).Sign() >= 0:
	case effect == msgtype.Debit:
		effect = msgtype.Credit
	case effect == msgtype.Credit && format.IsXML():
		// In EN 16931 this is a debit, but many senders mean a credit, as they do in EDIFACT and X12.
		effect = msgtype.Unknown
	}
	return effect
}

// IsCreditType reports whether a code of 1001 is a credit note.
func IsCreditType(code string) bool { return IsCreditNote(code) }

// Money is an amount in one currency.
type Money struct {
	Currency string `json:"currency"`
	Amount   Number `json:"amount"`
}

// Owed returns what the buyer owes for an invoice: the amount due, or else the total with tax. It is negative for a
// credit note, and absent if the document states neither or requests no payment.
func (d *Document) Owed() Number {
	owed := d.Totals.Payable
	if !owed.Valid() {
		owed = d.Totals.TaxInclusive
	}
	if !msgtype.ClassOf(d.Class).Payable || d.Effect() == string(msgtype.NotPayable) {
		return Number{}
	}
	return Signed(msgtype.EffectOf(d.TypeCode) == msgtype.Credit, owed)
}

// Signed returns a total as it is booked. That of a credit note is negative, whichever sign its sender used.
func Signed(creditNote bool, total Number) Number {
	if creditNote && total.Sign() > 0 {
		return Neg(total)
	}
	return total
}

// Due returns the amount due or, if the document does not state it, its most complete total.
func (t *Totals) Due() Number {
	switch {
	case t.Payable.Valid():
		return t.Payable
	case t.TaxInclusive.Valid():
		return t.TaxInclusive
	}
	return t.TaxExclusive
}

// ThirdPartyPayment is the role of an amount that the seller collects for a third party (BG-DEX-09). It is part of the
// amount due, but not of the other totals.
const ThirdPartyPayment = "third_party_payment"

// ThirdPartyTotal returns the sum of the third-party payments in the invoice currency. It is absent if there are none.
func ThirdPartyTotal(d *Document) (sum Number) {
	for _, a := range d.Detail.Amounts {
		if a.Role == ThirdPartyPayment && a.Currency == "" {
			sum = Add(sum, a.Amount)
		}
	}
	return sum
}
