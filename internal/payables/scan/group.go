package scan

import (
	"cmp"
	"maps"
	"slices"

	"github.com/edigw/edigw/internal/doc/model"
)

// group sets the groups and totals of the result. Certain and possible repeats form separate groups, so that a doubtful
// amount never ranks among the certain ones. So do currencies.
func (s *scan) group() {
	repeats := where(slices.Concat(s.documents, s.entries), func(x *item) bool { return x.original != nil })
	var members []*item
	for _, x := range repeats {
		members = append(members, x.original, x)
	}
	s.readAgain(where(members, func(x *item) bool { return x.message != nil && x.Lines == nil }), (*item).addDetails)

	type membership struct {
		*item
		certain  bool
		currency string
	}
	type place struct{ group, member int }
	places := map[membership]place{}
	var groups []Group
	for _, x := range originalsFirst(repeats) {
		if x.message != nil && x.bill != nil && x.Certain && x.original.void {
			x.remark("The original has been cancelled or replaced.")
		}
		currency := cmp.Or(x.Currency, x.original.Currency)
		original := membership{x.original, x.Certain, currency}
		at, found := places[original]
		if !found {
			at = place{group: len(groups)}
			places[original] = at
			groups = append(groups, Group{Kind: x.original.kind, Certain: x.Certain, Credited: true, Reason: x.Reason,
				Currency: currency, Members: []Member{x.original.asOriginal()}})
		}
		g := &groups[at.group]
		places[membership{x, x.Certain, currency}] = place{at.group, len(g.Members)}
		g.add(x, at.member)
	}
	slices.SortStableFunc(groups, func(a, b Group) int {
		return cmp.Or(trueFirst(b.Credited, a.Credited), trueFirst(a.Certain, b.Certain), compareAmounts(b.AtRisk, a.AtRisk))
	})
	s.result.Groups = groups
	s.result.AtRisk = totalsOf(groups)
}

// originalsFirst returns the repeats in an order in which each follows the one that it repeats.
func originalsFirst(repeats []*item) (sorted []*item) {
	listed := map[*item]bool{}
	for _, x := range repeats {
		start := len(sorted)
		for ; x.original != nil && !listed[x]; x = x.original {
			listed[x] = true
			sorted = append(sorted, x)
		}
		slices.Reverse(sorted[start:])
	}
	return sorted
}

func (x *item) asOriginal() Member {
	m := x.Member
	m.Certain, m.Reason, m.Rule, m.CreditedBy = false, Reason{}, "", nil
	return m
}

// add adds a repeat of the member with the given index.
func (g *Group) add(x *item, original int) {
	m := x.Member
	m.Repeats = original
	g.Credited = g.Credited && m.CreditedBy != nil
	if x.kind == Invoice && x.bill != nil && m.Total.Valid() {
		if m.CreditedBy == nil && !x.harmless {
			m.AtRisk = x.atRisk()
		}
		g.AtRisk = model.Add(g.AtRisk, m.AtRisk)
	}
	g.Members = append(g.Members, m)
}

// atRisk returns the amount that may be paid twice, after partial credits.
func (x *item) atRisk() model.Number {
	amount := x.repeatedAmount()
	for _, note := range x.partCredits {
		amount = model.Sub(amount, unsigned(note.Total))
	}
	return amount
}

// repeatedAmount returns the total of x, up to the part that it bills again or the total of the invoices that it repeats.
func (x *item) repeatedAmount() model.Number {
	if x.part.Valid() {
		return slices.MinFunc([]model.Number{x.Total, x.part}, compareAmounts)
	}
	repeated, currency := x.original.Total, x.original.Currency
	prepaid := x.original.message != nil && repeated.Sign() <= 0
	if prepaid || currency != x.Currency && currency != "" && x.Currency != "" {
		return x.Total
	}
	for _, earlier := range x.overlaps {
		if earlier != x.original && earlier != x.original.original && earlier.original == nil && earlier.Currency == currency {
			repeated = model.Add(repeated, earlier.Total)
		}
	}
	return slices.MinFunc([]model.Number{x.Total, repeated}, compareAmounts)
}

func totalsOf(groups []Group) []Total {
	zero := model.Add(model.Number{}, model.Number{})
	totals := map[string]Total{}
	for _, g := range groups {
		if g.AtRisk.Sign() == 0 {
			continue
		}
		t, found := totals[g.Currency]
		if !found {
			t = Total{g.Currency, zero, zero}
		}
		if g.Certain {
			t.Certain = model.Add(t.Certain, g.AtRisk)
		} else {
			t.Possible = model.Add(t.Possible, g.AtRisk)
		}
		totals[g.Currency] = t
	}
	return slices.SortedFunc(maps.Values(totals), func(a, b Total) int { return cmp.Compare(a.Currency, b.Currency) })
}
