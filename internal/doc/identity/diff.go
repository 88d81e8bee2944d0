package identity

import (
	"slices"
	"strings"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/doc/model"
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

var (
	accountField   = field{"parties.accounts", "BT-84", "bank account", compare.Account}
	deliveryField  = field{"dates.delivery", "BT-72", "delivery date", compare.Date}
	issueDateField = field{"issue_date", "BT-2", "issue date", compare.Date}
)

var stageNames = [...]string{msgtype.Unclear: "unclear", msgtype.Final: "final", msgtype.Provisional: "provisional"}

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

func totalValues(t *model.Totals) [len(totalFields)]model.Number {
	return [...]model.Number{t.Payable, t.TaxInclusive, t.TaxExclusive, t.Tax, t.Lines, t.Allowances, t.Charges,
		t.Prepaid, t.Rounding}
}

// Diff returns the facts in which b differs from the earlier document a, most significant first. A fact that only one
// of them states is no difference, unless b thereby names another payee or announces a direct debit. If either is a
// summary, only the facts of a summary are compared.
func Diff(a, b *Facts) []compare.Change {
	var changes []compare.Change
	report := func(differs bool, f field, x, y string) {
		if differs {
			changes = append(changes, f.change(x, y))
		}
	}
	text := func(f field, x, y string) { report(compareText(x, y) == differ, f, x, y) }
	join := func(list []string) string { return strings.Join(list, ", ") }
	x, y, whole := a.body, b.body, a.body != nil && b.body != nil
	if !whole {
		x, y = &body{orderText: a.order}, &body{orderText: b.order}
	}
	payable := msgtype.ClassOf(a.Class).Payable
	if payable {
		if changes = diffTotals(&x.totals, &y.totals); !whole {
			text(totalFields[1], a.total(), b.total())
		}
		text(accountField, join(a.accounts), join(b.accounts))
		report(changesPayee(a, b), field{"parties.payee", "BG-10", "payee", compare.Payee}, a.payee.label, b.payee.label)
		text(field{"parties.debited_accounts", "BT-91", "debited account", compare.Account}, join(x.debited), join(y.debited))
		report(len(x.means) > 0 && len(y.means) > 0 && !overlap(x.means, y.means) ||
			len(y.means) > 0 && slices.Contains(x.means, directDebit) != slices.Contains(y.means, directDebit),
			field{"payment_means", "BT-81", "payment means", compare.Account}, join(x.means), join(y.means))
		text(field{"currency", "BT-5", "currency", compare.Currency}, a.currency, b.currency)
	}
	text(field{"type_code", "BT-3", "document type", compare.Document}, a.TypeCode, b.TypeCode)
	report(a.stage != b.stage, field{"function_code", "function", "message function", compare.Document}, stageNames[a.stage], stageNames[b.stage])
	text(field{"number", "BT-1", "number", compare.Reference}, a.Number, b.Number)
	text(issueDateField, a.Date, b.Date)
	issuer, recipient := field{"supplier", "BG-4", "supplier", compare.Payee}, field{"buyer", "BG-7", "buyer", compare.Party}
	if msgtype.ClassOf(a.Class).FromBuyer() {
		issuer, recipient = recipient, field{"supplier", "BG-4", "supplier", compare.Party}
	}
	if a.Class == msgtype.Despatch { // nobody is paid for it
		issuer.facet = compare.Party
		if a.supplier.isWarehouse() && b.supplier.isWarehouse() {
			issuer.name = "ship-from party"
		}
	}
	report(relate(&a.supplier, &b.supplier, true).relation <= likelyOther, issuer, a.supplier.label, b.supplier.label)
	report(relate(&x.buyer, &y.buyer, true).relation <= likelyOther || compareVAT(x.buyer.vat, y.buyer.vat) == differ,
		recipient, x.buyer.label, y.buyer.label)
	text(field{"due_date", "BT-9", "due date", compare.Date}, x.dueDate, y.dueDate)
	report(compareText(a.order, b.order) == differ, field{"order_reference", "BT-13", "order", compare.Reference}, x.orderText, y.orderText)
	report(compareText(compact(x.paymentRef), compact(y.paymentRef)) == differ,
		field{"payment_reference", "BT-83", "payment reference", compare.Reference}, x.paymentRef, y.paymentRef)
	report(compareText(a.deliveries, b.deliveries) == differ && !overlap(strings.Fields(a.deliveries), strings.Fields(b.deliveries)),
		field{"despatch_advice", "BT-16", "delivery", compare.Reference}, a.deliveries, b.deliveries)
	text(field{"period", "BG-14", "billing period", compare.Date}, a.period, b.period)
	if p, q := x.order, y.order; p != nil && q != nil {
		text(field{"currency", "BT-5", "currency", compare.Currency}, a.currency, b.currency)
		text(field{"order.status", "status", "status", compare.Document}, p.status, q.status)
		text(deliveryField, p.delivery, q.delivery)
		report(relate(&p.place, &q.place, true).relation <= likelyOther,
			field{"parties.delivery", "BG-13", "place of delivery", compare.Party}, p.place.label, q.place.label)
	}
	if len(x.ssccs) > 0 && len(y.ssccs) > 0 {
		before, after := join(missing(x.ssccs, y.ssccs)), join(missing(y.ssccs, x.ssccs))
		report(before != after, field{"packages.sscc", "SSCC", "SSCC", compare.Package}, before, after)
	}
	if whole {
		changes = append(changes, diffLines(a, b)...)
	}
	// If an operator accepts b, its account takes effect, so the review must show it.
	report(payable && AddsAccount(a, b) && (len(changes) > 0 || a.Format == b.Format), accountField, "", join(b.accounts))
	if payable && a.Format == b.Format && x.paymentText != y.paymentText && !MovesPayment(changes) {
		changes = append(changes, field{"payment_details", "BG-16", "payment details", compare.Account}.change("as sent earlier", "changed"))
	}
	return changes
}

// Words summarises the changes from a to b in one line.
func Words(a, b *Facts, changes []compare.Change) string {
	return compare.VersionWords(changes, a.currency, b.currency)
}

// MovesPayment reports whether any of the changes affects who is paid, or how.
func MovesPayment(changes []compare.Change) bool {
	return slices.ContainsFunc(changes, func(c compare.Change) bool { return c.Facet == compare.Account || c.Facet == compare.Payee })
}

// diffTotals compares the totals that both documents state. Two invoices without an amount due or total in common
// cannot be shown to agree, so the totals that only one of them states are then reported.
func diffTotals(a, b *model.Totals) (changes []compare.Change) {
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

// Comparison compares documents in format before with their counterparts in format after.
func Comparison(before, after model.Format, pairs []Pair) *compare.Result {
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
		fields.Add(m, msgtype.ClassOf(f.Class).Payable)
	}
	return fields.Result()
}
