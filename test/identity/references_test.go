//go:build integration

package identity_test

import (
	"fmt"
	"sync"
	"testing"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/inbound/keyreuse"
)

func (s sample) renumbered() sample { return s.replace(number, "D#", "RE-#") }

// nextWeek returns another document for the same goods.
func (s sample) nextWeek() sample {
	return s.replace(number, "D#", "N#").issued("2026-12-04").replace(shipped, "26", "25").without(label)
}

// reevaluate does what the recommended action does after it has changed the setting. It returns the documents posted.
func (r *rig) reevaluate() (n int) {
	r.t.Helper()
	keys, err := dedup.Inbox{Pool: r.Pool}.Reevaluable(r.t.Context(), dedup.LetterFilter{Limit: 1000})
	if err != nil {
		r.t.Fatal(err)
	}
	for _, k := range keys {
		for _, v := range k.Variants {
			if _, again := r.Judged(k, v); !again {
				continue
			}
			letter := gateway.Letter{Partner: k.Partner, MessageID: k.ID, Digest: v.SHA256[:]}
			got, err := r.Replay(r.t.Context(), letter, gateway.Person{Name: "anna", Role: "operator"}, false)
			if err != nil {
				r.t.Fatal(err)
			}
			n += got.Posted
		}
	}
	return n
}

func TestCounterResetPostsNoRenumberedResend(t *testing.T) {
	t.Parallel()
	r, resets := newRig(t), 0
	r.eachDocument(func(s sample) {
		if !s.has(number) {
			return
		}
		again := func(serial int, s sample) string { return s.text(header{reference: serial, day: 1}, serial, original) }
		start := func() int {
			serial := r.next()
			r.expect(posted, s.text(header{reference: serial}, serial, original))
			return serial
		}
		r.expect(business, again(start(), s.renumbered()))

		other := s.nextWeek().replace("other", "LS#", "LT#", "94#", "95#").replace(goods, "36", "#")
		r.expect(reset, again(start(), other))
		resets++

		serial := start() // the held payloads are compared with each other too
		r.send(again(serial, other))
		if got := r.send(again(serial, other.replace(number, "N#", "RE-#"))); keyreuse.Explains(got.alert) {
			t.Errorf("%s: the action would post a held document and its renumbered resend", s.typ.Name)
		}
	})
	r.set("unreliable")
	if n := r.reevaluate(); n != resets {
		t.Errorf("the action posts %d documents, want %d", n, resets)
	}
}

// eachUniqueDocument calls f with the documents of the classes whose number is their own.
func (r *rig) eachUniqueDocument(f func(s sample)) {
	r.eachDocument(func(s sample) {
		if s.typ.Class != "" && !msgtype.ClassOf(s.typ.Class).Series {
			f(s.without(label).replace("other", "LS#", "", "94#", ""))
		}
	})
}

func TestRenumberedResendIsHeldAfterTheAction(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for _, setting := range settings[1:] {
		r.set(setting)
		r.eachUniqueDocument(func(s sample) {
			serial := r.next()
			r.expect(posted, s.text(header{reference: serial}, serial, original))
			r.expect(held, s.renumbered().text(header{reference: serial, day: 1}, serial, original))
			r.expect(posted, s.nextWeek().text(header{reference: serial, day: 2}, serial, original))
		})
	}
	r.decide(gateway.ProcessAsNew)
}

// The sender's counter restarts, and it sends its last document again under its first reference.
func TestCounterResetPostsNoResendUnderAnotherReference(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.eachUniqueDocument(func(s sample) {
		first, last := r.next(), r.next()
		r.expect(posted, s.nextWeek().text(header{reference: first}, first, original))
		r.expect(posted, s.text(header{reference: last}, last, original))
		r.expect(reset, s.renumbered().text(header{reference: first, day: 1}, last, original))
	})
	r.set("unique_per_day")
	if n := r.reevaluate(); n != 0 {
		t.Errorf("the action posts %d resends", n)
	}
}

func TestCounterResetPostsNewDocumentsThatEqualEachOther(t *testing.T) {
	t.Parallel()
	r, resets := newRig(t), 0
	r.eachUniqueDocument(func(s sample) {
		goodsSerial := r.next()
		for range 2 {
			serial := r.next()
			r.expect(posted, s.text(header{reference: serial}, serial, original))
			next := s.nextWeek().replace(number, "#", fmt.Sprint(serial)).replace(goods, "36", "#")
			r.expect(reset, next.text(header{reference: serial, day: 1}, goodsSerial, original))
			resets++
		}
	})
	r.set("unique_per_day")
	if n := r.reevaluate(); n != resets {
		t.Errorf("the action posts %d documents, want %d", n, resets)
	}
}

