//go:build integration && linux

package browser_test

import (
	"net/http"
	"strings"
	"testing"
)

// Changes to the samples, old and new in turn.
var (
	driftDearer = []string{"18.90", "21.90", "453.60", "525.60", "2131.60", "2203.60", "405.00", "418.68", "2536.60", "2622.28"}
	driftLater  = []string{":0914", ":1147"}
	driftFewer  = []string{"12:800", "12:640"}
)

// driftOf has a sample delivered as it is and then changed, and gives the page of that drift.
func (s *site) driftOf(partner, name, number string, changed ...string) string {
	s.t.Helper()
	s.send(partner, sample(s.t, name, number, number), http.StatusCreated)
	s.send(partner, sample(s.t, name, number, number, changed...), http.StatusUnprocessableEntity)
	return s.driftNewest()
}

func (s *site) driftNewest() string {
	var list struct {
		Items []struct {
			ID string `json:"alert_id"`
		}
	}
	s.api("GET", "/drift?limit=1", "", &list)
	return "/drift/" + list.Items[0].ID
}

// driftOfTransport has two despatch advices delivered under one transport id.
func (s *site) driftOfTransport(number string) string {
	s.send("papierwerk", sample(s.t, "despatch.edi", number, number), http.StatusCreated, "Idempotency-Key", number)
	s.send("papierwerk", sample(s.t, "despatch.edi", number+"1", number+"1"), http.StatusUnprocessableEntity, "Idempotency-Key", number)
	return s.driftNewest()
}

func driftTour(t *testing.T) {
	s := newSite(t).withPartners()
	b := s.signedIn("dora", "operator")
	b.open("/queue")
	b.sees("The queue is empty")

	const long = "maximiliane.von-hohenlohe-langenburg@kreditorenbuchhaltung.nordhandel.example"
	approver := s.signedIn(long, "approver")
	earlier := s.driftOf("muster-kaffee", "invoice.edi", "20877", driftLater...)
	s.api("POST", earlier+"/decide", `{"decision": "keep_original", "reason": "already_processed"}`, nil)
	hostile := s.driftOf("papierwerk", "despatch.edi", "88120", "Seeufer 12", "<img src=x onerror=alert(1)>", "88120+9", "88120+7", "DTM+17:20261130:102", "FTX+AAI+++"+strings.Repeat("W", 70))
	s.api("POST", hostile+"/assign", `{"person": "`+long+`"}`, nil)
	s.driftOfTransport("88130")
	s.driftOf("papierwerk", "despatch.edi", "88141", driftLater...)
	alike := s.driftOf("papierwerk", "despatch.edi", "88142", driftLater...)
	s.send("muster-kaffee", sample(t, "invoice.edi", "20931", "20931"), http.StatusCreated)
	s.send("muster-kaffee", sample(t, "invoice.edi", "20931", "20931"), http.StatusOK)
	s.send("muster-kaffee", sample(t, "invoice.edi", "20931", "20931", driftDearer...), http.StatusUnprocessableEntity)
	invoice := s.driftNewest()
	s.send("muster-kaffee", sample(t, "invoice.edi", "20940", "20877", "20261227", "20261211"), http.StatusCreated)
	document := s.driftNewest()
	b.awaits("Total 2 536.60 → 2 622.28 EUR, 1 price changed")
	b.open("/queue")
	b.look("drift-list")
	b.keepsWhole("88120", narrow)

	b.follow("#decided")
	b.sees("RE-20877", "Keep the original")
	b.look("queue-decided")
	b.open("/queue?risk=high&partner=muster-kaffee")
	b.lacks(hostile)
	b.follow(`tbody a[href^="` + invoice + `"]`)
	b.sees("Invoice RE-20931: total", "received a rejection", "Line 2 (differs) Espresso beans", "Received 2 times", "exact retry", "Not signed", "Keep the original · Already processed")
	if got := b.text(".compared td:last-child mark"); got != "2 622.28 EUR 2 203.60 EUR 418.68 EUR at 21.90 EUR 525.60 EUR 418.68 EUR of 2 203.60 EUR" {
		t.Errorf("marked as new: %s", got)
	}
	b.lacks("PRI+AAA")
	b.look("drift-review")
	b.click("#unavailable summary")
	b.sees("would post the document twice; if the new version is correct, replace the original")
	b.look("drift-refused")
	b.follow("[data-key=v]")
	b.sees("Net price Line 2 · Espresso beans", "PRI+AAA:18.90", "PRI+AAA:21.90")
	if got := b.text("ins mark"); !strings.HasPrefix(got, "525.60 21.90 ") || strings.Contains(b.text("#comparison"), "Speicherweg") {
		t.Errorf("marked as new in the segments: %s", got)
	}
	b.submit("#decide", "decision", "replace", "reason", "corrected", "note", "New price list, confirmed by phone")
	b.sees("Waiting for approval: Replace the original (RE-20931 from Muster Kaffee GmbH)")
	approver.open(invoice)
	approver.sees("Corrected by the partner · New price list")
	approver.look("drift-approval")

	b.open(document)
	b.sees("A known document number", "Due date (differs) 2026-12-27 2026-12-11")
	b.open(hostile)
	b.sees("<img src=x onerror=alert(1)>")
	b.open(hostile + "?view=unified&show=all")
	b.sees("<img src=x onerror=alert(1)>", "9 (original)", "Added", "Removed", "CPS+1")
	b.look("drift-unified")
	b.follow("[data-key=b]")
	b.sees(`UNA:+.? '\n`, "<img src=x", "Seeufer 12")
	b.look("drift-raw")
	if got := eval[string](b, `async () => (await fetch(document.querySelector("[download]").href)).text()`); !strings.Contains(got, "Seeufer 12") {
		t.Errorf("the download of the original: %s", got)
	}
	b.open(alike)
	b.follow("#cause")
	b.sees("managed in a file", "absorb: [envelope]")
	b.open(earlier)
	b.look("drift-decided")

	s.send("cedar-mill", sample(t, "invoice.x12", "000004711", "4711"), http.StatusCreated)
	s.send("cedar-mill", sample(t, "invoice.x12", "000004711", "4711", "18.90", "21.90", "198160", "205360"), http.StatusUnprocessableEntity)
	b.open(s.driftNewest())
	b.sees("Invoice INV-4711: total 1 981.60 → 2 053.60 USD", "Espresso beans", "2 053.60 USD")
	b.lacks("TDS*")
	b.click(".drift-assign summary")
	b.look("drift-x12")

	despatch := func(number string, changed ...string) string {
		return sample(t, "despatch.edi", number, number, changed...)
	}
	s.send("papierwerk", despatch("88151")+despatch("88152"), http.StatusCreated, "Idempotency-Key", "batch")
	s.send("papierwerk", despatch("88151")+despatch("88152", driftFewer...)+despatch("88153"), http.StatusUnprocessableEntity, "Idempotency-Key", "batch")
	b.open(s.driftNewest())
	b.sees("Despatch advice LS-88152", "640 pieces", "Despatch advice LS-88153", "None to compare with")
	b.strict = true
	b.look("drift-transport")
	b.follow("[data-key=v]")
	b.sees("2 with differences, 1 unchanged", "QTY+12:640")
	b.follow("#interchanges a:last-child")
	b.sees("88153 is only in the new payload", "BGM+351+LS-88153")

	viewer := s.signedIn("vera", "viewer")
	viewer.open(invoice + "?view=raw&show=all")
	viewer.sees("Line 2", "To see values")
	viewer.lacks("21.90")
	viewer.follow("[data-key=v]")
	viewer.lacks("21.90")
	viewer.lacks("Withdraw")
	if viewer.open(invoice + "/raw"); viewer.status != http.StatusForbidden {
		t.Errorf("a viewer's download: %d", viewer.status)
	}

	_, err := s.pool.Exec(t.Context(), `delete from payload`)
	check(t, err)
	for _, view := range []string{"side", "raw"} {
		b.open(earlier + "?view=" + view)
		b.sees("has been purged")
	}
}

