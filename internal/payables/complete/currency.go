package complete

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/edigw/edigw/internal/doc/amounts"
	"github.com/edigw/edigw/internal/doc/codelist"
	"github.com/edigw/edigw/internal/doc/model"
)

const unknownCurrency = "XXX"

func (c *completion) completeCurrency(d *model.Document) {
	d.Currency = strings.ToUpper(d.Currency)
	if s := c.in.Supplier; s != nil {
		c.fill(&d.Currency, s.Currency, "BT-5", FromRegister, "currency")
	}
	switch {
	case d.Currency == "" && c.isDomesticUS():
		d.Currency = "USD"
		c.derive("BT-5", FromInvoice, "currency USD for an X12 invoice within the United States")
	case d.Currency == "":
		c.miss(Gap{Code: GapCurrency, Term: "BT-5", Text: "the invoice states no currency", Remedy: c.in.currencyRemedy()})
		d.Currency = unknownCurrency // so that the other gaps are found at the same time
	case !codelist.Currencies.Has(d.Currency):
		c.miss(Gap{Code: GapCurrency, Term: "BT-5", Text: fmt.Sprintf("the currency %.10q is not in ISO 4217", d.Currency), Remedy: askSupplier})
	}
	if other := otherLineCurrency(c.in.Document, d.Currency); other != "" && c.r.Complete() {
		c.miss(Gap{Code: GapCurrency, Term: "BT-5", Text: fmt.Sprintf("the invoice states no currency, but a line is in %.10q", other),
			Remedy: c.in.currencyRemedy() + ", or " + enterByHand})
	}
}

// otherLineCurrency returns a currency other than the assumed one that an 810 states only in the CUR of a line.
func otherLineCurrency(d *model.Document, assumed string) string {
	if d.Currency != "" {
		return ""
	}
	for i := range d.Lines {
		for _, u := range model.LineDetailOf(&d.Lines[i]).Unmapped {
			if !strings.HasPrefix(u.Path, "CUR") {
				continue
			}
			for code := range strings.FieldsFuncSeq(strings.ToUpper(u.Value), func(r rune) bool { return !unicode.IsLetter(r) }) {
				if code != assumed && codelist.Currencies.Has(code) {
					return code
				}
			}
		}
	}
	return ""
}

// isDomesticUS reports whether an X12 invoice is within the United States, where senders omit CUR. An address or the
// organisation must be there, and nothing may point elsewhere. An organisation abroad needs both addresses.
func (c *completion) isDomesticUS() bool {
	if !amounts.HasSalesTax(c.in.Document) || c.in.Supplier != nil && isOtherThanUS(c.in.Supplier.Country) {
		return false
	}
	seller, buyer := false, false
	for _, p := range c.in.Document.Detail.Parties {
		switch {
		case isOutsideUS(p):
			return false
		case p.Country == "" && (p.Region == "" || p.Postcode != "" && !zipCode.MatchString(p.Postcode)):
		case p.Role == "buyer" || p.Role == "invoicee" || p.Role == "delivery" || p.Role == "ship_to":
			buyer = true
		default:
			seller = true
		}
	}
	home := c.in.Organisation.Country
	return seller && buyer || home == "US" || home == "" && (seller || buyer)
}

func isOtherThanUS(country string) bool { return country != "" && codelist.Country(country) != "US" }

// isOutsideUS reports whether a party's country, or else its region, is known not to be in the United States.
func isOutsideUS(p model.Party) bool {
	return isOtherThanUS(p.Country) || p.Country == "" && p.Region != "" && !usStates.Has(strings.ToUpper(p.Region))
}
