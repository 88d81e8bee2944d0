//go:build integration && linux

package browser_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit/wait"
)

// invoicesTour answers a supplier's question about an invoice in each status, and then closes the month.
func invoicesTour(t *testing.T) {
	s := newSite(t, "EDIGW_SEND_DIR="+t.TempDir())
	s.apply(strings.Replace(read(t, "../../internal/cli/demo/samples/partners.yaml"), "types:", "send: {by: folder}\ntypes:", 1))
	b := s.signedIn("clerk", "operator")
	b.strict = true
	now := time.Now().UTC()
	s.invoicesInEachStatus(now)

	b.open("/")
	if n := eval[int](b, `() => [...document.querySelectorAll("#menu nav a")].filter((a) => a.checkVisibility()).length`); n == 0 || n > 6 {
		t.Errorf("a clerk sees %d links", n)
	}
	ask := func(number, status, next string, answers ...string) {
		t.Helper()
		b.click("#menu [role=search] input")
		b.pressOn(number + "\r")
		b.follow("#found-invoices [data-row] th a")
		shown := eval[string](b, `() => document.querySelector("main [data-status]").dataset.status`)
		if shown != status || b.text("#next-actor") != next {
			t.Errorf("%s is %s and waits for %q, want %s and %q", number, shown, b.text("#next-actor"), status, next)
		}
		b.sees(append(answers, number)...)
	}
	ask("RE-100", "received", "Automatic", "being checked")
	ask("RE-101", "released", "ERP", "cleared for payment", "Checks passed", "40 pieces")
	ask("RE-102", "booked", "ERP", "awaits payment")
	ask("RE-103", "paid", "Nobody", "reported it as paid", "Possible copy RE-107")
	b.look("invoice-paid")
	ask("RE-104", "not_payable", "Nobody", "requests no payment")
	ask("RE-105", "released", "Accounts payable", "The new copy is held", "600.00 EUR 1 000.00 EUR")
	b.look("invoice-held")
	ask("RE-106", "rejected", "Supplier", "must be corrected")
	b.look("invoice-invalid")
	ask("RE-108", "blocked", "Accounts payable", "Differs from its order", "Compare all lines")
	b.look("invoice-mismatch")
	ask("RE-107", "blocked", "Accounts payable", "Possible duplicate")
	renumbered := b.at()
	if got := b.text(".compared [data-status], .compared [data-change]"); got != "Paid Blocked Number (differs) RE-103 RE-107" {
		t.Errorf("the comparison shows %q", got)
	}
	b.follow("[data-key=v]")
	b.sees("BGM+380+RE-103", "BGM+380+RE-107")
	b.open("/queue?kind=payment")
	b.onLaptop(func() {
		cut := eval[[]string](b, `() => [...document.querySelectorAll("#queue tbody :is(th, td)")].filter((c) => c.scrollWidth > c.clientWidth).map((c) => c.innerText)`)
		if len(cut) > 0 {
			t.Errorf("the queue truncates %q", cut)
		}
	})
	b.follow(`#queue a[href^="` + renumbered + `"]`)
	b.sees("Keep the original", "Process as new")
	b.fill("#decide-payment", "decision", "reject", "reason", "already_processed", "note", "Paid as RE-103")
	b.looksDecidable("invoice-duplicate", "#decide-payment")
	b.submit("#decide-payment")
	b.sees("Invoice RE-107 is rejected", "Invoice RE-108") // above the next item
	if n := strings.Count(strings.ToLower(b.text("main")), "the price is 28"); n != 1 {
		t.Errorf("the mismatch is stated %d times:\n%s", n, b.text("main"))
	}
	ask("RE-107", "rejected", "Nobody", "Rejected by clerk", "Already processed: Paid as RE-103", "Blocked from payment")

	s.apply(`{kind: Organisation, id: south, name: South Trading Ltd, identifiers: [{qualifier: ZZZ, id: south}]}`)
	b.follow(`#menu a[href="/invoices"]`)
	b.follow(`#organisations a[href*="organisation="]:not([href$=south])`)
	first := now.AddDate(0, 0, 1-now.Day())
	last := first.AddDate(0, 2, -1) // the month may end during the test
	b.click("#search summary")
	b.fill("#search", "from", first.Format(time.DateOnly), "to", last.Format(time.DateOnly))
	b.follow("#search details button")
	b.follow("[data-total=unbooked]")
	if got := b.text(".list-number"); got != "RE-108 RE-105 RE-101 RE-100" {
		t.Errorf("received but not booked in %s: %s", now.Month(), got)
	}
	b.look("invoices-unbooked")
	if b.follow(`#organisations a[href*=south]`); eval[int](b, `() => document.querySelectorAll("[data-row], [data-total]").length`) != 0 {
		t.Error("another organisation has these invoices or their totals")
	}

	b.open("/")
	if got := b.text("#prevented-duplicates strong, #automation strong"); got != "1 55 %" {
		t.Errorf("the overview counts %q, want 1 duplicate and 5 of 9 invoices", got)
	}
	b.look("overview-automation")
	b.follow("[data-cause=possible-duplicate] th a")
	if got := b.text(".list-number"); got != "RE-107" {
		t.Errorf("the cause leads to %s", got)
	}
	b.open("/")
	if b.follow("[data-cause=failure] td a"); b.at() != "/failures" {
		t.Errorf("the remedy leads to %s", b.at())
	}
}

