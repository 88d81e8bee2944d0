package gateway_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/retention/purge"
)

// reissue is dated a day after the other versions, so it may follow a cancellation without a review.
var reissue = version{"G", 5, 36}

// publish delivers a version in a new interchange, and returns the document events that it causes.
func (a *aged) publish(messageType string, v version) string {
	a.t.Helper()
	a.sent++
	a.at(a.clock.Now().Add(time.Hour))
	text := versionsText(messageType, a.clock.Now().Format("060102:1504"), fmt.Sprint(a.sent), v)
	if v == reissue {
		text = strings.Replace(text, "20261127", "20261128", 1)
	}
	if _, err := a.deliver("acme", "", text); err != nil {
		a.t.Fatal(err)
	}
	events, err := pgrows.All(a.t.Context(), a.Pool, pgx.RowTo[string], `
		select type from outbox where type like 'document.%' and created_at >= $1 and body ->> 'number' = $2
		order by xid, event_id`, a.clock.Now(), v.number)
	if err != nil {
		a.t.Fatal(err)
	}
	return strings.ReplaceAll(strings.Join(events, " "), "document.", "")
}

func (a *aged) rejectOpenDrifts() {
	a.t.Helper()
	open, err := pgrows.All(a.t.Context(), a.Pool, pgx.RowTo[uuid.UUID], `select alert_id from drift_alert where state = 'open'`)
	if err != nil {
		a.t.Fatal(err)
	}
	for _, id := range open {
		if _, err := a.Decide(a.t.Context(), gateway.Decision{Alert: id, Choice: gateway.KeepOriginal, Reason: "wrong_content", By: anna}); err != nil {
			a.t.Fatal(err)
		}
	}
}

func TestPurgeRemembersADocumentFromItsLastVersion(t *testing.T) {
	t.Parallel()
	const created, replaced = "created", "created superseded"
	// Each document has an original, and then the second version.
	cases := []struct {
		name         string
		second, next version
		events       string // that next causes
		live         int
	}{
		{"a resent replacement", version{"A", 5, 21}, version{"A", 5, 21}, "", 1},
		{"a new replacement", version{"B", 5, 22}, version{"B", 5, 32}, replaced, 1},
		{"a cancellation of the replacement", version{"C", 5, 23}, version{"C", 1, 23}, replaced, 0},
		{"the replaced original", version{"D", 5, 24}, version{"D", 9, 13}, "", 1},
		{"the cancelled original", version{"E", 1, 14}, version{"E", 9, 14}, "", 0},
		{"a resent cancellation", version{"F", 1, 15}, version{"F", 1, 15}, "", 0},
		{"a reissue", version{"G", 1, 16}, reissue, created, 1},
	}
	// A preview cannot count the records of purged invoices, which the run creates before it deletes them.
	newRecords := cmpopts.IgnoreSliceElements(func(s purge.Step) bool { return s.Kind == "records" })
	// In both, documents and stored keys have a period of 90 days.
	const periods = "dedup_window: 45d, documents: {invoice: 90d, despatch: 90d, other: 90d}"
	for name, retention := range map[string][2]string{
		"under a limit":            {"at_most: 90d", "at_most: 90d"},
		"after a change of period": {periods, periods + ", deliveries: 500d"},
	} {
		for _, messageType := range versionedTypes {
			t.Run(name+"/"+messageType, func(t *testing.T) {
				t.Parallel()
				settings := func(i int) string { return "documents: {opt_in: [order]}\nretention: {" + retention[i] + "}" }
				a := newAged(t, time.Date(2026, 11, 29, 0, 0, 0, 0, time.UTC), settings(0))
				expect := func(what string, v version, want string) {
					t.Helper()
					if got := a.publish(messageType, v); got != want {
						t.Errorf("%s: events %q, want %q", what, got, want)
					}
				}
				for i, c := range cases {
					expect("an original", version{c.second.number, 9, 10 + i}, created)
				}
				expect("an original", version{"X", 9, 50}, created)
				a.purge(newRecords)
				a.days(75)
				for _, c := range cases {
					expect("a second version", c.second, replaced)
				}
				a.configure("acme", "9520001000010", settings(1))
				a.days(19)
				a.purge(newRecords)
				if n := a.count(`select count(*) from document_key where cardinality(document_ids) > 1`); n != len(cases) {
					t.Errorf("%d of %d corrected documents have their stored key", n, len(cases))
				}
				for _, c := range cases {
					expect(c.name, c.next, c.events)
					if n := a.count(`
						select count(*) from document where number = $1 and superseded_by is null and cancelled_by is null`,
						c.next.number); n != c.live {
						t.Errorf("%s: %d versions are live, want %d", c.name, n, c.live)
					}
				}

				// The period still ends.
				a.rejectOpenDrifts()
				a.days(94)
				a.purge(newRecords)
				if n := a.count(`select count(*) from document_key`); n != 0 {
					t.Errorf("%d stored keys outlast their period", n)
				}
			})
		}
	}
}

// The change is dated in the next year, so the stored key of the original does not recognise it.
func TestRefusedChangeStaysHeldAfterItsOriginalIsPurged(t *testing.T) {
	t.Parallel()
	for _, messageType := range versionedTypes {
		t.Run(messageType, func(t *testing.T) {
			t.Parallel()
			a := newAged(t, time.Date(2026, 11, 29, 0, 0, 0, 0, time.UTC), "documents: {opt_in: [order]}\nretention: {at_most: 90d}")
			change := func() {
				a.sent++
				text := versionsText(messageType, a.clock.Now().Format("060102:1504"), fmt.Sprint(a.sent), version{"A", 9, 20})
				if _, err := a.deliver("acme", "", strings.Replace(text, "20261127", "20270112", 1)); err != nil {
					t.Fatal(err)
				}
			}
			a.publish(messageType, version{"A", 9, 10})
			a.days(75)
			change()
			a.rejectOpenDrifts()
			a.days(19)
			a.purge(cmpopts.IgnoreSliceElements(func(s purge.Step) bool { return s.Kind == "records" }))
			change()
			if stored, held := a.count(`select count(*) from document`), a.count(`select count(*) from drift_alert where state = 'open'`); stored != 0 || held != 1 {
				t.Errorf("%d documents are stored and %d are held, want 0 and 1", stored, held)
			}
		})
	}
}
