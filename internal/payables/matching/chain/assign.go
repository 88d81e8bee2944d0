package chain

import (
	"cmp"
	"slices"

	"github.com/google/uuid"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/ledger"
)

// This file assigns the parts of a document to the lines of the ERP's orders. It finds lines and converts units as the
// comparison does.

// Posting is a part of a document, as it is handed over to the ERP. Quantity and Amount are negative for a credit.
type Posting struct {
	Part  ledger.Part
	Index int

	No, Order, OrderLine string
	ledger.Item
	Quantity decimal.Decimal
	Unit     string
	Amount   decimal.Decimal // without tax, except for a prepayment
	Freight  bool            // a charge has the code for freight
}

func (p Posting) isFreight() bool { return p.Freight || freight.MatchString(p.Description) }

// OrderAccount is the state of an ERP's order, without the document that is being assigned. Its maps have quantities in the
// units of the order lines, by their IDs.
type OrderAccount struct {
	Purchase                             // its Invoices are those that Billed includes
	Billed    map[string]decimal.Decimal // less credits
	Announced map[string]decimal.Decimal // by despatch advices whose goods have not arrived
	Booked    map[uuid.UUID]bool         // the received invoices that Billed includes
	Attached  map[string]bool            // the numbers of the receipts that belong to other despatch advices

	Related  []*Document // the documents that are linked to the order, if any
	Rejected map[uuid.UUID]bool
}

// Unassigned is a posting that the ERP may bill or expect a second time, because it has no order line or not enough of one.
type Unassigned struct {
	Posting
	Order string // the number of the order that it concerns
	Cause Cause
}

// Cause says why a posting is unassigned.
type Cause int

// The causes.
const (
	NoLine      Cause = iota // no order line fits
	NoUnit                   // its quantity does not convert to the unit of the order line
	NotOpen                  // it exceeds the open quantity
	NotReturned              // it credits goods that the buyer has kept
)

// Assign returns the assignments for the postings of d, an invoice or despatch advice, in the order of the postings. The
// lines of d, if it has any, only add what the postings lack, such as pack sizes.
//
// No order line gets more than is open. A posting that cannot bill anything on the orders, such as a price adjustment, is
// neither assigned nor Unassigned.
func Assign(d *Document, postings []Posting, accounts []*OrderAccount) ([]ledger.Assignment, []Unassigned) {
	a := &assigner{postings: postings, results: make([]assigned, len(postings))}
	a.document = documentOf(d, postings, accounts)
	numbers := make([]string, len(accounts))
	for i, account := range accounts {
		numbers[i] = account.Order.Number
	}
	var comparer Comparer
	for i, account := range accounts {
		x := a.open(&comparer, account, slices.Delete(slices.Clone(numbers), i, i+1))
		switch {
		case x == nil:
		case d.Class == msgtype.Despatch:
			x.announce()
		case d.countsGoods():
			x.bill()
		}
	}
	if d.Class == msgtype.Invoice && d.countsGoods() {
		a.assignAmounts()
	}
	return a.collect()
}

type assigner struct {
	document *Document // its line at position n is posting n-1
	postings []Posting
	results  []assigned // by posting
	orders   []*orderAssigner
}

// assigned is the result for one posting. Its zero value means that no order line has been found.
type assigned struct {
	list   []ledger.Assignment
	placed bool // it has an order line, or needs none
	short  bool // cause applies to some of it
	cause  Cause
	order  string
}

// documentOf returns d with the postings as its lines. The number of a return is replaced by that of its order.
func documentOf(d *Document, postings []Posting, accounts []*OrderAccount) *Document {
	var originals docnumber.Index[string]
	for _, account := range accounts {
		for _, r := range account.Returns {
			originals.Add(r.Number, account.Order.Number)
		}
	}
	original := func(number string) string { return cmp.Or(append(originals.Find(number), number)...) }
	stored := map[string]*Line{}
	for i := range d.Lines {
		l := &d.Lines[i]
		if _, ambiguous := stored[l.label()]; ambiguous {
			stored[l.label()] = nil
		} else {
			stored[l.label()] = l
		}
	}
	posted := *d
	posted.Lines, posted.Orders = nil, nil
	posted.Balance = one.Neg() // so that exactly the negative lines are credits
	for _, number := range d.Orders {
		posted.Orders = append(posted.Orders, original(number))
	}
	for i, p := range postings {
		if p.Part != ledger.Line {
			continue
		}
		l := Line{Position: i + 1, No: p.No, Order: p.Order, OrderLine: p.OrderLine, Item: Item(p.Item),
			Negative: cmp.Or(p.Amount.Sign(), p.Quantity.Sign()) < 0, Quantities: []Quantity{{p.Quantity.Abs(), p.Unit}}}
		l.Description = truncate(l.Description, maxDescription)
		if s := stored[p.No]; s != nil {
			l.Order, l.Numbers, l.Cites = cmp.Or(l.Order, s.Order), s.Numbers, s.Cites
			saysMore := len(s.Quantities) > 1 || len(s.Quantities) == 1 && s.unit() == ""
			if saysMore && s.Quantities[0].Value.Equal(p.Quantity.Abs()) {
				l.Quantities = s.Quantities
			}
		}
		if d.Class == msgtype.Invoice {
			l.Total = amount(p.Amount.Abs())
			if !p.Quantity.IsZero() {
				l.Net = &Price{p.Amount.Abs().DivRound(p.Quantity.Abs(), 9), Quantity{one, l.unit()}}
			}
		}
		l.Order = original(l.Order)
		posted.Lines = append(posted.Lines, l)
	}
	return &posted
}

