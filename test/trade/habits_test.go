//go:build integration

package trade_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/edigw/edigw/gateway"
)

func always(string, string) bool { return true }

// viaEachPartner repeats each story for a direct partner and for a hub.
func viaEachPartner(stories map[string]func(*story)) map[string]func(*story) {
	all := map[string]func(*story){}
	for name, run := range stories {
		all[name+", directly"] = func(s *story) {
			s.via = s.direct
			run(s)
		}
		all[name+", through a hub"] = func(s *story) {
			s.introduce(s.introduction(8), s.introduction(9))
			run(s)
		}
	}
	return all
}

// introduction returns a first version that serves only to introduce its supplier.
func (s *story) introduction(index int) *version {
	v := s.issue(index, everything)
	s.oracle.documents = s.oracle.documents[:len(s.oracle.documents)-1]
	return v
}

func TestResendIsNeverPostedBesideItsOriginal(t *testing.T) {
	// Only the second message names the other branch, so the partner has no history of it.
	renamed := func(goods line) func(*story) {
		return func(s *story) {
			first := s.issue(1, everything)
			first.document.order = ""
			if first.line = goods; s.class != invoice && goods.text != "" {
				first.line = line{gtin: "9520000001025", quantity: 10, price: goods.price}
			}
			s.send(first)
			s.now = s.now.Add(day)
			second := s.revise(first, original, first.line.quantity)
			second.party = (&supplier{index: 1, identity: everything}).party(1)
			second.party.gln = withCheckDigit(fmt.Sprint(952_700_000_000 + s.number))
			s.send(second)
			s.expect(first, 1)
		}
	}
	tell(t, always, viaEachPartner(map[string]func(*story){
		"another name and GLN, with a round total": renamed(line{text: "Services", quantity: 1, price: 1200}),
		"another name and GLN, with a GTIN":        renamed(line{gtin: "9520000001018", quantity: 1, price: 1401}),
		"another order and VAT identifier": func(s *story) {
			first := s.issue(1, everything)
			first.line = line{gtin: "9520000001018", quantity: 1, price: 1301}
			if s.class == invoice && s.format != x12 {
				first.line, first.party.gln = line{text: "Services", quantity: 1, price: 1301}, ""
			}
			second := s.revise(first, original, 1)
			second.correctedOrder, second.party.vat = "4700001", vatID(101)
			if s.class == order {
				second.correctedOrder, second.line.quantity = "", 2
			}
			s.send(first, second)
			s.expect(first, 1)
		},
	}))
}

func TestSecondFormatThroughOnePartnerIsHeld(t *testing.T) {
	convert := func(change func(*version)) func(*story) {
		return func(s *story) {
			first := s.issue(1, glnOnly)
			first.line = line{gtin: "9520000001018", quantity: 84, price: 3}
			change(first)
			s.send(first)
			converted := s.wrap()
			converted.format = ubl
			converted.carry(first, true)
			s.deliver(converted)
			s.expect(first, 1)
		}
	}
	tell(t, func(class, format string) bool { return class == invoice && format == edifact }, viaEachPartner(map[string]func(*story){
		"with descriptions, and the freight as a line": convert(func(v *version) {
			v.document.order, v.document.describesGoods = "", true
			v.freight = 35
		}),
		"with another spelling of the order": convert(func(v *version) { v.document.respellsOrder = true }),
	}))
}

