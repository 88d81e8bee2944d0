package demo

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/edigw/edigw/internal/api"
)

const day = 24 * time.Hour

// step is something that happens at a time in the history.
type step struct {
	at time.Time
	do func() error
}

// plan schedules the history. Its choices are seeded, so that a history that ends at the same time has the same content.
type plan struct {
	*replay
	random     *rand.Rand
	start, end time.Time
	steps      []step
	lastOrder  int
}

// schedule returns the steps between start and end in order. The period must be at least two days long.
func schedule(r *replay, start, end time.Time) []step {
	p := &plan{replay: r, random: rand.New(rand.NewPCG(1, 2)), start: start, end: end, lastOrder: 55100}
	for date := start.Truncate(day); date.Before(end); date = date.Add(day) {
		p.routine(date)
	}
	p.decidedDrifts()
	p.openWork()
	slices.SortStableFunc(p.steps, func(a, b step) int { return a.at.Compare(b.at) })
	return p.steps
}

// add schedules do, unless the time is outside the history.
func (p *plan) add(at time.Time, do func() error) {
	if !at.Before(p.start) && at.Before(p.end) {
		p.steps = append(p.steps, step{at, do})
	}
}

func (p *plan) between(low, high time.Duration) time.Duration {
	return low + time.Duration(p.random.Int64N(int64(high-low)))
}

func weekend(t time.Time) bool { return t.Weekday() == time.Saturday || t.Weekday() == time.Sunday }

// nextWorkday returns t, or the same time on the following Monday.
func nextWorkday(t time.Time) time.Time {
	for weekend(t) {
		t = t.Add(day)
	}
	return t
}

// purchase chooses goods from a supplier's range.
func (p *plan) purchase(from *supplier) *purchase {
	p.lastOrder++
	buy := &purchase{from: from, order: fmt.Sprintf("BE-%d", p.lastOrder)}
	chosen := p.random.Perm(len(from.articles))[:2+p.random.IntN(len(from.articles)-1)]
	slices.Sort(chosen)
	for _, i := range chosen {
		price := from.articles[i].price
		worth := 15000 + p.random.Int64N(400)*p.random.Int64N(600)
		buy.lines = append(buy.lines, purchaseLine{article: i, quantity: 6 * (1 + worth/price/6), price: price})
	}
	return buy
}

// routine schedules a day's trade, and the ERP's booking and payment runs.
func (p *plan) routine(date time.Time) {
	volume := [...]float64{0.5, 1.25, 1.1, 0.95, 1, 0.8, 0.6}[date.Weekday()]
	for _, from := range p.suppliers {
		if weekend(date) && !from.weekends {
			continue
		}
		for range int(from.perDay*volume*(0.6+0.8*p.random.Float64()) + p.random.Float64()) {
			at := date.Add(p.between(6*time.Hour, 16*time.Hour))
			if from.syntax == x12Syntax {
				at = at.Add(6 * time.Hour)
			}
			if !at.Before(p.start) {
				p.trade(p.purchase(from), at)
			}
		}
	}
	if !weekend(date) {
		p.add(date.Add(11*time.Hour), p.book)
		p.add(date.Add(16*time.Hour+30*time.Minute), p.book)
	}
	if date.Weekday() == time.Thursday {
		p.add(date.Add(14*time.Hour), p.pay)
	}
}

// trade schedules the documents of a purchase, and now and then a copy of its invoice.
func (p *plan) trade(buy *purchase, at time.Time) {
	from := buy.from
	if from.ordered {
		ordered := buy
		p.add(at, func() error { return p.order(ordered, true) })
		if from.syntax == edifactSyntax {
			at = nextWorkday(at.Add(day + p.between(-time.Hour, time.Hour)))
			p.add(at, func() error { return p.despatch(ordered) })
		}
		at = nextWorkday(at.Add(day + p.between(-time.Hour, time.Hour)))
		if p.random.IntN(25) == 0 { // the price has risen since the order
			buy = buy.changed(raisePrices)
		}
	}
	p.add(at, func() error { return p.issue(buy, true) })
	later := nextWorkday(at.Add(time.Duration(1+p.random.IntN(3))*day + p.between(-time.Hour, time.Hour)))
	switch chance := p.random.IntN(100); {
	case chance < 9: // the response was lost
		for range 1 + p.random.IntN(3) {
			at = at.Add(p.between(time.Minute, 10*time.Minute))
			p.add(at, func() error { return p.retry(buy) })
		}
	case chance < 14 && from.syntax != ublSyntax: // exported again, under a new control reference
		p.add(later, func() error {
			again := buy.changed(func(c *purchase) { c.reference = from.nextReference() })
			return p.deliver(from, again.invoice(from.syntax), accepted)
		})
	case chance < 17 && from.syntax == edifactSyntax: // also sent as an e-invoice
		p.add(later, func() error { return p.deliver(from, buy.invoice(ublSyntax), accepted) })
	}
}

func raisePrices(p *purchase) {
	for i := range p.lines {
		p.lines[i].price += p.lines[i].price * 4 / 100
	}
}

func addQuantity(p *purchase) { p.lines[0].quantity += 12 }

func cutQuantity(p *purchase) { p.lines[0].quantity -= 3 }

func changeAccount(p *purchase) { p.account++ }

// drift schedules an invoice, which the ERP does not book, and a changed copy under the same reference. The returned
// variable holds the alert's ID once the copy has arrived.
func (p *plan) drift(partner string, issued, resent time.Time, change func(*purchase)) (*purchase, *string) {
	buy, alert := p.purchase(p.supplier(partner)), new(string)
	p.add(issued, func() error { return p.issue(buy, false) })
	p.add(resent, func() (err error) {
		*alert, err = p.hold(buy.changed(change))
		return err
	})
	return buy, alert
}

