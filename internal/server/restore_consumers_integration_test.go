//go:build integration

package server

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/transport/client"
	"github.com/edigw/edigw/partners/keys"
)

const uncertainFiles = `select count(*) from subscription_event where uncertain and state = 2`

// withoutPaymentChecks lets a translator get every invoice at once.
func (s *site) withoutPaymentChecks() {
	s.apply(`{kind: Organisation, id: north, identifiers: [{qualifier: "14", id: "9520002000019"}], payment_checks: off}`)
}

func (s *site) addTranslator() {
	s.withoutPaymentChecks()
	s.call("PUT", "/subscriptions/translator", "application/json", `{"originals": true, "folder": {"name": "translator"}}`)
}

// collect removes the translator's files, and returns their contents by name.
func (s *site) collect() map[string]string {
	paths, err := filepath.Glob(filepath.Join(s.configs[0].ExportDir, "translator/acme/*"))
	s.check(err)
	files := map[string]string{}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		s.check(err)
		s.check(os.Remove(path))
		files[filepath.Base(path)] = string(text)
	}
	return files
}

// expectFailures compares the queue's failures, as "cause partner", and returns them in that order. The pause of
// outbound delivery is left out of both, but must be in the queue while it lasts.
func (s *site) expectFailures(want ...string) []api.QueueItem {
	s.t.Helper()
	var queue api.Queue
	s.check(json.Unmarshal(s.call("GET", "/queue?kind=failure", "", ""), &queue))
	var delivery api.OutboundDelivery
	s.check(json.Unmarshal(s.call("GET", "/outgoing", "", ""), &delivery))
	isPause := func(item api.QueueItem) bool { return item.Cause == "paused_delivery" }
	if listed := slices.ContainsFunc(queue.Items, isPause); listed != delivery.Held {
		s.t.Fatalf("outbound delivery is paused: %t; the queue says so: %t", delivery.Held, listed)
	}
	queue.Items = slices.DeleteFunc(queue.Items, isPause)
	slices.SortFunc(queue.Items, func(a, b api.QueueItem) int { return strings.Compare(a.Cause, b.Cause) })
	var got []string
	for _, item := range queue.Items {
		got = append(got, strings.TrimSpace(item.Cause+" "+item.Partner))
	}
	if !slices.Equal(got, want) {
		s.t.Fatalf("failures in the queue: %q, want %q", got, want)
	}
	return queue.Items
}

func TestRestoreQueuesALossUntilItIsResentUnderAnyReference(t *testing.T) {
	s := newSite(t, 1)
	s.addTranslator()
	backup := s.backup()
	s.send(invoiceA, invoiceB)
	s.expectSent("translator", 2)

	s.restore(backup)
	s.send(invoiceB)
	request := s.expectFailures("lost_messages acme")[0].Request
	if !strings.Contains(request, ":14:1\n") || strings.Contains(request, ":14:2\n") {
		t.Errorf("the request must name only interchange 1:\n%s", request)
	}
	resent := invoiceA
	resent.reference = 9
	s.deliver("acme", "", strings.NewReplacer("UNH+1+", "UNH+77+", "+1'UNZ", "+77'UNZ").Replace(resent.text()))
	s.expectSent("translator", 0)
	s.await(`select count(*) from recovery_message`, "0")
	s.expectFailures()
}

func TestRestoreWithoutAReceiptLogAsksOnceAboutTheOriginals(t *testing.T) {
	s := newSite(t, 1)
	s.addTranslator()
	backup := s.backup()
	s.send(invoiceA, invoiceB)
	s.expectSent("translator", 2)
	taken := s.collect()

	s.loseDataDir(0)
	s.restore(backup)
	s.send(invoiceA, invoiceB)
	later := time.Now().AddDate(0, 0, 3).Format("060102")
	s.deliver("acme", "", strings.ReplaceAll(trade{reference: 7, number: "NEW", pieces: 7}.text(), "261221", later))
	s.expectSent("translator", 1)
	s.await(uncertainFiles, "2")
	s.collect()
	items := s.expectFailures("lost_messages", "uncertain_originals")

	s.post("/recovery/originals", `{"decision": "deliver"}`)
	s.awaitFiles("translator/acme/*", 2)
	if again := s.collect(); fmt.Sprint(again) != fmt.Sprint(taken) {
		t.Errorf("delivered %v, want the same names and contents as before: %v", again, taken)
	}
	s.send(trade{reference: 8, number: "LATE", pieces: 8})
	s.expectSent("translator", 4)
	s.post("/queue/dismiss", `{"item_ids": ["`+items[0].ID+`"]}`)
	s.expectFailures()
}

