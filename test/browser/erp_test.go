//go:build integration

package browser_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit/wait"
)

// erpTour connects an ERP that cannot be asked, resolves a lost response, and follows the invoice until it is paid.
func erpTour(t *testing.T) {
	var posts atomic.Int32
	var key atomic.Value
	erp := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		switch {
		case r.Header.Get("Authorization") != "Bearer opensesame":
			w.WriteHeader(http.StatusUnauthorized)
		case r.Method == http.MethodPost:
			key.Store(strings.Trim(r.Header.Get("Idempotency-Key"), `"`))
			posts.Add(1)
			panic(http.ErrAbortHandler)
		}
	}))
	defer erp.Close()
	exports := t.TempDir()
	s := newSite(t, "EDIGW_EXPORT_DIR="+exports, "EDIGW_ALLOW_TARGETS=127.0.0.1", "EDIGW_MASTER_KEY="+strings.Repeat("5a", 32)).withPartners()
	admin := s.signedIn("admin", "admin")

	admin.open("/erp")
	admin.sees("No ERP is connected")
	admin.follow("#add-erp-http")
	admin.submit("#erp-destination", "name", "books", "settings.url", "erp.example")
	admin.sees("must be a URL")
	admin.look("erp-destination")
	admin.submit("#erp-destination", "settings.url", erp.URL, "settings.auth", "bearer", "settings.token", "opensesame")
	admin.sees("the destination is saved")
	admin.follow("#destination-books")
	admin.lacks("opensesame")
	admin.follow("#test")
	admin.sees("The test succeeded")

	body := fmt.Sprintf("UNH+1+INVOIC:D:96A:UN'BGM+380+RE-7+9'DTM+137:%s:102'NAD+SU+9520001000010::9++Muster Kaffee GmbH'CUX+2:EUR:4'"+
		"LIN+1++4006381333931:EN'QTY+47:1:PCE'MOA+203:10'PRI+AAA:10'UNS+S'MOA+79:10'MOA+86:10'", time.Now().Format("20060102"))
	s.send("muster-kaffee", fmt.Sprintf("UNB+UNOC:3+9520001000010:14+9520002000019:14+%s+1'%sUNT+%d+1'UNZ+1+1'",
		time.Now().Format("060102:1504"), body, strings.Count(body, "'")+1), http.StatusCreated)
	wait.Until(t, "the result of the hand-over is unknown", func() bool {
		return s.count(`select count(*) from erp_handover where state = 'unknown'`) > 0
	})

	admin.open("/erp/destinations/books/books")
	eval[bool](admin, `(text) => {
		const input = document.querySelector("[name=books_file]"), chosen = new DataTransfer();
		chosen.items.add(new File([text], "ledger.csv"));
		input.files = chosen.files;
		return input.dispatchEvent(new Event("change", {bubbles: true}));
	}`, "Vendor,Facture,Date,Amount\n9,F-900,2026-01-05,12.00\n")
	admin.awaits("Column for number")
	admin.look("erp_books")
	admin.submit("#load", "column.number", "Facture")
	admin.sees("1 added")

	operator := s.signedIn("operator", "operator")
	operator.open("/erp")
	operator.sees("RE-7", "Result unknown")
	operator.look("erp")
	operator.open("/queue?kind=erp")
	operator.sees("Muster Kaffee GmbH", "RE-7")
	operator.follow("#start")
	operator.look("document-erp-unknown")
	operator.submit("#decide-handover", "note", "Found as draft 4711")

	s.api(http.MethodPost, fmt.Sprint("/document-keys/", key.Load(), "/report"), `{"is": "paid", "erp_number": "PI-4711"}`, new(any),
		"Content-Type", "application/json")
	operator.open("/invoices")
	operator.follow("[data-row] a")
	operator.sees("Paid", "PI-4711", "Found as draft 4711", "Sent to books")
	if n := posts.Load(); n != 1 {
		t.Errorf("the ERP received the invoice %d times", n)
	}

	// A file is only sent until the ERP collects it.
	s.api(http.MethodPut, "/erp/destinations/books", `{"kind": "folder", "settings": {"folder": "in", "confirm_within": "1ms"}}`, new(any),
		"Content-Type", "application/json")
	body = strings.NewReplacer("RE-7", "RE-80", ":10'", ":25'").Replace(body)
	s.send("muster-kaffee", fmt.Sprintf("UNB+UNOC:3+9520001000010:14+9520002000019:14+%s+2'%sUNT+%d+1'UNZ+1+2'",
		time.Now().Format("060102:1504"), body, strings.Count(body, "'")+1), http.StatusCreated)
	wait.Until(t, "the file is written", func() bool { return s.count(`select count(*) from erp_handover where state = 'delivered'`) == 2 })
	operator.open("/queue?kind=erp")
	operator.sees("has not confirmed 1")
	operator.look("queue-erp")
	operator.follow("#start")
	operator.sees("RE-80", "Sent, unconfirmed", "1 overdue")
	operator.lacks("RE-7")
	operator.look("erp-unconfirmed")
	operator.follow("#handovers a")
	operator.sees("Not confirmed by the ERP")
	operator.look("document-erp-unconfirmed")
	files, err := filepath.Glob(filepath.Join(exports, "in", "*.xml"))
	check(t, err)
	check(t, os.Rename(files[0], filepath.Join(exports, "in", "taken", filepath.Base(files[0]))))
	s.api(http.MethodPost, "/erp/destinations/books/actions", `{"action": "refresh"}`, new(any), "Content-Type", "application/json")
	wait.Until(t, "the invoice is confirmed", func() bool {
		return s.count(`select count(*) from erp_handover where progress -> 'entry' ? 'confirmed'`) == 1
	})
	operator.open("/invoices")
	operator.follow("[data-row] a")
	operator.sees("Confirmed by the ERP")
	s.correctsBookedInvoice(operator, admin, body)
}

