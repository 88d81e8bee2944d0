package scan

import (
	"slices"

	"github.com/edigw/edigw/internal/doc/billing"
	"github.com/edigw/edigw/internal/doc/debt"
	"github.com/edigw/edigw/internal/doc/model"
)

// findCarriedBalances pairs each invoice that charges a previous balance with the supplier's latest invoice or entry of that
// total, or else with the latest one.
func (s *scan) findCarriedBalances() {
	carries := func(x *item) bool { return x.bill != nil && x.bill.CarriesBalance() && x.original == nil }
	balances := map[*item]*model.Number{}
	carrying := where(s.documents, carries)
	if carrying == nil {
		return
	}
	for _, x := range carrying {
		balances[x] = new(model.Number)
	}
	s.readAgain(carrying, func(x *item, d *model.Document) { *balances[x] = billing.CarriedBalance(d) })

	for _, list := range invoicesByPartner(slices.Concat(s.documents, where(s.entries, (*item).unexplained)), (*billing.Bill).CarriesBalance) {
		byTotal := map[string][]*item{}
		for i, x := range list {
			if carries(x) {
				x.carry(*balances[x], byTotal[balances[x].Decimal().String()], list[:i])
			}
			if carries(x) {
				s.unreadable(x.Source, NoEarlierInvoice, "it charges a previous balance; scan it with the supplier's earlier invoices")
			}
			total := x.Total.Decimal().String()
			byTotal[total] = append(byTotal[total], x)
		}
	}
}

// carry makes x a repeat of the last invoice that fits, from the first list that has one.
func (x *item) carry(balance model.Number, lists ...[]*item) {
	for _, list := range lists {
		for _, previous := range slices.Backward(list) {
			if x.supplier.is(previous.supplier) && sameCurrency(x, previous) {
				x.part = balance
				found := debt.Judge(debt.Invoice{Bill: x.bill}, nil)[0] // without other documents, the carried balance comes first
				x.repeats(previous, false, Reason{found.Rule, found.Text})
				x.Rule = found.Rule
				return
			}
		}
	}
}
