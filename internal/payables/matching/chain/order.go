package chain

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/model"
)

// order is an order with its changes and responses applied.
type order struct {
	Options
	head     *Document
	number   string
	date     string
	currency string
	lines    []*orderLine
	byNo     map[string][]*orderLine
	byItem   map[ItemNumber][]*orderLine
	kinds    map[string]int // the number of lines that have each type of item number
	pools    []*pool

	mixed        map[ItemNumber]bool      // the keys of byItem whose lines are for different items
	byUnits      map[listID][]*orderLine  // see withDistinctUnits
	prices       map[pricesID]*itemPrices // see pricesOf
	priceChanges []string                 // likewise; their dates

	replaced  bool // it has earlier versions
	cancelled bool
	unapplied string // why a change could not be applied

	advices      map[string]*advice // by year and number
	byDelivery   docnumber.Index[*advice]
	byLading     docnumber.Index[*advice]
	versions     adviceVersions
	firstAdvice  string                       // the earliest issue date
	oversized    string                       // the number of an advice whose packages are not known
	unidentified bool                         // a despatched line could be for any item
	rates        map[poolUnit]decimal.Decimal // see impliedQuantity

	stated  model.Number // the total, unless a change has outdated it
	charges decimal.Decimal
	value   decimal.Decimal // of the pools that have one, with the charges; see appraise
	valued  bool            // value covers the whole order
	byTotal bool            // value is the stated total
	freed   decimal.Decimal // the value of credits beyond the invoices that they cite

	allowances, rate decimal.Decimal // see Document
	discount         decimal.Decimal // the share of its lines' value that they deduct

	books         *Books
	entries       []string        // the names of the invoices that only the ERP has
	bookedByValue decimal.Decimal // the part of them that has no quantity
	downPayments  decimal.Decimal // the part that a later invoice has to deduct
}

// orderLine is a line of the order. Quantities are in base units.
type orderLine struct {
	*Line
	currency           string
	key                ItemNumber   // see itemKey
	known              []ItemNumber // of the ordered item, and of substitutes that a response names
	descriptions       []ItemNumber // likewise
	ordered, confirmed decimal.Decimal
	deleted            bool
	added              bool // by a response
	pool               *pool
	revision           *revision // nil unless a replacement or an amendment stated the line
	past               []pastPrice

	answer         *Line // the last response line that states a price
	answerCurrency string
}

// pool adds up the order lines for one item, because later documents often do not say which of them they deliver.
type pool struct {
	lines []*orderLine
	unit  unit
	open  bool // a line states no quantity

	ordered, confirmed, despatched, invoiced decimal.Decimal
	despatchUnknown                          bool   // a despatched quantity could not be converted
	repeated                                 string // the number of a despatch advice of which only the last version counts
	history                                  history
	deliveries                               account

	// Parts of invoiced.
	booked    decimal.Decimal // only in the ERP
	credited  decimal.Decimal // deducted for credits that cite no invoice
	rejected  decimal.Decimal
	delivered delivered

	valued           bool
	netValue         decimal.Decimal // unitValue after the order's discount
	charges          decimal.Decimal // on its lines, less those that have been invoiced
	value, unitValue decimal.Decimal // of the whole and of one base unit; zero if unknown
	estimated        bool            // a quantity follows from an amount
	rounding         decimal.Decimal // the quantity that the rounding of such amounts can account for

	tiers  *tiers      // see priceTiers
	prices []PricePair // see notePrices
}

func newOrder(m *member, options Options) *order {
	o := &order{
		Options: options, number: m.Number, date: m.IssueDate, currency: m.Currency, stated: m.value(), charges: m.Charges.Decimal(),
		allowances: m.Allowances, rate: m.Rate, books: m.Books, head: m.Document,
		byNo: map[string][]*orderLine{}, byItem: map[ItemNumber][]*orderLine{}, kinds: map[string]int{}, advices: map[string]*advice{},
		mixed: map[ItemNumber]bool{},
	}
	for _, l := range m.lines {
		o.add(m, l)
	}
	return o
}

func (o *order) add(m *member, l *Line) *orderLine {
	line := &orderLine{Line: l, currency: cmp.Or(l.Currency, m.Currency), key: l.itemKey()}
	if l.Status != model.StatusRejected {
		line.ordered, _ = l.quantityFor(l)
	}
	line.confirmed, o.lines = line.ordered, append(o.lines, line)
	if no := trimZeros(l.No); no != "" {
		o.byNo[no] = append(o.byNo[no], line)
	}
	o.index(line, l)
	return line
}

// learnPackSizes gives the order lines the pack sizes that only other documents state.
func (o *order) learnPackSizes(members []*member) {
	seen := map[lesson]bool{}
	for _, m := range members {
		for _, l := range m.lines {
			if len(l.Quantities) < 2 || m.state != Live {
				continue
			}
			found, _ := o.find(l, l.OrderLine)
			if len(found) > 1 && isRepeated(seen, lesson{idOf(found), l.unitsKey()}) {
				continue
			}
			for _, line := range found {
				learned := *line.Line
				learned.Quantities = withPackSizes(line.Line, l)
				line.Line = &learned
			}
		}
	}
}

