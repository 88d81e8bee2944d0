package chain

import (
	"cmp"
	"slices"

	"github.com/shopspring/decimal"
)

// This file indexes the debit lines of an order, so that a line of a credit or debit note reads only those that it changes.

// citation holds the invoices that a line of a credit or debit note cites. The lines that rely on the header share one.
type citation struct {
	invoices    []*member
	withOwn     []*member // followed by the citing document
	set         map[*member]bool
	onlyUnknown bool // it cites invoices, but none is on record for the order
	rejected    bool // one of withOwn has been rejected
}

func (o *order) citationOf(b *billed, index *invoiceIndex) *citation {
	if slices.ContainsFunc(b.Cites, Reference.isInvoice) {
		return o.newCitation(b.invoice, index.cited(b.Cites), true)
	}
	if b.invoice.citation == nil {
		b.invoice.citation = o.newCitation(b.invoice, index.citedInHeader(b.invoice), len(b.invoice.lineIndex().invoices) > 0)
	}
	return b.invoice.citation
}

func (o *order) newCitation(own *member, invoices []*member, citesInvoice bool) *citation {
	c := &citation{invoices: invoices, set: map[*member]bool{}}
	c.withOwn = append(slices.Clip(c.invoices), own)
	c.onlyUnknown = len(c.invoices) == 0 && citesInvoice
	for _, m := range c.withOwn {
		c.set[m] = true
		c.rejected = c.rejected || o.Rejected[m.ID]
	}
	return c
}

// poolDebits holds the debit lines for one pool.
type poolDebits struct {
	invoices  []*invoiceDebits // in the order in which they were added
	byInvoice map[*member]*invoiceDebits
	quantity  decimal.Decimal // before credits
	prices    debitPrices
	cited     map[*citation]*citedDebits
}

// invoiceDebits holds one invoice's part of a poolDebits.
type invoiceDebits struct {
	invoice    *member
	position   int
	lines      []*billed
	usedUp     int                     // the number of leading lines that have no quantity left
	quantity   decimal.Decimal         // before credits
	byQuantity map[string]*debitPrices // see withQuantity
}

// citedDebits holds the part of a poolDebits that a citation refers to, including the citing document's own lines.
type citedDebits struct {
	invoices []*invoiceDebits
	usedUp   int             // the number of leading invoices that have no quantity left
	others   decimal.Decimal // the quantity before credits, without that of the citing document
}

// debitsByPool has an entry for each pool that has debit lines.
type debitsByPool map[*pool]*poolDebits

// add adds a line. The lines of one invoice are added together.
func (pools debitsByPool) add(b *billed) {
	p := pools[b.line.pool]
	if p == nil {
		p = &poolDebits{byInvoice: map[*member]*invoiceDebits{}}
		pools[b.line.pool] = p
	}
	d := p.byInvoice[b.invoice]
	if d == nil {
		d = &invoiceDebits{invoice: b.invoice, position: len(p.invoices)}
		p.byInvoice[b.invoice] = d
		p.invoices = append(p.invoices, d)
		p.cited = nil
	}
	d.lines = append(d.lines, b)
	d.quantity = d.quantity.Add(b.quantity)
	p.quantity = p.quantity.Add(b.quantity)
	p.prices.add(b)
}

// citedBy returns the lines in b's pool that b refers to.
func (pools debitsByPool) citedBy(b *billed) *citedDebits {
	p := pools[b.line.pool]
	if p == nil {
		return &citedDebits{}
	}
	if known := p.cited[b.citing]; known != nil {
		return known
	}
	cited := &citedDebits{}
	if len(p.invoices) <= len(b.citing.set) {
		cited.invoices = slices.DeleteFunc(slices.Clone(p.invoices), func(d *invoiceDebits) bool { return !b.citing.set[d.invoice] })
	} else {
		for m := range b.citing.set {
			if d := p.byInvoice[m]; d != nil {
				cited.invoices = append(cited.invoices, d)
			}
		}
		slices.SortFunc(cited.invoices, func(x, y *invoiceDebits) int { return cmp.Compare(x.position, y.position) })
	}
	for _, d := range cited.invoices {
		if d.invoice != b.invoice {
			cited.others = cited.others.Add(d.quantity)
		}
	}
	if p.cited == nil {
		p.cited = map[*citation]*citedDebits{}
	}
	p.cited[b.citing] = cited
	return cited
}