func (s *site) invoicesInEachStatus(now time.Time) {
	reference := 0
	send := func(want int, number string, price int, replaced ...string) {
		s.t.Helper()
		reference++
		body := strings.NewReplacer(replaced...).Replace(fmt.Sprintf("UNH+1+INVOIC:D:96A:UN'BGM+380+%s+9'DTM+137:%s:102'DTM+13:%s:102'"+
			"NAD+SU+9520001000010::9++Muster Kaffee GmbH'NAD+BY+9520002000019::9'CUX+2:EUR:4'"+
			"LIN+1++A%d:SA'IMD+F++:::Espresso beans'QTY+47:40:PCE'MOA+203:%d.00'PRI+AAA:%[4]d'UNS+S'MOA+79:%[5]d.00'MOA+77:%[5]d.00'",
			number, now.Format("20060102"), now.AddDate(0, 1, 0).Format("20060102"), price, 40*price))
		body += fmt.Sprintf("UNT+%d+1'", strings.Count(body, "'")+1)
		if strings.Contains(body, "ORDERS") {
			s.api("POST", "/outbound/messages?partner=muster-kaffee", body, nil, "Idempotency-Key", number)
			return
		}
		s.send("muster-kaffee", fmt.Sprintf("UNB+UNOC:3+9520001000010:14+9520002000019:14+%s+%d'%sUNZ+1+%[2]d'",
			now.Format("060102:1504"), reference, body), want)
	}
	send(0, "PO-8", 18, "INVOIC", "ORDERS", "BGM+380", "BGM+220", "QTY+47", "QTY+21", "DTM+13:", "DTM+2:", "EUR:4", "EUR:9")
	for i := range 4 {
		send(http.StatusCreated, fmt.Sprint("RE-", 100+i), 10+i)
	}
	send(http.StatusCreated, "RE-104", 14, "BGM+380", "BGM+325")
	send(http.StatusCreated, "RE-105", 15)
	reference--
	send(http.StatusUnprocessableEntity, "RE-105", 25, "A25", "A15")
	send(http.StatusUnprocessableEntity, "RE-106", 16, "QTY+47:40", "QTY+47:dozen")
	send(http.StatusCreated, "RE-107", 13)
	send(http.StatusCreated, "RE-108", 28, "A28", "A18", "NAD+SU", "RFF+ON:PO-8'NAD+SU")
	wait.Until(s.t, "five invoices are released, and two blocked", func() bool {
		return s.count(`select count(*) from payment where status = 'released'`) == 5 && s.count(`select count(*) from payment where attention`) == 2
	})
	for number, report := range map[string]string{"RE-102": "posted", "RE-103": "paid"} {
		var page struct{ Items []struct{ Page string } }
		s.api("GET", "/invoices?number="+number, "", &page)
		s.api("POST", page.Items[0].Page+"/report", `{"is": "`+report+`"}`, nil)
	}
	// The checks take only a moment, so the result of one is removed.
	_, err := s.pool.Exec(s.t.Context(), `delete from payment where number = 'RE-100'`)
	check(s.t, err)
}
