//go:build integration

package apiserver

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// fieldChange changes one row of the comparison of two documents.
type fieldChange struct {
	from, to string
	named    string // in the summary of the queue's row
	// In a new interchange, the result would be a correction or another document, and so no drift.
	needsReference bool
}

// floodClass is a document that states every compared field, and a change for each, by the label of its row.
type floodClass struct {
	plural, body string
	changes      map[string]fieldChange
}

const floodParties = "NAD+SU+9520001000010::9++Acme+Quay 1+Kiel'NAD+BY+9520002000019::9++North+Square 1+Bremen'" +
	"NAD+DP+9520002000026::9++Depot+Track 7+Bremen'"

// withCommonChanges adds the changes that apply to every class.
func withCommonChanges(changes map[string]fieldChange) map[string]fieldChange {
	for label, change := range map[string]fieldChange{
		"Number":           {from: "+N-", to: "+N-000", named: "Number padded with zeros"},
		"Message function": {from: "@+9'", to: "@+5'", named: "Message function 9 → 5", needsReference: true},
		"Issue date":       {from: "137:20261127", to: "137:20261126", named: "Issue date 27 → 26 November", needsReference: true},
		"Supplier":         {from: "++Acme+", to: "++Acme Ltd+", named: "Supplier changed"},
		"Supplier details": {from: "Quay 1", to: "Quay 2", named: "Supplier changed"},
		"Buyer details":    {from: "Square 1", to: "Square 2", named: "Buyer changed"},
		"Ship to details":  {from: "Track 7", to: "Track 8", named: "Ship to changed"},
		"Text":             {from: "Thank you", to: "Many thanks", named: "Text changed"},
		"Line 1":           {from: ":10:PCE", to: ":9:PCE", named: "Line 1: quantity 10 → 9"},
	} {
		changes[label] = change
	}
	return changes
}