// orderAssigner assigns the lines that belong to one order.
type orderAssigner struct {
	*assigner
	*OrderAccount
	order    *order
	subject  *member
	invoices []*member // including the subject, if it is one

	slots  []*slot
	byLine map[*orderLine]*slot
}

// open prepares an order as the comparison does. It returns nil if the order is cancelled, or the document is not for it.
func (a *assigner) open(c *Comparer, account *OrderAccount, others []string) *orderAssigner {
	if account.Order.Cancelled {
		return nil
	}
	head := whole(account.summariseTerms())
	subject := &member{Document: a.document, index: c.index(a.document), state: Live}
	all := []*member{subject}
	for _, d := range account.Related {
		if d.Books == nil && d.ID != subject.ID && !account.Rejected[d.ID] {
			all = append(all, &member{Document: d, index: c.index(d), state: d.State})
		}
	}
	slices.SortFunc(all, func(a, b *member) int { return Sequence(a.Document, b.Document) })
	applySentRevisions(all)
	members := selectMembers(account.Order.Number, others, all)
	if !slices.Contains(members, subject) {
		return nil
	}
	x := &orderAssigner{assigner: a, OrderAccount: account, subject: subject, invoices: live(members, msgtype.Invoice)}
	x.order = prepare(append([]*member{head}, members...), Options{})
	x.order.poolLines()
	x.order.appraise()
	x.addSlots()
	a.orders = append(a.orders, x)
	return x
}

// record notes the result for a line whose quantity, in base units, has been spread over slots.
func (x *orderAssigner) record(l *Line, quantity decimal.Decimal, portions []portion, cause Cause) *assigned {
	r := &x.results[l.Position-1]
	rest := quantity
	for _, p := range portions {
		rest = rest.Sub(p.stated)
		signed := p.quantity
		if l.Negative {
			signed = signed.Neg()
		}
		r.list = append(r.list, p.slot.assignment(x.postings[l.Position-1], signed, p.stated.DivRound(quantity, 16)))
	}
	r.placed, r.short, r.cause, r.order = true, rest.Round(6).IsPositive() || cause == NoUnit, cause, x.number()
	return r
}

func (x *orderAssigner) number() string { return x.Order.Number }

func (a *assigner) collect() (list []ledger.Assignment, unassigned []Unassigned) {
	overlapped := a.overlappedOrders()
	for i, r := range a.results {
		list = append(list, r.list...)
		p := a.postings[i]
		switch order := overlapped(p); {
		case r.short:
			unassigned = append(unassigned, Unassigned{p, r.order, r.cause})
		case r.placed:
		case a.document.Class == msgtype.Despatch:
			if p.Quantity.IsPositive() {
				unassigned = append(unassigned, Unassigned{p, p.Order, NoLine})
			}
		case order != "" && a.document.countsGoods():
			unassigned = append(unassigned, Unassigned{p, order, NoLine})
		}
	}
	return list, unassigned
}

// overlappedOrders returns a function that names an order with something left that a posting without an order line may be
// for, or "".
func (a *assigner) overlappedOrders() func(Posting) string {
	var goods, charges, deductions, refunds string
	byDue := map[string]string{} // by the received and unbilled quantity of a line
	for _, x := range a.orders {
		for _, s := range x.slots {
			switch value := s.value(s.open()); {
			case value.IsNegative() && s.deducts():
				deductions = x.number()
			case value.IsPositive() && !s.deducts():
				goods = x.number()
				if s.mayBeCharge() && !s.used {
					charges = x.number()
				}
				if due := s.unbilled(); due.IsPositive() {
					byDue[due.String()] = x.number()
				}
			}
			if s.value(s.refundable()).IsNegative() {
				refunds = x.number()
			}
		}
	}
	return func(p Posting) string {
		switch {
		case p.Amount.IsNegative() && p.Part == ledger.Line:
			return cmp.Or(deductions, refunds)
		case p.Amount.IsNegative():
			return deductions
		case p.Amount.IsZero(): // only its quantity tells free goods from a note
			return byDue[unitOf(p.Unit).toBase(p.Quantity).String()]
		case p.Part == ledger.Line && !p.isFreight():
			return goods
		}
		return charges
	}
}
