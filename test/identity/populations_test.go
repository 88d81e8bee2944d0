//go:build integration

package identity_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/testkit/advice"
)

var populationSize = flag.Int("population", 12, "the `number` of documents of each type in a population")

// population counts distinct documents, and fails the test unless 99% of them are posted.
type population struct {
	*rig
	total, posted int
	example       string
}

func newPopulation(t *testing.T) *population {
	p := &population{rig: newRig(t)}
	t.Cleanup(func() {
		t.Logf("%d of %d distinct documents were posted", p.posted, p.total)
		if 100*p.posted < 99*p.total {
			t.Errorf("too many need a person, such as %s", p.example)
		}
	})
	return p
}

func (p *population) add(text string) {
	p.total++
	if got := p.send(text); got.outcome == posted {
		p.posted++
	} else {
		p.example = text + "\n" + string(got.Rendered.Body)
	}
}

// Every supplier numbers its documents from 1, on the same day, after one earlier document. Half of them sell an item of one
// small catalogue.
func TestManySuppliersBehindOnePartnerArePosted(t *testing.T) {
	t.Parallel()
	p, random := newPopulation(t), rand.New(rand.NewPCG(100, 3))
	p.eachDocument(func(s sample) {
		if s.typ.Class == "" {
			return
		}
		of := func(supplier int) sample {
			return s.edit(func(_, _ int, v *value) {
				if strings.HasPrefix(v.meaning, issuer) && len(v.text) > 4 {
					v.text = fmt.Sprintf("%03d%s", 100+supplier, v.text[3:])
				}
			})
		}
		for supplier := range (*populationSize + 2) / 3 {
			p.introduce(of(supplier), "")
		}
		numbers := p.next()
		for i := range *populationSize {
			supplier, quantity := i/3, 1+random.IntN(500)
			item := "#"
			if supplier%2 == 0 {
				item = fmt.Sprint(random.IntN(50))
			}
			own := of(supplier).replace(number, "#", fmt.Sprint(numbers, "-", i%3)).
				replace(goods, "#", item, "12", fmt.Sprint(quantity), "36", fmt.Sprint(3*quantity), "9520000001018", "", "061414100231", "")
			serial := p.next()
			p.add(own.text(header{reference: serial}, serial, original))
		}
	})
}

// One supplier delivers and bills the same goods for the same order every week.
func TestStandingOrdersArePosted(t *testing.T) {
	t.Parallel()
	for _, setting := range settings {
		t.Run(setting, func(t *testing.T) {
			t.Parallel()
			p := newPopulation(t)
			p.set(setting)
			p.eachDocument(func(s sample) {
				standing := fmt.Sprint(p.next())
				s = s.replace(order, "#", standing).replace(goods, "#", standing)
				for week := range *populationSize / len(settings) {
					day := time.Date(2026, 11, 27-7*week, 0, 0, 0, 0, time.UTC)
					serial := p.next()
					this := s.issued(day.Format(time.DateOnly)).
						replace(shipped, "2026-11-26", day.Format(time.DateOnly), "20261126", day.Format("20060102"))
					p.add(this.text(header{reference: serial}, serial, original))
				}
			})
		})
	}
}

// consignment is an advice with one package entry, which has a carrier's number. A value that is 0 is not sent.
type consignment struct {
	function                              string
	carrier                               string // the qualifier of its number
	shared                                int
	number, order, store, label, quantity int
	crossDocked                           bool // the place of delivery is a distribution centre
	day, shipped                          int  // days from 2 November, and until then
}

var carriers = map[string][]string{"DESADV": {"CN", "AAS", "AWB"}, "856": {"REF*CN", "REF*2I", "MAN*CP"}}

