//go:build integration && long && linux

package erp_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/testkit/erptest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// testLaterDecisions deactivates a supplier's bank account in the ERP after a draft and two posted invoices have arrived.
func (s *site) testLaterDecisions(t *testing.T) {
	ctx := t.Context()
	random := rand.New(rand.NewPCG(59, 1))
	const supplier = 5
	var numbers []string
	var sent []entry
	for i := range 3 {
		n := (1000+i)*len(vendors) + supplier
		b := newBill(random, n)
		b.credit = false
		s.send(t, b.partner(), b.file(n))
		numbers = append(numbers, b.number)
		sent = append(sent, b.entry())
	}
	s.settle(t, sent...)
	for _, number := range numbers[1:] {
		must(t, s.Post(ctx, s.only(t, number).ID))
	}
	activate := func(active bool) {
		_, err := s.tables.Exec(ctx, s.activateAccount, vendors[supplier].Accounts[0], active)
		must(t, err)
	}
	expect := func(handovers, books string) {
		t.Helper()
		s.refresh(t)
		wait.Progress(t, "the hand-overs are "+handovers+" and the ERP has "+books, func() (string, bool) {
			var states []string
			for _, h := range slices.Backward(list[api.ERPHandover](t, s, "/erp/handovers?")) {
				if slices.Contains(numbers, h.Number) {
					states = append(states, strings.TrimSpace(h.State+" "+h.Problem))
				}
			}
			var rows []string
			for _, number := range numbers {
				for _, i := range s.invoices(t, func(i erptest.Invoice) bool { return i.Reference == number }) {
					if i.State == "posted" && i.Withheld {
						i.State += " blocked"
					}
					rows = append(rows, i.State)
				}
			}
			return fmt.Sprint(states, rows), strings.Join(states, ", ") == handovers && strings.Join(rows, ", ") == books
		})
	}
	blocked := "delivered"
	if !s.enforcesBlocks {
		blocked += " stop-payment"
	}
	activate(false)
	expect("withdrawn, "+blocked+", "+blocked, "cancelled, posted blocked, posted blocked")
	must(t, s.Pay(ctx, s.only(t, numbers[2]).ID))
	expect("withdrawn, "+blocked+", delivered paid-unreleased", "cancelled, posted blocked, paid")
	activate(true)
	expect("delivered, delivered, delivered", "draft, posted, paid")
}
