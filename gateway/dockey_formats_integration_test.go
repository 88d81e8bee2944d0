//go:build integration

package gateway_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/partners"
)

// TestEN16931PairsLeaveOneLiveDocument sends the official examples in INVOIC and UBL. Several examples have the same
// number, so each delivery of a pair gets its own.
func TestEN16931PairsLeaveOneLiveDocument(t *testing.T) {
	t.Parallel()
	pairs := []struct{ number, differs, amount, account string }{
		{"12115118", "bank account", "250.33", "0107307510"}, // only the UBL has a second account
		{"TOSL108", "", "801.78", "9386011117947"},
		{"TOSL108", "amount due", "", ""}, // only the UBL has a second line
		{"TOSL110", "", "4675.00", "1212341234123412"},
		{"TOSL110", "", "2337.50", "1212341234123412"},
		{"TOSL110", "", "4675.00", ""},
	}
	testkit.SamplePath(t, "edi/en16931")
	r := newFormatsRig(t)
	r.IsOurs = func(string, edi.Party) bool { return true }
	r.set("acme", noAddress, func(p *partners.Partner) {
		p.Identifiers = append(p.Identifiers, partners.Identifier{ID: "4000001000005", Qualifier: "14"})
		p.Connected, p.Retention.DedupWindow = r.now.AddDate(-20, 0, 0), r.now.Sub(r.now.AddDate(-20, 0, 0))
	})
	for i, c := range pairs {
		invoic := string(testkit.Sample(t, fmt.Sprintf("edi/en16931/EDIFACT_EXAMPLE%d.TXT", i+1)))
		ubl := string(testkit.Sample(t, fmt.Sprintf("edi/en16931/ubl-tc434-example%d.xml", i+1)))
		for run, name := range []string{"INVOIC first", "UBL first", "concurrently"} {
			number := fmt.Sprintf("P%d-%d", i+1, run)
			renumber := strings.NewReplacer("BGM+380+"+c.number, "BGM+380+"+number, ">"+c.number+"<", ">"+number+"<", "87846595", number)
			payloads := []string{renumber.Replace(invoic), renumber.Replace(ubl)}
			if run == 2 {
				everyone(t, 2, func(i int) error {
					_, err := r.deliver("acme", "", payloads[i])
					return err
				})
			} else {
				r.keyOutcome("acme", payloads[run])
				r.keyOutcome("acme", payloads[1-run])
			}
			const alerts = `select count(*) from drift_alert where $1 = any(documents) and severity = 'critical' and strpos(headline, $2) > 0`
			want := min(len(c.differs), 1)
			if got := r.count(alerts, number, c.differs); got != want || r.live(number) != 1 {
				t.Errorf("example %d, %s: %d live and %d critical alerts, want 1 and %d", i+1, name, r.live(number), got, want)
			}
			for _, value := range []string{c.amount, c.account} {
				if run != 0 || value == "" {
					continue
				}
				if got := r.formatOutcome(strings.ReplaceAll(payloads[1], value, "9"+value[1:len(value)-1]+"9")); got != heldCritical {
					t.Errorf("example %d with %s changed: %q", i+1, value, got)
				}
			}
		}
	}
}