func TestReferencesThatDoNotCount(t *testing.T) {
	// Each reference is unused, and lower than the one before.
	sendFalling := func(s *story, versions ...*version) {
		s.via.references = randomNumbers
		for _, v := range versions {
			t := s.wrap(v)
			t.reference = 900_000_000 - 7_654_321*t.reference
			s.deliver(t)
		}
	}
	tell(t, canMark, map[string]func(*story){
		"a first replacement in a later envelope is applied": func(s *story) {
			first := s.issue(1, glnOnly)
			sendFalling(s, first)
			s.now = s.now.Add(day)
			second := s.revise(first, replacement, 380)
			sendFalling(s, second)
			s.expect(second, 0)
		},
		"a first replacement corrects the date to an earlier one": func(s *story) {
			first := s.issue(1, glnOnly)
			second := s.revise(first, replacement, first.line.quantity)
			second.dated = first.dated.Add(-2 * day)
			sendFalling(s, first, second)
			s.expect(second, 0)
		},
		"with an earlier date and other goods, it may be meant for an earlier version": func(s *story) {
			first := s.issue(1, glnOnly)
			second := s.revise(first, replacement, 380)
			second.dated = first.dated.Add(-2 * day)
			sendFalling(s, first, second)
			s.expect(first, 1)
		},
		"replace does not end a later change": func(s *story) {
			first := s.issue(1, glnOnly)
			second := s.revise(first, original, 20)
			sendFalling(s, first, second)
			s.now = s.now.Add(day)
			third := s.revise(first, original, 30)
			sendFalling(s, third)
			s.choose(gateway.Replace, third)
			s.choose(gateway.Replace, second)
			if !s.oracle.has(third) {
				s.t.Errorf("the older change is live\n%s", s.log.of(first.document))
			}
		},
		"a cancellation and an unchanged reissue are sent within a minute": func(s *story) {
			s.via.references = hexadecimal
			send := func(v *version) {
				t := s.wrap(v)
				t.reference = 0xA000A + 0x10*t.reference
				s.deliver(t)
			}
			first := s.issue(1, glnOnly)
			send(first)
			cancel, reissue := s.revise(first, cancellation, 0), s.revise(first, original, 400)
			cancel.dated, reissue.dated = first.dated, first.dated
			send(cancel)
			s.now = s.now.Add(-10 * time.Minute)
			send(reissue)
		},
	})
}

func TestLastVersionIsNotDropped(t *testing.T) {
	tell(t, canMark, viaEachPartner(map[string]func(*story){
		"a repeated cancellation overtakes an unchanged reissue": func(s *story) {
			first := s.issue(1, glnOnly)
			cancel, reissue := s.revise(first, cancellation, 0), s.revise(first, original, 400)
			reissue.dated = first.dated
			s.send(first, cancel)
			delayed := s.wrap(reissue)
			s.send(cancel)
			s.deliver(delayed)
		},
		"a repeated replacement overtakes a return to earlier values": func(s *story) {
			first := s.issue(1, glnOnly)
			second, third, fourth := s.revise(first, replacement, 42), s.revise(first, replacement, 44), s.revise(first, replacement, 42)
			second.dated, third.dated, fourth.dated = first.dated, first.dated, first.dated
			s.send(first, second, third)
			delayed := s.wrap(fourth)
			s.send(third)
			s.deliver(delayed)
		},
		"a replacement is wrapped late, and overtakes the cancellation of its values": func(s *story) {
			first := s.issue(1, glnOnly)
			second, cancel := s.revise(first, replacement, 560), s.revise(first, cancellation, 0)
			second.dated, cancel.dated = first.dated, first.dated
			s.send(first)
			delayed := s.wrap(cancel)
			s.send(second)
			s.deliver(delayed)
		},
	}))
}

func TestCorrectionWithItsOwnNumberEndsItsOriginal(t *testing.T) {
	stories := map[string]func(*story){}
	for citing, arrivals := range map[string][][]int{
		citesPrevious: {{1, 3, 2}, {2, 1, 3}, {3, 1, 2}},
		citesItself:   {{1, 2, 3}},
		citesOnLine:   {{1, 2, 3}},
	} {
		for _, last := range []string{replacement, cancellation} {
			for _, arrival := range arrivals {
				stories[fmt.Sprintf("%s, last a %s, in the order %v", citing, last, arrival)] = func(s *story) {
					s.via = s.direct
					first := s.issue(1, glnOnly)
					first.document.supplier.citing = citing
					sent := []*transmission{s.wrap(first), s.wrap(s.revise(first, replacement, 380)), s.wrap(s.revise(first, last, 42))}
					for _, n := range arrival {
						s.deliver(sent[n-1])
					}
				}
			}
		}
	}
	tell(t, canMark, stories)
}
