//go:build integration

package server

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/restore/detection"
	"github.com/edigw/edigw/internal/restore/recovery"
)

func (s *site) uncertainVersions() []api.QueueItem {
	s.await(`select coalesce(max(xid) < pg_snapshot_xmin(pg_current_snapshot()), true) from outbox`, "true")
	_, err := s.servers[0].keeper.Pass(s.t.Context())
	s.check(err)
	var queue api.Queue
	s.check(json.Unmarshal(s.call("GET", "/queue?kind=failure", "", ""), &queue))
	return slices.DeleteFunc(queue.Items, func(i api.QueueItem) bool { return i.Cause != recovery.CauseUncertainVersion })
}

func TestRestoreQueuesADocumentWhoseHistoryReturnsInAnotherOrder(t *testing.T) {
	t.Parallel()
	version := func(reference, pieces int, function string) string {
		return trade{reference: reference, number: "DOC-1", pieces: pieces, function: function}.text()
	}
	response := strings.NewReplacer("INVOIC", "ORDRSP", "BGM+380", "BGM+231", "QTY+47", "QTY+21").Replace
	messages := map[rune]string{
		'o': version(1, 11, "9"), 'a': version(2, 20, "5"), 'b': version(3, 30, "5"), 'A': version(4, 20, "5"),
		'c': version(5, 11, "1"), 'r': response(version(6, 1, "9")), 's': response(version(7, 2, "9")),
		'd': version(9, 40, "5"), 'x': trade{reference: 8, number: "OTHER", pieces: 8}.text(),
	}
	for name, c := range map[string]struct {
		kept, lost, after string
		withoutLog        bool
		items             int
	}{
		"new return to lost content":         {kept: "o", lost: "ab", after: "Aab", items: 1},
		"cancellation before the resend":     {lost: "o", after: "co", items: 1},
		"separate documents swapped":         {lost: "rs", after: "sr", items: 1},
		"new document takes a lost key":      {lost: "r", after: "sr", items: 1},
		"replacements reordered":             {kept: "o", lost: "abd", after: "adb", items: 1},
		"no receipt log":                     {lost: "ox", after: "cx", withoutLog: true, items: 1},
		"same order, then a new version":     {lost: "oab", after: "xoabA"},
		"documents without history, swapped": {lost: "ox", after: "xo"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, 1)
			s.patch(`{"types": ["INVOIC", "ORDRSP"], "documents": {"opt_in": ["order_response"]}}`)
			send := func(names string) {
				for _, name := range names {
					s.deliver("acme", "", messages[name])
				}
			}
			send(c.kept)
			backup := s.backup()
			send(c.lost)
			if c.withoutLog {
				s.loseDataDir(0)
			}
			s.restore(backup)
			send(c.after)
			items := s.uncertainVersions()
			if len(items) != c.items {
				t.Fatalf("got %+v, want %d items", items, c.items)
			}
			for _, item := range items {
				if !strings.Contains(item.Summary, "DOC-1") {
					t.Errorf("%q does not name the document", item.Summary)
				}
				s.post("/queue/dismiss", `{"item_ids": ["`+item.ID+`"]}`)
			}
			if left := s.uncertainVersions(); len(left) > 0 {
				t.Errorf("left after the dismissal: %+v", left)
			}
		})
	}
}

// ageRestore moves the last restore 60 days into the past.
func (s *site) ageRestore() {
	for _, table := range []string{"outbound_restore", "recovery_message", "recovery_delivery", "recovery_gap"} {
		s.exec(`update ` + table + ` set restored_at = restored_at - interval '60 days'`)
	}
}

