package apiserver

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
)

// summaryFacts returns the facts that identify a document, and those that say how much is paid to whom. They precede
// the lines, so that no number of changed lines can push them off the page.
func summaryFacts(d *model.Document) []fact {
	essential := func(key string, needs access, value string, details ...string) fact {
		return fact{label: locale.Say(key), needs: needs, essential: true, main: []string{value}, details: details}
	}
	ifChanged := func(key string, needs access, value string) fact {
		return fact{label: locale.Say(key), needs: needs, main: []string{value}}
	}
	total := func(key string, n model.Number) fact {
		return fact{label: locale.Say(key), needs: withTotals, details: []string{locale.Amount(n, d.Currency)}}
	}
	isCredit := model.IsCreditNote(d.TypeCode)
	kind := ifChanged("comparison.type", identifiersOnly, cmp.Or(locale.Optional("documents.type."+d.TypeCode), typeName(d)))
	kind.essential = isCredit
	summary, t := identity.Summarise(d), &d.Totals
	return []fact{
		essential("documents.number", identifiersOnly, d.Number),
		kind,
		ifChanged("queue.change.function", identifiersOnly, functionName(d)),
		essential("messages.document.issued", identifiersOnly, d.IssueDate),
		essential("documents.party.supplier", identifiersOnly, cmp.Or(d.Supplier.Name, d.Supplier.ID)),
		essential("messages.document.order", allValues, d.OrderReference),
		essential("comparison.total", withTotals, locale.Amount(model.Signed(isCredit, firstStated(t.TaxInclusive, t.Payable)), d.Currency)),
		total("documents.step.tax_exclusive", t.TaxExclusive),
		total("documents.step.tax_total", t.Tax),
		total("documents.step.allowances", t.Allowances),
		total("documents.step.charges", t.Charges),
		ifChanged("documents.step.prepaid", withTotals, amountUnlessZero(t.Prepaid, d.Currency)),
		ifChanged("documents.step.payable", withTotals, dueUnlessTotal(d)),
		essential("documents.account", allValues, strings.Join(summary.Accounts(), ", "), banksOf(d)),
		ifChanged("comparison.payee", allValues, summary.Payee()),
		ifChanged("messages.document.due", withTotals, d.DueDate),
	}
}

func typeName(d *model.Document) string {
	if d.Class == "" {
		return ""
	}
	return joined(" ", locale.Word("messages.class", d.Class), d.TypeCode)
}

func functionName(d *model.Document) string {
	if d.Class == "" {
		return ""
	}
	return locale.Word("comparison.function", d.Revision())
}

func amountUnlessZero(n model.Number, currency string) string {
	if n.Decimal().IsZero() {
		return ""
	}
	return locale.Amount(n, currency)
}

func firstStated(a, b model.Number) model.Number {
	if a.Valid() {
		return a
	}
	return b
}

// dueUnlessTotal returns the amount due, or "" if it only repeats the total.
func dueUnlessTotal(d *model.Document) string {
	due := locale.Amount(d.Totals.Payable, d.Currency)
	if due == locale.Amount(firstStated(d.Totals.TaxInclusive, d.Totals.Payable), d.Currency) {
		return ""
	}
	return due
}

func banksOf(d *model.Document) string {
	var banks []string
	for _, p := range d.Detail.Parties {
		for _, a := range p.Accounts {
			banks = append(banks, joined(" ", a.Institution.Value, a.Branch.Value, a.Name, a.Holder))
		}
	}
	return joined(", ", banks...)
}

// detailFacts returns the other facts outside the lines.
func detailFacts(d *model.Document) (facts []fact) {
	add := func(label string, values ...string) {
		facts = append(facts, fact{label: label, needs: allValues, details: values})
	}
	for _, date := range d.Detail.Dates {
		if date.Role != "issue" && date.Role != "due" {
			add(locale.Role("date", date.Role, date.Qualifier), joined(" – ", cmp.Or(date.Value, date.Raw), date.End))
		}
	}
	for _, r := range d.Detail.References {
		if r.Number != d.OrderReference {
			add(locale.Say("comparison.reference", cmp.Or(locale.Word("documents.reference", r.Role), r.Qualifier)), r.Number)
		}
	}
	for _, p := range d.Detail.Parties {
		address := joined(", ", slices.Concat(p.Address, p.Street, []string{joined(" ", p.Postcode, p.City), p.Country})...)
		add(locale.Say("comparison.party", locale.Role("party", p.Role, p.Qualifier)), p.Name, p.ID.Value, address, p.TaxID)
	}
	if terms := d.Detail.Invoice; terms != nil {
		for _, means := range terms.PaymentMeans {
			add(locale.Say("documents.means"), locale.Word("documents.means", means))
		}
		for _, t := range terms.Terms {
			add(locale.Say("documents.terms"), percentOf(t.Percent), periodOf(t.Count, t.Period), t.Text)
		}
		for _, a := range terms.AllowanceCharges {
			add(locale.Adjustment(&a), percentOf(a.Percent), locale.Amount(a.Amount, d.Currency))
		}
		for _, t := range terms.Taxes {
			add(joined(" ", locale.Say("documents.step.tax"), percentOf(t.Rate)), locale.Amount(t.Amount, d.Currency),
				labelled("documents.of", locale.Amount(t.Basis, d.Currency)), labelled("comparison.tax_category", t.Category), t.Exemption)
		}
	}
	if despatch := d.Detail.Despatch; despatch != nil {
		for _, t := range despatch.Transport {
			add(locale.Say("documents.party.carrier"), t.Name, t.Carrier.Value, t.Reference, t.Vehicle)
		}
		add(locale.Say("documents.weight"), quantityOf(despatch.GrossWeight, despatch.WeightUnit))
	}
	for _, t := range d.Detail.Texts {
		if t.Role != "specification" {
			add(locale.Say("comparison.text"), t.Text)
		}
	}
	return facts
}

