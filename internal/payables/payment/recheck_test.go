package payment_test

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/accounts"
)

// rewritten returns the numbers of the invoices whose rows change writes.
func (r *rig) rewritten(change func()) string {
	before := r.One(`select pg_current_xact_id()::xid::text`)
	change()
	return r.One(`select coalesce(string_agg(number, ' ' order by number), '') from payment where age(xmin) < age('` + before + `'::xid)`)
}

func TestADecisionWritesOnlyTheInvoicesThatItConcerns(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "A", total: 10, means: "49"}, invoice{number: "B", total: 11, buyer: "4000001000005"},
		invoice{number: "C", total: 12, buyer: "4000001000005"}, invoice{number: "D", total: 13, buyer: "4000002000004"},
		invoice{number: "E", total: 14, account: secondAccount})
	if got := r.rewritten(func() { r.decide(accounts.Operator, "reject", "", http.StatusOK, "E") }); got != "E" {
		t.Errorf("a rejection wrote %q", got)
	}
	if got := r.rewritten(func() { r.decide(accounts.Operator, "release", "", http.StatusOK, "B") }); got != "B C" {
		t.Errorf("confirming a buyer wrote %q", got)
	}
	r.expect("A blocked! supplier-collects", "B released", "C released", "D blocked! unexpected-buyer", "E rejected unconfirmed-account")
}

func TestARegisterLoadWritesOnlyTheInvoicesThatItConcerns(t *testing.T) {
	r := newRig(t)
	r.loadRegister("1,Acme," + gln + ",acme," + firstAccount + "\n")
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 11, account: secondAccount},
		invoice{number: "C", total: 12, supplier: "9520001000027"}, invoice{number: "D", total: 13, supplier: "9520001000034"})
	if got := r.rewritten(func() { r.loadRegister("2,Bolt,9520001000027,acme," + firstAccount + "\n") }); got != "C" {
		t.Errorf("a new entry wrote %q", got)
	}
	r.expect("A released", "B blocked! unconfirmed-account", "C released", "D blocked! unconfirmed-account unexpected-supplier")
}

func TestAnInvoiceThatAnEarlierReleaseBlockedIsRechecked(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "A", total: 10, means: "49"}, invoice{number: "B", total: 11, means: "49"})
	r.MustExec(`update payment set depends_on = null`)
	r.decide(accounts.Operator, "release", "", http.StatusOK, "A")
	r.expect("A released", "B released")
}

// After each random decision or register load, checking every blocked invoice again must change nothing.
func TestSelectiveRechecksMissNothing(t *testing.T) {
	for seed := range uint64(3) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r := newRig(t)
			random := rand.New(rand.NewPCG(seed, 0))
			pick := func(values ...string) string { return values[random.IntN(len(values))] }
			sellers := []string{gln, "9520001000027"}
			var list []invoice
			for n := range 24 {
				list = append(list, invoice{number: fmt.Sprint("N", n), total: 10 + random.IntN(2), day: 1 + random.IntN(2),
					supplier: pick(sellers...), account: pick(firstAccount, secondAccount), means: pick("", "", "49"),
					buyer: pick("", "", "4000001000005"), header: pick("", "RFF+DQ:LS-1'")})
			}
			r.receive(list...)
			const state = `select string_agg(concat_ws(' ', number, status, reasons), e'\n' order by document_id) from payment`
			recheckAll := func() string {
				r.MustExec(`update payment set due = true where status = 'blocked'`)
				r.AssessWithoutMatching()
				return r.One(state)
			}
			recheckAll()
			for step := range 14 {
				number := list[random.IntN(len(list))].number
				status := func() string { return r.One(`select status from payment where number = '` + number + `'`) }
				switch {
				case step > 6 && step%2 == 0:
					vendor := pick("1", "2", "3")
					r.loadRegister(strings.Join([]string{vendor, "Vendor " + vendor, pick(sellers...), pick("acme", "acme", "bolt"),
						pick(firstAccount, secondAccount)}, ",") + "\n")
				case status() == "released" || status() == "blocked" && random.IntN(2) == 0:
					r.decide(accounts.Operator, "reject", "", http.StatusOK, number)
				default:
					r.decide(accounts.Operator, "release", "by phone", http.StatusOK, number)
					if r.One(`select count(proposal)::text from payment`) != "0" {
						r.decide(accounts.Admin, "release", "", http.StatusOK, number)
					}
				}
				if got, want := r.One(state), recheckAll(); got != want {
					t.Fatalf("after step %d:\n%s\nwant:\n%s", step, got, want)
				}
			}
		})
	}
}