func TestRestoreAsksAboutOriginalsWhoseIDsProveNothing(t *testing.T) {
	const stock = "article;quantity\n4711;12\n"
	s := newSite(t, 1)
	s.patch(`{"types": ["INVOIC", "FILE"]}`)
	s.addTranslator()
	backup := s.backup()
	s.post("/outgoing/hold", `{"reason": "maintenance"}`)
	s.send(invoiceA, invoiceB)
	s.exec(`update outbox set stable_id = null`) // as release 0.6 writes them
	s.post("/outgoing/confirm", `{"note": "done"}`)
	s.deliver("acme", "monday", stock)
	s.expectSent("translator", 3)

	s.restore(backup)
	resent := invoiceB
	resent.reference = 9
	s.send(invoiceA, resent)
	s.deliver("acme", "monday-again", stock)
	s.expectSent("translator", 0)
	s.await(uncertainFiles, "2")
	local, err := client.New(client.Endpoint{DataDir: s.configs[0].DataDir})
	s.check(err)
	if _, err := local.Call(t.Context(), "POST", "/recovery/originals", nil, api.OriginalsDecision{Decision: "skip", Files: 1}, nil); err == nil {
		t.Error("a file was skipped unseen")
	}
	s.post("/recovery/originals", `{"decision": "skip", "files": 2}`)
	s.await(`select count(*) from subscription_event`, "0")
}

func TestRestoreKeepsAKeyRetiredAndListsNoHousekeeping(t *testing.T) {
	s := newSite(t, 1)
	s.configs[0].MasterKey = strings.Repeat("0123456789abcdef", 4)
	master, err := keys.ParseMaster(s.configs[0].MasterKey)
	s.check(err)
	act := func(action, label string) { // as the command line does
		store := keys.Store{Pool: s.servers[0].Pool(), Master: master}
		s.check(pgx.BeginFunc(t.Context(), store.Pool, func(tx pgx.Tx) (err error) {
			var k *keys.Key
			if action == "key.retired" {
				k, err = store.RetireTx(t.Context(), tx, "north", label)
			} else {
				k, err = store.CreateTx(t.Context(), tx, keys.New{Organisation: "north", Label: label, By: "ann",
					Algorithm: "rsa-2048", Valid: 365 * 24 * time.Hour, Purposes: []string{keys.AS2Sign}})
			}
			s.check(err)
			detail, err := json.Marshal(DescribeKey(k))
			s.check(err)
			return (&accounts.Store{}).Audit(t.Context(), tx, accounts.Entry{Who: "ann", Action: action, Subject: "north " + label, Detail: detail})
		}))
	}
	act("key.created", "old")
	backup := s.backup()
	s.check(os.Remove(client.LocalAccessFile(s.configs[0].DataDir)))
	s.start(s.url) // it replaces its own token
	act("key.retired", "old")
	act("key.created", "new")
	s.send(invoiceA) // with a temporary token

	s.restore(backup)
	s.await(`select string_agg(label, ' ') from private_key where retired_at is not null`, "old")
	s.expectDecisions("key.retired applied", "key.created listed")
}

// Responses that share a number get their document keys, and thus their IDs, in the order of arrival.
func TestRestoreAsksAboutAnOriginalThatReturnsUnderAnotherDocumentKey(t *testing.T) {
	s := newSite(t, 1)
	s.patch(`{"types": ["INVOIC", "ORDRSP"], "documents": {"opt_in": ["order_response"]}}`)
	s.addTranslator()
	respond := func(n int) {
		text := trade{reference: n, number: "AB-1", pieces: n}.text()
		s.deliver("acme", "", strings.NewReplacer("INVOIC", "ORDRSP", "BGM+380", "BGM+231", "QTY+47", "QTY+21").Replace(text))
	}
	backup := s.backup()
	respond(1)
	s.expectSent("translator", 1)

	s.restore(backup)
	respond(2)
	respond(1)
	s.expectSent("translator", 1)
	if got := s.one(uncertainFiles); got != "1" {
		t.Errorf("%s files are withheld, want 1", got)
	}
}

func TestRestoreWithholdsAnOriginalThatIsResentMonthsLater(t *testing.T) {
	s := newSite(t, 1)
	s.addTranslator()
	backup := s.backup()
	s.send(invoiceA)
	s.expectSent("translator", 1)
	s.loseDataDir(0)
	s.restore(backup)
	s.exec(`update subscription set created_at = created_at - interval '60 days';
		update recovery_gap set restored_at = restored_at - interval '60 days'`)
	s.send(invoiceA)
	s.await(uncertainFiles, "1")
	s.expectSent("translator", 0)
}

func TestRestoreAsksAboutACorrectionOfAWithheldOriginal(t *testing.T) {
	s := newSite(t, 1)
	s.addTranslator()
	backup := s.backup()
	s.send(invoiceA)
	s.loseDataDir(0)
	s.restore(backup)
	later := time.Now().AddDate(0, 0, 3).Format("060102")
	// Only the envelope of the original is dated before the restore.
	s.deliver("acme", "", strings.Replace(trade{reference: 1, number: "B", pieces: 1}.text(), "20261221", "20"+later, 1))
	s.deliver("acme", "", strings.ReplaceAll(trade{reference: 2, number: "B", pieces: 2, function: "5"}.text(), "261221", later))
	s.expectSent("translator", 0)
	if got := s.one(uncertainFiles); got != "2" {
		t.Fatalf("%s files are withheld, want 2", got)
	}

	s.exec(`update subscription_event set state = 1, due_at = now() + interval '1 day'`) // as in a long backlog
	s.deliver("acme", "", strings.ReplaceAll(trade{reference: 3, number: "B", pieces: 2, function: "1"}.text(), "261221", later))
	s.await(`select count(*) from subscription_stream where attempts > 0 and sent = 0`, "1")
	s.exec(`update subscription_event set due_at = now()`)
	s.expectSent("translator", 3)
}
