//go:build integration

package server

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/restore/detection"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/internal/transport/client"
)

const documentNumbers = `select string_agg(number, ' ' order by number) from document`

func (s *site) report() (report detection.Report) {
	s.t.Helper()
	s.check(json.Unmarshal(s.call("GET", "/recovery", "", ""), &report))
	return report
}

// expectUnreplayed waits until the report lists originals with their causes, as in "acme unconfirmed".
func (s *site) expectUnreplayed(want ...string) {
	s.t.Helper()
	wait.Progress(s.t, fmt.Sprint("the unreplayed originals are ", want), func() (string, bool) {
		var got []string
		for _, u := range s.report().Originals {
			got = append(got, u.Partner+" "+u.Cause)
		}
		slices.Sort(got)
		return fmt.Sprint(got), slices.Equal(got, want)
	})
}

// addBolt adds a second partner, and returns a function that delivers its invoices.
func (s *site) addBolt(settings string) func(trade) {
	const gln = "9520001000027"
	s.apply(`{kind: Partner, id: bolt, organisation: north, identifiers: [{qualifier: "14", id: "` + gln + `"}], ` + settings + `}`)
	return func(x trade) {
		x.account = otherAccount
		s.deliver("bolt", "", strings.ReplaceAll(x.text(), acmeGLN, gln))
	}
}

func TestRestoreReturnsARejectedMessageAsItWasAcceptedLater(t *testing.T) {
	s := newSite(t, 1)
	s.patch(`{"types": ["ORDERS"]}`)
	reject := func(list ...trade) {
		for _, x := range list {
			if got := s.statusOf(x); got != http.StatusUnprocessableEntity {
				t.Fatalf("invoice %s got %d", x.number, got)
			}
		}
	}
	reject(trade{reference: 9, number: "0", pieces: 9}) // the backup has its rejection
	backup := s.backup()
	reject(invoiceA, invoiceB, trade{reference: 5, number: "E", pieces: 5})
	s.archivePromptly()
	s.awaitArchived()
	s.patch(`{"types": ["ORDERS", "INVOIC"]}`)
	s.send(trade{reference: 9, number: "0", pieces: 9}, invoiceA)
	_, err := s.servers[0].gateway.Replay(t.Context(),
		gateway.Letter{Partner: "acme", MessageID: s.one(`select message_id from inbox where message_id like 'unb:%:2'`)},
		gateway.Person{Name: "test"}, false)
	s.check(err)
	s.await(documentNumbers, "0 A B")

	s.restore(backup)
	s.expectMissing("acme 3")
	s.expectUnreplayed("acme other_outcome", "acme other_outcome", "acme other_outcome")
	s.patch(`{"types": ["ORDERS", "INVOIC"]}`)
	s.await(documentNumbers, "0 A B") // E was never accepted
	s.expectMissing()
	s.expectUnreplayed()
}

func TestRestoreDoesNotReplayWhatACopyOfTheDatabaseArchived(t *testing.T) {
	s := newSite(t, 1)
	s.archivePromptly()
	backup, staging := s.backup(), s.backup()
	s.send(invoiceA)
	s.awaitArchived()
	production := s.configs[0].DataDir
	s.stop()
	s.configs[0].DataDir = t.TempDir()
	s.start(staging)
	s.expectUnreplayed("acme unconfirmed")
	s.exec(`update archive set lease_until = null`)
	s.send(invoiceB)
	s.awaitArchived()

	s.stop()
	s.configs[0].DataDir = production
	s.restore(backup)
	s.expectUnreplayed("acme unconfirmed")
	s.await(documentNumbers, "A")
	s.post("/recovery/partners/acme/close", "")
	s.expectUnreplayed()
	s.post("/recovery/replay", "")
	s.await(documentNumbers, "A")
}

