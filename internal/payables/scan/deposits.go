package scan

import (
	"maps"
	"slices"
	"sort"
	"strings"

	"github.com/edigw/edigw/internal/doc/billing"
	"github.com/edigw/edigw/internal/doc/debt"
)

// deposit is a prepayment invoice, which a later invoice must deduct.
type deposit struct {
	*item
	final   *item // the first invoice that cites or deducts it
	counted bool  // it is a part of some invoice's amount at risk
}

// invoicesByPartner returns the live invoices among the items of each partner that has a wanted one, in order of date.
func invoicesByPartner(items []*item, wanted func(*billing.Bill) bool) [][]*item {
	items = where(items, func(x *item) bool { return x.kind == Invoice && x.bill != nil && (x.message == nil || x.live) })
	lists := map[string][]*item{}
	for _, x := range items {
		if wanted(x.bill) {
			lists[x.supplier.partner] = nil
		}
	}
	for _, x := range items {
		if list, found := lists[x.supplier.partner]; found {
			lists[x.supplier.partner] = append(list, x)
		}
	}
	for _, list := range lists {
		slices.SortStableFunc(list, func(a, b *item) int { return strings.Compare(a.Date, b.Date) })
	}
	return slices.Collect(maps.Values(lists))
}

// findOmittedDeposits marks the invoices that neither cite nor deduct an open deposit.
func (s *scan) findOmittedDeposits() {
	lists := invoicesByPartner(s.documents, (*billing.Bill).IsDeposit)
	s.each(len(lists), func(i int) {
		var deposits []*deposit
		for _, x := range lists[i] {
			if x.bill.IsDeposit() && x.original == nil && !s.isCredited(x) {
				deposits = append(deposits, &deposit{item: x})
			}
		}
		for _, step := range []func(*item, []*deposit){settle, s.judgeFinal} {
			for _, x := range lists[i] {
				end := sort.Search(len(deposits), func(n int) bool { return deposits[n].Date > x.Date })
				if end == 0 || !x.bill.Follows(deposits[end-1].bill) || s.ctx.Err() != nil {
					continue
				}
				start := max(0, end-billing.MaxCrowd)
				if start > 0 && x.bill.MayOmit(deposits[start-1].bill) {
					s.partlyCompared(x, billing.MaxCrowd)
				}
				step(x, deposits[start:end])
			}
		}
	})
}

// dueFrom returns the wanted deposits of the supplier of x, and their bills.
func dueFrom(x *item, deposits []*deposit, wanted func(*deposit) bool) (due []*deposit, list []*billing.Bill) {
	for _, d := range deposits {
		if wanted(d) && x.supplier.is(d.supplier) {
			due, list = append(due, d), append(list, d.bill)
		}
	}
	return due, list
}

// settle notes the deposits that x cites or deducts.
func settle(x *item, deposits []*deposit) {
	due, list := dueFrom(x, deposits, func(d *deposit) bool { return d.final == nil })
	open := x.bill.LeavesOpen(list)
	for _, d := range due {
		if len(open) > 0 && open[0] == d.bill {
			open = open[1:]
		} else {
			d.final = x
		}
	}
}

// judgeFinal marks x if it omits one of the deposits.
func (s *scan) judgeFinal(x *item, deposits []*deposit) {
	if x.original != nil {
		return
	}
	due, _ := dueFrom(x, deposits, func(d *deposit) bool { return !d.closedFor(x) && x.bill.MayConclude(d.bill) })
	if due == nil {
		return
	}
	var known []debt.Known
	listed := map[*item]bool{nil: true, x: true}
	for i, d := range due {
		known = append(known, d.known(i))
		if !listed[d.final] {
			listed[d.final] = true
			final := d.final.known(i)
			final.Earlier = false // it only settles deposits here; compareInvoices has judged the pair
			known = append(known, final)
		}
	}
	findings := debt.Judge(debt.Invoice{Bill: x.bill, OrderCompared: x.matched}, known)
	i := slices.IndexFunc(findings, func(f debt.Finding) bool { return f.Rule == debt.DepositOmitted })
	if i < 0 {
		return
	}
	x.repeats(due[findings[i].Original.Index].item, false,
		Reason{billing.NotDeducted, "It may be the final invoice for this deposit, but does not deduct it."})
	x.Rule = findings[i].Rule
	if s.isCredited(x) {
		return
	}
	var open []*deposit
	for _, m := range findings[i].Matches {
		open = append(open, due[m.Index])
	}
	x.countDeposits(open)
}

// closedFor reports whether another invoice, which is not a version of x, has settled d. Leaving such deposits out keeps
// the cost of judging x independent of the number of final invoices.
func (d *deposit) closedFor(x *item) bool {
	return d.final != nil && d.final != x && !x.bill.HasTotalOf(d.final.bill)
}

// countDeposits sets the amount at risk of a final invoice that omits some of the open deposits.
func (x *item) countDeposits(open []*deposit) {
	due, list := dueFrom(x, open, func(d *deposit) bool {
		mayInclude := d.final == x || d.item == x.original || compareAmounts(d.Total, x.Total) <= 0
		return !d.counted && sameCurrency(x, d.item) && mayInclude
	})
	for _, d := range due {
		d.counted = true
	}
	x.part = x.bill.Undeducted(list...)
	if x.harmless = x.part.Sign() == 0; x.harmless {
		x.remark("A deposit is counted only once, and in its own currency.")
	}
}