func TestRenumberedResendIsFoundInAnyPosition(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for _, typ := range allTypes() {
		if typ.XML != nil {
			continue
		}
		s, a, b, c := loadSample(t, typ, true), r.next(), r.next(), r.next()
		r.expect(posted, wrap(typ, header{reference: a}, s.body(a, original), s.body(b, original)))
		r.expect(business, wrap(typ, header{reference: a, day: 1}, s.renumbered().body(b, original), s.body(c, original)))
	}
	s, serial := loadSample(t, *msgtype.Lookup("INVOIC"), true).replace("other", "REF#", "D#"), r.next()
	r.expect(posted, s.text(header{reference: serial}, serial, original))
	r.expect(business, s.renumbered().replace("other", "D#", "RE-#").text(header{reference: serial, day: 1}, serial, original))
}

func TestRenumberedResendOfAPurgedPayloadNeedsAPerson(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	s, a, b := loadSample(t, *msgtype.Lookup("810"), true), r.next(), r.next()
	r.expect(posted, s.text(header{reference: a}, a, original))
	r.expect(posted, s.text(header{reference: b}, b, original))
	if _, err := r.Pool.Exec(t.Context(), `delete from payload`); err != nil {
		t.Fatal(err)
	}
	r.expect("original_purged", s.renumbered().text(header{reference: a, day: 1}, a, original))
	r.expect(reset, s.nextWeek().text(header{reference: b, day: 1}, b, original))
}

func TestCounterResetWithTwoAccountsRaisesNoPaymentWarning(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.eachDocument(func(s sample) {
		if !msgtype.IsPayable(s.typ.Name) {
			return
		}
		serial := r.next()
		r.expect(posted, s.text(header{reference: serial}, serial, original))
		other := s.nextWeek()
		for _, meaning := range []string{issuer, "other"} {
			other = other.replace(meaning, "DE89370400440532013000", "NO9386011117947", "IT60X0542811101000000123456", "NO9386011117947")
		}
		if got := r.expect(reset, other.text(header{reference: serial, day: 1}, serial, original)); warnsOfPayment(got.alert) {
			t.Errorf("%s: the accounts of unrelated invoices are compared", s.typ.Name)
		}
	})
}

// unmapped returns the documents that are identified by their content, and a change to each.
func unmapped(t *testing.T) (pairs [][2]sample) {
	for _, typ := range allTypes() {
		if s := loadSample(t, typ, true); typ.Class == "" {
			if typ.Format == msgtype.EDIFACT {
				s = s.without(number)
			}
			pairs = append(pairs, [2]sample{s, s.replace(goods, "50000", "55000", "14", "15", "12", "13").replace("other", "AP", "RE")})
		}
	}
	return pairs
}

func TestUnmappedMessageKeepsItsDriftCheckUnderEverySetting(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for _, setting := range settings[1:] {
		r.set(setting)
		for _, pair := range unmapped(t) {
			serial := r.next()
			first := r.expect(posted, pair[0].text(header{reference: serial}, serial, original))
			between := r.next()
			r.expect(posted, pair[0].text(header{reference: between}, between, original))
			r.expect(held, pair[1].text(header{reference: serial, day: 1}, serial, original))
			r.decide(gateway.Replace)
			if n := r.live(first); n != 2 {
				t.Errorf("%s, %s: %d messages are live, want 2", setting, pair[0].typ.Name, n)
			}
		}
	}
}

func TestConcurrentVersionsOfAnUnmappedMessageArePostedOnce(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.set("unique_per_day")
	for _, pair := range unmapped(t) {
		serial := r.next()
		var outcomes [2]string
		var both sync.WaitGroup
		for i, s := range pair {
			both.Go(func() { outcomes[i] = r.send(s.text(header{reference: serial, day: i}, serial, original)).outcome })
		}
		both.Wait()
		if outcomes != [2]string{posted, held} && outcomes != [2]string{held, posted} {
			t.Errorf("%s: %v", pair[0].typ.Name, outcomes)
		}
	}
}

func TestUnmappedMessageInAnotherNotationIsAbsorbed(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.partner.Policy.OptIn = nil
	for typ, segments := range map[string][]string{
		"850": {"BEG*00*SA*PO-1**20261127", "PO1*1*%s*EA*3**VN*A1"},
		"820": {"BPR*I*%s*C*CHK"},
	} {
		send := func(want, amount string) {
			t.Helper()
			last := len(segments) - 1
			r.expect(want, header{reference: r.next()}.x12(typ, append(segments[:last:last], fmt.Sprintf(segments[last], amount))))
		}
		send(posted, "14")
		send(absorbed, "14.00")
		send(posted, "15")
		send(held, "14.0") // a return to earlier content
	}
}

func TestConstantReferenceHoldsNoSeries(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.set("unreliable")
	for status := range 4 {
		for shipment := range 3 {
			r.expect(posted, header{reference: 1}.x12("214", []string{fmt.Sprintf("B10*SH%d*S*ABCD", shipment), fmt.Sprintf("AT7*X%d*NS", status)}))
		}
	}
}
