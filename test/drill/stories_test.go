//go:build integration && long && linux

package drill_test

import "fmt"

// stories are the ways in which a purchase can go wrong. A history uses them in turn.
var stories = []struct {
	name string
	tell func(*purchase)
}{
	{"resent", func(p *purchase) { p.resend(p.bill(undecided)) }},
	{"delivery billed twice", func(p *purchase) {
		p.bill(undecided)
		p.billLater()
	}},
	{"order billed twice", func(p *purchase) {
		p.placeOrder()
		p.content.deliveryNote = ""
		p.bill(undecided)
		p.billLater()
	}},
	{"rejected after its release", func(p *purchase) {
		p.debt.Owed = 0
		p.resend(p.bill(toReject))
	}},
	{"rejected and renumbered", func(p *purchase) {
		p.debt.Owed = 0
		p.bill(toReject)
		p.billLater()
	}},
	{"cancelled", func(p *purchase) {
		first := p.bill(toCancel)
		p.content.function = cancellation
		p.correct(first)
		p.resend(first)
	}},
	{"replaced", func(p *purchase) {
		first := p.bill(undecided)
		p.content.function = replacement
		p.content.quantity--
		first.invoice.cents = p.content.total()
		p.correct(first)
		p.resend(first)
	}},
	{"changed under the same reference", func(p *purchase) {
		changed := *p.bill(undecided)
		p.content.price *= 2
		changed.id = p.next()
		changed.segments = p.content.invoic()
		p.send(p.day, afternoon, &changed)
		p.resend(&changed)
	}},
	{"stranger's account, rejected", func(p *purchase) { p.toStranger(toReject) }},
	{"stranger's account, undecided", func(p *purchase) { p.toStranger(undecided) }},
	{"confirmed account", func(p *purchase) {
		p.content.iban = p.content.account(p.next())
		p.resend(p.bill(toRelease))
	}},
	{"agreed price", func(p *purchase) { p.raisePrice(toRelease) }},
	{"agreed price, undecided", func(p *purchase) { p.raisePrice(undecided) }},
	{"freight that was not ordered", func(p *purchase) {
		p.placeOrder()
		p.send(p.day, morning, p.order...)
		p.content.freight = 3 * p.content.net()
		p.billLater()
	}},
}

func (p *purchase) ordinary() {
	if p.oneIn(5) {
		p.placeOrder()
	} else if p.day <= p.upgradeDay && p.serial%20 != 0 {
		p.content.deliveryNote = "" // an older release may block an invoice that cites nothing else
	}
	p.bill(undecided)
}

func (p *purchase) held() {
	w := p.workdays[p.day]
	w.holds = append(w.holds, p.bill(undecided))
}

// spareAccount returns the number of the account that is closed on a day.
func spareAccount(day int) int { return 1 + day }

func (p *purchase) toClosedAccount() {
	p.debt.Owed = 0
	p.content.iban = p.content.account(spareAccount(p.day))
	p.bill(undecided)
	p.content.deliveryNote = ""
	p.content.quantity++
	p.billLater()
}

func (p *purchase) toStranger(v verdict) {
	p.debt.Owed = 0
	p.content.iban = p.content.account(p.next())
	p.resend(p.bill(v))
}

// raisePrice bills more than the order says, as the buyer has agreed by telephone.
func (p *purchase) raisePrice(v verdict) {
	p.placeOrder()
	p.content.price *= 2
	p.debt.Owed = p.content.total()
	p.bill(v)
}

func (p *purchase) placeOrder() {
	p.content.order = fmt.Sprint("PO-", 700_000+p.next())
	p.order = []*file{p.newFile(p.day, p.content.supplier, p.content.orders(), nil)}
}

// bill sends the order, if there is one, and the invoice.
func (p *purchase) bill(v verdict) *file {
	i := &invoice{number: p.content.number, debt: p.debt, day: p.day, cents: p.content.total(), verdict: v,
		owed: p.debt.Owed > 0 && v != toCancel}
	p.byNumber[i.number] = i
	f := p.newFile(p.day, p.content.supplier, p.content.invoic(), i)
	p.send(p.day, p.shift, append(p.order, f)...)
	return f
}

// correct sends the current content in the afternoon.
func (p *purchase) correct(first *file) {
	p.send(p.day, afternoon, p.newFile(p.day, first.from, p.content.invoic(), first.invoice))
}

func (p *purchase) anyRoute() *supplier {
	if p.oneIn(4) {
		return portal
	}
	return p.content.supplier
}

// billLater sends the current content under a new number and date. That invoice is not owed.
func (p *purchase) billLater() {
	day := p.laterDay(p.day)
	c := p.content
	c.number = fmt.Sprint("RE-", p.next())
	c.date = p.workdays[day].date
	i := &invoice{number: c.number, debt: p.debt, day: day, cents: c.total()}
	p.byNumber[i.number] = i
	p.send(day, afternoon, p.newFile(day, p.anyRoute(), c.invoic(), i))
}

// resend sends an invoice again on a later day, as the same file or in a new interchange.
func (p *purchase) resend(first *file) {
	if p.day == p.days-1 {
		return
	}
	day := p.laterDay(p.day + 1)
	f := p.newFile(day, p.anyRoute(), first.segments, first.invoice)
	if f.from == first.from && p.oneIn(4) {
		f.reference, f.date = first.reference, first.date
	}
	p.send(day, morning, f)
}
