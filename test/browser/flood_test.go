//go:build integration && linux

package browser_test

import (
	"flag"
	"fmt"
	"net/http"
	"strings"
	"testing"
)

var floodSize = flag.Int("flood", 3, "the number of drifts in each flood; above 100, the action shows its progress")

// floodTour has an administrator clear three floods of drifts, each with three real changes in it.
func floodTour(t *testing.T) {
	s := newSite(t)
	settings := strings.NewReplacer(`payment_checks: "on"`, `payment_checks: "off"`).Replace(read(t, "../../internal/cli/demo/samples/partners.yaml"))
	s.api("PUT", "/partners?managed_by=console", settings, nil, "Content-Type", "application/yaml")
	b := s.signedIn("ada", "admin")
	n := *floodSize
	for round, flood := range []struct {
		cause, setting string
		edits          []string
		posted         int
	}{
		{"new_envelope", "absorb: [envelope]", driftLater, 0},
		{"reformatted", "absorb: [envelope, formatting]", []string{"47:24:", "47:24.00:"}, 0},
		{"counter_reset", "control_reference: unique_per_day", []string{"+261128:", "+261130:", "+RE-", "+NEW-", "+ON:", "+ON:N@NUMBER@"}, n + 1},
	} {
		send := func(i, status int, edits ...string) {
			t.Helper()
			number := fmt.Sprint((round+1)*100_000 + i)
			text := sample(t, "invoice.edi", number, number, "RFF+VA:", "FII+RB+DE89370400440532013000'\nRFF+VA:", "UNT+42", "UNT+43")
			s.send("muster-kaffee", strings.ReplaceAll(strings.NewReplacer(edits...).Replace(text), "@NUMBER@", number), status)
		}
		for i := range n + 4 {
			send(i, http.StatusCreated)
		}
		before := s.count(`select count(*) from document`)
		for i := range n {
			send(i, http.StatusUnprocessableEntity, flood.edits...)
		}
		var changed []string
		for i, edits := range [][]string{{"47:120:", "47:100:"}, {"PRI+AAA:12.40", "PRI+AAA:1.23"}, {"DE89370400440532013000", "GB29NWBK60161331926819"}} {
			send(n+1+i, http.StatusUnprocessableEntity, edits...)
			changed = append(changed, s.driftNewest())
		}
		look := func(name string) {
			if flood.posted > 0 || *screenshots != "" {
				b.look("flood-" + flood.cause + "-" + name)
			}
		}
		rows := func() string {
			return eval[string](b, `() => [...document.querySelectorAll("#queue [data-kind=drift]")].map((r) =>
				r.dataset.cause ?? r.querySelector("[data-risk]").dataset.risk).join(" ")`)
		}

		// The three clicks from the overview.
		b.open("/")
		b.follow(`.side a[href="/queue"]`)
		want := "critical medium medium " + flood.cause
		if flood.posted > 0 { // it blocks new invoices
			want = "critical " + flood.cause + " medium medium"
		}
		if got := rows(); got != want {
			t.Fatalf("the queue lists %s", got)
		}
		b.sees("Line 1: quantity 120 → 100")
		look("queue")
		b.follow("[data-cause] a")
		b.sees(flood.setting)
		look("action")
		b.follow("#resolve button")

		b.awaitPath("/queue")
		if got := rows(); got != "critical medium medium" {
			t.Fatalf("after the action, the queue lists %s", got)
		}
		for i := range n {
			send(i, http.StatusOK, flood.edits...)
		}
		send(n, http.StatusCreated, flood.edits...)
		if all, numbers := s.count(`select count(*) from document`), s.count(`select count(distinct number) from document`); all != before+flood.posted || all != numbers {
			t.Errorf("%s: %d documents with %d numbers, want %d", flood.cause, all, numbers, before+flood.posted)
		}
		if flood.posted > 0 {
			controlsAppearWhenNeeded(b)
		}
		for _, page := range changed {
			s.api("POST", page+"/decide", `{"decision": "keep_original", "reason": "wrong_content"}`, nil)
		}
	}
}

// controlsAppearWhenNeeded starts on a queue whose second row is a changed invoice.
func controlsAppearWhenNeeded(b *browser) {
	visible := func(selector string, want int) {
		b.t.Helper()
		if got := eval[int](b, `(s) => [...document.querySelectorAll(s)].filter((e) => e.checkVisibility()).length`, selector); got != want {
			b.t.Errorf("%s has %d visible of %s, want %d", b.at(), got, selector, want)
		}
	}
	visible("#picks, #filters a", 0)
	b.click("#queue [name=item]")
	visible("#picks", 1)
	b.look("flood-selected")
	b.follow("#queue tbody tr:nth-child(2) a")
	visible("main [data-key=m]", 1)
	visible("#downloads a", 0)
	b.click("[value=replace]")
	const offered = `() => [...document.querySelectorAll("#decide option:enabled, #decide [type=radio]")].map((e) => e.dataset.key ?? e.value).join(" ")`
	if got := eval[string](b, offered); got != "1 2 3  corrected confirmed_with_partner our_fault other" {
		b.t.Errorf("keys and reasons: %s", got)
	}
	b.click("#downloads summary")
	visible("#downloads a", 6)
	b.look("flood-review")
}
