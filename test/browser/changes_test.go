//go:build integration && linux

package browser_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
)

// changesTour has two people meet four floods of equal changes, a constant transport ID and six other blocked flows at once.
func changesTour(t *testing.T) {
	s := newSite(t)
	configure := func(yaml string, args ...any) {
		s.api("PUT", "/partners?managed_by=console", fmt.Sprintf(yaml, args...), nil, "Content-Type", "application/yaml")
	}
	configure(`{kind: Organisation, id: nordhandel, payment_checks: "off", identifiers: [{qualifier: "14", id: "9520002000019"}]}`)
	names := map[string]string{"alder": "Alder Foods", "birch": "Birch Paper", "cedar": "Cedar Mill", "dune": "Dune Tools", "elm": "Elm Dairy",
		"fjord": "Fjord Fish", "gale": "Gale Farms", "heath": "Heath Honey", "isle": "Isle Tea", "juno": "Juno Juice", "kelp": "Kelp Snacks"}
	for id, name := range names {
		configure(`{kind: Partner, id: %s, name: %s, organisation: nordhandel, identifiers: [{qualifier: ZZZ, id: %[1]s}]}`, id, name)
	}
	admin, approver := s.signedIn("ada", "admin"), s.signedIn("emil", "approver")

	document := func(sender string, reference, i int, edits ...string) string {
		file, gln := "invoice.edi", "9520001000010"
		if sender == "cedar" {
			file, gln = "despatch.edi", "9520001000027"
		}
		text := sample(t, file, fmt.Sprint(reference+1), fmt.Sprint(sender, "-", i+1), gln+":14", sender+":ZZZ", gln, sender,
			"Muster Kaffee GmbH", names[sender], "Papierwerk Lindau GmbH", names[sender], "GIN+BJ+00952", fmt.Sprintf("GIN+BJ+%05d", i),
			"RFF+VA:DE999999999", "FII+RB+DE89370400440532013000'\nRFF+VA:DE"+sender, "UNT+42", "UNT+43", "17:20261130", "17:20270110")
		return strings.NewReplacer(edits...).Replace(text)
	}
	n := *floodSize
	later := []string{"17:20270110", "17:20270112"}
	for sender, edits := range map[string][]string{
		"alder": {"DE89370400440532013000", "GB29NWBK60161331926819"},
		"birch": {"13:20261227", "13:20270115"},
		"cedar": later,
		"dune":  {"RE-dune-", "RE-dune-000"},
	} {
		for i := range n {
			s.send(sender, document(sender, i, i), http.StatusCreated)
			s.send(sender, document(sender, 1000+i, i, edits...), http.StatusCreated)
		}
	}
	s.send("cedar", document("cedar", n, n), http.StatusCreated)
	s.send("cedar", document("cedar", 1000+n, n, "NAD+DP+9520002000026", "NAD+DP+9520002000033"), http.StatusCreated)
	s.send("elm", document("elm", n, n), http.StatusCreated, "Idempotency-Key", "invoices.edi")
	for _, paused := range []string{"juno", "kelp"} {
		admin.open("/partners/" + paused)
		admin.submit("#state")
		admin.submit("#confirm-pause")
	}
	for i := range n {
		s.send("elm", document("elm", i, i), http.StatusUnprocessableEntity, "Idempotency-Key", "invoices.edi")
		s.send("fjord", document("fjord", i, i, "+9520002000019:14+", "+9520002000026:14+"), http.StatusUnprocessableEntity)
		s.send("gale", document("gale", i, i, "gale:ZZZ", "other:ZZZ"), http.StatusForbidden)
		s.send("heath", document("heath", i, i, "UNT+43", "UNT+99"), http.StatusUnprocessableEntity)
		s.send("isle", document("isle", i, i), http.StatusCreated)
		s.send("isle", document("isle", i, 1000+i, "BE-55012", fmt.Sprint("BE-", i), "137:20261127", "137:20261129"), http.StatusUnprocessableEntity)
		s.send("juno", document("juno", i, i), http.StatusServiceUnavailable)
		s.send("kelp", document("kelp", i, i), http.StatusServiceUnavailable)
	}

	rows := func(b *browser) []string {
		return eval[[]string](b, `() => [...document.querySelectorAll("#queue tbody tr")].map((r) => r.innerText)`)
	}
	admin.until("the queue has twelve rows", func() bool { admin.open("/queue"); return len(rows(admin)) == 12 })
	admin.sees(fmt.Sprintf("Bank account DE89…3000 → GB29…6819 in %d invoices", n),
		fmt.Sprintf("Due date 27 December 2026 → 15 January 2027 in %d invoices", n),
		fmt.Sprintf("Estimated delivery 10 → 12 January in %d despatch advices", n),
		fmt.Sprintf("Number padded with zeros in %d invoices", n), "Ship to changed", "Constant transport ID")
	admin.keepsWhole("GB29…6819", narrow)
	admin.look("changes-queue")
	queue := rows(admin)
	admin.open("/")
	if worst := rows(admin); len(worst) != 5 || !strings.Contains(worst[0], "Bank account") || !strings.Contains(worst[4], "Traffic blocked") {
		t.Errorf("the overview lists %q, and the queue %q", worst, queue)
	}
	admin.sees("7 problems block traffic")
	admin.lacks("All system checks pass")
	admin.look("changes-overview")
	admin.open("/partners")
	admin.look("changes-partners")
	admin.open("/partners/elm")
	admin.sees("Traffic blocked Constant transport ID")
	admin.look("changes-partner")

	// From the overview, each flood takes a click on Queue, one on its row, and these.
	const confirmation, confirm = "#resolve [name=confirmation]", "#resolve button"
	for _, flood := range []struct {
		b      *browser
		row    string
		clicks []string
	}{
		{admin, "Bank account", []string{"[data-decision=replace]", confirmation, confirm}},
		{approver, "Bank account", []string{confirm}},
		{admin, "Due date", []string{"[data-decision=replace]", confirm}},
		{approver, "Due date", []string{confirm}},
		{admin, "Estimated delivery", []string{"[data-decision=replace]", confirm}},
		{admin, "Number padded", []string{"[data-decision=keep_original]", confirm}},
		{admin, "Constant transport ID", []string{confirm}},
	} {
		b := flood.b
		b.open("/")
		b.follow(`.side a[href="/queue"]`)
		row := slices.IndexFunc(rows(b), func(text string) bool { return strings.Contains(text, flood.row) })
		b.follow(fmt.Sprintf("#queue tbody tr:nth-child(%d) a", row+1))
		if flood.row == "Bank account" && b == admin {
			b.keepsWhole("DE89370400440532013000", 1280)
		}
		for _, click := range flood.clicks {
			if click == confirmation {
				b.click(click)
				b.press("Called the number in our ERP")
				continue
			}
			if click == confirm && (flood.row == "Bank account" || *screenshots != "") {
				b.look(fmt.Sprintf("changes-%s-%d", strings.ToLower(flood.row[:3]), len(flood.clicks)))
			}
			b.follow(click)
		}
		b.awaitPath("/queue")
	}
	for partner, want := range map[string][2]int{"alder": {n, n}, "birch": {n, n}, "cedar": {n + 1, n}, "dune": {n, 0}, "elm": {n + 1, 0}} {
		const versions = `select count(*) from document where partner_id = $1 and revision = $2`
		if got := [2]int{s.count(versions, partner, 1), s.count(versions, partner, 2)}; got != want {
			t.Errorf("%s has %d first and second versions, want %d", partner, got, want)
		}
	}
	if left := rows(admin); len(left) != 7 || !strings.Contains(left[6], "Ship to changed") {
		t.Errorf("the six blocked flows and the changed address must be left: %q", left)
	}
}
