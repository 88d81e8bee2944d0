//go:build integration

package ubl

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// generator makes invoices from amounts in cents. If faulty is set, it changes some of the amounts that it writes.
type generator struct {
	*rand.Rand
	faulty bool
}

func (g generator) chance(oneIn int) bool { return g.IntN(oneIn) == 0 }

func (g generator) cents(n int) int {
	if g.faulty && g.chance(6) {
		n += []int{1, -3, 40, 250, -n, -2 * n}[g.IntN(6)]
	}
	return n
}

func (g generator) amount(n int) string {
	text := fmt.Sprintf("%.2f", float64(g.cents(n))/100)
	if g.faulty && g.chance(20) {
		text += "51"
	}
	return text
}

// maybe returns text, or "" in one of three cases.
func (g generator) maybe(text string) string {
	if g.chance(3) {
		return ""
	}
	return text
}

func percentOf(n, percent int) int { return (n*percent + 50) / 100 }

// adjustment returns the segments of an allowance or charge on base, and its effect.
func (g generator) adjustment(base int, x12 bool) (string, int) {
	percent, kind, sign := 1+g.IntN(9), "A", -1
	if g.chance(2) {
		kind, sign = "C", 1
	}
	n, stated := percentOf(base, percent), !g.chance(3)
	switch {
	case x12 && stated:
		return fmt.Sprintf("SAC*%s*D240***%d~", kind, g.cents(n)), sign * n
	case x12:
		return fmt.Sprintf("SAC*%s*D240****3*%d~", kind, percent), sign * n
	case stated:
		return fmt.Sprintf("ALC+%s++++FC'MOA+8:%s'", kind, g.amount(n)), sign * n
	}
	return fmt.Sprintf("ALC+%s++++FC'PCD+3:%d'", kind, percent), sign * n
}

func (g generator) invoice(x12 bool) string {
	var header, lines, taxes string
	rates, bases, sum, lineTax := []int{19, 7, 0}[:1+g.IntN(3)], map[int]int{}, 0, 0
	onLines := x12 && g.chance(2)
	for i := range len(rates) + g.IntN(3) {
		quantity, price, rate := 1+g.IntN(9), 100+g.IntN(9000), rates[i%len(rates)]
		net, adjusted := quantity*price, ""
		if g.chance(3) {
			text, effect := g.adjustment(net, x12)
			net, adjusted = net+effect, text
		}
		sum, bases[rate], lineTax = sum+net, bases[rate]+net, lineTax+percentOf(net, rate)
		if !x12 {
			lines += fmt.Sprintf("LIN+%d'QTY+47:%d'%sPRI+AAA:%s'TAX+7+VAT+++:::%d+S'%s", i+1, quantity,
				g.maybe("MOA+203:"+g.amount(net)+"'"), g.amount(price), rate, adjusted)
			continue
		}
		if lines += fmt.Sprintf("IT1*%d*%d*EA*%s~", i+1, quantity, g.amount(price)); onLines {
			lines += fmt.Sprintf("TXI*ST*%s*%d~", g.amount(percentOf(net, rate)), rate)
		}
		lines += adjusted
	}
	net, tax, totals := sum, 0, ""
	if g.chance(2) {
		text, effect := g.adjustment(bases[19], x12)
		if len(rates) > 1 && x12 && strings.Contains(text, "****3") {
			text, effect = "SAC*C*D240***500~", 500
		}
		if header, net, bases[19] = text, net+effect, bases[19]+effect; !x12 {
			header += "TAX+7+VAT+++:::19+S'"
			totals = g.maybe(fmt.Sprintf("MOA+%d:%s'", map[bool]int{true: 259, false: 260}[effect > 0], g.amount(max(effect, -effect))))
		}
	}
	for _, rate := range rates {
		n := percentOf(bases[rate], rate)
		if tax += n; x12 {
			taxes += fmt.Sprintf("TXI*ST*%s*%d*****%s~", g.amount(n), rate, g.maybe(g.amount(bases[rate])))
		} else {
			taxes += fmt.Sprintf("TAX+7+VAT+++:::%d+S'", rate) + g.maybe("MOA+125:"+g.amount(bases[rate])+"'") + g.maybe("MOA+124:"+g.amount(n)+"'")
		}
	}
	if onLines {
		tax, taxes = lineTax, ""
	}
	if x12 {
		return x810(lines + fmt.Sprintf("TDS*%d~", g.cents(net+tax)) + taxes + header)
	}
	prepaid := 0
	if g.chance(3) {
		prepaid = g.IntN(net)
		totals += "MOA+113:" + g.amount(prepaid) + "'"
	}
	for _, x := range [...][2]int{{79, sum}, {389, net}, {176, tax}, {388, net + tax}, {9, net + tax - prepaid}} {
		totals += g.maybe(fmt.Sprintf("MOA+%d:%s'", x[0], g.amount(x[1])))
	}
	return invoic(header, lines, totals+g.maybe(taxes))
}

// The export of a correct invoice satisfies BR-CO-10 to BR-CO-17. For any invoice, the remarks name exactly the rules
// that an independent validation of the file reports.
func TestArithmeticRulesHoldOrAreRemarked(t *testing.T) {
	t.Parallel()
	random, contradictory := rand.New(rand.NewPCG(37, 3)), map[string]bool{}
	for round := range 2000 {
		g := generator{random, round%4 >= 2}
		text := g.invoice(round%2 == 0)
		file, remarks := written(t, of(t, text))
		violated, remarked := violatedTerms(t, file), distinct(inconsistentTerms(remarks))
		if !slices.Equal(violated, remarked) || !g.faulty && violated != nil {
			t.Fatalf("round %d: %v are violated, and the remarks are %v\n%s", round, violated, remarks, text)
		}
		for _, term := range violated {
			contradictory[term] = true
		}
	}
	if len(contradictory) != len(termOfRule) {
		t.Errorf("the inputs violated only %v", contradictory)
	}
}
