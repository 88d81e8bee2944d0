//go:build integration

package trade_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/edigw/edigw/gateway"
)

// story is a history that a test spells out, of one class in one format.
type story struct {
	*simulation
	t             *testing.T
	class, format string
	hub, direct   *channel
	via           *channel // the partner of the next documents and envelopes
	now           time.Time
	number        int // of the story's documents
	envelopes     int
}

// tell runs each story for every class and format to which it applies.
func tell(t *testing.T, applies func(class, format string) bool, stories map[string]func(*story)) {
	t.Parallel()
	for _, class := range []string{invoice, despatch, order} {
		for _, format := range []string{edifact, x12, ubl} {
			if !applies(class, format) {
				continue
			}
			t.Run(class+" as "+format, func(t *testing.T) {
				t.Parallel()
				hub, direct := &channel{partner: "hub", hub: true}, &channel{partner: "direct"}
				s := &story{class: class, format: format, hub: hub, direct: direct, now: firstDay.Add(8 * time.Hour)}
				s.simulation = newSimulation(t, nil, []arrival{{&transmission{channel: hub}, firstDay}, {&transmission{channel: direct}, firstDay}})
				s.arrivals = nil
				for _, name := range slices.Sorted(maps.Keys(stories)) {
					t.Run(name, func(t *testing.T) {
						s.t = t
						s.via = hub
						s.number++
						s.now = s.now.Truncate(day).Add(day + 8*time.Hour)
						s.oracle.documents = nil
						stories[name](s)
						s.end()
					})
				}
			})
		}
	}
}

// issue returns the first version of a document for 400 pieces of the supplier's own item, under its own order.
func (s *story) issue(index int, identity string) *version {
	if s.format == x12 && identity == nameAndVAT {
		identity = dunsOnly // it cannot be compared with a GLN either
	}
	from := &supplier{index: index, identity: identity, format: s.format, channel: s.via, goods: ownItems, dating: statesDate}
	d := &document{id: 100*s.number + index, supplier: from, class: s.class, number: fmt.Sprint(1000 + s.number)}
	if s.class != order {
		d.order = fmt.Sprint(4_500_000 + d.id)
	}
	goods := line{item: fmt.Sprint("A", d.id), quantity: 400, price: 7}
	d.versions = []*version{{content: content{party: from.party(0), line: goods}, document: d, n: 1, function: original,
		made: s.now, dated: s.now}}
	s.oracle.documents = append(s.oracle.documents, d)
	return d.versions[0]
}

// introduce gives the suppliers of some first versions a history: it sends an earlier document of each, under another number.
func (s *story) introduce(versions ...*version) {
	for _, v := range versions {
		earlier := s.issue(v.document.supplier.index, v.document.supplier.identity)
		d := earlier.document
		d.number = fmt.Sprint(900_000 + d.id)
		if d.order = v.document.order; d.order != "" && v.document.supplier.orders != costCentres {
			d.order = fmt.Sprint(4_400_000 + d.id)
		}
		earlier.party = v.party
		earlier.line = line{item: fmt.Sprint("B", d.id), quantity: d.id, price: 3}
		s.send(earlier)
	}
}

// revise returns the next version of a document. A cancellation restates the last quantity.
func (s *story) revise(of *version, function string, quantity int) *version {
	d := of.document
	s.now = s.now.Add(10 * time.Minute)
	v := &version{content: d.versions[len(d.versions)-1].content, document: d, n: len(d.versions) + 1, function: function,
		made: s.now, dated: s.now}
	if v.cancelled = function == cancellation; !v.cancelled {
		v.line.quantity = quantity
	}
	if d.supplier.citing != "" {
		v.renumber(fmt.Sprint(10_000*v.n + d.id))
	}
	d.versions = append(d.versions, v)
	return v
}

// wrap puts versions into the partner's next envelope.
func (s *story) wrap(versions ...*version) *transmission {
	s.now = s.now.Add(10 * time.Minute)
	s.via.counter++
	s.envelopes++
	t := &transmission{channel: s.via, format: s.format, wrapped: s.now, stamped: s.now, sequence: s.envelopes, reference: s.via.counter}
	for _, v := range versions {
		t.carry(v, false)
	}
	return t
}

func (s *story) deliver(t *transmission) {
	s.arrivals = append(s.arrivals, arrival{t, s.now})
	s.runUntil(s.now.Add(time.Second))
}

// send sends each version in an envelope of its own.
func (s *story) send(versions ...*version) {
	for _, v := range versions {
		s.deliver(s.wrap(v))
	}
}

// expect checks the consumer's record of a document, and the number of its messages that wait for a person.
func (s *story) expect(v *version, waiting int) {
	s.t.Helper()
	held := 0
	for _, d := range s.open {
		for _, p := range d.payloads {
			for _, m := range p.messages {
				if m.document == v.document {
					held++
				}
			}
		}
	}
	if !s.oracle.has(v) || held != waiting {
		s.t.Errorf("want v%d at the consumer and %d held, got %d held\n%s", v.n, waiting, held, s.log.of(v.document))
	}
}

func (s *story) expectNoWarning() {
	s.t.Helper()
	for _, d := range s.open {
		if d.PaymentWarning != "" {
			s.t.Errorf("%q has the warning %s", d.Alert.Headline, d.PaymentWarning)
		}
	}
}

// choose decides the whole drift that holds a version, if there is one, without asking whether that is right.
func (s *story) choose(choice gateway.Choice, v *version) (accepted bool) {
	for _, d := range s.open {
		for _, m := range d.payloads[0].messages {
			if m.version == v {
				defer s.judge("")
				return s.operator.decide(gateway.Decision{Alert: d.Alert.ID, Choice: choice}, []*message{m}, "the drift")
			}
		}
	}
	return false
}

// end requires that nothing was wrong without a drift, and that an informed operator can put everything right.
func (s *story) end() {
	s.t.Helper()
	s.operate()
	for _, d := range s.oracle.documents {
		if worst := s.oracle.worst[d]; worst != "" && worst != queued {
			s.t.Errorf("%s\n%s", worst, s.log.of(d))
		}
		s.expect(s.oracle.latest(d), 0)
	}
}