// lesson is something that several order lines have learned from another document's line. Repeating it adds nothing.
type lesson struct {
	lines   listID
	content string
}

// isRepeated adds l to seen, and reports whether it was there.
func isRepeated(seen map[lesson]bool, l lesson) bool {
	known := seen[l]
	seen[l] = true
	return known
}

// poolLines joins the lines that have the same item and a convertible unit.
func (o *order) poolLines() {
	type key struct {
		item      ItemNumber
		dimension string
	}
	o.byUnits = nil // the lines may have learned pack sizes
	pools := map[key]*pool{}
	for _, line := range o.lines {
		u := unitOf(line.unit())
		k := key{line.key, u.dimension}
		p := pools[k]
		if p == nil || k.item == (ItemNumber{}) {
			p = &pool{unit: u}
			pools[k], o.pools = p, append(o.pools, p)
		}
		line.pool, p.lines, p.open = p, append(p.lines, line), p.open || len(line.Quantities) == 0 && !line.deleted
		p.ordered, p.confirmed = p.ordered.Add(line.ordered), p.confirmed.Add(line.confirmed)
	}
}

// noteUnit explains why l's quantity cannot be compared with the order line's.
func (m *member) noteUnit(l *Line, line *orderLine) {
	f := Finding{Code: QuantityNotCompared, OrderLine: line.label()}
	if len(l.Quantities) == 0 {
		m.add(l, f, "the line states no quantity")
		return
	}
	m.add(l, f, "the unit %s cannot be converted to the order's unit, %s", l.unit(), cmp.Or(line.unit(), "pieces"))
}

// Total gives the quantities of one ordered item, in the order's unit.
type Total struct {
	OrderLines []string `json:"order_lines"`
	Item
	Unit       string       `json:"unit,omitempty"`
	Ordered    model.Number `json:"ordered,omitzero"`
	Confirmed  model.Number `json:"confirmed,omitzero"`  // only if a response changed the quantity
	Despatched model.Number `json:"despatched,omitzero"` // absent without a despatch advice, or if it is unknown
	Received   model.Number `json:"received,omitzero"`   // absent unless the ERP records goods receipts for the item
	Invoiced   model.Number `json:"invoiced,omitzero"`   // less credits
	Prices     []PricePair  `json:"prices,omitempty"`
}

// PricePair is an ordered price and a price that was invoiced for it, both for the same quantity.
type PricePair struct {
	Ordered  model.Number `json:"ordered"`
	Invoiced model.Number `json:"invoiced,omitzero"` // absent until an invoice's price has been compared
	Per      model.Number `json:"per"`
	Unit     string       `json:"unit,omitempty"`
	Currency string       `json:"currency,omitempty"`
	Differs  bool         `json:"differs,omitempty"` // it is higher by more than the tolerance
}

// maxPricePairs limits the prices that are listed for one item.
const maxPricePairs = 5

// notePrices records the result of a comparison, unless an equal one is known. A difference displaces an agreement.
func (p *pool) notePrices(c priceComparison, currency string) {
	pair := PricePair{money(c.expected), money(c.actual), rounded(c.per.Value), c.per.Unit, currency, c.higher()}
	if slices.ContainsFunc(p.prices, func(known PricePair) bool { return fmt.Sprint(known) == fmt.Sprint(pair) }) {
		return
	}
	if len(p.prices) < maxPricePairs {
		p.prices = append(p.prices, pair)
	} else if i := slices.IndexFunc(p.prices, func(known PricePair) bool { return !known.Differs }); i >= 0 && pair.Differs {
		p.prices[i] = pair
	}
}

// listedPrices returns the compared prices or, if there are none, the current price of the first order line.
func (p *pool) listedPrices() []PricePair {
	line, currency := p.lines[0].priceOn("")
	price := cmp.Or(line.Net, line.effective(), line.Gross)
	if p.prices != nil || price == nil {
		return p.prices
	}
	return []PricePair{{Ordered: money(price.Amount), Per: rounded(price.Per.Value), Unit: cmp.Or(price.Per.Unit, line.unit()), Currency: currency}}
}

func (o *order) totals() []Total {
	list := make([]Total, len(o.pools))
	var received map[*pool]decimal.Decimal
	if o.books != nil {
		received, _ = o.receivedGoods()
	}
	for i, p := range o.pools {
		t := Total{Item: p.lines[0].Item, Unit: p.lines[0].unit(), Invoiced: p.unit.number(p.invoiced.Sub(p.rejected)), Prices: p.listedPrices()}
		for _, line := range p.lines {
			t.OrderLines = append(t.OrderLines, line.label())
		}
		if !p.open {
			t.Ordered = p.unit.number(p.ordered)
		}
		if !p.confirmed.Equal(p.ordered) {
			t.Confirmed = p.unit.number(p.confirmed)
		}
		if len(o.advices) > 0 && !p.despatchUnknown {
			t.Despatched = p.unit.number(p.despatched)
		}
		if quantity, recorded := received[p]; recorded {
			t.Received = p.unit.number(quantity)
		}
		list[i] = t
	}
	return list
}
