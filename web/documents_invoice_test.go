package web

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/maptest"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestABlockedDuplicateIsComparedCountedAndKeepsItsHistory(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	const s = webtest.Supplier(0)
	r.MustApply(s.Configuration())
	for _, number := range []string{"INV-1", "INV-2"} {
		r.Receive(s.ID(), "", webtest.Trade{Type: "INVOIC", Number: number, Day: 3, Quantity: 1, Price: 787}.Text(s))
	}
	r.Assess()
	original := at("documents", r.One(`select document_id::text from document where number = 'INV-1'`))
	id := r.One(`select document_id::text from document where number = 'INV-2'`)
	page := at("documents", id)
	expect := func(steps string, duplicates int64) {
		t.Helper()
		body := r.pageAs(accounts.Operator, page)
		if got := captured(`data-step="(blocked|rejected|proposed|released)"`, body); got != steps {
			t.Errorf("the timeline is %q, want %q", got, steps)
		}
		if got := captured(`<th scope="col"><a href="([^"]+)"`, body); got != original {
			t.Errorf("after %s, it is compared with %q", steps, got)
		}
		var report api.PreventedReport
		if r.Get(accounts.Viewer, "/reports/prevented?period=7d", &report); report.Total.Invoices != duplicates {
			t.Errorf("after %s, %d duplicates are counted, want %d", steps, report.Total.Invoices, duplicates)
		}
	}
	decide := func(role accounts.Role, action string) {
		t.Helper()
		a := r.browse(r.sessionOf(role, 0, 0), http.MethodPost, page+"/payment", url.Values{"decision": {action}, "reason": {"other"}, "note": {"About 787.00"}})
		if a.Status != http.StatusSeeOther {
			t.Fatalf("%s: status %d: %s", action, a.Status, a.Body)
		}
	}
	expect("blocked", 0)
	r.MustExec(`update payment set reasons = reasons #- '{0,original}' #- '{0,original_number}' #- '{0,rule}'`) // as an earlier release stored it
	expect("blocked", 0)
	r.browse(r.sessionOf(accounts.Operator, 0, 0), http.MethodPost, "/queue/assign", url.Values{"item": {id}, "person": {"p. admin"}})
	if got := captured(`id="next-actor">([^<]+)`, r.pageAs(accounts.Viewer, page)); got != "Accounts payable (p. admin)" {
		t.Errorf("next to act: %s", got)
	}
	decide(accounts.Operator, "reject")
	expect("blocked rejected", 1)
	decide(accounts.Operator, "release")
	expect("blocked rejected proposed", 1)
	decide(accounts.Approver, "release")
	expect("blocked rejected proposed released", 0)

	r.MustExec(`update account set amounts_withheld = true`)
	if body := r.pageAs(accounts.Operator, page); strings.Contains(body, "787.00") {
		t.Errorf("the page shows a withheld amount: %s", body)
	}
}

func TestAnOriginalLinksItsRenumberedCopies(t *testing.T) {
	t.Parallel()
	for status, setting := range map[string]string{"blocked": "", "held": "\nchecks: {possible-duplicate: hold}"} {
		r := newRig(t)
		r.MustApply(strings.Replace(webtest.Configuration, "name: ACME", "name: ACME"+setting, 1))
		r.Receive("acme", "", payable("INV-1", "119.00", usualAccount, "20270101"))
		r.Receive("acme", "", payable("INV-2", "119.00", usualAccount, "20270101"))
		r.Receive("acme", "", payable("INV-3", "238.00", usualAccount, "20270101"))
		r.Assess()
		var list api.Page[api.Invoice]
		if r.Get(accounts.Viewer, "/invoices", &list); len(list.Items) != 3 || list.Items[1].Status != status {
			t.Fatalf("want a %s copy between two invoices: %+v", status, list.Items)
		}
		for page, want := range map[string]string{list.Items[0].Page: "", list.Items[2].Page: list.Items[1].Page} {
			if got := captured(`<a class="chip" href="([^"]+)"[^>]*>[^<]*INV-2`, r.pageAs(accounts.Viewer, page)); got != want {
				t.Errorf("%s copy: %s links %q, want %q", status, page, got, want)
			}
		}
	}
}

func TestAPrintedInvoiceHasNamesInsteadOfCodes(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Gateway.Formats = append(r.Gateway.Formats, formats.XML())
	r.Receive("acme", "", regexp.MustCompile(`unitCode="\w+"`).ReplaceAllString(maptest.XMLSample(t, "invoice"), `unitCode="H87"`))
	page := r.pageAs(accounts.Operator, at("documents", r.One(`select document_id::text from document`)))
	printed := regexp.MustCompile(`(?s)<details class="document-values.*?</details>|<[^>]*>`).ReplaceAllString(page, " ")
	for text, want := range map[string]bool{"H87": false, "urn:cen.eu": false, " pieces": true, "Specification": true} {
		if strings.Contains(printed, text) != want {
			t.Errorf("%q is printed: %v, want %v", text, !want, want)
		}
	}
}

func TestEveryDownloadOfABlockedInvoiceSaysSo(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	download := r.receiveNewAccount() + "/download?format="
	d := deskAt(r)
	for format, want := range map[string]string{"json": `"invoice_status": "blocked"`, "csv": ",blocked\r\n", "ubl": "BLOCKED:"} {
		d.shown(download+format, nil, want)
	}
}