// invoicedBefore returns the quantity of b's item in the invoices that b cites, or else in all other invoices.
func (pools debitsByPool) invoicedBefore(b *billed) decimal.Decimal {
	p := pools[b.line.pool]
	if p == nil || len(b.citing.invoices) > 0 {
		return pools.citedBy(b).others
	}
	if own := p.byInvoice[b.invoice]; own != nil {
		return p.quantity.Sub(own.quantity)
	}
	return p.quantity
}

// hasPriceOf reports whether a line in c's pool has the price of c.
func (pools debitsByPool) hasPriceOf(c *billed, tolerance decimal.Decimal) bool {
	p := pools[c.line.pool]
	return p != nil && p.prices.agreeing(c, tolerance) != nil
}

// debitPrices finds debit lines by their price.
type debitPrices struct {
	added   []*billed // not yet indexed, because most orders never need a search
	index   priceIndex
	byPrice map[string]*priceGroup
	lines   map[*priceGroup][]*billed
}

func (x *debitPrices) add(b *billed) { x.added = append(x.added, b) }

// agreeing returns a group of lines whose price agrees with that of c, or nil.
func (x *debitPrices) agreeing(c *billed, tolerance decimal.Decimal) *priceGroup {
	if x.byPrice == nil {
		x.byPrice = map[string]*priceGroup{}
		x.lines = map[*priceGroup][]*billed{}
	}
	for _, b := range x.added {
		l := *b.Line
		l.Quantities = withPackSizes(b.Line, b.line.Line)
		key := priceKey(&l, b.currency())
		if x.byPrice[key] == nil {
			x.byPrice[key] = x.index.add(&l, b.currency())
		}
		g := x.byPrice[key]
		x.lines[g] = append(x.lines[g], b)
	}
	x.added = nil
	return x.index.first(c, tolerance, samePrice)
}

// firstOpen returns the first line that has a quantity left, or nil. Credits only lower quantities.
func (c *citedDebits) firstOpen() *billed {
	for ; c.usedUp < len(c.invoices); c.usedUp++ {
		for d := c.invoices[c.usedUp]; d.usedUp < len(d.lines); d.usedUp++ {
			if b := d.lines[d.usedUp]; b.quantity.IsPositive() {
				return b
			}
		}
	}
	return nil
}

// withQuantity returns the lines that have the given quantity, or nil. It is called after the last line has been added.
func (d *invoiceDebits) withQuantity(quantity decimal.Decimal) *debitPrices {
	if d.byQuantity == nil {
		d.byQuantity = map[string]*debitPrices{}
		for _, b := range d.lines {
			key := b.quantity.String()
			if d.byQuantity[key] == nil {
				d.byQuantity[key] = &debitPrices{}
			}
			d.byQuantity[key].add(b)
		}
	}
	return d.byQuantity[quantity.String()]
}

// debitValues caches member.debitValue while credits are deducted.
type debitValues map[*member]decimal.Decimal

func (v debitValues) of(m *member) decimal.Decimal {
	if _, known := v[m]; !known {
		v[m] = m.debitValue()
	}
	return v[m]
}

// deduct lowers the quantity of a debit line.
func (v debitValues) deduct(b *billed, quantity decimal.Decimal) {
	others := v.of(b.invoice).Sub(b.value())
	b.quantity = b.quantity.Sub(quantity)
	b.credited = b.quantity.IsZero()
	v[b.invoice] = others.Add(b.value())
}
