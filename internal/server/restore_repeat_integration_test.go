//go:build integration

package server

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// expectAcknowledgements waits until no acknowledgement is pending, and then counts the files of each type.
func (s *site) expectAcknowledgements(queued, contrl, aperak int) {
	s.t.Helper()
	s.await(`select count(*) from functional_acknowledgement join effect using (event_id) where state = 3`, fmt.Sprint(queued))
	files, err := filepath.Glob(filepath.Join(s.configs[0].AcknowledgementDir, "acme", "*.edi"))
	s.check(err)
	var all string
	for _, name := range files {
		text, err := os.ReadFile(name)
		s.check(err)
		all += string(text)
	}
	if c, a := strings.Count(all, "+CONTRL:"), strings.Count(all, "+APERAK:"); c != contrl || a != aperak {
		s.t.Errorf("%d CONTRL and %d APERAK, want %d and %d", c, a, contrl, aperak)
	}
}

// expectSent waits until a subscription has passed all events, and then counts those that it has sent.
func (s *site) expectSent(subscription string, want int) {
	s.t.Helper()
	stream := ` from subscription_stream t where partner_id = 'acme' and subscription = '` + subscription + `'`
	s.await(`select not exists (select from outbox o where partner_id = 'acme' and (o.xid, o.event_id) > (t.xid, t.event_id))`+stream, "true")
	if got := s.one(`select sent` + stream); got != fmt.Sprint(want) {
		s.t.Errorf("%s has sent %s events, want %d", subscription, got, want)
	}
}

func TestRestoreOmitsOnlyTheAcknowledgementsAndNoticesThatWereDelivered(t *testing.T) {
	s := newSite(t, 1)
	s.configs[0].AcknowledgementDir = t.TempDir()
	s.configs[0].SecretsDir = t.TempDir()
	s.configs[0].AllowTargets = []string{"127.0.0.1"}
	s.check(os.WriteFile(filepath.Join(s.configs[0].SecretsDir, "hook"), []byte(targets.NewWebhookSecret()), 0o600))
	peer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) }))
	t.Cleanup(peer.Close)
	s.archivePromptly()
	s.patch(`{"acknowledge_by": "folder"}`)
	s.call("PUT", "/subscriptions/notices", "application/json",
		`{"types": ["notice.refused"], "from": "beginning", "webhook": {"url": "`+peer.URL+`", "secrets": ["hook"]}}`)
	backup := s.backup()
	refuseCopy := func(original trade, reference int) {
		s.send(original, trade{reference: reference, number: original.number, pieces: 10 + reference})
		s.decideDrift("reject_and_notify")
	}
	refuseCopy(invoiceA, 5)
	s.expectAcknowledgements(4, 2, 2) // one APERAK for the hold, and one for the refusal
	s.expectSent("notices", 1)
	s.post("/outgoing/hold", `{"reason": "maintenance"}`)
	refuseCopy(invoiceB, 6)
	s.awaitArchived()
	s.expectAcknowledgements(4, 2, 2)

	s.restore(backup)
	s.expectAcknowledgements(8, 4, 4)
	s.expectSent("notices", 1)
	s.await(`select count(*) from outbox where type = 'notice.refused'`, "2")
	s.await(`select right(o.body ->> 'message_id', 2) from subscription_attempt join outbox o using (event_id)`, ":6")

	key := s.one(`select message_id from document where number = 'A'`)
	s.post("/acknowledgements/send", `{"partner": "acme", "message_id": "`+key+`"}`)
	s.expectAcknowledgements(8, 5, 4)
	s.await(`select count(*) from effect where failure <> ''`, "3")
}

func TestRestoreOmitsOnlyTheOriginalsThatTheSameSubscriptionGot(t *testing.T) {
	s := newSite(t, 1)
	s.archivePromptly()
	subscribe := func(name, from string) {
		s.call("PUT", "/subscriptions/"+name, "application/json", `{"originals": true, "from": "`+from+`", "folder": {"name": "`+name+`"}}`)
	}
	s.withoutPaymentChecks()
	subscribe("translator", "beginning")
	backup := s.backup()
	s.send(invoiceA)
	s.expectSent("translator", 1)
	s.awaitArchived()

	s.restore(backup)
	s.send(invoiceB)
	s.expectSent("translator", 1)
	s.call("DELETE", "/subscriptions/translator", "", "")
	subscribe("translator", "beginning")
	s.expectSent("translator", 2)

	subscribe("late", "now")
	s.post("/subscriptions/late/backfill", `{"since": "2000-01-01T00:00:00Z"}`)
	s.awaitFiles("late/acme/*", 2)
}

// expectAfterRestores restores the backups in turn. Each time, the documents and their statuses must return, and the report
// must list the decisions.
func (s *site) expectAfterRestores(backups []string, decisions ...string) {
	s.t.Helper()
	const statuses = `select string_agg(document_id || ' ' || status, ', ' order by document_id) from payment`
	s.awaitArchived()
	s.await(`select count(*) from document where document_id not in (select document_id from payment where not due)`, "0")
	documents, payments := s.one(documentList), s.one(statuses)
	for _, backup := range backups {
		wait.Progress(s.t, "the decisions are logged", func() (string, bool) {
			_, err := s.servers[0].keeper.Pass(s.t.Context())
			return fmt.Sprint(err), err == nil
		})
		s.restore(backup)
		if got := s.one(documentList); got != documents {
			s.t.Fatalf("documents:\n%s\nwant\n%s", got, documents)
		}
		s.await(statuses, payments)
		s.expectDecisions(decisions...)
	}
}

