package chain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/docclass"
)

// billed is an invoice line with its order line.
type billed struct {
	*Line
	invoice  *member
	found    []*orderLine // the candidates, of which line is the one whose unit fits
	line     *orderLine
	quantity decimal.Decimal // in base units, less the credits that cite the invoice
	measured bool            // quantity is known
	credited bool            // in full
}

// bill compares the invoices, which are sorted by Sequence. If incomplete is true, it compares only their prices.
//
// A credit first reduces the invoices that it cites. The remainder frees quantity for all invoices, including earlier
// ones, so that a credit note settles the excess that it was issued for.
func (o *order) bill(invoices []*member, tolerance decimal.Decimal, incomplete bool) {
	var debits, credits []*billed
	byPool := map[*pool][]*billed{}
	for _, m := range invoices {
		if !m.billsGoods() {
			continue
		}
		if incomplete {
			m.note(nil, ChainIncomplete, "quantities were not compared, because documents of order %s have been purged", o.number)
		} else if o.despatches == 0 && m.Effect == docclass.Debit {
			m.note(nil, DespatchNotCompared, "order %s has no despatch advice", o.number)
		}
		for _, l := range m.lines {
			switch b := o.assign(m, l); {
			case b == nil:
			case m.credits(l):
				credits = append(credits, b)
			default:
				debits, byPool[b.line.pool] = append(debits, b), append(byPool[b.line.pool], b)
			}
		}
	}
	for _, c := range credits {
		if c.measured {
			c.credit(byPool[c.line.pool], tolerance)
		}
	}
	previous := map[*pool]*history{}
	for _, b := range debits {
		if b.credited {
			continue
		}
		if p := b.line.pool; b.measured && b.quantity.IsPositive() {
			p.invoiced = p.invoiced.Add(b.quantity)
			h := cmp.Or(previous[p], &history{})
			previous[p] = h
			h.advance(b.invoice)
			if !incomplete {
				o.checkQuantity(b, h)
			}
		}
		o.checkPrice(b, tolerance)
	}
}

// billsGoods reports whether the lines of an invoice count, and otherwise says why they do not.
func (m *member) billsGoods() bool {
	switch {
	case m.Effect == docclass.NotPayable:
		m.note(nil, NotCounted, "a document of type %s requests no payment", m.TypeCode)
	case m.Effect == docclass.Unknown:
		m.note(nil, NotCounted, "it is not known whether this document of type %s is a debit or a credit", m.TypeCode)
	case m.TypeCode == "386":
		m.note(nil, NotCounted, "a prepayment invoice bills no delivered goods")
	case m.TypeCode == "83" || m.TypeCode == "84":
		m.note(nil, NotCounted, "a financial adjustment changes no quantities")
	case len(m.lines) == 0 && len(m.findings) == 0:
		m.note(nil, LineNotCompared, "the document has no priced lines for this order")
	default:
		return true
	}
	return false
}

// assign finds the order line of an invoice line. If there is none, it adds a finding and returns nil.
func (o *order) assign(m *member, l *Line) *billed {
	found, absent := o.find(l, l.OrderLine)
	switch {
	case len(found) > 0:
	case absent && !m.credits(l):
		m.note(l, NotOrdered, "item %s is not on order %s", cmp.Or(l.GTIN, l.BuyerItem, l.SupplierItem), o.number)
		return nil
	default:
		m.note(l, LineNotCompared, "the line matches no line of order %s by line number, item number or description", o.number)
		return nil
	}
	b := &billed{Line: l, invoice: m, found: found}
	if b.line, b.quantity, b.measured = measured(l, found); !b.measured {
		m.noteUnit(l, b.line)
	}
	return b
}

// credit deducts the credit line c from the invoice lines for the same item.
func (c *billed) credit(debits []*billed, tolerance decimal.Decimal) {
	// A credit for a price difference repeats the quantity, but the goods stay with the buyer.
	currency := c.currency()
	if c.againstOrder(tolerance).verdict == differs && !slices.ContainsFunc(debits, func(b *billed) bool {
		return comparePrices(c.Line, currency, b.Line, b.currency(), tolerance).verdict == agrees
	}) {
		c.invoice.add(c.Line, Finding{Code: NotCounted, OrderLine: c.line.label()},
			"the credited price is neither the ordered nor an invoiced price, so the line is a price adjustment and frees no quantity")
		return
	}
	left := c.quantity
	for _, b := range debits {
		cited := b.invoice == c.invoice || slices.Contains(c.Cites, b.invoice.Self()) ||
			len(c.Cites) == 0 && slices.Contains(c.invoice.Cites, b.invoice.Self())
		if taken := decimal.Min(left, b.quantity); cited && taken.IsPositive() {
			left, b.quantity = left.Sub(taken), b.quantity.Sub(taken)
			b.credited = b.quantity.IsZero()
		}
	}
	c.line.pool.invoiced = c.line.pool.invoiced.Sub(left)
}

func (b *billed) currency() string { return cmp.Or(b.Currency, b.invoice.Currency) }

// history lists the invoices that have billed an item.
type history struct {
	current *member
	earlier []string // their numbers
}

func (h *history) advance(invoice *member) {
	if h.current != nil && h.current != invoice {
		h.earlier = append(h.earlier, h.current.Number)
	}
	h.current = invoice
}

// String returns a clause that names the latest of the earlier invoices, or "".
func (h *history) String() string {
	const named = 3
	switch n := len(h.earlier); {
	case n == 0:
		return ""
	case n > named:
		return fmt.Sprintf(" together with %s and %d more", strings.Join(h.earlier[n-named:], ", "), n-named)
	}
	return " together with " + strings.Join(h.earlier, ", ")
}

// checkQuantity compares the quantity invoiced up to and including b with the ordered and despatched quantities.
func (o *order) checkQuantity(b *billed, h *history) {
	p := b.line.pool
	report := func(code string, limit decimal.Decimal, conclusion string) {
		f := Finding{Code: code, OrderLine: b.line.label(), Expected: p.unit.number(limit), Actual: p.unit.number(p.invoiced)}
		b.invoice.add(b.Line, f, "%s invoiced%s, but order %s "+conclusion,
			strings.TrimSpace(f.Actual.String()+" "+p.lines[0].unit()), h, o.number, f.Expected)
	}
	switch {
	case p.open:
		b.invoice.add(b.Line, Finding{Code: QuantityNotCompared, OrderLine: b.line.label()}, "the order states no quantity")
	case p.invoiced.GreaterThan(p.confirmed) && p.confirmed.Equal(p.ordered):
		report(ExceedsOrder, p.ordered, "is for %s")
	case p.invoiced.GreaterThan(p.confirmed):
		report(ExceedsOrder, p.confirmed, "was confirmed for %s")
	case p.invoiced.GreaterThan(p.ordered):
		report(QuantityRaised, p.ordered, "was for %s until the supplier's response raised it")
	}
	switch {
	case o.despatches == 0 || p.invoiced.LessThanOrEqual(p.despatched):
	case p.despatchUnknown || o.unidentified:
		b.invoice.add(b.Line, Finding{Code: DespatchNotCompared, OrderLine: b.line.label()},
			"the despatched quantity is unknown, because a despatch advice could not be compared with the order")
	default:
		report(ExceedsDespatch, p.despatched, "has %s despatched")
	}
}