// correctsBookedInvoice follows docs/erp/accountant.md. The operator has the page of the invoice with the given body open.
func (s *site) correctsBookedInvoice(operator, approver *browser, body string) {
	t, page := s.t, operator.at()
	s.api(http.MethodPost, page+"/report", `{"is": "posted", "erp_number": "PI-80"}`, nil)
	body = strings.ReplaceAll(body, ":25'", ":30'")
	s.send("muster-kaffee", fmt.Sprintf("UNB+UNOC:3+9520001000010:14+9520002000019:14+%s+3'%sUNT+%d+1'UNZ+1+3'",
		time.Now().Format("060102:1504"), body, strings.Count(body, "'")+1), http.StatusCreated)
	operator.open(page)
	operator.sees("Total (differs) 25.00 EUR 30.00 EUR")
	operator.lacks("edigw documents report")
	operator.open("/queue?kind=drift")
	operator.follow("#start")
	operator.fill("#decide", "decision", "replace", "reason", "corrected")
	operator.sees("must be reversed", "a second person")
	operator.looksDecidable("invoice-changed", "#decide")
	operator.submit("#decide")

	approver.open(page)
	approver.submit("#approve")
	wait.Until(t, "the reversal is asked for", func() bool {
		return s.count(`select count(*) from erp_handover where problem = 'remove-entry'`) == 1
	})
	operator.open(approver.at())
	operator.sees("Version 2", "30.00 EUR", "Reverse it in the ERP")
	operator.strict = true
	operator.look("invoice-reversal")
	operator.fill("#decision form[action$=handover]", "note", "Reversed with PI-81")
	operator.follow("#decision [value=done]")
	operator.sees("RE-80: Recorded as dealt with")
	wait.Until(t, "the new version is sent", func() bool {
		return s.count(`select count(*) from erp_handover join document using (partner_id, document_id)
			where revision = 2 and erp_handover.state = 'delivered'`) == 1
	})
}
