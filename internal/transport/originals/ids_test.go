package originals_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/store/outbox"
)

// The second database represents one that was restored without a receipt log.
func TestARespelledResendKeepsItsEventIDsAndAChangedOneDoesNot(t *testing.T) {
	before, after := newRig(t), newRig(t)
	for _, r := range []*rig{before, after} {
		r.configure("types: [INVOIC, \"810\", UBL-INVOICE]\n")
	}
	s := speller{rand.New(rand.NewPCG(9, 1))}
	n := 100
	for _, write := range []func(int, []bill) string{s.edifact, s.x12, s.ubl, s.ublWithHeader} {
		for round := range *respellings {
			n++
			b := bill{fmt.Sprint("RE-", n), fmt.Sprint(7000 + n), "815", "532013000", 14, n}
			resent := b
			if round == 0 {
				resent.item = "0815"
			}
			for range 1 + round%2 { // the second is a correction
				before.receiveAndReplace(write(n, []bill{b}))
				after.receiveAndReplace(write(1000+n, []bill{resent}))
				b.quantity++
				resent.quantity++
			}
			ids := `select string_agg(stable_id::text, ' ' order by event_id) from outbox where body ->> 'number' = '` + b.number + `'`
			if x, y := before.One(ids), after.One(ids); (x == y) != (b == resent) {
				t.Errorf("%v has the IDs %s, and %v has %s", b, x, resent, y)
			}
		}
	}
}

var operator = gateway.Person{Name: "anna", Role: "operator"}

func TestARespelledReturnToPurgedContentHasItsOwnEventID(t *testing.T) {
	play := func(afterEach string, quantities ...string) string {
		r := newRig(t)
		for i, quantity := range quantities {
			text := strings.Replace(invoic(1, 1), "QTY+47:1:", "QTY+47:"+quantity+":", 1)
			if i > 0 {
				text = strings.Replace(text, "RE-1+9", "RE-1+5", 1)
			}
			r.Receive("acme", "", interchange(fmt.Sprint(i+1), text))
			// A return that is recognised as one is held.
			if held := r.One(`select coalesce(min(alert_id::text), '') from drift_alert where state = 'open'`); held != "" {
				d := gateway.Decision{Alert: uuid.MustParse(held), Choice: gateway.Replace, Reason: "corrected", By: operator}
				if _, err := r.Gateway.Decide(t.Context(), d); err != nil {
					t.Fatal(err)
				}
			}
			r.MustExec(afterEach)
		}
		if got := r.One(`select count(distinct stable_id)::text from outbox where type like 'document.%'`); got != "15" {
			t.Errorf("%s: 8 versions and 7 replacements have %s event IDs", afterEach, got)
		}
		return r.One(`select string_agg(stable_id::text, ' ' order by event_id) from outbox where type = 'document.created'`)
	}
	const purged = `delete from payload`
	const mappedDifferently = purged + `; update document set payable = 77, tax_inclusive = 77, tax_exclusive = 77`
	respelled := []string{"5", "1", "2", "1.0", "3", "1.00", "4", "1"}
	want := play(`select`, "5", "1", "2", "1", "3", "1", "4", "1")
	for _, change := range []string{purged, mappedDifferently} {
		if got := play(change, respelled...); got != want {
			t.Errorf("%s: got %s, want %s", change, got, want)
		}
	}
}

func TestASubscriptionOfAnEarlierReleaseKeepsNamesThatSortByTime(t *testing.T) {
	r := newRig(t)
	r.subscribe(outbox.Spec{})
	r.MustExec(`update subscription set stable_names = default`)
	r.subscribe(outbox.Spec{Partners: []string{"acme"}}) // an update does not change the names
	var want, got []string
	for n := range 8 {
		want = append(want, interchange(fmt.Sprint(9-n), invoic(1, n+1)))
		r.Receive("acme", "", want[n])
	}
	files := r.deliver()
	slices.SortFunc(files, func(a, b file) int { return strings.Compare(a.Name, b.Name) })
	for _, f := range files {
		got = append(got, f.Text)
	}
	if !slices.Equal(got, want) {
		t.Fatalf("got %q, want %q", got, want)
	}
	r.must(r.change(outbox.Resend("translator", "acme", uuid.MustParse(files[0].Name[:36]))))
	if again := r.deliver(); !slices.Equal(again, files[:1]) {
		t.Errorf("resend by the ID in the name: got %v, want %v", again, files[:1])
	}
}