var floodClasses = []floodClass{{
	plural: "invoices",
	body: "INVOIC:D:96A:UN:EAN008'BGM+380+N-@+9'DTM+137:20261127:102'DTM+35:20261125:102'PAI+::42'FTX+AAI+++Thank you'" +
		"RFF+ON:PO-1'RFF+CT:C-1'" + strings.Replace(floodParties, "NAD+BY", "FII+RB+DE89370400440532013000'NAD+BY", 1) +
		"NAD+PE+9520003000018::9++Factor'CUX+2:EUR:4'PAT+1++5:3:D:30'DTM+13:20270110:102'TOD+6++DDP'" +
		"ALC+A++++DI'MOA+8:3.00'ALC+C++++FC'MOA+8:4.00'LIN+1++9520000001018:EN'QTY+47:10:PCE'MOA+203:100.00'PRI+AAA:10.00'" +
		"UNS+S'MOA+79:100.00'MOA+260:3.00'MOA+259:4.00'MOA+389:101.00'MOA+176:19.19'MOA+388:120.19'MOA+113:20.00'MOA+9:100.19'" +
		"TAX+7+VAT+++:::19+S'MOA+125:101.00'MOA+124:19.19'",
	changes: withCommonChanges(map[string]fieldChange{
		"Document type":       {from: "BGM+380", to: "BGM+393", named: "Document type 380 → 393", needsReference: true},
		"Order":               {from: "PO-1", to: "PO-2", named: "Order changed"},
		"Reference: contract": {from: "CT:C-1", to: "CT:C-2", named: "Contract changed"},
		"Delivery date":       {from: "35:20261125", to: "35:20261201", named: "Delivery date 25 November → 1 December"},
		"Due date":            {from: "20270110", to: "20270112", named: "Due date 10 → 12 January"},
		"Bank account":        {from: "DE89370400440532013000", to: "GB82WEST12345698765432", named: "Bank account DE89…3000 → GB82…5432"},
		"Payee":               {from: "9520003000018::9++Factor", to: "9520003000025::9++Other", named: "Payee changed"},
		"payee details":       {from: "++Factor", to: "++Factor+Lane 1", named: "Payee changed"},
		"Payment method":      {from: "PAI+::42", to: "PAI+::31", named: "Payment method changed"},
		"Payment terms":       {from: "D:30", to: "D:45", named: "Payment terms changed"},
		"Discount":            {from: "MOA+8:3.00", to: "MOA+8:3.01", named: "Allowance or charge changed"},
		"Freight":             {from: "MOA+8:4.00", to: "MOA+8:4.01", named: "Allowance or charge changed"},
		"Allowance total":     {from: "260:3.00", to: "260:3.01", named: "Allowance total changed"},
		"Charge total":        {from: "259:4.00", to: "259:4.01", named: "Charge total changed"},
		"Total without tax":   {from: "389:101.00", to: "389:101.01", named: "Total without tax changed"},
		"Tax total":           {from: "176:19.19", to: "176:19.20", named: "Tax total changed"},
		"Total":               {from: "388:120.19", to: "388:120.20", named: "Total with tax 120.19 → 120.20"},
		"Prepaid":             {from: "113:20.00", to: "113:20.01", named: "Prepaid changed"},
		"Amount due":          {from: "+9:100.19", to: "+9:100.20", named: "Amount due 100.19 → 100.20"},
		"Tax 19 %":            {from: "124:19.19", to: "124:19.20", named: "Tax changed"},
	}),
}, {
	plural: "despatch advices",
	body: "DESADV:D:96A:UN:EAN005'BGM+351+N-@+9'DTM+137:20261127:102'DTM+17:20270110:102'MEA+PD+AAD+KGM:50'FTX+AAI+++Thank you'" +
		"RFF+ON:PO-1'" + floodParties + "TOD+6++DDP'TDT+20++30++9520004000017::9:Haulier'CPS+1'PAC+2++201'" +
		"LIN+1++9520000001018:EN'QTY+12:10:PCE'",
	changes: withCommonChanges(map[string]fieldChange{
		"Document type":      {from: "BGM+351", to: "BGM+345", named: "Document type 351 → 345", needsReference: true},
		"Order":              {from: "PO-1", to: "PO-2", named: "Order changed", needsReference: true},
		"estimated delivery": {from: "20270110", to: "20270112", named: "Estimated delivery 10 → 12 January"},
		"Gross weight":       {from: "KGM:50", to: "KGM:55", named: "Weight or measure changed"},
		"Carrier":            {from: "Haulier", to: "Courier", named: "Carrier changed"},
		"Packages":           {from: "PAC+2+", to: "PAC+3+", named: "Packages changed"},
	}),
}, {
	plural: "orders",
	body: "ORDERS:D:96A:UN:EAN008'BGM+220+N-@+9'DTM+137:20261127:102'DTM+2:20270110:102'FTX+AAI+++Thank you'" + floodParties +
		"CUX+2:EUR:9'TOD+6++DDP'LIN+1++9520000001018:EN'QTY+21:10:PCE'PRI+AAA:10.00'UNS+S'",
	changes: withCommonChanges(map[string]fieldChange{
		"Document type":      {from: "BGM+220", to: "BGM+224", named: "Document type 220 → 224", needsReference: true},
		"Order":              {from: "+N-", to: "+N-0", named: "Number padded with zeros"},
		"requested delivery": {from: "20270110", to: "20270112", named: "Requested delivery 10 → 12 January"},
	}),
}}

// interchange returns document n under a control reference, with replacements in its text.
func (c floodClass) interchange(reference, n int, edits ...string) string {
	body := c.body
	for edit := range slices.Chunk(edits, 2) {
		body = strings.Replace(body, edit[0], edit[1], 1)
	}
	header, _, _ := strings.Cut(webtest.Invoice{Reference: fmt.Sprint(reference)}.Text(), "INVOIC")
	return fmt.Sprintf("%s%sUNT+%d+1'UNZ+1+%d'", header, strings.ReplaceAll(body, "@", fmt.Sprint(n)), strings.Count(body, "'")+1, reference)
}

// comparedLabels returns the labels of the facts that the comparison finds in a document.
func comparedLabels(d *model.Document) (labels []string) {
	for _, f := range slices.Concat(summaryFacts(d), detailFacts(d), []fact{lineFact(d, 0), packageFact(d, &model.Document{})}) {
		if strings.Join(slices.Concat(f.main, f.details), "") != "" {
			labels = append(labels, f.label)
		}
	}
	return labels
}

