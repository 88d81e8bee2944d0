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
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/wait"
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
// to earlier content, which an operator accepts.
func TestDocumentEventsKeepTheirIDsInAnyEnvelopeAndNeverShareOne(t *testing.T) {
	t.Parallel()
	before, after := newRig(t), newRig(t)
	after.set("bolt", edi.Party{}, func(p *partners.Partner) { p.SpeaksFor = []string{"acme"} })
	random := rand.New(rand.NewPCG(9, 1))
	amounts, want := map[string]int{}, 0
	before.policy(alone)
	after.policy(alone)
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
			rec, err := r.deliver(via, "", text)
			if err != nil {
				t.Fatal(err)
			}
			if strings.Contains(string(rec.Items[0].JSON), `"state":"held"`) {
				r.decide(gateway.Replace)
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

// With a new ID, the older version would overwrite the newer one at a reader that has both.
func TestVersionsKeepTheirIDsInAnyOrder(t *testing.T) {
	t.Parallel()
	idsAfter := func(versions ...int) []string {
		r := newRig(t)
		for _, v := range versions {
			m := message{number: "RE-1", amount: fmt.Sprintf("10%d.00", v)}
			text := interchangeFrom("9520001000010:14", fmt.Sprintf("261128:100%d", v), fmt.Sprint(v), m)
			if v > 1 {
				text = strings.Replace(text, "+9'", "+5'", 1)
			}
			if _, err := r.deliver("acme", "", text); err != nil {
				t.Fatal(err)
			}
		}
		return slices.Sorted(slices.Values(r.publishedIDs(outbox.DocumentCreated)))
	}
	if before, after := idsAfter(1, 3, 2), idsAfter(1, 2, 3); len(before) != 3 || !slices.Equal(before, after) {
		t.Errorf("got %q and %q, want the same three IDs", before, after)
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
		"ef3739e9-1ef2-8f8b-baa0-e9416bea2749", "d5f31b72-0207-8d3c-8a48-3b8ed24ce905", "c9e82f92-4fbc-84b1-8f14-709559318c2a",
		"77b02178-76ff-8a84-b169-4d200fa908ff", "9232f697-a4b4-87b0-9f9e-38290df7d079", "842dda17-a78b-8833-823c-8b448eecbca0",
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
