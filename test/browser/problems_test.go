//go:build integration && linux

package browser_test

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/edigw/edigw/internal/testkit/wait"
)

// problemsTour has an administrator meet six floods, a changed certificate and a failing webhook at once.
func problemsTour(t *testing.T) {
	secrets := t.TempDir()
	check(t, os.WriteFile(filepath.Join(secrets, "erp"), []byte("whsec_"+base64.StdEncoding.EncodeToString(make([]byte, 32))), 0o600))
	s := newSite(t, "EDIGW_ALLOW_TARGETS=127.0.0.1", "EDIGW_SECRETS_DIR="+secrets, "EDIGW_MASTER_KEY=MDEyMzQ1Njc4OWFiY2RlZmdoaWprbG1ub3BxcnN0dXY=")
	var erpWorks atomic.Bool
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/erp" && !erpWorks.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	t.Cleanup(receiver.Close)
	subscribe := func(name, types string) {
		s.api("PUT", "/subscriptions/"+name, fmt.Sprintf(`{"types": [%q], "from": "beginning", "webhook": {"url": %q, "secrets": ["erp"]}}`,
			types, receiver.URL+"/"+name), nil)
	}
	configure := func(yaml string, args ...any) {
		s.api("PUT", "/partners?managed_by=console", fmt.Sprintf(yaml, args...), nil, "Content-Type", "application/yaml")
	}
	const organisation = `{kind: Organisation, id: nordhandel, payment_checks: "off", identifiers: [{qualifier: "14", id: "9520002000019"}%s]}`
	const partner = `{kind: Partner, id: %s, name: %s, organisation: nordhandel, identifiers: [{qualifier: ZZZ, id: %[1]s}]%[3]s}`
	names := map[string]string{"alder": "Alder Foods", "birch": "Birch Paper", "cedar": "Cedar Mill", "dune": "Dune Tools", "elm": "Elm Dairy",
		"hub": "Central VAN", "fjord": "Fjord Fish", "gale": "Gale Farms"}
	configure(organisation, "")
	for _, id := range []string{"alder", "birch", "cedar", "dune", "elm", "hub"} {
		configure(partner, id, names[id], "")
	}
	renewed := s.keyPair("renewed")
	s.keyPair("registered")
	signsWith := func(name string) string {
		return fmt.Sprintf(`, acknowledge_by: none, certificates: [{label: %s, purposes: [as4_sign], certificate: %q}],
			as4: {profile: edelivery-1.15, from: {id: "urn:fjord"}, to: {id: "urn:nordhandel"}}`, name, read(t, filepath.Join(s.dir, name+".pem")))
	}
	configure(partner, "fjord", names["fjord"], signsWith("registered"))
	s.api("POST", "/partners/fjord/our-keys", "", nil)
	ours := s.ourCertificate("fjord")

	approver := s.signedIn("emil", "approver")

	invoice := func(sender string, i int, edits ...string) string {
		text := sample(t, "invoice.edi", fmt.Sprint(i+1), fmt.Sprint(sender, "-", i+1), "9520001000010:14", sender+":ZZZ", "9520001000010", sender,
			"Muster Kaffee GmbH", names[sender], "DE123456789", "DE"+sender, "RFF+VA:", "FII+RB+DE89370400440532013000'\nRFF+VA:", "UNT+42", "UNT+43")
		return strings.ReplaceAll(strings.NewReplacer(edits...).Replace(text), "@NUMBER@", fmt.Sprint(i))
	}
	n := *floodSize
	realChanges := [][]string{{"47:120:", "47:100:"}, {"DE89370400440532013000", "GB29NWBK60161331926819"}}
	for sender, edits := range map[string][]string{
		"alder": {"47:24:", "47:24.00:"},
		"birch": {"+261128:", "+261130:", "+RE-", "+NEW-", "DTM+137:20261127", "DTM+137:20261129", "+ON:", "+ON:N@NUMBER@"},
		"cedar": driftLater,
		"dune":  {"RFF+ON", "FTX+REG+++Registered in Kiel'\nRFF+ON", "UNT+43", "UNT+44"},
	} {
		for i := range n + len(realChanges) {
			s.send(sender, invoice(sender, i), http.StatusCreated)
		}
		for i := range n {
			s.send(sender, invoice(sender, i, edits...), http.StatusUnprocessableEntity)
		}
		for i, change := range realChanges {
			s.send(sender, invoice(sender, n+i, change...), http.StatusUnprocessableEntity)
		}
	}
	for i := range n {
		s.send("elm", invoice("elm", i, "+9520002000019:14+", "+9520002000026:14+"), http.StatusUnprocessableEntity)
		s.send("hub", invoice("gale", i), http.StatusForbidden)
	}
	for i := range 2 {
		if s.pushAS4("urn:fjord", renewed, ours, invoice("fjord", i)) == nil {
			t.Fatal("an unknown certificate was accepted")
		}
	}
	subscribe("erp", "document.created")
	wait.Until(t, "four streams fail", func() bool { return s.count(`select count(*) from subscription_stream where attempts > 0`) == 4 })
	// A brief failure is no problem yet.
	s.count(`with aged as (update subscription_stream set failing_since = now() - interval '2 minutes' where attempts > 0 returning 1)
		select count(*) from aged`)
	subscribe("operators", "problem.*")

	b := s.signedIn("ada", "admin")
	b.open("/")
	b.follow(`.side a[href="/queue"]`)
	// Each row is its risk, with an exclamation mark for blocked traffic and an asterisk for a group.
	rows := func() string {
		return eval[string](b, `() => [...document.querySelectorAll("#queue tbody tr")].map((r) => r.querySelector("[data-risk]").dataset.risk +
			(r.innerText.includes("Traffic blocked") ? "!" : "") + (r.dataset.members ? "*" : "")).join(" ")`)
	}
	critical, medium := strings.Repeat("critical ", 4), strings.Repeat("medium ", 4)
	const expiring = "low" // the certificate of a test lasts 30 days
	if got, want := rows(), critical+strings.Repeat("high!* ", 5)+medium+"medium* "+expiring+" low* low*"; got != want {
		t.Fatalf("the queue lists %s, want %s:\n%s", got, want, b.text("main"))
	}
	b.sees("unknown recipient 9520002000026", "sender gale", fmt.Sprintf("FTX+REG added to %d invoices", n))
	b.look("problems-queue")
	b.open("/partners")
	b.lacks("Receiving")
	b.look("problems-partners")
	b.open("/failures")
	b.look("problems-failures")
	wait.Until(t, "each row has been reported", func() bool { return s.count(`select count(*) from outbox where type = 'problem.opened'`) == 17 })

	configure(organisation, `, {qualifier: "14", id: "9520002000026"}`)
	configure(partner, "gale", names["gale"], "")
	configure(partner, "hub", names["hub"], ", speaks_for: [gale]")
	configure(partner, "fjord", names["fjord"], signsWith("renewed"))
	erpWorks.Store(true)
	for i := range 2 {
		wait.Until(t, "the new certificate is in use", func() bool { return s.pushAS4("urn:fjord", renewed, ours, invoice("fjord", i)) == nil })
	}
	// Each flood takes a click on Queue, one on its row, and these.
	for _, flood := range [][]string{
		{"unknown recipient", "#resolve button"}, {"sender gale", "#resolve button"}, {"Counter reset", "#resolve button"},
		{"Reformatted", "#resolve button"}, {"Regenerated", "#resolve button"}, {"FTX+REG", "[data-decision=replace]", "#resolve button"},
		{"Proposal", "#resolve button"},
		{"Signature not verified", "#dismiss button", "#confirm-dismissal button"}, // the partner has resent under new message IDs
	} {
		b := b
		if flood[0] == "Proposal" {
			b = approver
		}
		b.follow(`.side a[href="/queue"]`)
		summaries := eval[[]string](b, `() => [...document.querySelectorAll("#queue tbody tr")].map((r) => r.innerText)`)
		row := slices.IndexFunc(summaries, func(text string) bool { return strings.Contains(text, flood[0]) })
		b.follow(fmt.Sprintf("#queue tbody tr:nth-child(%d) a", row+1))
		if flood[0] == "Signature not verified" {
			b.sees("2 messages from 127.0.0.1", "CN=renewed", "Add certificate")
			b.look("problems-refusals")
		}
		for _, click := range flood[1:] {
			if click == "#resolve button" && (flood[0] == "unknown recipient" || flood[0] == "FTX+REG" || b == approver) {
				b.look("problems-" + strings.ToLower(flood[0][:3]))
			}
			b.follow(click)
		}
		b.awaitPath("/queue")
		t.Logf("%s: %d clicks", flood[0], 1+len(flood))
	}
	b.open("/partners/elm")
	b.sees("No longer in the queue")
	b.look("problems-status")
	s.api("POST", "/subscriptions/erp/resume", "{}", nil) // it ends the wait for the next attempt
	b.until("only the real changes are left", func() bool {
		b.open("/queue")
		return rows() == critical+medium+expiring
	})
	want := 4*(n+len(realChanges)) + 3*n + 2
	if all, numbers := s.count(`select count(*) from document`), s.count(`select count(distinct number) from document`); all != want+n || numbers != want {
		t.Errorf("%d documents with %d numbers, want %d and %d revisions", all, numbers, want, n)
	}
}
