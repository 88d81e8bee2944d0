package gateway_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/outbox"
	"github.com/edigw/edigw/partners"
)

// publishedIDs returns the IDs that a reader of the given types gets.
func (r *rig) publishedIDs(types ...string) (ids []string) {
	var page outbox.FeedPage
	stored := r.count(`select count(*) from outbox where type = any($1)`, types)
	wait.Until(r.t, "the events are readable", func() bool {
		var err error
		if page, err = (outbox.Feed{Pool: r.Pool}).Read(r.t.Context(), outbox.FeedFilter{Types: types, Limit: 1000}); err != nil {
			r.t.Fatal(err)
		}
		return len(page.Events) == stored
	})
	for _, e := range page.Events {
		ids = append(ids, e.PublishedID().String())
	}
	return ids
}

// The second database stands for one that was restored without a receipt log. With three amounts, most replacements return
// to earlier content.
func TestDocumentEventsKeepTheirIDsInAnyEnvelopeAndNeverShareOne(t *testing.T) {
	t.Parallel()
	before, after := newRig(t), newRig(t)
	after.set("bolt", edi.Party{}, func(p *partners.Partner) { p.SpeaksFor = []string{"acme"} })
	random := rand.New(rand.NewPCG(9, 1))
	amounts, want := map[string]int{}, 0
	for step := range 30 {
		number := fmt.Sprint("RE-", 1+random.IntN(3))
		amount, known := amounts[number]
		function := "9"
		want++
		if known {
			function = "5"
			want++ // document.superseded
		}
		amounts[number] = (amount + 1 + random.IntN(2)) % 3
		send := func(r *rig, via, day string, reference int, lineBreak string) {
			m := message{ref: fmt.Sprint(reference), number: number, amount: fmt.Sprintf("10%d.00", amounts[number])}
			text := interchangeFrom("9520001000010:14", fmt.Sprintf("%s:10%02d", day, step), m.ref, m)
			text = strings.ReplaceAll(strings.Replace(text, "+9'", "+"+function+"'", 1), "'", "'"+lineBreak)
			if _, err := r.deliver(via, "", text); err != nil {
				t.Fatal(err)
			}
		}
		send(before, "acme", "261128", 100+step, "")
		send(after, []string{"acme", "bolt"}[random.IntN(2)], "261129", 500+step, "\r\n")
	}
	ids := before.publishedIDs(outbox.DocumentTypes...)
	if diff := cmp.Diff(ids, after.publishedIDs(outbox.DocumentTypes...)); diff != "" {
		t.Error(diff)
	}
	if distinct := len(slices.Compact(slices.Sorted(slices.Values(ids)))); distinct != want {
		t.Errorf("%d distinct IDs, want %d", distinct, want)
	}
}

// Consumers have stored these IDs.
func TestEventIDsNeverChange(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.policy(func(p *partners.Policy) { p.FourEyes = "off" })
	r.must("", interchange("1", message{number: "A"}, message{number: "B", amount: "50.00"}), gateway.First, gateway.ToldAccepted, "I1b")
	r.must("", interchange("1", message{number: "A", amount: "177.00"}), gateway.Drift, gateway.ToldDrift, "I13")
	r.decide(gateway.Replace)
	want := []string{
		"107c667b-7b49-8c63-94b5-088f97acb3e6", "d095b68b-1506-810e-a141-503d9b18cf15", "c9e82f92-4fbc-84b1-8f14-709559318c2a",
		"2398b7d2-b92c-8d72-ae6a-27b0ca4cd1ae", "c1d27f1f-f11d-8e52-81f7-81a8281c01ed", "842dda17-a78b-8833-823c-8b448eecbca0",
	}
	if got := r.publishedIDs(outbox.DocumentCreated, outbox.DocumentSuperseded, outbox.MessageReceived); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAReaderOfPaymentStatusesLearnsTheNewDocumentIDOfACheckedInvoice(t *testing.T) {
	t.Parallel()
	var ids [2][]string
	for n := range ids {
		r := newRig(t)
		for _, off := range []bool{false, true} {
			r.set("acme", edi.Party{}, func(p *partners.Partner) { p.PaymentChecksOff = off })
			number := strings.ToUpper(fmt.Sprint(off))
			r.must("", interchange(number, message{number: number}), gateway.First, gateway.ToldAccepted, "I1b")
		}
		ids[n] = r.publishedIDs(outbox.DocumentCreated, outbox.PaymentReleased)
	}
	if ids[0][0] == ids[1][0] || ids[0][1] != ids[1][1] {
		t.Errorf("got %q, want two IDs with payment checks, and one without", ids)
	}
}

func TestThePurgeExpiresTheCursorOfAnAbsentReader(t *testing.T) {
	const short = "retention: {payloads: 7d}"
	for name, first := range map[string]string{"partition dropped": short, "period shortened": "retention: {payloads: 200d}"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newAged(t, time.Date(2027, 1, 23, 12, 0, 0, 0, time.UTC), first)
			follow := func(cursor string) (string, error) {
				_, next, err := outbox.Feed{Pool: a.Pool}.Follow(t.Context(), outbox.FeedFilter{Types: outbox.DocumentTypes, Limit: 100}, cursor)
				return next, err
			}
			a.purge()
			absent, _ := follow("") // a failure shows below
			a.invoice("")
			a.publishedIDs(outbox.DocumentCreated)
			current, _ := follow(absent)
			a.configure("acme", "9520001000010", short)
			a.days(10) // past the grace period and the end of the month
			a.purge()
			if _, err := follow(absent); !errors.Is(err, outbox.ErrPurged) {
				t.Errorf("the absent reader gets %v, want ErrPurged", err)
			}
			if next, err := follow(current); err != nil || next != current {
				t.Errorf("the current reader gets %q and %v, want %q", next, err, current)
			}
		})
	}
}
