//go:build integration && samples

package gateway_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/partners"
)

// TestEN16931PairsLeaveOneLiveDocument sends the official examples in INVOIC and UBL. Several examples have the same
// number, so each delivery of a pair gets its own. As published, every INVOIC has an invalid UNZ, which does not repeat
// the reference of UNB or count packages. The test shows that it is rejected, and then repairs that segment.
func TestEN16931PairsLeaveOneLiveDocument(t *testing.T) {
	t.Parallel()
	pairs := []struct{ number, differs, amount, account string }{
		{"12115118", "bank account", "250.33", "0107307510"}, // only the UBL has a second account
		{"TOSL108", "2 lines", "", ""},                       // as published, the quantity of line 1 and the GTIN of line 3 differ
		{"TOSL108", "amount due", "", ""},                    // only the UBL has a second line
		{"TOSL110", "", "4675.00", "1212341234123412"},
		{"TOSL110", "payment means", "2337.50", "1212341234123412"}, // a transfer in the INVOIC, a direct debit in the UBL
		{"TOSL110", "", "4675.00", ""},
	}
	testkit.SamplePath(t, "edi/en16931")
	r := newFormatsRig(t)
	r.IsOurs = func(string, edi.Party) bool { return true }
	r.set("acme", noAddress, func(p *partners.Partner) {
		p.Types = append(p.Types, "UNO") // examples 2 and 5 have an attachment
		p.Identifiers = append(p.Identifiers, partners.Identifier{ID: "4000001000005", Qualifier: "14"})
		p.Connected, p.Retention.DedupWindow = r.now.AddDate(-20, 0, 0), r.now.Sub(r.now.AddDate(-20, 0, 0))
	})
	for i, c := range pairs {
		invoic := string(testkit.Sample(t, fmt.Sprintf("edi/en16931/EDIFACT_EXAMPLE%d.TXT", i+1)))
		rec, err := r.deliver("acme", "", invoic)
		if err != nil || rec.Answer == gateway.ToldAccepted || r.live(c.number) != 0 ||
			!strings.Contains(string(rec.Items[0].JSON), "unz-reference-mismatch") {
			t.Fatalf("example %d as published: %+v, %v", i+1, rec, err)
		}
		trailer := fmt.Sprintf("UNZ+%d+", 1+strings.Count(invoic, "UNO+"))
		ubl := string(testkit.Sample(t, fmt.Sprintf("edi/en16931/ubl-tc434-example%d.xml", i+1)))
		for run, name := range []string{"INVOIC first", "UBL first", "concurrently"} {
			number := fmt.Sprintf("P%dX%d", i+1, run)
			renumber := strings.NewReplacer("BGM+380+"+c.number, "BGM+380+"+number, ">"+c.number+"<", ">"+number+"<", "87846595", number,
				"UNZ+1+"+c.number, trailer+number)
			payloads := []string{renumber.Replace(invoic), renumber.Replace(ubl)}
			send := func(i int) error {
				rec, err := r.deliver("acme", "", payloads[i])
				if err == nil && rec.Answer != gateway.ToldAccepted {
					err = fmt.Errorf("example %s was not accepted: %s", number, rec.Items[0].JSON)
				}
				return err
			}
			if run == 2 {
				everyone(t, 2, send)
			} else if err := errors.Join(send(run), send(1-run)); err != nil {
				t.Fatal(err)
			}
			var alerts string
			err := r.Pool.QueryRow(t.Context(), `select coalesce(string_agg(severity || ' ' || headline, '; '), '')
				from drift_alert where strpos(headline, $1) > 0`, number).Scan(&alerts)
			if err != nil || r.live(number) != 1 || (alerts == "") != (c.differs == "") ||
				alerts != "" && !(strings.HasPrefix(alerts, "critical") && strings.Contains(alerts, c.differs)) {
				t.Errorf("example %d, %s: %d live, alerts %q, %v", i+1, name, r.live(number), alerts, err)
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
