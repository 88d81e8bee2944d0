package scan

import (
	"cmp"
	"slices"
	"sync"

	"github.com/edigw/edigw/internal/doc/billing"
	"github.com/edigw/edigw/internal/doc/debt"
	"github.com/edigw/edigw/internal/doc/posting"
	"github.com/edigw/edigw/internal/store/documents"
)

// bills is a list of invoices or entries, with the keys under which the gateway would store them.
type bills struct {
	*index
	items  []*item
	scan   *scan
	crowds func() *crowds // built on first use
}

func (s *scan) indexBills(items []*item) bills { return s.indexBillsWith(s.workers, items) }

func (s *scan) indexBillsWith(w *workers, items []*item) bills {
	byKey := w.newIndex(len(items), func(i int) []int64 {
		x := items[i]
		keys := x.bill.Keys("", x.supplier.partner)
		if x.message == nil {
			return append(keys, x.bill.VendorlessKeys("")...)
		}
		if x.fingerprint != 0 {
			keys = append(keys, x.fingerprint)
		}
		return keys
	})
	// It needs workers of its own, because those of the scan may all be waiting for it.
	build := func() *crowds { return newWorkers(s.ctx).newCrowds(items, byKey) }
	return bills{byKey, items, s, sync.OnceValue(build)}
}

// nearest returns the first candidates for x among the items before end, and the keys that may have more.
func (b bills) nearest(x *item, end int, otherKeys ...int64) (found []int, crowded []int64) {
	return b.before(end, billing.MaxCandidates, append(x.bill.Probes("", x.supplier.partner), otherKeys...)...)
}

// further returns the candidates that nearest may have left out, and whether there may be still more.
func (b bills) further(x *item, end int, crowded []int64) (found []int, incomplete bool) {
	if len(crowded) == 0 {
		return nil, false
	}
	found, crowded = b.before(end, billing.MaxCandidates, x.bill.FurtherProbes("", x.supplier.partner, crowded)...)
	if len(crowded) == 0 {
		return found, false
	}
	more, incomplete := b.crowds().before(x, end, crowded)
	return distinct(append(found, more...)), incomplete
}

// all returns the candidates for an item that is not in the list. It reports the item if there are too many.
func (b bills) all(x *item, otherKeys ...int64) []int {
	found, crowded := b.nearest(x, len(b.items))
	if len(crowded) > 0 { // not narrowed by goods, because a credit note need not name them
		otherKeys = append(x.bill.FurtherProbes("", x.supplier.partner, crowded), otherKeys...)
	}
	more, crowded := b.before(len(b.items), billing.MaxCrowd, otherKeys...)
	if len(crowded) > 0 {
		b.scan.partlyCompared(x, billing.MaxCrowd)
	}
	return distinct(append(found, more...))
}

// match is a pair that may be one debt.
type match struct {
	billing.Result
	item, other *item
}

// matches returns the ledger entries among the candidates that may be the same debt as x.
func (b bills) matches(x *item, candidates []int) (list []match) {
	for _, n := range candidates {
		c, relation := b.items[n], billing.SameSupplier
		if x.bill.Apart(c.bill) {
			continue
		}
		if !x.supplier.is(c.supplier) {
			if c.message != nil { // only a ledger has vendor records
				continue
			}
			relation = billing.OtherVendor
		}
		if r := billing.Compare(c.bill, x.bill, relation); r.Duplicate() {
			list = append(list, match{r, x, c})
		}
	}
	return list
}

func (m match) sameTotal() bool  { return compareAmounts(m.item.Total, m.other.Total) == 0 }
func (m match) sameDate() bool   { return m.item.Date == m.other.Date }
func (m match) sameNumber() bool { return m.item.Number == m.other.Number }
func (m match) reason() Reason   { return Reason{m.Reasons[0].Code, m.Text()} }

// rule returns the name of the debt.Rule for the pair, which is the code of its strongest evidence.
func (m match) rule() string { return m.Reasons[0].Code }

// closerFirst orders matches by the values that agree.
func closerFirst(a, b match) int {
	return cmp.Or(trueFirst(a.sameTotal(), b.sameTotal()), trueFirst(a.sameDate(), b.sameDate()),
		cmp.Compare(b.Verdict, a.Verdict), trueFirst(a.sameNumber(), b.sameNumber()))
}

