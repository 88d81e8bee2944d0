package chain

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/google/uuid"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/doc/model"
)

// packUnit is the code by which a supplier can count a unit that the ERP has defined itself.
const packUnit = "PK"

// measureOf returns the code in which an order line is compared, and how many of those make one of its units.
func measureOf(l *ledger.OrderLine) (unit string, factor decimal.Decimal) {
	if l.Factor.Sign() > 0 {
		return l.BaseUnit, l.Factor.Decimal()
	}
	return l.Unit, one
}

// Summarise returns the summary of the order, without an ID.
func (p *Purchase) Summarise() *Document {
	d := p.summariseTerms()
	x := p.indexLines(d)
	for _, line := range x.order.lines {
		stated := &p.Order.Lines[line.Position-1]
		switch {
		case !p.ThreeWay, stated.BilledOnOrder:
		case stated.Received.Valid():
			unit, factor := measureOf(stated)
			d.Books.Received[line.Position] = unitOf(unit).toBase(stated.Received.Decimal().Mul(factor))
			d.Books.Level = booksLevel
		case stated.Service:
			d.Books.Services[line.Position] = true
		default:
			d.Books.Received[line.Position] = decimal.Zero
		}
	}
	if len(x.returns) > 0 {
		d.Books.Level = booksLevel
	}
	if p.Loaded {
		d.Books.Loaded = x.loadedReceipts()
	}
	for _, r := range p.Receipts {
		position, quantity := x.locate(r.OrderLine, r.Item, r.Quantity, r.Unit)
		if sum, needed := d.Books.Received[position]; needed && !r.Cancelled {
			d.Books.Received[position] = sum.Add(quantity)
		}
	}
	x.markUnrecorded(d.Books)
	priceCredits := p.PriceCredits()
	for _, invoice := range p.Invoices {
		if e, counts := x.entryOf(invoice, priceCredits); counts {
			d.Books.Entries = append(d.Books.Entries, e)
		}
	}
	slices.SortStableFunc(d.Books.Entries, func(a, b Entry) int { return compareNumbers(a.Number, b.Number) })
	return d
}

// summariseTerms returns the summary without receipts and invoices. Packs are counted in their base unit.
func (p *Purchase) summariseTerms() *Document {
	source := model.Document{Class: msgtype.Order, TypeCode: "220", Number: p.Order.Number, IssueDate: p.Order.Date,
		Currency: p.Order.Currency}
	for _, l := range p.Order.Lines {
		line := model.Line{No: l.Number, GTIN: l.GTIN, BuyerItem: l.BuyerItem,
			SupplierItem: l.SupplierItem, Description: l.Description, Quantity: l.Quantity, Unit: l.Unit, Price: l.Price}
		if l.Factor.Sign() > 0 && l.Quantity.Valid() {
			line.Quantity = rounded(l.Quantity.Decimal().Mul(l.Factor.Decimal()))
			line.Unit, line.PriceBasis = l.BaseUnit, l.Factor
		}
		source.Lines = append(source.Lines, line)
	}
	d := Summarise(&source)
	terms, _ := json.Marshal([]any{p.Order, p.ThreeWay}) // an order can always be encoded
	d.Books = &Books{Received: map[int]decimal.Decimal{}, Services: map[int]bool{}, Entities: p.Entities,
		Terms: fmt.Sprintf("%.8x", sha256.Sum256(terms))}
	if p.Order.Cancelled {
		d.State = Cancelled
	}
	// A negative line is a discount on the whole order.
	d.Lines = slices.DeleteFunc(d.Lines, func(l Line) bool {
		stated := &p.Order.Lines[l.Position-1]
		value := stated.Price.Decimal().Mul(stated.Quantity.Decimal())
		if value.IsNegative() {
			d.Allowances = d.Allowances.Sub(value)
		}
		return value.IsNegative() || stated.DownPayment
	})
	for i := range d.Lines {
		l := &d.Lines[i]
		if stated := &p.Order.Lines[l.Position-1]; stated.Factor.Sign() > 0 && stated.Quantity.Valid() {
			l.Quantities = append(l.Quantities, Quantity{stated.Quantity.Decimal(), packUnit})
			d.Books.Level = booksLevel
		}
	}
	return d
}

// purchaseLines finds the order lines that the ERP's records refer to.
type purchaseLines struct {
	*Purchase
	order        *order
	byID         map[string]*orderLine
	returns      map[string]*ledger.OrderLine // by ID
	downPayments map[string]bool              // likewise
}

// indexLines takes the result of summariseTerms.
func (p *Purchase) indexLines(terms *Document) *purchaseLines {
	x := &purchaseLines{Purchase: p, order: newOrder(whole(terms), Options{}), byID: map[string]*orderLine{},
		returns: map[string]*ledger.OrderLine{}, downPayments: map[string]bool{}}
	for _, line := range x.order.lines {
		if stated := &p.Order.Lines[line.Position-1]; stated.ID != "" || stated.Number != "" {
			x.byID[cmp.Or(stated.ID, stated.Number)] = line
		}
	}
	for _, l := range p.Order.Lines {
		x.downPayments[l.ID] = l.DownPayment
	}
	x.addReturns()
	return x
}

