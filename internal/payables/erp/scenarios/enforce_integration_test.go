//go:build integration && long

package scenarios_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

// Whatever operators and accountants do, and whichever responses are lost, an invoice that is not released can be paid only
// while it has a critical item, and a released one can be paid exactly once or has an item.
func TestBooksFollowLaterDecisionsOrAPersonIsAsked(t *testing.T) {
	for seed := range *seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r, random := newRig(t, erptest.Lookup), rand.New(rand.NewPCG(uint64(seed), 59))
			r.ERP.Blocks = true
			numbers, rejected, active := []string{"A", "B", "C", "D"}, map[string]bool{}, true
			r.setAccount(active)
			for i, number := range numbers {
				r.receive(invoice{number: number, total: 10 * (i + 1)})
			}
			r.ERP.Committed = func(b *erptest.Booking) {
				if r.ERP.Find(func(o *erptest.Booking) bool { return o != b && o.Live() && o.Invoice.Number == b.Invoice.Number }) != nil {
					t.Errorf("invoice %s is booked twice", b.Invoice.Number)
				}
			}
			for step := range 40 {
				r.ERP.Changed = func() error {
					if random.IntN(3) == 0 {
						return adapter.InvoiceOnly(errors.New("timeout"))
					}
					return nil
				}
				number := numbers[random.IntN(len(numbers))]
				live := r.ERP.Find(func(b *erptest.Booking) bool { return b.Live() && b.Invoice.Number == number })
				switch n := random.IntN(12); {
				case n < 4:
					active = !active
					r.setAccount(active)
				case n < 6 && !rejected[number]:
					r.decidePayment("reject", r.latest(number))
					rejected[number] = true
				case n < 8 && rejected[number] && active:
					r.release(number)
					rejected[number] = false
				case live == nil:
				case n < 10 && live.Status == documents.Taken:
					live.Status = documents.Posted
				case n == 10:
					live.Payment = adapter.PaymentAllowed
				case n == 11 && step > 20:
					live.Status = documents.Paid
				}
				r.Assess()
				r.PlanHandovers()
				r.RunERPTasks(random.IntN(4))
				if step%5 == 4 {
					r.ERP.Changed = nil
					r.HandOver()
					r.PollERP()
					r.compareBooksWithDecisions(numbers)
				}
			}
		})
	}
}

func (r *rig) compareBooksWithDecisions(numbers []string) {
	r.T.Helper()
	risks := map[string]string{}
	for _, item := range r.erpItems() {
		risks[item.Number] = item.Risk
	}
	for _, number := range numbers {
		payable := r.ERP.Find(func(b *erptest.Booking) bool {
			return b.Invoice.Number == number && b.Live() && (b.Status == documents.Paid || b.Payment != adapter.PaymentBlocked)
		}) != nil
		status, risk := r.One(`select status from payment where number = '`+number+`'`), risks[number]
		missed := status != "released" && payable && risk != "critical" || status == "released" && !payable && risk == ""
		needless := risk == "critical" && (status == "released" || status == "blocked" && !payable)
		if missed || needless {
			r.T.Fatalf("invoice %s is %s, payable is %t, and its item has the risk %q: %s", number, status, payable, risk,
				r.One(`select state || progress::text from erp_handover where progress #>> '{ref,number}' = '`+number+`'`))
		}
	}
}