func TestRestoreWithoutTheDataDirectoryListsTheArchiveUntilAnOperatorReplaysIt(t *testing.T) {
	s := newSite(t, 1)
	fromBolt := s.addBolt("")
	backup := s.backup()
	lost := s.deliver("acme", "a", invoiceA.text())
	fromBolt(trade{reference: 1, number: "L", pieces: 11})
	s.archivePromptly()
	s.awaitArchived()
	documents := s.one(documentList)

	s.loseDataDir(0)
	s.restore(backup)
	s.expectUnreplayed("acme unconfirmed", "bolt unconfirmed")
	if s.report().RestoredAt == nil {
		t.Error("the report does not know of the restore")
	}
	s.await(`select count(*) from payment_lost where record ->> 'kind' = 'archived'`, "2")
	s.await(documentNumbers, "")
	s.post("/recovery/replay?partner=acme", "")
	s.expectUnreplayed("bolt unconfirmed")
	s.start(s.url)
	s.post("/recovery/replay", "")
	s.expectUnreplayed()
	s.await(documentList, documents)
	s.expectDuplicates(lost)
}

// Each gateway records a restore for itself, and the others then replay their logs again. A trigger prolongs that moment.
func TestRestoreLetsNoCancellationOvertakeAnInvoiceInAnotherGatewaysLog(t *testing.T) {
	s := newSite(t, 2)
	backup := s.backup()
	s.send(invoiceA)
	slices.Reverse(s.configs)
	cancellation := invoiceA
	cancellation.reference = 20
	cancellation.function = "1"
	s.send(cancellation)
	s.archivePromptly()
	s.awaitArchived()
	documents := s.one(documentList)

	_, err := pgtest.Pool(t, backup).Exec(t.Context(), `
		create function skip() returns trigger language plpgsql as 'begin return null; end';
		create trigger log_stays_due before update of replayed_by on node_return for each row execute function skip()`)
	s.check(err)
	both := s.configs
	s.configs = both[:1]
	s.start(backup)
	if left := s.report().Originals; len(left) != 2 || left[0].Cause != detection.CauseOtherLogs || left[1].Cause != detection.CauseOtherLogs {
		t.Errorf("the invoice and its cancellation do not both wait for the other log: %+v", left)
	}

	s.exec(`drop trigger log_stays_due on node_return`)
	s.configs = both
	s.restore(backup)
	s.expectUnreplayed()
	if got := s.one(documentList); got != documents {
		t.Errorf("the documents are %q, want %q", got, documents)
	}
}

func TestRestoreReplaysAMovedOrErasedPartnerOnlyAfterTheChange(t *testing.T) {
	s := newSite(t, 1)
	fromBolt := s.addBolt("")
	backup := s.backup()
	s.send(invoiceA)
	fromBolt(trade{reference: 1, number: "L", pieces: 11})
	s.configure("south")
	s.send(invoiceB)
	const erased = `{kind: Partner, id: bolt, organisation: north, state: paused}`
	s.apply(erased)
	s.archivePromptly()
	s.awaitArchived()

	s.restore(backup)
	s.expectUnreplayed("acme lost_change", "bolt lost_change")
	s.await(documentNumbers, "A") // it arrived before the move
	s.configure("south")
	s.apply(erased)
	s.expectUnreplayed("bolt other_outcome")
	s.await(documentNumbers, "A B")
}

func TestRestoreDoesNotReplayDocumentsPastTheirRetention(t *testing.T) {
	s := newSite(t, 1)
	s.patch(`{"retention": {"documents": {"invoice": "30d"}}}`)
	s.configs[0].ReceiptLogDays = 60
	backup := s.backup()
	s.send(invoiceA, trade{reference: 4, number: "PO-1", pieces: 10})
	s.archivePromptly()
	s.awaitArchived()

	s.startLater(backup, 31)
	s.expectUnreplayed("acme expired")
	s.await(documentNumbers, "PO-1")
}

func TestRestoreThatAnEarlierReleaseResumedIsNotReplayedByItself(t *testing.T) {
	s := newSite(t, 1)
	backup := s.backup()
	s.send(invoiceA)
	s.archivePromptly()
	s.awaitArchived()
	archive := s.configs[0].Archive
	s.configs[0].Archive = "" // like an earlier release, the gateway neither replays nor records anything about it
	s.restore(backup)

	s.configs[0].Archive = archive
	s.start(s.url)
	s.expectUnreplayed("acme resumed")
	s.await(documentNumbers, "")
	s.post("/recovery/replay", "")
	s.await(documentNumbers, "A")
}

func (s *site) statusOf(x trade) int {
	s.t.Helper()
	in, err := client.OpenIngress(s.t.Context(), client.IngressOptions{Partner: "acme", API: client.Endpoint{DataDir: s.configs[0].DataDir}})
	s.check(err)
	defer in.Close()
	var result client.Result
	_, err = in.Post(s.t.Context(), edi.Bytes([]byte(x.text())), "", &result)
	if result.Status == 0 {
		s.check(err)
	}
	return result.Status
}

