package ubl

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/amounts"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/draft"
)

// BT-24 and BT-23 of Peppol BIS Billing 3.0.
const (
	peppolCustomization = customization + "#compliant#urn:fdc:peppol.eu:2017:poacc:billing:3.0"
	peppolProcess       = "urn:fdc:peppol.eu:2017:poacc:billing:01:1.0"
)

// WritePeppol is like WriteWith, but declares Peppol BIS Billing 3.0. Instead of remarks, it returns the required values
// that d lacks and the rules of Peppol that it breaks; the output must not be sent if there are any. It checks only
// the rules for which it can name the field at fault. The caller finds omitted values and the remaining violations by
// reading the output back, which validates it like a received invoice.
func WritePeppol(w io.Writer, d *model.Document) ([]draft.Problem, error) {
	o := newOut(w, d)
	o.peppol, o.guide = true, guideEN16931
	remarks, err := o.write()
	if err != nil {
		return nil, err
	}
	p := &peppolCheck{out: o}
	for _, r := range remarks {
		switch r.Kind {
		case Missing:
			p.report(p.fieldOf(r), draft.Missing, "Peppol requires %s (%s); add it", r.Text, r.Term)
		case Inconsistent:
			p.report(p.fieldOf(r), draft.Inconsistent, "%s; correct the amounts", r.Text)
		}
	}
	p.checkHead()
	p.checkParties()
	p.checkAdjustments(o.invoice.AllowanceCharges)
	for i := range d.Lines {
		p.checkLine(i)
	}
	return p.problems, nil
}

// peppolEndpoint returns the electronic address of a party, which defaults to its GLN.
func peppolEndpoint(p *model.Party) model.Identifier {
	if p.Endpoint.Value == "" && p.ID.Scheme == schemeGLN {
		return p.ID
	}
	return p.Endpoint
}

const schemeGLN = "0088"

// peppolCheck collects the problems of a document that has been written.
type peppolCheck struct {
	*out
	problems []draft.Problem
}

func (p *peppolCheck) report(field any, code draft.Code, format string, args ...any) {
	p.problems = append(p.problems, draft.Problem{Source: field, Code: code, Text: fmt.Sprintf(format, args...)})
}

// fieldOf returns the field that holds the business term of a remark, or the nearest list or group.
func (p *peppolCheck) fieldOf(r Remark) any {
	d, t := p.d, &p.d.Totals
	if r.Line > 0 {
		l := &d.Lines[r.Line-1]
		return cmp.Or(map[string]any{
			"BT-129": &l.Quantity, "BT-130": &l.Unit, "BT-146": &l.Price, "BT-151": &l.TaxCategory, "BT-152": &l.TaxRate,
			"BT-153": &l.Description,
		}[r.Term], any(l))
	}
	fields := map[string]any{
		"BT-5": &d.Currency, "BT-9": &d.DueDate, "BT-27": &d.Supplier, "BT-44": &d.Buyer, "BG-22": t,
		"BT-106": &t.Lines, "BT-107": &t.Allowances, "BT-108": &t.Charges, "BT-109": &t.TaxExclusive, "BT-110": &t.Tax,
		"BT-111": &p.invoice.TaxCurrency, "BT-112": &t.TaxInclusive, "BT-115": &t.Payable, "BT-122": &p.invoice.Supporting,
	}
	for _, term := range []string{"BG-23", "BT-116", "BT-117", "BT-118", "BT-119", "BT-120"} {
		fields[term] = &p.invoice.Taxes
	}
	for _, term := range []string{"BT-95", "BT-96", "BT-97"} {
		fields[term] = &p.invoice.AllowanceCharges
	}
	if s := p.party(sellerRoles...); s != nil {
		fields["BT-27"], fields["BT-31"], fields["BT-40"], fields["BT-84"] = &s.Name, &s.TaxID, &s.Country, &s.Accounts
	}
	if b := p.party(buyerRoles...); b != nil {
		fields["BT-44"], fields["BT-55"] = &b.Name, &b.Country
	}
	if to := p.party(deliveryRoles...); to != nil {
		fields["BT-80"] = &to.Country
	}
	return cmp.Or(fields[r.Term], any(&d.Detail.Parties))
}

// The type codes that PEPPOL-EN16931-P0100 and P0101 allow.
var peppolTypes = strings.Fields("71 80 82 84 102 218 219 326 331 380 382 383 384 386 388 393 395 553 575 623 780 817 " +
	"870 875 876 877 81 83 381 396 532")

