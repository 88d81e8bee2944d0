//go:build integration && linux

package browser_test

import (
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/edigw/edigw/internal/testkit/wait"
)

// listsTour fills the Messages, Documents and Sent lists, and follows an invoice from its supplier's name to the ERP.
func listsTour(t *testing.T) {
	erp := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // the event is confirmed whatever it says
	}))
	t.Cleanup(erp.Close)
	secrets := t.TempDir()
	check(t, os.WriteFile(filepath.Join(secrets, "erp"), []byte("whsec_"+base64.StdEncoding.EncodeToString([]byte(rand.Text()+rand.Text()))), 0o600))
	s := newSite(t, "EDIGW_ALLOW_TARGETS=127.0.0.1", "EDIGW_SECRETS_DIR="+secrets, "EDIGW_SEND_DIR="+t.TempDir())
	s.apply(read(t, "../../internal/cli/demo/samples/partners.yaml") + "send: {by: folder}\n")
	b := s.signedIn("ada", "admin")
	s.api("PUT", "/subscriptions/erp", fmt.Sprintf(`{"types": ["document.created"], "from": "beginning", "webhook": {"url": %q, "secrets": ["erp"]}}`, erp.URL), nil)

	s.send("muster-kaffee", sample(t, "invoice.edi", "4711", "2005"), 201)
	for i := range 15 {
		n := fmt.Sprint(3000 + i)
		s.send("papierwerk", sample(t, "invoice.edi", n, n, "9520001000010", "9520001000027", "Muster Kaffee GmbH", "Papierwerk Lindau GmbH",
			"BE-55012", "BE-"+n, "LS-88120", "LS-"+n), 201)
		s.api("POST", "/outbound/messages?partner=cedar-mill", sample(t, "order.x12", "", n), nil, "Idempotency-Key", n)
	}
	s.send("muster-kaffee", sample(t, "invoice.edi", "4711", "2005"), 200)
	s.send("muster-kaffee", sample(t, "invoice.edi", "4712", "2005"), 201)
	s.send("muster-kaffee", sample(t, "invoice.edi", "4711", "2005", "Gleis 7", "Gleis 9"), 422)
	s.send("papierwerk", sample(t, "despatch.edi", "77", "3001", "UNT+", "UNT+9"), 422)
	wait.Until(t, "the invoices are delivered and the retry is in the journal", func() bool {
		var page struct {
			Items []struct{ ERP struct{ State string } }
		}
		s.api("GET", "/documents?with=erp&partner=muster-kaffee", "", &page)
		return page.Items[0].ERP.State == "delivered" && s.count(`select count(*) from delivery`) == 20
	})

	b.open("/")
	actions := []func(){
		func() { b.click("[role=search] input") },
		func() { b.pressOn("muster kaffee\r") },
		func() { b.follow("#found-invoices [data-row] th a") },
	}
	for _, action := range actions {
		action()
	}
	b.sees("Invoice RE-2005", "Muster Kaffee GmbH")
	if got := b.text("#timeline [data-step=erp] a"); got != "Delivered to erp" {
		t.Errorf("after %d actions, the timeline says %q", len(actions), got)
	}
	s.api("POST", b.at()+"/report", `{"is": "posted", "note": "Journal entry 2026/4711"}`, nil)
	b.open(b.at())
	b.sees("Retry over HTTP", "Duplicate over HTTP", "Drift found", "Booked by the ERP")
	b.look("document-timeline")

	b.open("/search?q=2005")
	b.sees("In the queue", "RE-2005", "Booked Change awaits review")
	b.look("search")
	b.open("/search?q=300")
	b.sees("RE-3009", "Sent documents")
	b.open("/search?q=re-30") // 15 invoices
	b.sees("Show more results")
	if *screenshots != "" {
		b.look("search-more")
	}

	for _, list := range []string{"invoices", "messages", "documents", "sent"} {
		b.open("/" + list)
		const whole = `() => [...document.querySelectorAll("[data-row]")].filter((r) => r.getBoundingClientRect().bottom <= innerHeight).length`
		rows := eval[int](b, whole)
		act(b, chromedp.EmulateViewport(390, 844))
		top := eval[float64](b, `() => document.querySelector("[data-row]").getBoundingClientRect().top + scrollY`)
		if t.Logf("%s: %d rows at 1440×900; the first starts at %.0f px at 390×844", list, rows, top); rows < 15 || top > 844/2 {
			t.Error("too little of the list is on the first screen")
		}
		if *screenshots != "" { // other tours check these pages
			b.look(list + "-full")
		}
		act(b, chromedp.EmulateViewport(wide, 900))
	}
	b.open("/invoices")
	b.follow(`.chip[href$="period=month"]`)
	b.follow("[data-total=unbooked]")
	if got := b.text("[data-total=unbooked] .count"); got != "15" || eval[int](b, `() => document.querySelectorAll("[data-row]").length`) != 15 {
		t.Errorf("%s invoices of this month are not booked, want 15 and a row for each", got)
	}
	b.look("invoices")
	b.click("#search summary")
	b.look("invoices-filters")

	b.open("/messages?q=RE-2005&transport=http")
	b.sees("Duplicate of RE-2005", "Retry", "Held for review")
	b.click("#search summary")
	b.look("messages-filters")
	b.click("#search summary")
	if b.follow(".chip[data-remove]"); b.at() != "/messages?q=RE-2005" {
		t.Errorf("the chip leads to %s", b.at())
	}
}