func TestDriftEvidence(t *testing.T) {
	t.Parallel()
	s := newSite(t, "EDIGW_ALLOW_TARGETS=127.0.0.1")
	s.apply(strings.Replace(read(t, "../../internal/cli/demo/samples/partners.yaml"), "id: muster-kaffee\n",
		"id: muster-kaffee\nas2: {names: [MUSTER], signature: optional, mdn_hosts: [\"127.0.0.1:1\"]}\n", 1))
	for _, sent := range [][]string{{"<1@muster>"}, {"<2@muster>", "\n", "\r\n"}} {
		status, answer := s.request("POST", s.ingress+"/as2", "", sample(t, "invoice.edi", "1", "1", sent[1:]...), "Content-Type", "application/EDIFACT",
			"AS2-Version", "1.2", "AS2-From", "MUSTER", "AS2-To", "NORDHANDEL-AS2", "Message-ID", sent[0],
			"Disposition-Notification-To", "edi@muster.example", "Receipt-Delivery-Option", "http://127.0.0.1:1/mdn")
		if status >= 300 {
			t.Fatal(status, answer)
		}
	}
	_, err := s.pool.Exec(t.Context(), `update delivery set signer = 'signing-2026' where verdict = 'first'`)
	check(t, err)
	b := s.signedIn("dora", "operator")
	b.open(s.driftNewest())
	b.sees("Formatting", "The documents themselves are the same", "Acknowledgement MDN", "Signed with signing-2026", "not signed with the same certificate")
	b.lacks("Delivered")

	s.api("POST", "/users", `{"person": "emil", "role": "operator"}`, nil)
	b.open(s.driftOfTransport("2"))
	b.sees("first delivery", "response 422")
	b.click(".drift-assign summary")
	b.submit("#assign", "person", "emil")
	b.sees("Assigned to emil")
}
