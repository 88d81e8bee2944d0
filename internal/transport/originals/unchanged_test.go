package originals_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/queue"
	"github.com/edigw/edigw/internal/store/outbox"
)

var respellings = flag.Int("respellings", 5, "the number of interchanges that are respelled in each syntax")

// receiveAndReplace receives a payload. If that opens a drift, it decides replace and returns the drift's queue item.
func (r *rig) receiveAndReplace(text string) *api.QueueItem {
	r.T.Helper()
	if got := r.Receive("acme", "", text); got.Answer != gateway.ToldAccepted && got.Answer != gateway.ToldDrift {
		r.T.Fatalf("%s\nwas answered with %s", text, got.Items[0].JSON)
	}
	open, err := r.Services.Alerts.List(r.T.Context(), dedup.AlertFilter{State: dedup.Undecided, Limit: 1})
	if r.must(err); len(open) == 0 {
		return nil
	}
	_, err = r.Gateway.Decide(r.T.Context(), gateway.Decision{Alert: open[0].ID, Choice: gateway.Replace, Reason: "corrected",
		By: gateway.Person{Name: "operator", Role: "operator"}})
	r.must(err)
	return new(queue.ItemOf(open[0]).QueueItem)
}

var invoiceNumber = regexp.MustCompile(`RE-\d+`)

// translated returns the sorted numbers of the invoices that have reached the translator since the last call.
func (r *rig) translated() (numbers []string) {
	for _, f := range r.deliver() {
		numbers = append(numbers, invoiceNumber.FindAllString(f.Text, -1)...)
	}
	slices.Sort(numbers)
	return numbers
}

func (r *rig) wantEvents(step string, created, superseded int) {
	r.T.Helper()
	got := r.One(`select count(*) filter (where type = 'document.created') || ' ' || count(*) filter (where type = 'document.superseded') from outbox`)
	if want := fmt.Sprint(created, superseded); got != want {
		r.T.Fatalf("%s: documents created and superseded in the feed: %s, want %s", step, got, want)
	}
}

func TestOnlyAChangedValuePublishesADocumentAgain(t *testing.T) {
	changes := []func(*bill){
		func(b *bill) { b.quantity *= 10 },
		func(b *bill) { b.price++ },
		func(b *bill) { b.order = "0" + b.order },
		func(b *bill) { b.item += ".0" },
		func(b *bill) { b.account = "0" + b.account },
	}
	for _, syntax := range []struct {
		name     string
		messages int
		write    func(speller, int, []bill) string
	}{{"EDIFACT", 3, speller.edifact}, {"X12", 3, speller.x12}, {"UBL", 1, speller.ubl}, {"SBDH", 1, speller.ublWithHeader}} {
		t.Run(syntax.name, func(t *testing.T) {
			r := newRig(t)
			r.configure("types: [INVOIC, \"810\", UBL-INVOICE]\n")
			r.subscribe(outbox.Spec{})
			created, superseded := 0, 0
			for round := range *respellings {
				reference := 100 + 10*round
				var bills []bill
				var want []string
				for n := reference; n < reference+syntax.messages; n++ {
					bills = append(bills, bill{fmt.Sprint("RE-", n), fmt.Sprint(7000 + n), "815", "532013000", 14, n})
					want = append(want, fmt.Sprint("RE-", n))
				}
				spell := func(reference int, spelling uint64) string {
					return syntax.write(speller{rand.New(rand.NewPCG(uint64(round), spelling))}, reference, bills)
				}
				created += len(bills)
				for _, text := range []string{spell(reference, 0), spell(reference, 1), spell(reference+1, 2), spell(reference, 3)} {
					if item := r.receiveAndReplace(text); item != nil && item.Risk != "low" {
						t.Fatalf("%s\nis rated %s: %s", text, item.Risk, item.Summary)
					}
					r.wantEvents(text, created, superseded)
				}
				// The second change keeps the spelling of the first, so the other messages have the bytes of absorbed ones.
				for i := range 2 {
					b := &bills[(round+i)%len(bills)]
					account := b.account
					changes[(round+2*i)%len(changes)](b)
					text := spell(reference, 4)
					item := r.receiveAndReplace(text)
					if item == nil || item.Risk == "low" || item.PaymentChange != (b.account != account) {
						t.Fatalf("%s\nchanges %s, but is queued as %+v", text, b.number, item)
					}
					created++
					superseded++
					r.wantEvents(text, created, superseded)
					want = append(want, b.number)
				}
				slices.Sort(want)
				if got := r.translated(); !slices.Equal(got, want) {
					t.Fatalf("round %d: the translator got %v, want %v", round, got, want)
				}
			}
		})
	}
}

func TestReplacingARenumberedBatchDeliversOnlyWhatIsNew(t *testing.T) {
	for _, purged := range []bool{false, true} {
		r := newRig(t)
		r.subscribe(outbox.Spec{})
		r.Receive("acme", "", interchange("1", invoic(1, 1), invoic(2, 2), invoic(3, 3), invoic(4, 4)))
		r.deliver()
		if purged {
			r.MustExec(`delete from payload`)
		}
		if item := r.receiveAndReplace(interchange("1", invoic(1, 1), invoic(2, 3), invoic(3, 4))); item.PaymentChange {
			t.Errorf("omitting an invoice raises the warning %s", item.PaymentWarning)
		}
		r.expect("without the second invoice")
		r.wantEvents("without the second invoice", 4, 1)

		item := r.receiveAndReplace(interchange("1", invoic(1, 5), invoic(2, 1), invoic(3, 3), invoic(4, 4)))
		if item.PaymentWarning != api.WarnNotCompared {
			t.Errorf("adding an invoice raises the warning %q", item.PaymentWarning)
		}
		r.expect("with a new first invoice", "-1.rewritten.edi", interchange("1", invoic(1, 5)))
		r.wantEvents("with a new first invoice", 5, 1)
	}
}

func TestUnchangedMessagesDoNotUndoOrRepeatCorrections(t *testing.T) {
	r := newRig(t)
	r.Receive("acme", "", sentAt("0100", invoic(1, 1), invoic(2, 2)))
	r.Receive("acme", "", sentAt("0200", correction(1, "1", "cancelled")))
	r.Receive("acme", "", sentAt("0300", correction(2, "5", "replaced")))
	r.wantEvents("the corrections", 4, 2)
	respell := strings.NewReplacer("PRI+AAA:1.00", "PRI+AAA:1", ":0100+", ":0500+").Replace
	r.receiveAndReplace(respell(sentAt("0400", correction(2, "5", "replaced"))))
	r.wantEvents("the respelled replacement", 4, 2)
	r.receiveAndReplace(respell(sentAt("0100", invoic(7, 1), invoic(8, 2), invoic(9, 3))))
	r.wantEvents("the respelled originals and a new invoice", 5, 2)
}

func TestEveryRespelledReturnToEarlierContentHasItsOwnEventID(t *testing.T) {
	r := newRig(t)
	for i, price := range []string{"1.00", "2", "1.0", "3", "1.00", "4", "1", "5", "1.0"} {
		r.receiveAndReplace(interchange("1", strings.Replace(invoic(i+1, 1), "PRI+AAA:1.00", "PRI+AAA:"+price, 1)))
		r.wantEvents("the price "+price, i+1, i)
		if got := r.One(`select count(distinct stable_id)::text from outbox where type = 'document.created'`); got != fmt.Sprint(i+1) {
			t.Fatalf("%d versions have %s event IDs", i+1, got)
		}
	}
}
