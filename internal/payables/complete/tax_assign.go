package complete

import (
	"slices"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/amounts"
	"github.com/edigw/edigw/internal/doc/model"
)

// Many invoices state no VAT rate for their lines, allowances or charges. The possible assignments are tried, and one is
// used only if it yields the tax that the invoice states.

const maxAssignments = 4096

// taxedItem is a line, allowance or charge with its effect on the taxable amount.
type taxedItem struct {
	vat
	amount decimal.Decimal
}

func (v vat) same(other vat) bool {
	return v.category == other.category && v.rate.Decimal().Equal(other.rate.Decimal())
}

// taxGroup is an entry of the VAT breakdown.
type taxGroup struct {
	vat
	statedBasis, statedTax model.Number

	items      int
	basis, tax decimal.Decimal
}

type taxProblem struct {
	fits func(calculated, stated model.Number) bool

	total       decimal.Decimal // of VAT
	stated      []taxGroup
	lines       []taxedItem
	adjustments [][]taxedItem // each has one part, unless it has been divided among the rates
	candidates  []vat         // that the invoice mentions
	mapped      vat           // for a tax without a rate; may be unknown
	untaxed     vat

	exact bool // an assignment must also yield the stated taxable amounts

	assigned, usedMapped, usedUntaxed bool
}

func (p *taxProblem) addStated(of vat, basis, tax model.Number) {
	at := slices.IndexFunc(p.stated, func(g taxGroup) bool { return g.same(of) })
	if at < 0 {
		p.stated, p.candidates = append(p.stated, taxGroup{vat: of, statedBasis: basis, statedTax: tax}), append(p.candidates, of)
		return
	}
	g := &p.stated[at]
	if g.statedTax = model.Add(g.statedTax, tax); basis.Valid() && g.statedBasis.Valid() {
		g.statedBasis = model.Add(g.statedBasis, basis)
	} else {
		g.statedBasis = model.Number{}
	}
}

// each visits the lines, and then the allowances and charges.
func (p *taxProblem) each(visit func(it *taxedItem, line bool)) {
	for i := range p.lines {
		visit(&p.lines[i], true)
	}
	for _, parts := range p.adjustments {
		for i := range parts {
			visit(&parts[i], false)
		}
	}
}

// solve assigns the open items, and returns the breakdown. It returns nil if no assignment yields the stated tax.
func (p *taxProblem) solve() []*taxGroup {
	p.each(func(it *taxedItem, _ bool) {
		if it.known() && len(p.candidates) <= amounts.MaxRates && !slices.ContainsFunc(p.candidates, it.same) {
			p.candidates = append(p.candidates, it.vat)
		}
	})
	// The tax alone cannot distinguish the categories that have none. Taxable amounts can, but some senders state them
	// without allowances and charges.
	try := func(exact bool) bool {
		p.exact = exact
		defer func() { p.exact = false }()
		return p.assign(false) || p.divide() || p.assign(true)
	}
	if len(p.candidates) > amounts.MaxRates || !try(true) && !try(false) {
		return nil
	}
	if groups, _ := p.breakdown(p.sums()); len(groups) > 1 { // BR-O-11: category O excludes all others
		exempt := func(v *vat) {
			if v.category == outOfScope {
				v.category = "E"
			}
		}
		p.each(func(it *taxedItem, _ bool) { exempt(&it.vat) })
		exempt(&p.untaxed)
	}
	groups, _ := p.breakdown(p.sums())
	return groups
}

// itemSum is the sum of several items with one category and rate.
type itemSum struct {
	taxedItem
	items int
}

// sums adds up the items whose category and rate are known.
func (p *taxProblem) sums() (list []itemSum) {
	p.each(func(it *taxedItem, _ bool) {
		if !it.known() {
			return
		}
		if at := slices.IndexFunc(list, func(s itemSum) bool { return s.same(it.vat) }); at >= 0 {
			list[at].amount, list[at].items = list[at].amount.Add(it.amount), list[at].items+1
		} else {
			list = append(list, itemSum{*it, 1})
		}
	})
	return list
}

// assign tries one category for all open lines, and one for each open allowance and charge or, if there are many, for
// all of them. It keeps the assignment that fits best. With eachLine, it tries a category for each open line, and then
// accepts an assignment only if no other fits.
func (p *taxProblem) assign(eachLine bool) bool {
	options := slices.Clone(p.candidates)
	if p.mapped.known() && !slices.ContainsFunc(options, p.mapped.same) {
		options = append(options, p.mapped)
	}
	// Beside a stated category without tax, "untaxed" would make every assignment of that category ambiguous.
	if !eachLine || !slices.ContainsFunc(options, func(v vat) bool { return v.rate.Sign() == 0 }) {
		options = append(options, p.untaxed)
	}
	var lines, adjustments []*taxedItem
	p.each(func(it *taxedItem, line bool) {
		switch {
		case it.known():
		case line:
			lines = append(lines, it)
		default:
			adjustments = append(adjustments, it)
		}
	})
	var units [][]*taxedItem
	count := 1
	for i := range adjustments {
		if units, count = append(units, adjustments[i:i+1]), count*len(options); count*len(options) > maxAssignments {
			units, count = [][]*taxedItem{adjustments}, len(options)
			break
		}
	}
	for i := 0; eachLine && i < len(lines); i++ {
		if units, count = append(units, lines[i:i+1]), count*len(options); count > maxAssignments {
			return false
		}
	}
	if len(lines) > 0 && !eachLine {
		units, count = append(units, lines), count*len(options)
	}
	sums := p.sums()
	fixed := len(sums)
	for _, unit := range units {
		sum := itemSum{items: len(unit)}
		for _, it := range unit {
			sum.amount = sum.amount.Add(it.amount)
		}
		sums = append(sums, sum)
	}
	choose := func(n int, use func(unit, option int)) {
		for unit := range units {
			use(unit, n%len(options))
			n /= len(options)
		}
	}
	best, least := -1, misfit{}
	for n := range count {
		choose(n, func(unit, option int) { sums[fixed+unit].vat = options[option] })
		switch groups, m := p.breakdown(sums); {
		case groups == nil, len(lines) > 0 && m.unused:
		case eachLine && best >= 0:
			return false
		case best < 0 || m.less(least):
			best, least = n, m
		}
	}
	if best < 0 {
		return false
	}
	choose(best, func(unit, option int) {
		for _, it := range units[unit] {
			it.vat = options[option]
		}
		switch {
		case option < len(p.candidates):
			p.assigned = true
		case options[option].same(p.untaxed):
			p.usedUntaxed = true
		default:
			p.usedMapped = true
		}
	})
	return true
}