// compareInvoices compares the live invoices that the rules have posted, as the payment checks do.
func (s *scan) compareInvoices() {
	b := s.indexBills(where(s.documents, func(x *item) bool { return x.bill != nil && x.live }))
	s.each(len(b.items), func(i int) {
		x := b.items[i]
		candidates, crowded := b.nearest(x, i)
		found := b.judge(x, candidates)
		incomplete := false
		if found == nil {
			candidates, incomplete = b.further(x, i, crowded)
			found = b.judge(x, candidates)
		}
		if found != nil {
			b.markRepeat(x, found, candidates)
		} else if twin := b.findTwin(i); twin != nil {
			x.repeats(twin, false, Reason{billing.SameContent, posting.TwinText(twin.Number)})
			x.Rule = debt.TwinOnReceipt
		} else if incomplete {
			s.partlyCompared(x, billing.MaxCrowd)
		} else if x.bill.Truncated() {
			s.unreadable(x.Source, OverLimit, "it names too many deliveries, places or invoices to compare them all")
		}
	})
}

// judge returns the finding that x bills something that an earlier invoice bills too, or nil. Credit notes do not clear a
// repeat here, because the report lists it as credited; see applyCredits.
func (b bills) judge(x *item, candidates []int) *debt.Finding {
	var known []debt.Known
	for _, n := range candidates {
		if c := b.items[n]; !x.bill.Apart(c.bill) && x.supplier.is(c.supplier) {
			known = append(known, c.known(n))
		}
	}
	found := billedTwice(x, known)
	if found != nil && found.Rule == debt.DeductsTooLittle { // a credited invoice needs no deduction
		return billedTwice(x, slices.DeleteFunc(known, func(k debt.Known) bool {
			return x.bill.Cites(k.Bill) && b.scan.isCredited(b.items[k.Index])
		}))
	}
	return found
}

func billedTwice(x *item, known []debt.Known) *debt.Finding {
	if len(known) == 0 {
		return nil
	}
	if findings := debt.Judge(debt.Invoice{Bill: x.bill}, known); len(findings) > 0 && findings[0].Twice {
		return &findings[0]
	}
	return nil
}

// known describes an item that precedes the one to judge. index is its place in the caller's list.
func (x *item) known(index int) debt.Known {
	return debt.Known{Bill: x.bill, Number: x.Number, Earlier: true, Index: index,
		Key: debt.KeptApart} // the posting rules have seen both
}

// markRepeat makes x a repeat of the closest invoice in a finding.
func (b bills) markRepeat(x *item, found *debt.Finding, candidates []int) {
	var matches []match
	for _, m := range found.Matches {
		matches = append(matches, match{m.Result, x, b.items[m.Index]})
		x.overlaps = append(x.overlaps, b.items[m.Index])
	}
	best := slices.MinFunc(matches, closerFirst)
	x.repeats(best.other, false, best.reason())
	x.Rule = best.rule()
	if found.Rule == debt.DeductsTooLittle {
		x.Rule = found.Rule
	}
	if !slices.ContainsFunc(matches, func(m match) bool { return m.Reasons[0].Code != billing.NotDeducted }) {
		b.setUndeducted(x, candidates)
	}
}

// setUndeducted limits the risk of x to what it fails to deduct of the invoices that it cites.
func (b bills) setUndeducted(x *item, candidates []int) {
	var cited []*billing.Bill
	for _, n := range candidates {
		if c := b.items[n]; c.kind == Invoice && x.bill.Cites(c.bill) && x.supplier.is(c.supplier) && sameCurrency(x, c) && !b.scan.isCredited(c) {
			cited = append(cited, c.bill)
		}
	}
	if amount := x.bill.Undeducted(cited...); amount.Sign() > 0 {
		x.part = amount
	}
}

// findTwin returns an earlier invoice with the content and order of item i that names its supplier in another way, or nil.
func (b bills) findTwin(i int) *item {
	x := b.items[i]
	twins, _ := b.before(i, documents.MaxTwins, x.fingerprint)
	for _, n := range twins {
		c := b.items[n]
		if c.Number != x.Number && !x.supplier.is(c.supplier) && billing.ConfirmsTwin(c.bill, x.bill) {
			return c
		}
	}
	return nil
}