// lineFact describes the line at position i, or nothing if i is negative.
func lineFact(d *model.Document, i int) fact {
	if i < 0 {
		return fact{}
	}
	l := &d.Lines[i]
	priceCurrency := d.Currency
	if l.Detail != nil {
		priceCurrency = cmp.Or(l.Detail.PriceCurrency, d.Currency)
	}
	price, sscc := locale.Amount(l.Price, priceCurrency), ""
	if basis := quantityOf(l.PriceBasis, ""); basis != "" && basis != "1" {
		price = joined(" / ", price, basis)
	}
	if l.Package > 0 && l.Package <= len(d.Packages) {
		sscc = d.Packages[l.Package-1].SSCC
	}
	return fact{
		label: locale.Say("drift.line", lineNumber(d, i)),
		item:  cmp.Or(l.Description, l.GTIN, l.SupplierItem, l.BuyerItem),
		needs: allValues,
		main:  []string{quantityOf(l.Quantity, l.Unit), labelled("comparison.price", price), locale.Amount(l.NetAmount, d.Currency)},
		details: []string{l.Description, labelled("documents.gtin", l.GTIN), labelled("documents.supplier_item", l.SupplierItem),
			labelled("documents.buyer_item", l.BuyerItem), labelled("comparison.tax", percentOf(l.TaxRate)),
			labelled("comparison.order", joined("/", l.OrderReference, l.OrderLine)), labelled("documents.batch", l.Batch),
			labelled("documents.best_before", l.BestBefore), labelled("comparison.sscc", sscc),
			labelled("comparison.tax_category", l.TaxCategory), lineAdjustments(l, d.Currency)},
	}
}

// lineAdjustments lists the allowances and charges of a line.
func lineAdjustments(l *model.Line, currency string) string {
	if l.Detail == nil {
		return ""
	}
	var texts []string
	for _, a := range l.Detail.AllowanceCharges {
		texts = append(texts, joined(" ", locale.Adjustment(&a), percentOf(a.Percent), locale.Amount(a.Amount, currency)))
	}
	return joined(", ", texts...)
}

// packageFact lists the packages of d that the other document does not have.
func packageFact(d, other *model.Document) fact {
	describe := func(p model.Package) string {
		kind := cmp.Or(locale.Optional("documents.package."+p.Type), p.Type)
		return joined(" ", joined(" × ", quantityOf(p.Quantity, ""), kind), p.SSCC)
	}
	common := map[string]int{}
	for _, p := range other.Packages {
		common[describe(p)]++
	}
	var own []string
	for _, p := range d.Packages {
		text := describe(p)
		if common[text]--; common[text] < 0 {
			own = append(own, text)
		}
	}
	return fact{label: locale.Say("messages.document.packages"), needs: allValues, details: []string{joined(", ", own...)}}
}

// labelled puts a value into a text, or returns "" if there is none.
func labelled(key, value string) string {
	if value == "" {
		return ""
	}
	return locale.Say(key, value)
}

// quantityOf formats a quantity without trailing zeros, so that equal quantities have equal texts.
func quantityOf(n model.Number, unit string) string {
	if !n.Valid() {
		return ""
	}
	if trimmed, fault := model.ParseNumber(n.Decimal().String()); fault == nil {
		n = trimmed
	}
	return locale.Quantity(n, unit)
}

func percentOf(n model.Number) string { return labelled("comparison.percent", quantityOf(n, "")) }

func periodOf(count, period string) string {
	if days, err := strconv.Atoi(count); err == nil && cmp.Or(period, "D") == "D" {
		return locale.Count("documents.days", days)
	}
	return joined(" ", count, locale.Optional("documents.period."+period))
}