func TestRestoreReturnsAnAcceptedDuplicateWithItsIDAndRelease(t *testing.T) {
	s := newSite(t, 1)
	s.archivePromptly()
	s.send(invoiceA)
	s.expect("A released")
	backups := []string{s.backup(), s.backup()}
	s.send(trade{reference: 5, number: "A", pieces: 5, account: otherAccount})
	// The API would demand a confirmation, which makes the separate release unnecessary.
	_, err := s.servers[0].gateway.Decide(t.Context(), gateway.Decision{Choice: gateway.ProcessAsNew, Reason: "number_reused",
		Alert: uuid.MustParse(s.one(`select alert_id from drift_alert`)), By: gateway.Person{Name: "ann", Role: string(accounts.Admin)}})
	s.check(err)
	s.await(`select count(*) from payment where status = 'blocked'`, "1")
	s.post("/payments/decisions", `{"action": "release", "note": "checked", "confirmation": "by phone", "invoices": [{"document_id": "`+
		s.one(`select document_id from payment where status = 'blocked'`)+`"}]}`)
	s.expect("A released", "A released")
	s.expectAfterRestores(backups, "drift.decided applied", "payment.released applied")
}

func TestRestoreOfTheSameBackupTwiceListsAnApprovalOnce(t *testing.T) {
	s := newSite(t, 1)
	s.archivePromptly()
	s.patch(`{"four_eyes": "invoices"}`)
	s.send(invoiceB)
	s.expect("B released")
	backups := []string{s.backup(), s.backup()}
	s.send(trade{reference: 2, number: "B", pieces: 12})
	g := s.servers[0].gateway
	alert := uuid.MustParse(s.one(`select alert_id from drift_alert where state = 'open'`))
	_, err := g.Decide(t.Context(), gateway.Decision{Alert: alert, Choice: gateway.Replace, Reason: "corrected",
		By: gateway.Person{Name: "ann", Role: string(accounts.Admin)}})
	s.check(err)
	_, err = g.Approve(t.Context(), alert, gateway.Person{Name: "bob", Role: string(accounts.Admin)})
	s.check(err)
	s.expectAfterRestores(backups, "drift.approved applied")
}

func TestRestoreRepeatsEachDecisionForItsOwnMessages(t *testing.T) {
	s := newSite(t, 1)
	s.archivePromptly()
	s.sendBatch(trade{reference: 1, number: "A", pieces: 1}, trade{number: "B", pieces: 2}, trade{number: "C", pieces: 3})
	s.expect("A released", "B released", "C released")
	backups := []string{s.backup(), s.backup()}
	s.sendBatch(trade{reference: 2, number: "A", pieces: 4}, trade{number: "B", pieces: 5}, trade{number: "C", pieces: 6})
	decide := "/drift/" + s.one(`select alert_id from drift_alert`) + "/decide"
	s.post(decide, `{"decision": "replace", "reason": "corrected", "message_indexes": [2]}`)
	s.post(decide, `{"decision": "keep_original", "reason": "sent_by_mistake", "message_indexes": [0]}`)
	s.post(decide, `{"decision": "replace", "reason": "corrected"}`)
	s.awaitArchived()
	for _, backup := range backups {
		s.await(`select count(*) from drift_alert where state <> 'resolved'`, "0")
		_, err := s.servers[0].keeper.Pass(t.Context())
		s.check(err)
		s.restore(backup)
		s.await(`select string_agg(outcome, ' ') from recovery_decision where decision ->> 'action' = 'drift.messages_decided'`,
			"applied applied applied")
		s.await(`select string_agg(number || revision, ' ' order by number) from document where superseded_by is null`, "A1 B2 C2")
	}
}

func TestRecoveryReportNamesEachRepeatedDecisionOnMessages(t *testing.T) {
	s := newSite(t, 1)
	s.sendBatch(trade{reference: 1, number: "A", pieces: 1}, trade{number: "B", pieces: 2}, trade{number: "C", pieces: 3},
		trade{number: "D", pieces: 7})
	s.sendBatch(trade{reference: 2, number: "A", pieces: 4}, trade{number: "B", pieces: 5}, trade{number: "C", pieces: 6},
		trade{number: "D", pieces: 8})
	backup := s.backup()
	decide := "/drift/" + s.one(`select alert_id from drift_alert`) + "/decide"
	s.post(decide, `{"decision": "replace", "reason": "corrected", "message_indexes": [2]}`)
	s.post(decide, `{"decision": "keep_original", "reason": "sent_by_mistake", "message_indexes": [1]}`)
	s.post(decide, `{"decision": "keep_original", "reason": "sent_by_mistake", "message_indexes": [3]}`)
	_, err := s.servers[0].keeper.Pass(t.Context())
	s.check(err)
	s.restore(backup)
	s.await(`select count(*) from recovery_decision where outcome in ('waiting', 'listed')`, "0")
	list, err := s.servers[0].keeper.Decisions(t.Context(), time.Time{})
	s.check(err)
	var got []string
	for _, d := range list {
		got = append(got, d.Detail+" "+d.Outcome)
	}
	want := []string{"replace for C (message index 2) applied", "keep_original for B (message index 1) applied",
		"keep_original for D (message index 3) applied"}
	if !slices.Equal(got, want) {
		t.Errorf("decisions: %q, want %q", got, want)
	}
}

func TestSettledDriftClosesByItselfAlsoAfterARestore(t *testing.T) {
	s := newSite(t, 1)
	s.archivePromptly()
	s.send(trade{reference: 1, number: "A", pieces: 1}, trade{reference: 2, number: "A", pieces: 2})
	backup := s.backup()
	s.send(trade{reference: 3, number: "A", pieces: 2, function: "5"})
	const state = `select state || ' ' || (select count(*) from audit_entry where action = 'drift.settled') from drift_alert`
	s.await(state, "resolved 1")
	s.awaitArchived()
	s.restore(backup)
	s.await(state, "resolved 1")
}