// divide shares the open allowances and charges among the rates: as the stated taxable amounts require, or else in
// proportion to the lines.
func (p *taxProblem) divide() bool {
	if slices.ContainsFunc(p.lines, func(it taxedItem) bool { return !it.known() }) {
		return false
	}
	sums, whole := p.sums(), p.adjustments
	var required, proportional []taxedItem
	for _, s := range sums {
		proportional = append(proportional, s.taxedItem)
		if at := slices.IndexFunc(p.stated, func(g taxGroup) bool { return g.same(s.vat) && g.statedBasis.Valid() }); at >= 0 {
			required = append(required, taxedItem{s.vat, p.stated[at].statedBasis.Decimal().Sub(s.amount)})
		}
	}
	for _, weights := range [][]taxedItem{required, proportional} {
		weights = slices.DeleteFunc(weights, func(w taxedItem) bool { return w.amount.IsZero() })
		total := decimal.Zero
		for _, w := range weights {
			total = total.Add(w.amount)
		}
		if total.IsZero() {
			continue
		}
		p.adjustments = slices.Clone(whole)
		for i, parts := range whole {
			if parts[0].known() {
				continue
			}
			rest := parts[0].amount
			p.adjustments[i] = nil
			for j, w := range weights {
				share := parts[0].amount.Mul(w.amount).DivRound(total, 2)
				if j == len(weights)-1 {
					share = rest
				}
				p.adjustments[i], rest = append(p.adjustments[i], taxedItem{w.vat, share}), rest.Sub(share)
			}
		}
		if groups, _ := p.breakdown(p.sums()); groups != nil {
			return true
		}
	}
	p.adjustments = whole
	return false
}

// misfit is the difference between a calculated breakdown and the stated one.
type misfit struct {
	tax, basis decimal.Decimal
	unused     bool // a category has a stated taxable amount, but no item
}

func (m misfit) less(other misfit) bool {
	return m.tax.Add(m.basis).LessThan(other.tax.Add(other.basis))
}

// breakdown returns the VAT breakdown for the given items, or nil if their rates do not yield the stated tax.
func (p *taxProblem) breakdown(sums []itemSum) (groups []*taxGroup, m misfit) {
	for _, g := range p.stated {
		groups = append(groups, &g)
	}
	for _, s := range sums {
		at := slices.IndexFunc(groups, func(g *taxGroup) bool { return g.same(s.vat) })
		if at < 0 {
			at, groups = len(groups), append(groups, &taxGroup{vat: s.vat})
		}
		groups[at].basis, groups[at].items = groups[at].basis.Add(s.amount), groups[at].items+s.items
	}
	rest := p.total
	var largest *taxGroup // takes the rounding difference, unless the invoice states the tax of every rate
	for _, g := range groups {
		if g.tax = g.statedTax.Decimal(); !g.statedTax.Valid() {
			g.tax = taxOn(g.basis, g.rate.Decimal())
			if g.rate.Sign() > 0 && (largest == nil || g.tax.Abs().GreaterThan(largest.tax.Abs())) {
				largest = g
			}
		}
		rest = rest.Sub(g.tax)
	}
	if largest != nil {
		largest.tax = largest.tax.Add(rest)
	} else if !rest.Round(2).IsZero() {
		return nil, m
	}
	for _, g := range groups {
		calculated := taxOn(g.basis, g.rate.Decimal())
		off := g.tax.Sub(calculated).Abs()
		if !off.IsZero() && (g.rate.Sign() == 0 || g.items == 0 || !p.fits(model.NumberOf(calculated), model.NumberOf(g.tax))) {
			return nil, m
		}
		if m.tax = m.tax.Add(off); g.statedBasis.Valid() {
			m.basis = m.basis.Add(g.statedBasis.Decimal().Sub(g.basis).Abs())
		}
		m.unused = m.unused || g.items == 0 && g.statedBasis.Sign() != 0
	}
	if p.exact && !m.basis.Round(2).IsZero() {
		return nil, m
	}
	return slices.DeleteFunc(groups, func(g *taxGroup) bool { return g.items == 0 }), m
}

func taxOn(basis, rate decimal.Decimal) decimal.Decimal {
	return amounts.PercentOf(model.NumberOf(basis), model.NumberOf(rate)).Decimal()
}