func TestRestoreDefersDeliveriesForLostKeysUntilTheReplayHasEnded(t *testing.T) {
	s := newSite(t, 1)
	backup := s.backup()
	lost := s.deliver("acme", "a", invoiceA.text())
	s.archivePromptly()
	s.awaitArchived()

	s.stop()
	stall, err := pgtest.Pool(t, backup).Begin(t.Context())
	s.check(err)
	defer stall.Rollback(t.Context())
	_, err = stall.Exec(t.Context(), `select pg_advisory_xact_lock(hashtextextended('edigw replay acme', 0))`)
	s.check(err)
	s.start(backup)
	changed := invoiceA
	changed.pieces++
	got := []int{s.statusOf(invoiceA), s.statusOf(changed), s.statusOf(invoiceB)}
	if want := []int{http.StatusServiceUnavailable, http.StatusServiceUnavailable, http.StatusCreated}; !slices.Equal(got, want) {
		t.Errorf("a retry, a changed copy and a new invoice got %v, want %v", got, want)
	}
	s.check(stall.Rollback(t.Context()))
	s.await(`select finished from recovery_replay`, "true")
	s.expectDuplicates(lost)
}

func TestRestoreNamesAnUnmountedArchiveAndAnUnknownPartner(t *testing.T) {
	s := newSite(t, 1)
	s.archivePromptly()
	s.send(trade{reference: 9, number: "0", pieces: 9})
	s.awaitArchived()
	backup := s.backup()
	s.exec(`update archive set lease_until = null`)
	s.send(invoiceA, invoiceB)
	s.addBolt("")(trade{reference: 1, number: "L", pieces: 11})
	s.awaitArchived()

	s.stop()
	folder := s.configs[0].Archive
	s.check(os.Rename(folder, folder+".away"))
	s.check(os.Mkdir(folder, 0o700))
	s.restore(backup)
	if r := s.report(); r.ArchiveError == "" || r.Missing != 3 {
		t.Errorf("%d missing, archive error %q", r.Missing, r.ArchiveError)
	}
	if err := s.servers[0].keeper.ReplayArchive(t.Context(), ""); err == nil {
		t.Error("a replay without the archive has succeeded")
	}
	if _, err := s.servers[0].keeper.Pass(t.Context()); err == nil {
		t.Error("the job has recovered without the archive")
	}
	if got := s.statusOf(invoiceA); got != http.StatusCreated {
		t.Errorf("a resend got %d", got)
	}
	const passed = `'ffffffff-ffff-ffff-ffff-ffffffffffff'`
	s.exec(`insert into document_search_cursor values ('test', ` + passed + `)`)

	s.stop()
	s.check(os.RemoveAll(folder))
	s.check(os.Rename(folder+".away", folder))
	s.start(s.url)
	s.expectUnreplayed("bolt unknown_partner")
	s.addBolt("")
	s.await(documentNumbers, "0 A B L")
	s.await(`select document_id < `+passed+` from document_search_cursor where pass = 'test'`, "true")
}

func TestRestoreEndsEachPartnersWaitWhenItsDestinationHasRecovered(t *testing.T) {
	s := newSite(t, 1)
	s.putDestination(false)
	backup := s.backup()
	s.send(invoiceA)
	s.restore(backup)
	s.expectMissing("acme 1")
	s.post("/erp/destinations/"+s.one(`select name from erp_destination`)+"/actions", `{"action": "recovered"}`)
	s.expectMissing()
	s.await(`select partner_id from audit_entry where action = 'recovery.closed'`, "acme")
}

func TestRestoreReplaysMessagesFromBeforeTheRemovalOfAnIdentifier(t *testing.T) {
	s := newSite(t, 1)
	fromBolt := s.addBolt("")
	backup := s.backup()
	fromBolt(trade{reference: 1, number: "L", pieces: 11})
	s.apply(`{kind: Partner, id: bolt, organisation: north}`)
	s.archivePromptly()
	s.awaitArchived()

	s.restore(backup)
	s.expectMissing()
	s.await(documentNumbers, "L")
}
