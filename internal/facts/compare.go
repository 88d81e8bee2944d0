package facts

import (
	"slices"
	"strings"

	"github.com/edigw/edigw/compare"
	"github.com/edigw/edigw/documents"
)

// field names a fact: its path in the JSON form of a document, its EN 16931 business term, and its display name.
type field struct {
	path, term, name string
	facet            compare.Facet
}

func (f field) change(before, after string) compare.Change {
	c := compare.Change{Kind: compare.Changed, Facet: f.facet, Field: f.path, Tag: f.term, Name: f.name,
		ElementName: f.name, Before: before, After: after}
	if before == "" {
		c.Kind = compare.Added
	} else if after == "" {
		c.Kind = compare.Removed
	}
	return c
}

var accountField = field{"parties.accounts", "BT-84", "bank account", compare.Account}

// totalFields are in the order of totalValues, most significant first.
var totalFields = [...]field{
	{"totals.payable", "BT-115", "amount due", compare.Due},
	{"totals.tax_inclusive", "BT-112", "total with tax", compare.Total},
	{"totals.tax_exclusive", "BT-109", "total without tax", compare.Total},
	{"totals.tax", "BT-110", "total tax", compare.Amount},
	{"totals.lines", "BT-106", "sum of lines", compare.Amount},
	{"totals.allowances", "BT-107", "sum of allowances", compare.Amount},
	{"totals.charges", "BT-108", "sum of charges", compare.Amount},
	{"totals.prepaid", "BT-113", "prepaid amount", compare.Amount},
	{"totals.rounding", "BT-114", "rounding amount", compare.Amount},
}

func totalValues(t *documents.Totals) [len(totalFields)]documents.Number {
	return [...]documents.Number{t.Payable, t.TaxInclusive, t.TaxExclusive, t.Tax, t.Lines, t.Allowances, t.Charges,
		t.Prepaid, t.Rounding}
}

// Diff returns the facts in which b differs from the earlier document a, most significant first. If there are none,
// the documents are the same.
func Diff(a, b *Facts) []compare.Change {
	var changes []compare.Change
	text := func(f field, x, y string) {
		if x != y && x != "" && y != "" {
			changes = append(changes, f.change(x, y))
		}
	}
	list := func(f field, x, y []string) { text(f, strings.Join(x, ", "), strings.Join(y, ", ")) }

	if a.Class == documents.ClassInvoice {
		changes = diffTotals(&a.totals, &b.totals)
		list(accountField, a.accounts, b.accounts)
		list(field{"parties.debited_accounts", "BT-91", "debited account", compare.Account}, a.debited, b.debited)
		text(field{"currency", "BT-5", "currency", compare.Currency}, a.currency, b.currency)
	}
	text(field{"type_code", "BT-3", "document type", compare.Document}, a.typeCode, b.typeCode)
	text(field{"number", "BT-1", "number", compare.Reference}, a.Number, b.Number)
	text(field{"issue_date", "BT-2", "issue date", compare.Date}, a.date, b.date)
	if r := a.supplier.relationTo(&b.supplier); r == different || r == doubtful && !overlap(a.accounts, b.accounts) {
		text(field{"supplier", "BG-4", "supplier", compare.Payee}, a.supplier.String(), b.supplier.String())
	}
	if len(a.ssccs) > 0 && len(b.ssccs) > 0 {
		sscc := field{"packages.sscc", "SSCC", "SSCC", compare.Package}
		if x, y := missing(a.ssccs, b.ssccs), missing(b.ssccs, a.ssccs); x != y {
			changes = append(changes, sscc.change(x, y))
		}
	}
	changes = append(changes, diffLines(a, b)...)
	if len(changes) > 0 && a.Class == documents.ClassInvoice && AddsAccount(a, b) {
		// If an operator accepts b, its account takes effect, so the review must show it.
		changes = append(changes, accountField.change("", strings.Join(b.accounts, ", ")))
	}
	return changes
}

// missing lists the values of set a that set b lacks.
func missing(a, b []string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(a), func(s string) bool {
		_, found := slices.BinarySearch(b, s)
		return found
	}), ", ")
}

// diffTotals compares the totals that both documents state. Two invoices without an amount due or total in common
// cannot be shown to agree, so the totals that only one of them states are then reported.
func diffTotals(a, b *documents.Totals) (changes []compare.Change) {
	x, y := totalValues(a), totalValues(b)
	comparable := false
	for i, f := range totalFields {
		if x[i].Valid() && y[i].Valid() {
			comparable = comparable || f.facet != compare.Amount
			if !x[i].Decimal().Equal(y[i].Decimal()) {
				changes = append(changes, f.change(x[i].String(), y[i].String()))
			}
		}
	}
	for i, f := range totalFields {
		if !comparable && x[i].Valid() != y[i].Valid() {
			changes = append(changes, f.change(x[i].String(), y[i].String()))
		}
	}
	return changes
}

// AddsAccount reports whether b states a bank account for payment and a states none.
func AddsAccount(a, b *Facts) bool { return len(a.accounts) == 0 && len(b.accounts) > 0 }

// Pair is a document in two formats. Either side is nil if only one payload contains the document.
type Pair struct {
	Before, After *Facts
	Reference     string // the message reference, preferably of After
}

// Result compares documents in format before with their counterparts in format after.
func Result(before, after documents.Format, pairs []Pair) *compare.Result {
	fields := compare.NewFields(string(before), string(after))
	for _, p := range pairs {
		m, f := compare.MessageResult{Kind: compare.Changed, Reference: p.Reference}, p.After
		switch {
		case p.Before == nil:
			m.Kind = compare.Added
		case p.After == nil:
			m.Kind, f = compare.Removed, p.Before
		default:
			m.BeforeType, m.Changes = p.Before.messageType, Diff(p.Before, p.After)
		}
		m.Type, m.Number = f.messageType, f.Number
		fields.Add(m, f.Class == documents.ClassInvoice)
	}
	r := fields.Result()
	if names := unappliedIn(pairs); names != "" {
		r.Headline += "; differences that do not affect deduplication: " + names
	}
	return r
}