func isBooked(invoice *ledger.Invoice) bool {
	return !invoice.Expected && invoice.Status != ledger.Cancelled
}

// addReturns omits a return that the ERP has closed without a linked credit note. It was settled in another way.
func (x *purchaseLines) addReturns() {
	credited := map[string]bool{}
	for _, invoice := range x.Invoices {
		for _, l := range invoice.Lines {
			credited[l.OrderLine] = credited[l.OrderLine] || isBooked(invoice)
		}
	}
	for _, r := range x.Returns {
		for i := range r.Lines {
			if l := &r.Lines[i]; l.Quantity.Sign() < 0 && (!r.Closed || credited[l.ID]) {
				x.returns[l.ID] = l
			}
		}
	}
}

// returnedLine returns the order line whose goods the line of a return sends back, or nil, and converts a quantity of the
// latter to base units.
func (o *order) returnedLine(returned *ledger.OrderLine, quantity decimal.Decimal) (*orderLine, decimal.Decimal) {
	unit, factor := measureOf(returned)
	l := &Line{Item: Item(returned.Item), Quantities: []Quantity{{quantity.Mul(factor), unit}}}
	l.Description = truncate(l.Description, maxDescription)
	if found, _ := o.find(l, ""); len(found) > 0 {
		if line, base, ok := o.measured(l, found); ok {
			return line, base
		}
	}
	return nil, decimal.Zero
}

// locate returns the position of the order line that a record is for, or 0, and its quantity in base units. An empty unit
// is that of the order line.
func (x *purchaseLines) locate(id string, item ledger.Item, quantity model.Number, unit string) (int, decimal.Decimal) {
	o := x.order
	if returned := x.returns[id]; returned != nil {
		if line, base := o.returnedLine(returned, quantity.Decimal()); line != nil {
			return line.Position, base
		}
		return 0, decimal.Zero
	}
	l := &Line{Item: Item(item), Quantities: []Quantity{{quantity.Decimal(), unit}}}
	found := []*orderLine{x.byID[id]}
	if found[0] == nil {
		found, _ = o.find(l, id)
	}
	if found == nil && len(o.lines) == 1 && id == "" && item == (ledger.Item{}) {
		found = o.lines
	}
	if len(found) == 0 || !quantity.Valid() {
		return 0, decimal.Zero
	}
	line, base, ok := o.measured(l, found)
	if !ok {
		return 0, decimal.Zero
	}
	if stated := &x.Order.Lines[line.Position-1]; unit == "" && stated.Factor.Sign() > 0 {
		base = base.Mul(stated.Factor.Decimal()).Round(3) // a third of a pack has been rounded to six places
	}
	return line.Position, base
}

// entryOf reports whether an invoice in the ERP counts. One of the gateway's own counts with its document key, which
// countEntries skips if that is a document of the order. Without the key, only its lines for returns count, because a credit
// note that cites only a return is certainly no such document.
func (x *purchaseLines) entryOf(invoice *ledger.Invoice, priceCredits map[*ledger.InvoiceLine]bool) (e Entry, counts bool) {
	if !isBooked(invoice) {
		return e, false
	}
	own := invoice.Handover != uuid.Nil || invoice.Key != uuid.Nil
	keyless := own && invoice.Key == uuid.Nil
	e = Entry{Key: invoice.Key, Number: invoice.Number, Credit: invoice.Total.Sign() < 0, Quantities: map[int]decimal.Decimal{}}
	if len(invoice.Lines) == 0 {
		e.Gross = invoice.Total.Decimal()
	}
	for i, l := range invoice.Lines {
		switch position, quantity := x.locate(l.OrderLine, ledger.Item{}, l.Quantity, ""); {
		case !docnumber.Same(l.Order, x.Order.Number), keyless && x.returns[l.OrderLine] == nil, priceCredits[&invoice.Lines[i]]:
		case x.downPayments[l.OrderLine]:
			e.DownPayment = e.DownPayment.Add(l.Net.Decimal())
		case position == 0 && l.IncludesTax:
			e.Gross = e.Gross.Add(l.Net.Decimal())
		case position == 0:
			e.Net = e.Net.Add(l.Net.Decimal())
		default:
			e.Quantities[position] = e.Quantities[position].Add(quantity)
		}
	}
	return e, !own || len(e.Quantities) > 0
}

// withoutEnded returns b without the entries of the members that are no longer live, which the gateway withdraws. b may be nil.
func (b *Books) withoutEnded(members []*member) *Books {
	if b == nil {
		return nil
	}
	ended := map[uuid.UUID]bool{}
	for _, m := range members {
		if m.state != Live && m.Key != uuid.Nil {
			ended[m.Key] = true
		}
	}
	rest := *b
	rest.Entries = slices.DeleteFunc(slices.Clone(b.Entries), func(e Entry) bool { return ended[e.Key] })
	return &rest
}