// decidedDrifts schedules a drift on most weekdays, which the clerk decides within hours.
func (p *plan) decidedDrifts() {
	cases := []struct {
		partner  string
		change   func(*purchase)
		decision api.NewDecision
	}{
		{despatchPartner, raisePrices, api.NewDecision{Decision: "keep_original", Reason: "wrong_content", Note: "The contract prices apply until the end of the quarter."}},
		{"kornblume", cutQuantity, api.NewDecision{Decision: "replace", Reason: "corrected", Note: "Three cartons were damaged in transit."}},
		{"juniper-flats", addQuantity, api.NewDecision{Decision: "keep_original", Reason: "sent_by_mistake", Note: "The warehouse counted the original quantity."}},
		{"marschland", addQuantity, api.NewDecision{Decision: "replace", Reason: "confirmed_with_partner", Note: "The extra pallet was delivered."}},
		{"firnlicht", raisePrices, api.NewDecision{Decision: "keep_original", Reason: "wrong_content", Note: "The price increase was not agreed."}},
		{"theehuis", changeAccount, api.NewDecision{Decision: "keep_original", Reason: "confirmed_with_partner", Note: "The supplier has not changed its bank."}},
		{"lindenroesterei", addQuantity, api.NewDecision{Decision: "keep_original", Reason: "sent_by_mistake"}},
	}
	n := 0
	for date := p.start.Truncate(day).Add(day); date.Add(day).Before(p.end); date = date.Add(day) {
		if n > 0 && (weekend(date) || p.random.IntN(4) == 0) {
			continue
		}
		c := cases[n%len(cases)]
		n++
		issued := date.Add(p.between(6*time.Hour, 9*time.Hour))
		resent := issued.Add(p.between(time.Hour, 3*time.Hour))
		decided := resent.Add(p.between(20*time.Minute, 2*time.Hour))
		buy, alert := p.drift(c.partner, issued, resent, c.change)
		p.add(decided, func() error { return p.decide(*alert, c.decision) })
		p.add(decided.Add(p.between(10*time.Minute, 2*time.Hour)), func() error {
			p.unbooked = append(p.unbooked, buy)
			if c.decision.Decision != "replace" {
				return nil
			}
			return p.approve(*alert, buy)
		})
	}
}

// openWork schedules, in the last two days, one case of each kind that still needs a person.
func (p *plan) openWork() {
	ago := func(hours float64) time.Time {
		return p.end.Add(-time.Duration(hours*float64(time.Hour)) - p.between(0, 5*time.Minute))
	}
	// A supplier exports a day's invoices again with its new bank account, and one of them also with new prices.
	for i := range 12 {
		p.drift("kornblume", ago(46-float64(i)*1.7), ago(5), changeAccount)
	}
	p.drift("kornblume", ago(29), ago(5), func(c *purchase) { changeAccount(c); raisePrices(c) })
	p.drift("juniper-flats", ago(41), ago(17), addQuantity)
	p.drift("firnlicht", ago(27), ago(2), raisePrices)

	_, alert := p.drift("marschland", ago(45), ago(23), cutQuantity)
	p.add(ago(20), func() error {
		return p.decide(*alert, api.NewDecision{Decision: "replace", Reason: "corrected", Note: "Short delivery, confirmed by the warehouse."})
	})

	// A supplier's counter has gone back, so its new invoices are held.
	for i := range 3 {
		earlier, held := p.purchase(p.supplier("harborline")), p.purchase(p.supplier("harborline"))
		p.add(ago(40-float64(i)), func() error { return p.issue(earlier, true) })
		p.add(ago(3.5-float64(i)), func() error {
			p.number(held)
			held.reference = earlier.reference
			_, err := p.hold(held)
			return err
		})
	}

	// The same invoice, with its number spelled differently.
	twin := p.purchase(p.supplier(despatchPartner))
	p.add(ago(44), func() error { return p.issue(twin, true) })
	p.add(ago(3), func() error {
		_, err := p.hold(twin.changed(func(c *purchase) {
			c.number, c.reference = "PL-00"+c.number[len("PL"):], c.from.nextReference()
		}))
		return err
	})

	// The same invoice under a new number, which does not reach the ERP.
	billed := p.purchase(p.supplier("lindenroesterei"))
	p.add(ago(43), func() error { return p.issue(billed, true) })
	p.add(ago(8), func() error {
		again := billed.changed(p.number)
		again.issued = billed.issued
		return p.deliverNew(again, true)
	})
	p.add(ago(1), p.book)

	truncated := p.purchase(p.supplier(despatchPartner))
	p.add(ago(7), func() error {
		p.number(truncated)
		text := bytes.Replace(truncated.invoice(edifactSyntax), []byte("UNS+S'\n"), nil, 1)
		return p.deliver(truncated.from, text, refused)
	})

	unanswered := p.purchase(p.supplier(x12Partner))
	p.add(ago(31), func() error { return p.order(unanswered, false) })

	unknown := p.purchase(p.supplier("blankwerk"))
	p.add(ago(9), func() error { return p.issueWithParkedEvent(unknown) })

	mailed := p.purchase(p.supplier(mailPartner))
	p.add(ago(4), func() error { return p.mailUnassigned(mailed) })

	// An invoice at higher prices than its order. The routine trade has one only by chance.
	agreed := p.purchase(unanswered.from)
	p.add(ago(30), func() error { return p.order(agreed, true) })
	overpriced := agreed.changed(raisePrices)
	p.add(ago(5), func() error { return p.issue(overpriced, true) })
}
