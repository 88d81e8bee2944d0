package complete

import (
	"regexp"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/suppliers"
)

// Kind is the kind of code that a mapping translates.
type Kind string

// The kinds of mapping.
const (
	Unit Kind = "unit"
	Tax  Kind = "tax"
	Item Kind = "item"
)

// Mapping translates a code on invoices into the one that the ERP expects. It applies to one supplier, to one partner,
// or, if it names neither, to the whole organisation.
type Mapping struct {
	Kind         Kind
	VendorNumber string
	Partner      string
	Code         string // as on the invoice; case is ignored
	Target       string
}

// Words that stand for a code which an invoice does not state, and the target for a tax that is not VAT.
const (
	NoUnit         = "none"        // a quantity without a unit
	Untaxed        = "untaxed"     // amounts on which the invoice charges no VAT, without saying why
	UnspecifiedTax = "unspecified" // a tax amount without a rate
	AsCharge       = "charge"
)

type mappingKey struct {
	kind Kind
	code string
}

// selectMappings keeps the mappings that apply. A supplier's precede a partner's, which precede the organisation's.
func (c *completion) selectMappings() {
	c.mappings = map[mappingKey]string{}
	for _, applies := range []func(Mapping) bool{
		func(m Mapping) bool { return m.VendorNumber == "" && m.Partner == "" },
		func(m Mapping) bool { return m.Partner != "" && m.Partner == c.in.Partner.ID },
		func(m Mapping) bool {
			return c.in.Supplier != nil && suppliers.VendorKey(m.VendorNumber) == suppliers.VendorKey(c.in.Supplier.VendorNumber)
		},
	} {
		for _, m := range c.in.Mappings {
			if applies(m) {
				c.mappings[mappingKey{m.Kind, codeKey(m.Kind, m.Code)}] = m.Target
			}
		}
	}
}

func (c *completion) mapped(kind Kind, code string) (target string, ok bool) {
	if len(c.mappings) > 0 && code != "" {
		target, ok = c.mappings[mappingKey{kind, codeKey(kind, code)}]
	}
	return target, ok
}

// mappingFor returns the narrowest mapping of a code that would apply to this invoice, without a target.
func (c *completion) mappingFor(kind Kind, code string) *Mapping {
	if s := c.in.Supplier; s != nil {
		return &Mapping{Kind: kind, VendorNumber: s.VendorNumber, Code: code}
	}
	return &Mapping{Kind: kind, Partner: c.in.Partner.ID, Code: code}
}

// taxCode matches a category, a rate or both, such as "S", "19%" or "S 5,5".
var taxCode = regexp.MustCompile(`^(?:([A-Z]+) ?)?(?:(\d{1,3}(?:[.,]\d{1,4})?) ?%?)?$`)

// parseVAT reads a tax code. The result is zero if it has another form.
func parseVAT(code string) (v vat) {
	if m := taxCode.FindStringSubmatch(code); m != nil {
		if v.category = m[1]; m[2] != "" {
			v.rate, _ = model.ParseNumber(strings.Replace(m[2], ",", ".", 1)) // the pattern admits only numbers
		}
	}
	return v
}

// codeKey returns the form in which codes are compared. Spreadsheets drop the leading zeros of numbers, and GTINs are
// sent with and without them.
func codeKey(kind Kind, code string) string {
	code = strings.ToUpper(strings.Join(strings.Fields(code), " "))
	if v := parseVAT(code); kind == Tax && v.rate.Valid() {
		return v.String()
	}
	if kind == Item && strings.Trim(code, "0123456789") == "" && strings.Trim(code, "0") != "" {
		return strings.TrimLeft(code, "0")
	}
	return code
}

// itemCodes returns the numbers by which the item of a line can be mapped, in order of precedence.
func itemCodes(l *model.Line) []string {
	return slices.DeleteFunc([]string{l.SupplierItem, l.GTIN, l.BuyerItem}, func(code string) bool { return code == "" })
}