func (c consignment) text(typ string, reference int) string {
	var rows []string
	add := func(format string, value int) {
		if value != 0 {
			rows = append(rows, strings.Split(fmt.Sprintf(format, value), " ")...)
		}
	}
	issued := time.Date(2026, 11, 2+c.day, 0, 0, 0, 0, time.UTC).Format("20060102")
	shipped := time.Date(2026, 11, 2-c.shipped, 0, 0, 0, 0, time.UTC).Format("20060102")
	if typ == "DESADV" {
		add("BGM+351+N%d+"+c.function+" DTM+137:"+issued+":102 DTM+11:"+shipped+":102", c.number)
		add("RFF+ON:PO%d", c.order)
		add("NAD+SU+M%d::92", 1)
		if c.crossDocked {
			add("NAD+DP+DC1::92 NAD+UC+%d::92", c.store)
		} else {
			add("NAD+DP+%d::92", c.store)
		}
		add("CPS+1 PAC+5++CT PCI+17 RFF+"+c.carrier+":TRUCK%d", c.shared)
		add("GIN+ML+77%d", c.label)
		add("LIN+1++A1:SA QTY+12:%d", c.quantity)
		return header{reference: reference, day: c.day}.edifact(typ, rows)
	}
	add("BSN*0"+strings.Replace(c.function, "9", "0", 1)+"*N%d*"+issued+"*0900 HL*1**S DTM*011*"+shipped+" N1*VN*Mill*92*M1", c.number)
	if c.crossDocked {
		add("N1*ST*Centre*92*DC%d", 1)
	} else {
		add("N1*ST*Store*92*%d", c.store)
	}
	add("HL*2*1*O PRF*PO%d", c.order)
	if c.crossDocked {
		add("N1*BY*Store*92*%d", c.store)
	}
	add("HL*3*2*P "+c.carrier+"*TRUCK%d", c.shared)
	if c.label != 0 {
		rows = append(rows, "MAN*GM*"+advice.SSCC(c.label))
	}
	add("HL*4*3*I LIN**VN*A1 SN1**%d*EA", c.quantity)
	return header{reference: reference, day: c.day}.x12(typ, rows)
}

// eachConsignment calls f with an advice for each type and each qualifier of a carrier's number.
func (r *rig) eachConsignment(f func(typ string, c consignment)) {
	for _, typ := range msgtype.ClassOf(msgtype.Despatch).Types() {
		for _, carrier := range carriers[typ] {
			f(typ, consignment{function: "9", carrier: carrier, shared: r.next(), number: r.next(), order: r.next(), store: 1, quantity: 4})
		}
	}
}

// The advices have equal goods, and only one value besides their numbers tells them apart.
func TestManyStoresOnOneConsignmentArePosted(t *testing.T) {
	t.Parallel()
	p := newPopulation(t)
	for _, distinguish := range []func(c *consignment){
		func(c *consignment) { c.store++ },
		func(c *consignment) { c.store++; c.crossDocked = true },
		func(c *consignment) { c.order = p.next() },
		func(c *consignment) { c.order = p.next(); c.day++ },
		func(c *consignment) { c.label = p.next() },
		func(c *consignment) { c.shipped += 7 },
	} {
		p.eachConsignment(func(typ string, c consignment) {
			for range *populationSize {
				c.number = p.next()
				distinguish(&c)
				p.add(c.text(typ, p.next()))
			}
			c.number = p.next()
			p.expect(held, c.text(typ, p.next())) // a renumbered resend of the last
		})
	}
}

func TestCarriersNumberEndsNoOtherAdvice(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	// Each replacement has the order and the item of the first advice, which could therefore be its original.
	for _, c := range []struct{ store, quantity int }{{9, 30}, {9, 4}, {1, 30}, {1, 4}} {
		r.eachConsignment(func(typ string, first consignment) {
			n1 := r.expect(posted, first.text(typ, r.next()))
			second := first
			second.function = "5"
			second.number = r.next()
			second.store, second.quantity = c.store, c.quantity
			r.expect(held, second.text(typ, r.next()))
			if n := r.live(n1); n != 1 {
				t.Errorf("%s, %+v: %d advices are live, want 1", typ, second, n)
			}
		})
	}
}
