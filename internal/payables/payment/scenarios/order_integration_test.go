//go:build integration && long

package scenarios_test

import (
	"flag"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/orderchain"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestAnInvoiceWithoutALinkedOrderIsInvestigated(t *testing.T) {
	for name, want := range map[string]string{
		"09-order-suffix":   "R-1 blocked! order-not-compared",
		"10-short-despatch": "R-1 blocked! order-mismatch",
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			files, _ := filepath.Glob("../testdata/orders/" + name + "-*") // the pattern is valid
			for i, file := range files {
				text, err := os.ReadFile(file)
				if err != nil {
					t.Fatal(err)
				}
				if ids := regexp.MustCompile(`952\d{10}`).FindAll(text, 2); i == 0 {
					r.MustApply(fmt.Sprintf(`{kind: Organisation, id: oakhaven, identifiers: [{qualifier: "14", id: "%s"}]}
---
{kind: Partner, id: fenwick, organisation: oakhaven, identifiers: [{qualifier: "14", id: "%s"}], documents: {opt_in: [order]}}`, ids[1], ids[0]))
				}
				r.Receive("fenwick", "", string(text))
				r.Assess()
			}
			r.expect(want)
		})
	}
}

func TestRejectionReleasesTheWaitingCorrection(t *testing.T) {
	r := newRig(t)
	const s, order = webtest.Supplier(0), "RFF+ON:PO-1'"
	r.MustApply(s.Configuration())
	for _, d := range []webtest.Trade{
		{Type: "ORDERS", Number: "PO-1", Quantity: 10},
		{Type: "INVOIC", Number: "A", Day: 2, Header: order, Quantity: 10, Price: 15},
		{Type: "INVOIC", Number: "B", Day: 3, Header: order, Quantity: 10},
	} {
		r.Receive(s.ID(), "", d.Text(s))
	}
	r.Assess()
	r.expect("A blocked! order-mismatch", "B blocked! order-mismatch")
	r.decide(accounts.Operator, "reject", "", http.StatusOK, "A")
	r.Assess()
	r.expect("A rejected order-mismatch order-mismatch", "B released")
}

func TestOneReleaseSettlesASuppliersFirstAdvice(t *testing.T) {
	r := newRig(t)
	const s = webtest.Supplier(0)
	r.MustApply(s.Configuration() + "four_eyes: \"off\"\n")
	r.Receive(s.ID(), "", webtest.Trade{Type: "ORDERS", Number: "PO-1", Quantity: 100}.Text(s))
	receive := func(kind, number string, day, quantity int) {
		r.Receive(s.ID(), "", webtest.Trade{Type: kind, Number: number, Day: day, Header: "RFF+ON:PO-1'", Quantity: quantity}.Text(s))
		r.Assess()
	}
	receive("INVOIC", "A", 2, 10)
	receive("DESADV", "LS-2", 5, 20)
	receive("INVOIC", "B", 6, 20)
	r.expect("A released", "B blocked! order-mismatch")
	r.decide(accounts.Operator, "release", "", http.StatusOK, "B")
	receive("DESADV", "LS-3", 8, 30)
	receive("INVOIC", "C", 9, 30)
	receive("INVOIC", "D", 10, 5)
	r.expect("A released", "B released", "C released", "D blocked! order-mismatch")
}

// portalOf configures a service provider for the organisation of a webtest.Supplier.
func portalOf(seed int) string {
	return fmt.Sprintf("---\n{kind: Partner, id: portal-%d, organisation: buyer-%[1]d, identifiers: [{qualifier: ZZ, id: PORTAL%[1]d}]}\n", seed)
}

func (r *rig) receiveGenerated(seed int, portal bool, text func(sender, recipient string) string) {
	route := "supplier"
	if portal {
		route = "portal"
	}
	r.Receive(fmt.Sprint(route, "-", seed), "", text(fmt.Sprint(strings.ToUpper(route), seed), fmt.Sprint("BUYER", seed)))
}

func (r *rig) paymentsByNumber() map[string]*payment.Payment {
	list, err := r.Services.Payments.List(r.T.Context(), payment.Filter{Limit: 100_000})
	if err != nil {
		r.T.Fatal(err)
	}
	byNumber := map[string]*payment.Payment{}
	for _, p := range list {
		byNumber[p.Number] = p
	}
	return byNumber
}

var allSeeds = flag.Bool("all-seeds", false, "send every generated account and chain through the database, not every fifth")

// sampleOf returns the seeds below n that run with a database. The tests of package payment run all of them without one.
func sampleOf(n int) (seeds []int) {
	for seed := range n {
		if *allSeeds || seed%5 == 0 {
			seeds = append(seeds, seed)
		}
	}
	return seeds
}

// All accounts advance by one document, and then the projections run. Operators reject, and release only the invoices
// whose despatch advice is lost.
func TestGeneratedAccountsArePaidWhatIsOwed(t *testing.T) {
	seeds := sampleOf(orderchain.FirstStandingOrder)
	for seed := orderchain.FirstStandingOrder; seed < orderchain.Accounts; seed++ { // few of them lose an advice
		seeds = append(seeds, seed)
	}
	r := newRig(t)
	var all [][]*orderchain.Message
	var configuration strings.Builder
	longest := 0
	for i, seed := range seeds {
		all = append(all, orderchain.Account(seed))
		longest = max(longest, len(all[i]))
		configuration.WriteString(webtest.Supplier(i).Configuration() + portalOf(i))
	}
	r.MustApply(configuration.String())
	outcomes := map[string]orderchain.Outcome{}
	for n := range longest {
		var rejected, unadvised []string
		for i, messages := range all {
			if n < len(messages) {
				r.receiveGenerated(i, messages[n].Portal, messages[n].Text)
			}
			if n < len(messages) && messages[n].Reject {
				rejected = append(rejected, messages[n].Number)
			}
			if n < len(messages) && messages[n].AdviceLost {
				unadvised = append(unadvised, messages[n].Number)
			}
		}
		if r.Assess(); rejected != nil {
			r.decide(accounts.Operator, "reject", "", http.StatusOK, rejected...)
		}
		for _, number := range unadvised {
			r.releaseByTwo(number)
		}
		for number, p := range r.paymentsByNumber() {
			o := outcomes[number]
			o.Paid = p.WasReleased
			if p.Status != payment.Released {
				o.Stopped = fmt.Sprint(p.Status, p.Reasons)
			}
			outcomes[number] = o
		}
	}

	var score orderchain.Score
	for _, messages := range all {
		score.Add(t, messages, outcomes)
	}
	score.Check(t)
}
