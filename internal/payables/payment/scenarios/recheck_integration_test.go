//go:build integration && long

package scenarios_test

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
)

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
