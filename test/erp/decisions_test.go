//go:build integration && linux

package erp_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/erp/tryton/rpc"
	"github.com/edigw/edigw/pgtest"
)

// testLaterDecisions deactivates a supplier's bank account in Tryton after a draft and two posted invoices have arrived.
func (s *site) testLaterDecisions(t *testing.T) {
	ctx, tables := t.Context(), pgtest.Pool(t, s.tryton.DatabaseURL)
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
	var last, account int64
	for _, number := range numbers[1:] {
		var err error
		last, err = s.tryton.Find(ctx, number)
		must(t, err)
		must(t, s.tryton.Post(ctx, last))
	}
	must(t, tables.QueryRow(ctx, `select id from bank_account_number where number = $1`, vendors[supplier].Accounts[0]).Scan(&account))

	expect := func(handovers, books string) {
		t.Helper()
		s.refresh(t)
		await(t, "the hand-overs are "+handovers+" and Tryton has "+books, func() (string, bool) {
			var states []string
			for _, h := range slices.Backward(list[api.ERPHandover](t, s, "/erp/handovers?")) {
				if slices.Contains(numbers, h.Number) {
					states = append(states, strings.TrimSpace(h.State+" "+h.Problem))
				}
			}
			var rows string
			must(t, tables.QueryRow(ctx, `
				select string_agg(state || case
					when state = 'posted' and exists (select from account_move_line where move = i.move and payment_blocked)
					then ' blocked' else '' end, ', ' order by reference, id)
				from account_invoice i where reference = any ($1)`, numbers).Scan(&rows))
			return fmt.Sprint(states, rows), strings.Join(states, ", ") == handovers && rows == books
		})
	}
	must(t, s.tryton.Client.Do(ctx, "bank.account.number", "write", account, rpc.Values{"active": false}))
	expect("withdrawn, delivered, delivered", "cancelled, posted blocked, posted blocked")
	must(t, s.tryton.Pay(ctx, last))
	expect("withdrawn, delivered, delivered paid-unreleased", "cancelled, posted blocked, paid")
	must(t, s.tryton.Client.Do(ctx, "bank.account.number", "write", account, rpc.Values{"active": true}))
	expect("delivered, delivered, delivered", "cancelled, draft, posted, paid")
}
