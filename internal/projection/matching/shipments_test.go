package matching_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestRepeatedShipmentIsLiveAndPaidOnce(t *testing.T) {
	r := webtest.New(t)
	r.Handler = apiserver.New(r.Services).Router(nil)
	for i, c := range []struct{ name, files, setting, live, suspicion, released string }{
		{"renumbered", "01", "", "LS-0042", "repeated-shipment", ""},
		{"invoiced twice", "02", "", "LS-0042", "repeated-shipment", "R1=240"},
		{"invoiced twice with both advices live", "02", "known_document: {despatch: note}", "LS-0042 LS-0043", "", "R1=240"},
		{"another quantity", "03", "", "LS-0042", "changed", ""},
		{"renumbered VDA 4987", "04", "", "260041", "repeated-shipment", ""},
		{"generated again", "05", "", "LS-0042", "", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			r.T = t
			partner := fmt.Sprint("w", i)
			r.MustApply(fmt.Sprintf(`
kind: Organisation
id: buyer-%[1]d
identifiers: [{qualifier: ZZ, id: BUY%[1]d}]
---
kind: Partner
id: w%[1]d
organisation: buyer-%[1]d
identifiers: [{qualifier: ZZ, id: W%[1]d}]
documents: {opt_in: [order]}
%[2]s
`, i, c.setting))
			addresses := strings.NewReplacer("BUYER", fmt.Sprint("BUY", i), "W"+c.files, fmt.Sprint("W", i))
			files, _ := filepath.Glob("testdata/shipments/" + c.files + "-*") // the pattern is valid
			for _, file := range files {
				text, err := os.ReadFile(file)
				if err != nil {
					t.Fatal(err)
				}
				r.Receive(partner, "", addresses.Replace(string(text)))
				r.Assess()
			}
			list := func(value, from string) string {
				return r.One(`select coalesce(string_agg(` + value + `, ' ' order by ` + value + `), '') from ` + from +
					` and partner_id = '` + partner + `'`)
			}
			equal(t, "live advices", list("number", "document where class = 'despatch' and superseded_by is null"), c.live)
			equal(t, "released invoices", list("number || '=' || amount",
				"payment where status = 'released'"), c.released)
			t.Log("payments:", list("concat_ws(' ', number, status, reasons)", "payment where true"))
			alert := list("alert_id::text", "drift_alert where state = 'open'")
			if c.suspicion == "" {
				equal(t, "alerts", alert, "")
				return
			}
			var drift api.DriftDetail
			r.Get(accounts.Operator, "/drift/"+alert, &drift)
			if drift.Comparison == nil || len(drift.Suspicions) != 1 || drift.Suspicions[0].Code != c.suspicion {
				t.Errorf("want a comparison and the suspicion %s: %+v", c.suspicion, drift)
			}
		})
	}
}
