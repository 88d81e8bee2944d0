//go:build integration

package identity_test

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/gateway"
)

func TestMessageThatWasOnlyGeneratedAgainIsAbsorbed(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for _, pair := range []string{"5a", "5b"} {
		r.expectFile(posted, pair+"-first.edi")
		r.expectFile(absorbed, pair+"-second.edi")
	}
	r.eachDocument(func(s sample) {
		if !s.has(sent) || s.typ.Name == "DESADV" && !s.has(shipped) {
			return
		}
		again := s.replace(sent, "3F41", "4F41", "0900", "1000", "09:00", "10:00", "10001", "10002")
		for _, first := range []sample{s, s.without(sent)} {
			if !first.has(sent) && s.typ.XML == nil { // its date would lack a format
				continue
			}
			serial := r.next()
			r.expect(posted, first.text(header{reference: serial}, serial, original))
			if got := r.send(again.text(header{reference: serial, day: 1}, serial, original)); got.outcome != envelope && got.outcome != absorbed {
				t.Errorf("%s under the same reference: %s", s.typ.Name, got.outcome)
			}
			r.expect(absorbed, again.text(header{reference: r.next(), day: 1}, serial, original))
		}
	})
}

func TestCopyWithAnotherDateOfPaymentIsHeld(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for _, name := range []string{"INVOIC", "810", msgtype.UBLInvoice, msgtype.CIIInvoice} {
		s, serial := loadSample(t, *msgtype.Lookup(name), true), r.next()
		r.expect(posted, s.replace("other", "20261227", "", "2026-12-27", "").text(header{reference: serial}, serial, original))
		r.expect(held, s.text(header{reference: r.next()}, serial, copied))
	}
}

func advices(t *testing.T) (list []sample) {
	for _, name := range msgtype.ClassOf(msgtype.Despatch).Types() {
		list = append(list, loadSample(t, *msgtype.Lookup(name), true))
	}
	return list
}

func (s sample) issued(day string) sample {
	return s.replace(date, "2026-11-27", day, "20261127", strings.ReplaceAll(day, "-", ""))
}

func TestIssueDateOfAnAdviceIsEnvelopeOnlyBesideADespatchDateOrLabel(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for _, s := range advices(t) {
		for _, c := range []struct {
			first                  sample
			newReference, sameOnce string
		}{
			{s.without(label), absorbed, envelope},
			{s.without(shipped), absorbed, envelope},
			{s.without(shipped, label), held, business},
			{s.without(shipped).replace(label, "§", "1"), held, business},
		} {
			for _, day := range []string{"2026-11-28", "2026-12-11", "2026-08-09"} {
				serial := r.next()
				r.expect(posted, c.first.text(header{reference: serial}, serial, original))
				r.expect(c.sameOnce, c.first.issued(day).text(header{reference: serial, day: 1}, serial, original))
				r.expect(c.newReference, c.first.issued(day).text(header{reference: r.next(), day: 1}, serial, original))
			}
		}
	}
}

func TestEachWeekOfAStandingOrderUnderOneNumberIsPostedOnce(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for _, s := range advices(t) {
		s, serial := s.without(shipped, label), r.next()
		week := func(day string) string { return s.issued(day).text(header{reference: r.next()}, serial, original) }
		first := r.expect(posted, week("2026-11-02"))
		for _, day := range []string{"2026-11-09", "2026-11-16"} {
			r.expect(held, week(day))
			r.decide(gateway.ProcessAsNew)
		}
		for _, day := range []string{"2026-11-02", "2026-11-09", "2026-11-16"} {
			r.expect(absorbed, week(day))
		}
		r.expect(held, week("2026-11-23"))
		r.decide(gateway.Replace)
		r.expect(absorbed, week("2026-11-23"))
		if n := r.live(first); n != 3 {
			t.Errorf("%s: %d advices are live, want 3", s.typ.Name, n)
		}
	}
}
