package matching_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/advice"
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
			partner := addShipper(r, i, c.setting)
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

func TestInvoiceForReviewedOrEndedAdvice(t *testing.T) {
	r := webtest.New(t)
	r.Handler = apiserver.New(r.Services).Router(nil)
	// A step is an advice (number, delivery note, order, pallet or 0, function), an invoice (number, reference, order) or
	// a decision. Each advice and invoice is for 40 pieces.
	const first = "LS-1 DN-1 PO-9 1 9, R1 AAK:LS-1 PO-9, "
	for i, c := range []struct{ name, steps, released string }{
		{"copy beside an unbilled delivery", first + "LS-2 DN-2 PO-9 1 9, LS-3 DN-3 PO-9 2 9, R2 AAK:LS-2 PO-9", "R1"},
		{"copy under another order", first + "LS-2 DN-2 PO-8 1 9, R2 AAK:LS-2 PO-8", "R1"},
		{"refused copy cited by delivery note", first + "LS-2 DN-2 PO-8 1 9, keep_original, R2 DQ:DN-02 PO-8", "R1"},
		{"copy after its invoice", first + "R2 AAK:LS-2 PO-8, LS-2 DN-2 PO-8 1 9", "R1"},
		{"copy after an invoice for its delivery note", first + "LS-3 DN-3 PO-9 2 9, R2 DQ:DN-02 PO-9, LS-2 DN-2 PO-9 1 9", "R1"},
		{"copy cited by packing list", first + "LS-2 DN-2 PO-8 1 9, R2 PK:DN-2 PO-8", "R1"},
		{"returns advice", first + "RA-2 DN-2 PO-9 2 9, R2 AAK:RA-2 PO-9", "R1"},
		{"only the copy is billed", "LS-1 DN-1 PO-9 1 9, LS-2 DN-2 PO-9 1 9, R2 AAK:LS-2 PO-9", "R2"},
		{"replaced beside an unbilled delivery", first + "LS-2 DN-2 PO-9 1 9, replace, LS-3 DN-3 PO-9 2 9, R2 AAK:LS-2 PO-9", "R1"},
		{"moved to another order", first + "LS-1 DN-1 PO-8 1 5, R2 AAK:LS-1 PO-8", ""},
		{"cancelled", first + "LS-1 DN-1 PO-9 1 1", ""},
		{"cancelled and corrected", first + "LS-1 DN-1 PO-9 1 1, LS-1 DN-1 PO-9 2 9", "R1"},
		{"advice never sent", first + "R2 AAK:LS-2 PO-8", "R1 R2"},
		{"confirmed back order", first + "LS-2 DN-1 PO-9 0 9, R2 AAK:LS-2 PO-9, process_as_new", "R1 R2"},
		{"same pallet posted as new", first + "LS-2 DN-1 PO-9 1 9, R2 AAK:LS-2 PO-9, process_as_new", "R1"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r.T = t
			partner := addShipper(r, i, "")
			files, _ := filepath.Glob("testdata/shipments/02-*") // the pattern is valid
			sent := 0
			send := func(file string, replacements ...string) {
				text, err := os.ReadFile(file)
				if err != nil {
					t.Fatal(err)
				}
				lines := strings.Split(strings.TrimSpace(string(text)), "\n")
				message := strings.NewReplacer(replacements...).Replace(strings.Join(lines[1:len(lines)-1], ""))
				sent++
				r.Receive(partner, "", fmt.Sprintf("UNB+UNOC:3+W%d:ZZ+BUY%[1]d:ZZ+261212:09%02d+%[2]d'%sUNZ+1+%[2]d'", i, sent, message))
			}
			send(files[0])
			send(files[0], "PO-9", "PO-8")
			for step := range strings.SplitSeq(c.steps, ", ") {
				switch f := strings.Fields(step); len(f) {
				case 5:
					label := map[string]string{"0": "PCI+17", "1": "GIN+BJ+" + advice.SSCC(1), "2": "GIN+BJ+" + advice.SSCC(2)}[f[3]]
					kind := map[string]string{"LS": "351", "RA": "35E"}[f[0][:2]]
					send(files[1], "351+LS-0042+9", kind+"+"+f[0]+"+"+f[4], "DN-5", f[1], "PO-9", f[2],
						"GIN+BJ+395204100000001012", label)
				case 3:
					send(map[string]string{"R1": files[3], "R2": files[4]}[f[0]], "DQ:DN-5", f[1], "PO-9", f[2])
				default:
					alert := r.One(`select alert_id::text from drift_alert where partner_id = '` + partner + `'`)
					response := r.Ask(r.Tokens[accounts.Operator], "POST", "/drift/"+alert+"/decide",
						`{"decision":"`+step+`","reason":"other","note":"checked"}`, "Content-Type", "application/json")
					if r.One(`select state from drift_alert where alert_id = '`+alert+`'`) != "resolved" {
						t.Fatalf("%s: %+v", step, response)
					}
				}
				r.Assess()
			}
			equal(t, "released invoices", r.One(`select coalesce(string_agg(number, ' ' order by number), '') from payment
				where status = 'released' and partner_id = '`+partner+`'`), c.released)
		})
	}
}

// addShipper adds partner i with an organisation of its own, and returns its ID.
func addShipper(r *webtest.Rig, i int, setting string) string {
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
`, i, setting))
	return fmt.Sprint("w", i)
}
