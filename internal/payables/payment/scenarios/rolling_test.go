//go:build integration && long

package scenarios_test

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/testkit/webtest"
	"github.com/edigw/edigw/partners"
)

// oldRelease changes statuses as release 289dfa72 does.
const oldRelease = `update payment set status = 'released', was_released = true, attention = false, reasons = '[]'`

func TestTheReleasesOfAnOldProcessAreJudgedAgain(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "R1", total: 10, day: 1, header: firstDelivery}, invoice{number: "R2", total: 9, day: 2, header: firstDelivery},
		invoice{number: "CASH", total: 8, means: "10"})
	r.MustExec(`truncate payment_bill, payment_bill_key, payment_bill_alias;` + oldRelease + `, has_bill = default, depends_on = default`)
	r.Assess()
	r.expect("R1 released", "R2 blocked! possible-duplicate", "CASH blocked! supplier-collects")
}

func TestTheVerdictOfAnOldProcessReleasesNothing(t *testing.T) {
	r := newRig(t)
	const s = webtest.Supplier(0)
	r.MustApply(s.Configuration())
	r.Receive(s.ID(), "", webtest.Trade{Type: "ORDERS", Number: "PO-1", Quantity: 10}.Text(s))
	r.Receive(s.ID(), "", webtest.Trade{Type: "INVOIC", Number: "A", Day: 2, Header: "RFF+ON:PO-1'", Quantity: 10, Price: 30}.Text(s))
	r.Assess()
	const oldMatch = `update match_link set verdict = 'matched', findings = '[]' where verdict is not null;`
	r.MustExec(oldMatch + `update payment set due = true; update match_cursor set checked_xid = default, written_xid = pg_current_xact_id()::xid`)
	r.AssessWithoutMatching()
	r.Assess()
	if got := r.events() + r.One(`select ', due ' || due from payment`); got != "blocked A, due false" {
		t.Errorf("got %s", got)
	}
	r.MustExec(oldMatch + oldRelease)
	r.AssessWithoutMatching()
	r.expect("A blocked! order-mismatch")
}

func TestAFactorOfAnEarlierReleaseHasItsAssignment(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "FIRST", total: 1, day: 1}, invoice{number: "FACTOR", total: 2, day: 2, account: secondAccount, buyerSegments: factor})
	r.releaseByTwo("FACTOR")
	r.MustExec(`delete from payment_trust where valid_from is not null`)
	r.receive(invoice{number: "OLD", total: 3, day: 3})
	r.MustExec(`truncate payment_bill, payment_bill_key, payment_bill_alias; update payment set has_bill = null, due = true`)
	r.receive(invoice{number: "NEW", total: 4, day: 4})
	r.expect("FIRST released", "FACTOR released", "OLD released", "NEW blocked! unconfirmed-payee")
}

// Each gateway follows one of the partners, so that no transaction has both copies.
func TestTwoGatewaysReleaseOneOfTwoCopies(t *testing.T) {
	r := newRig(t)
	const s, rounds = webtest.Supplier(0), 8
	r.MustApply(s.Configuration() + portalOf(0))
	for round := 1; round <= rounds; round++ {
		for i, sender := range []string{"SUPPLIER0", "PORTAL0"} {
			d := webtest.Trade{Type: "INVOIC", Number: fmt.Sprint(sender, round), Day: 2 + i, Header: fmt.Sprintf("RFF+DQ:LS-%d'", round), Quantity: round}
			r.Receive([]string{s.ID(), "portal-0"}[i], "", strings.Replace(d.Text(s), "SUPPLIER0", sender, 1))
		}
		r.AwaitFeed()
		var gateways sync.WaitGroup
		for _, id := range []string{s.ID(), "portal-0"} {
			store := *r.Services.Payments
			store.Partners = func() []*partners.Partner { return []*partners.Partner{r.Directory.Partner(id)} }
			p := &payment.Projection{Store: &store, Matcher: r.Matcher()}
			gateways.Go(func() {
				for decided := 0; decided < round; {
					if _, err := p.Pass(t.Context()); err != nil && !errors.Is(err, projection.ErrWaiting) {
						t.Error(err)
						return
					}
					const count = `select count(*) from payment where partner_id = $1 and status <> 'pending'`
					if err := r.Pool.QueryRow(t.Context(), count, id).Scan(&decided); err != nil {
						t.Error(err)
						return
					}
				}
			})
		}
		gateways.Wait()
		if got := r.One(`select count(*)::text from payment where was_released`); got != fmt.Sprint(round) {
			t.Fatalf("%s invoices are released for %d deliveries", got, round)
		}
	}
}
