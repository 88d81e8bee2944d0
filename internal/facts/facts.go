// Package facts compares documents that arrived in different formats. Their content digests never agree, so they are
// compared by their business facts: number, type, date, currency, totals, line amounts and bank accounts, and for a
// despatch advice, quantities and SSCCs. A fact that only one of the documents states is not a difference.
package facts

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/edigw/edigw/documents"
)

// Facts holds the compared values of one document. It does not retain the document.
type Facts struct {
	Format        documents.Format
	Class, Number string

	messageType, typeCode, date, currency string
	due                                   string
	supplier, buyer, payee                party
	totals                                documents.Totals
	lines                                 []line
	accounts, debited, ssccs              []string // sorted and distinct
}

// line is a line item. Its value is the net amount in an invoice, and the quantity in a despatch advice.
type line struct {
	no, gtin, item, description, unit string
	value                             documents.Number
	billed                            billed // of an invoice line
}

// Of returns the facts of d.
func Of(d *documents.Document) *Facts {
	f := &Facts{Format: documents.FormatOf(d.MessageType), Class: d.Class, Number: d.Number, typeCode: d.TypeCode,
		date: d.IssueDate, currency: compact(d.Currency), due: d.DueDate, totals: d.Totals,
		supplier: partyOf(d, d.Supplier.Name, "supplier", "issuer"), buyer: partyOf(d, d.Buyer.Name, "buyer", "invoicee"),
		payee: partyOf(d, payeeName(d), "payee")}
	f.messageType, _, _ = strings.Cut(d.MessageType, " ")
	if t := &f.totals; !t.Payable.Valid() && t.TaxInclusive.Valid() {
		t.Payable = documents.NumberOf(t.TaxInclusive.Decimal().Sub(t.Prepaid.Decimal()).Add(t.Rounding.Decimal()))
	}
	for i := range d.Lines {
		l := &d.Lines[i]
		x := line{no: cmp.Or(l.No, strconv.Itoa(i+1)), gtin: strings.TrimLeft(l.GTIN, "0"), item: l.SupplierItem,
			description: l.Description, value: netAmount(l)}
		if d.Class == documents.ClassDespatch {
			x.value, x.unit = l.Quantity, unit(l.Unit)
		} else {
			x.billed = billedOf(l)
		}
		if l.SubOf == "" || l.NetAmount.Valid() {
			f.lines = append(f.lines, x)
		}
	}
	for i := range d.Packages {
		f.ssccs = append(f.ssccs, d.Packages[i].SSCC)
	}
	for i := range d.Detail.Parties {
		p := &d.Detail.Parties[i]
		for _, a := range p.Accounts {
			switch {
			case a.Qualifier == "I1": // an intermediary bank
			case p.Role == "buyer" || p.Role == "payer" || slices.Contains([]string{"BB", "BI", "OR", "PB"}, a.Qualifier):
				f.debited = append(f.debited, compact(a.Account))
			default:
				f.accounts = append(f.accounts, compact(a.Account))
			}
		}
	}
	f.accounts, f.debited, f.ssccs = set(f.accounts), set(f.debited), set(f.ssccs)
	return f
}

// netAmount returns the line's net amount. An 810 rarely states one, so it is calculated where quantity and price
// determine it.
func netAmount(l *documents.Line) documents.Number {
	quantity := l.PricedQuantity()
	if l.NetAmount.Valid() || !quantity.Valid() || !l.Price.Valid() || l.Detail != nil && len(l.Detail.AllowanceCharges) > 0 {
		return l.NetAmount
	}
	amount := quantity.Decimal().Mul(l.Price.Decimal())
	if l.PriceBasis.Sign() > 0 {
		amount = amount.Div(l.PriceBasis.Decimal())
	}
	return documents.NumberOf(amount.Round(2))
}

// unit returns one code for the several that mean a piece.
func unit(code string) string {
	switch code {
	case "PCE", "PC", "EA", "H87", "NAR":
		return "C62"
	}
	return code
}

// compact returns the letters and digits of s in upper case.
func compact(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToUpper(r)
		}
		return -1
	}, s)
}

// set sorts list and removes empty and repeated values.
func set(list []string) []string {
	slices.Sort(list)
	return slices.DeleteFunc(slices.Compact(list), func(s string) bool { return s == "" })
}

// overlap reports whether two sets have a value in common.
func overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(s string) bool {
		_, found := slices.BinarySearch(b, s)
		return found
	})
}