func TestRestoreQueuesALateVersionWhileItsLossIsOpen(t *testing.T) {
	t.Parallel()
	original := trade{reference: 1, number: "DOC-1", pieces: 11}
	cancellation := trade{reference: 2, number: "DOC-1", pieces: 11, function: "1"}
	for name, c := range map[string]struct {
		withoutLog, dismissed, resent bool
		upgraded                      string
		items                         int
	}{
		"a message is missing":               {upgraded: "70 days", items: 1},
		"the last message returns":           {upgraded: "70 days", resent: true, items: 1},
		"no receipt log":                     {upgraded: "70 days", withoutLog: true, items: 1},
		"the loss is dismissed":              {upgraded: "70 days", withoutLog: true, dismissed: true},
		"the check ended before the upgrade": {upgraded: "1 day"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, 1)
			backup := s.backup()
			s.deliver("acme", "", original.text())
			if c.resent {
				s.deliver("acme", "", cancellation.text())
			}
			if c.withoutLog {
				s.loseDataDir(0)
			}
			s.restore(backup)
			s.ageRestore()
			s.upgradedAgo(c.upgraded)
			if c.dismissed {
				s.post("/queue/dismiss", `{"item_ids": ["`+s.expectFailures("lost_messages")[0].ID+`"]}`)
			}
			s.deliver("acme", "", cancellation.text())
			if c.resent {
				s.deliver("acme", "", original.text())
			}
			if items := s.uncertainVersions(); len(items) != c.items {
				t.Errorf("got %+v, want %d items", items, c.items)
			}
		})
	}
}

func TestRestoreQueuesUnnumberedDocumentsOnceIfTheyOvertakeAResend(t *testing.T) {
	s := newSite(t, 1)
	s.patch(`{"types": ["INVOIC", "INVRPT"]}`)
	report := func(reference, stock int) {
		header, _, _ := strings.Cut(trade{reference: reference, number: "X", pieces: 1}.text(), "UNH+")
		s.deliver("acme", "", header+fmt.Sprintf("UNH+1+INVRPT:D:96A:UN'BGM+35'DTM+137:20261221:102'NAD+SU+9520001000010::9'"+
			"LIN+1++9520000001018:EN'QTY+145:%d'UNT+7+1'UNZ+1+%d'", stock, reference))
	}
	expect := func(want int) []api.QueueItem {
		t.Helper()
		items := s.uncertainVersions()
		if len(items) != want {
			t.Fatalf("got %+v, want %d items", items, want)
		}
		return items
	}
	backup := s.backup()
	report(1, 10)
	report(2, 20)
	report(3, 30)
	s.restore(backup)
	report(1, 10)
	expect(0)
	report(4, 20) // it gets the event ID of report 2
	s.post("/queue/dismiss", `{"item_ids": ["`+expect(1)[0].ID+`"]}`)
	report(5, 50)
	expect(0)
}

func TestRestoreDeliversADocumentThatReusesALostNumberAndKeepsTheLossQueued(t *testing.T) {
	s := newSite(t, 1)
	s.addTranslator()
	backup := s.backup()
	s.send(trade{reference: 1, number: "N", pieces: 1})
	s.expectSent("translator", 1)
	s.restore(backup)
	s.send(trade{reference: 2, number: "N", pieces: 2})
	s.expectSent("translator", 1)
	s.expectFailures("lost_messages acme")
}

func TestRestoreWritesNoJSONFileAgainWithoutAsking(t *testing.T) {
	s := newSite(t, 1)
	s.call("PUT", "/subscriptions/json", "application/json",
		`{"types": ["document.created", "document.superseded"], "folder": {"name": "json"}}`)
	history := []trade{{reference: 5, number: "J", pieces: 5}, {reference: 6, number: "J", pieces: 6, function: "5"}}
	first, second := s.backup(), s.backup()
	s.send(history...)
	s.expectSent("json", 3)

	s.restore(first)
	s.send(history...)
	s.send(invoiceA)
	s.expectSent("json", 1)

	s.loseDataDir(0)
	s.restore(second)
	s.send(history...)
	s.expectSent("json", 0)
	s.await(uncertainFiles, "3")
	s.awaitFiles("json/acme/*.json", 4)
	s.post("/recovery/originals", `{"decision": "deliver"}`)
	s.awaitFiles("json/acme/*.json", 7)
}

func TestRestoreHasOneRequestInTheQueueAndTheReport(t *testing.T) {
	s := newSite(t, 1)
	backup := s.backup()
	s.send(invoiceA)
	s.restore(backup)
	var report detection.Report
	s.check(json.Unmarshal(s.call("GET", "/recovery", "", ""), &report))
	if got, want := s.expectFailures("lost_messages acme")[0].Request, report.Partners[0].Text; got != want {
		t.Errorf("the queue has:\n%s\nthe report has:\n%s", got, want)
	}
}