func TestEqualChangesOfAnyComparedFieldAreOneRow(t *testing.T) {
	t.Parallel()
	for _, f := range summaryFacts(&model.Document{}) {
		if _, covered := floodClasses[0].changes[f.label]; !covered {
			t.Errorf("the comparison has the field %q, which no case changes", f.label)
		}
	}
	for _, class := range floodClasses {
		t.Run(class.plural, func(t *testing.T) {
			t.Parallel()
			r := webtest.New(t)
			r.Handler = New(r.Services).Router(nil)
			r.MustApply(strings.Replace(webtest.Configuration, "name: ACME", "name: ACME\nfour_eyes: \"off\"\ndocuments: {opt_in: [order]}", 1))
			var labels []string
			if err := r.Gateway.Carries("acme", []byte(class.interchange(1, 1)), func(m gateway.Carried) {
				labels = comparedLabels(m.Document)
			}); err != nil {
				t.Fatal(err)
			}
			for label := range class.changes {
				if !slices.Contains(labels, label) {
					t.Errorf("the document has no field %q, but %q", label, labels)
				}
			}
			for i, label := range labels {
				change, covered := class.changes[label]
				if !covered {
					t.Errorf("the comparison has the field %q, which no case changes", label)
					continue
				}
				// Under its old control reference, a document with another number and other content is a counter reset.
				newReferences := change.from == "+N-" || i%2 == 0 && !change.needsReference
				t.Run(label, func(t *testing.T) { class.flood(t, r, change, 1000*(i+1), newReferences) })
			}
		})
	}
}

// flood resends 20 documents with a change, one with a further mapped change, and one with a further change that is not mapped.
func (c floodClass) flood(t *testing.T, r *webtest.Rig, change fieldChange, first int, newReferences bool) {
	const equal = 20
	further := map[int][]string{equal: {"9520000001018", "9520000001025"}, equal + 1: {"TOD+6++DDP", "TOD+6++EXW"}}
	var originals, resent string
	for i := range equal + len(further) {
		n, reference := first+i, first+i
		if newReferences {
			reference += 500
		}
		originals += c.interchange(n, n)
		resent += c.interchange(reference, n, append([]string{change.from, change.to}, further[i]...)...)
	}
	r.Receive("acme", "", originals)
	r.Receive("acme", "", resent)
	defer r.MustExec(`update drift_alert set state = 'resolved'`)

	var q api.Queue
	r.Get(accounts.Viewer, "/queue?causes=grouped&partner=acme", &q)
	rows := slices.DeleteFunc(q.Items, func(item api.QueueItem) bool { return item.Change == "" })
	i := slices.IndexFunc(rows, func(item api.QueueItem) bool { return item.Problem != nil })
	if want := fmt.Sprintf("%s in %d %s", change.named, equal, c.plural); len(rows) != 3 || i < 0 || rows[i].Summary != want {
		for _, row := range rows[:min(len(rows), 4)] {
			t.Log(row.Number, row.Summary)
		}
		t.Fatalf("%d rows, want %q and two others", len(rows), want)
	}

	asked := api.NewQueueResolution{Problem: rows[i].ID, Decision: "replace", Reason: "corrected", DryRun: true}
	resolve := func() (result api.QueueResolution) {
		body, _ := json.Marshal(asked)
		a := r.Ask(r.Tokens[accounts.Operator], http.MethodPost, "/queue/resolve", string(body), "Content-Type", "application/json")
		if a.Status != http.StatusOK || json.Unmarshal([]byte(a.Body), &result) != nil {
			t.Fatalf("%d %s", a.Status, a.Body)
		}
		return result
	}
	if asked.PaymentDetails = resolve().PaymentDetails; asked.PaymentDetails != "" {
		asked.Confirmation = "By phone"
	}
	if redirects := change.to == "GB82WEST12345698765432" || strings.HasSuffix(change.to, "++Other"); redirects != (asked.Confirmation != "") {
		t.Errorf("the preview asks to confirm %q", asked.PaymentDetails)
	}
	asked.DryRun = false
	result := resolve()
	// The consumer has a new version of each equal document, and of no other.
	got := r.One(fmt.Sprintf(`select count(*) || ' ' || coalesce(max(n), 0) from (
		select substring(number from '\d+$')::int as n from document group by 1 having count(*) = 2) twice
		where n between %d and %[1]d + 99`, first))
	open := r.One(`select count(*)::text from drift_alert where state = 'open'`)
	if want := fmt.Sprint(equal, first+equal-1); got != want || open != "2" {
		t.Errorf("count and last number of the replaced documents: %s, want %s; %s drifts are open; %+v", got, want, open, result)
	}
}
