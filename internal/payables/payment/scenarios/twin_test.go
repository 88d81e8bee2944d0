package scenarios_test

import (
	"net/http"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestTwinsAreConfirmedWithAndWithoutPaymentChecks(t *testing.T) {
	for _, state := range []string{"on", "off"} {
		t.Run(state, func(t *testing.T) {
			r := newRig(t)
			r.MustApply(northWith(state))
			r.receive(invoice{number: "A", total: 10, header: "RFF+MG:1'"}, invoice{number: "OTHER", total: 10, header: "RFF+MG:2'"},
				invoice{number: "TWIN", total: 10, header: "RFF+MG:2'"})
			r.is("flagged", r.One(`select string_agg(number, ' ') from document
				where detail -> 'findings' @> '[{"code": "possible-duplicate"}]'`), "TWIN")
			if state == "on" {
				r.expect("A released", "OTHER released", "TWIN blocked! possible-duplicate")
			} else {
				r.is("bills", r.One(`select count(*)::text from payment_bill`), "0")
			}
		})
	}
}

func TestOneTwinIsReleasedIfTheLaterDeliveryCommitsFirst(t *testing.T) {
	for name, c := range map[string]struct {
		checkedInTurn bool
		total         string // 119.00 does not add up, which blocks both until an operator releases them
	}{
		"checked together":           {false, "100.00"},
		"checked in turn":            {true, "100.00"},
		"blocked for another reason": {true, "119.00"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			var earlier []uuid.UUID
			for range 100 {
				earlier = append(earlier, r.Gateway.NewID())
			}
			r.Receive("acme", "", webtest.Invoice{Reference: "1", Number: "LATER", Total: c.total}.Text())
			if c.checkedInTurn {
				r.Assess()
			}
			newID := r.Gateway.NewID
			r.Gateway.NewID = func() (id uuid.UUID) {
				id, earlier = earlier[0], earlier[1:]
				return id
			}
			r.Receive("acme", "", webtest.Invoice{Reference: "2", Number: "EARLIER", Total: c.total}.Text())
			r.Gateway.NewID = newID
			r.Assess()
			if c.total == "119.00" {
				r.decide(accounts.Admin, "release", "", http.StatusOK, "EARLIER")
			}
			r.is("statuses", r.One(`select string_agg(concat_ws(' ', status, reasons @> '[{"code": "possible-duplicate"}]'), ', '
				order by status) from payment`), "blocked t, released f")
		})
	}
}