func (p *peppolCheck) checkHead() {
	d := p.d
	if !slices.Contains(peppolTypes, d.TypeCode) {
		p.report(&d.TypeCode, draft.NoPlace, "Peppol does not allow the type %s (PEPPOL-EN16931-P0100); use 380 for an "+
			"invoice or 381 for a credit note", d.TypeCode)
	}
	if p.ordered == "" && p.buyerReference(p.buyer()) == "" {
		p.report(&d.OrderReference, draft.Missing, "Peppol requires an order reference or a buyer reference "+
			"(PEPPOL-EN16931-R003); add this field, or a reference with the role customer_reference")
	}
	if code := p.paymentCode(); (code == "49" || code == "59") && referenceOf(p.buyer(), "mandate") == "" {
		p.report(&p.invoice.PaymentMeans, draft.Missing, "a direct debit requires a mandate (PEPPOL-EN16931-R061); give "+
			"the buyer a reference with the role mandate")
	}
	notes := 0
	for i := range d.Detail.Texts {
		t := &d.Detail.Texts[i]
		if t.Role != "" && t.Role != "note" {
			continue
		}
		if notes++; notes > 1 {
			p.report(t, draft.NoPlace, "Peppol allows only one note (PEPPOL-EN16931-R002); join the notes")
		}
	}
}

func (p *peppolCheck) checkParties() {
	for _, party := range []*model.Party{p.party(sellerRoles...), p.party(buyerRoles...)} {
		if party == nil {
			continue
		}
		if e := peppolEndpoint(party); e.Value == "" || len(e.Scheme) != 4 || !known(e.Scheme) {
			p.report(&party.Endpoint, draft.Missing, "Peppol requires the party's electronic address with a four-digit "+
				"scheme (PEPPOL-EN16931-R010, R020); add it, or identify the party by a GLN")
		}
	}
	for i := range p.d.Detail.Parties {
		party := &p.d.Detail.Parties[i]
		for _, id := range []*model.Identifier{&party.ID, &party.Endpoint} {
			if id.Scheme == schemeGLN && !IsGLN(id.Value) {
				p.report(&id.Value, draft.Invalid, "%q is not a GLN (PEPPOL-COMMON-R040); correct it, or change the scheme", id.Value)
			}
		}
	}
}

// IsGLN reports whether s has 13 digits and a correct GS1 check digit.
func IsGLN(s string) bool {
	if len(s) != 13 || !known(s) {
		return false
	}
	sum := 0
	for i := range len(s) {
		sum += int(s[i]-'0') * (1 + 2*(i%2))
	}
	return sum%10 == 0
}

// withinSlack reports whether two amounts differ by at most the 0.02 that Peppol's rules allow.
func withinSlack(a, b decimal.Decimal) bool {
	return a.Sub(b).Abs().LessThanOrEqual(decimal.New(2, -2))
}

func (p *peppolCheck) checkAdjustments(list []model.AllowanceCharge) {
	for i := range list {
		switch a := &list[i]; {
		case a.Percent.Valid() && !a.Basis.Valid():
			p.report(&a.Basis, draft.Missing, "a percentage requires its base amount (PEPPOL-EN16931-R041); add it")
		case a.Basis.Valid() && !a.Percent.Valid():
			p.report(&a.Percent, draft.Missing, "a base amount requires its percentage (PEPPOL-EN16931-R042); add it")
		case a.Basis.Valid() && a.Amount.Valid() && !withinSlack(a.Amount.Decimal(), a.Basis.Decimal().Mul(a.Percent.Decimal()).Shift(-2)):
			p.report(&a.Amount, draft.Inconsistent, "%s is not %s %% of %s (PEPPOL-EN16931-R040); correct it", a.Amount, a.Percent, a.Basis)
		}
	}
}

func (p *peppolCheck) checkLine(i int) {
	l := &p.d.Lines[i]
	if l.PriceUnit != "" && unit(l.PriceUnit) != unit(l.Unit) {
		p.report(&l.PriceUnit, draft.NoPlace, "Peppol requires the price and the quantity to have the same unit "+
			"(PEPPOL-EN16931-R130); convert one of them")
	}
	if l.Detail != nil {
		p.checkAdjustments(l.Detail.AllowanceCharges)
	}
	if goods := model.PricingOf(l).Goods(); goods.Valid() && l.Price.Valid() && l.NetAmount.Valid() {
		if amount := model.Add(goods, amounts.EffectOf(amounts.AdjustmentsOf(l))).Decimal(); !withinSlack(amount, l.NetAmount.Decimal()) {
			p.report(&l.NetAmount, draft.Inconsistent, "the amount is %s, but quantity × price with the line's allowances "+
				"and charges is %s (PEPPOL-EN16931-R120); correct it", l.NetAmount, amount.StringFixed(2))
		}
	}
}
