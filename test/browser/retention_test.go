//go:build integration && linux

package browser_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit/pgtest"
)

// retentionTour shortens a partner's windows, and purges by them when the grace has passed.
func retentionTour(t *testing.T) {
	const day = 24 * time.Hour
	clock := pgtest.NewClock(t, time.Date(2026, 12, 5, 9, 0, 0, 0, time.UTC))
	s := newSiteOn(t, clock.URL, "EDIGW_PURGE_EVERY=0")
	ours, others, _ := strings.Cut(read(t, "../../internal/cli/demo/samples/partners.yaml"), "---\nkind: Partner\nid: papierwerk")
	s.api("PUT", "/partners?managed_by=console", ours, nil, "Content-Type", "application/yaml")
	s.apply("kind: Partner\nid: papierwerk" + others)
	for _, n := range []string{"101", "102", "103", "104", "105"} {
		s.send("muster-kaffee", sample(t, "invoice.edi", n, n), http.StatusCreated)
	}
	s.send("muster-kaffee", sample(t, "invoice.edi", "101", "101", "2536.60", "2636.60"), http.StatusUnprocessableEntity)
	keys := func(want int) {
		t.Helper()
		if n := s.count(`select count(*) from inbox`); n != want {
			t.Fatalf("%d keys, want %d", n, want)
		}
	}
	s.stop()
	clock.Advance(60 * day)
	_, err := s.pool.Exec(t.Context(), `
		update purge set seen_at = now(), jumped_from = null, jumped_to = null;
		delete from habit;
		insert into habit (partner_id, delivery_id, seq, evidence) values ('muster-kaffee', 'ffffffff-ffff-ffff-ffff-ffffffffffff', 0,
			'{"deliveries": 412, "days": 48, "first": "2026-10-01T08:00:00Z", "last": "2026-12-05T09:00:00Z", "interchange": {"count": 7, "longest": 2073600, "at": "2026-11-20T10:00:00Z"}}')`)
	check(t, err)
	s.start("EDIGW_PURGE_EVERY=0")

	b := s.signedIn("ada", "admin")
	b.open("/retention/holds")
	b.submit("#hold", "for", "muster-kaffee", "message_id", "102", "reason", "Tax audit 2026")
	b.submit("#hold", "message_id", "unb:9520001000010:14:9520002000019:14:102") // the rest is kept
	b.sees("under a legal hold", "Tax audit 2026")
	b.look("retention-holds")
	b.follow("[href='/retention/partners']")
	b.sees("400 days", "90 days", "Forever")
	b.look("retention-partners")
	b.follow("[href='/partners/papierwerk/retention']")
	b.submit("#windows", "payloads", "30")
	b.sees("180 days → 30 days", "you must make it in the file")
	b.lacks("Save the change")

	b.open("/partners/muster-kaffee/retention")
	b.sees("400 days Default The longest time between a message and its retry was 24 days")
	b.look("partner-retention-main")
	b.submit("#windows", "dedup_window", "a month", "documents.invoice", "45")
	b.sees("“a month” is not a period")
	b.submit("#windows", "dedup_window", "20")
	b.sees("Retry window: 30d is longer than dedup_window")
	b.look("partner-retention")
	b.submit("#windows", "dedup_window", "40", "retry_window", "10", "reuse_after", "35")
	b.sees("400 days → 40 days", "Forever → 45 days", "has resent messages up to 24 days after the original", "Data due to be purged even without this change: nothing",
		"Deduplication keys muster-kaffee 3", "A drift is open", "Under a legal hold", "at least 7 days")
	b.look("retention-preview")
	s.api("PATCH", "/partners/muster-kaffee", `{"name": "Muster Kaffee AG"}`, nil, "If-Match", `"1"`)
	b.submit("#confirm")
	b.sees("nothing was saved")
	b.submit("#windows")
	b.submit("#confirm")
	b.sees("400 days 40 days from "+b.graceEnd()+" This partner", "35 days This partner")

	b.open("/retention")
	b.submit("#preview")
	b.sees("Would be removed: nothing")
	b.submit("#purge")
	b.awaits("Complete")
	keys(5)

	s.stop()
	clock.Advance(40 * day) // with nobody there to see them pass
	s.start("EDIGW_PURGE_EVERY=0")
	s.request("POST", s.console+"/api/v1/retention/purge", s.admin, "") // it is refused
	b.open("/retention")
	b.submit("main form", "person", "ada", "password", password)
	b.errand("#pause", "Until the clock is checked")
	b.sees("clock has jumped", "ada: Until the clock is checked")
	b.look("retention")
	b.errand("#clock", "The gateway was off")
	b.submit("#pause form")
	b.submit("#preview")
	b.sees("Deduplication keys muster-kaffee 3")
	b.look("purge-preview")
	keys(5)
	b.submit("#purge")
	b.awaits("Complete")
	b.sees("Deduplication keys muster-kaffee 3")
	b.look("purge-run")
	keys(2)

	b.open("/partners/muster-kaffee/retention")
	b.sees("kept data beyond its retention period", "A drift is open. Decide the drift.")
	b.follow("#overdue a")
	b.sees("Deduplication keys, with their drifts 2 2026-12-05 40 days", "Under a legal hold: 1, the oldest from 2026-12-05")
	b.look("retention-inventory")

	b.open("/retention/holds")
	b.errand("tbody", "The audit is over")
	b.sees("No message or partner is under a legal hold")
	b.open("/partners/muster-kaffee/retention")
	b.submit("#windows", "dedup_window", "", "documents.invoice", "", "legal_hold", "true", "legal_hold_reason", "Tax audit")
	b.submit("#confirm")
	b.sees("last delivery of a message. 400 days Default", "their lines. Forever Default", "A legal hold is in force")

	b.submit("#windows", "dedup_window", "500")
	b.submit("#confirm")
	b.submit("#windows", "at_most", "90")
	b.sees("None → 90 days", "500 days → 90 days", "not recognised as a duplicate", "the law requires")
	b.submit("#confirm")
	b.sees("500 days 90 days from " + b.graceEnd() + " Upper limit")
	b.submit("#windows", "at_most", "")
	b.sees("90 days → 500 days") // the limit has not replaced the partner's own period
}

// graceEnd returns the day from which the page says that a shorter period applies.
func (b *browser) graceEnd() string {
	return eval[string](b, `() => document.querySelector("#windows").innerText.match(/ days from (\d{4}.\d\d.\d\d)/)?.[1] ?? "no day"`)
}
