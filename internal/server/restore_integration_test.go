//go:build integration

package server

import (
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/restore/detection"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/receiptlog"
	"github.com/edigw/edigw/internal/transport/submit"
	"github.com/edigw/edigw/partners"
)

var (
	invoiceA = trade{reference: 1, number: "A", pieces: 1}
	invoiceB = trade{reference: 2, number: "B", pieces: 2}
	stranger = trade{reference: 3, number: "C", pieces: 3, account: otherAccount}
)

func (s *site) hasLogged(gateway int, action string) (found bool) {
	s.check(receiptlog.ReadRecords(s.configs[gateway].receiptLogDir(), "decision", time.Time{}, time.Now().Add(time.Hour),
		func(d *detection.Decision) error {
			found = found || d.Action == action
			return nil
		}))
	return found
}

func TestRestoreKeepsRejectionsAndHoldsAndListsReleases(t *testing.T) {
	s := newSite(t, 2)
	s.send(trade{reference: 9, number: "0", pieces: 9}, invoiceA)
	s.expect("0 released", "A released")
	first, second := s.backup(), s.backup()
	s.send(invoiceB, stranger)
	s.expect("0 released", "A released", "B released", "C blocked unconfirmed-account")
	s.decide("reject", "A")
	if !s.hasLogged(0, "payment.rejected") {
		t.Error("the response came before the record")
	}
	s.decide("reject", "B")
	s.decide("release", "C")
	key := s.one(`select message_id from document where number = 'B'`)
	s.post("/retention/holds", `{"partner": "acme", "message_id": "`+key+`", "reason": "audit"}`)
	_, err := s.servers[1].keeper.Pass(t.Context())
	s.check(err)

	for _, backup := range []string{second, first} {
		s.restore(backup)
		if got := s.one(`select status from payment where number = 'A'`); got != "rejected" {
			t.Errorf("A is %s when delivery resumes", got)
		}
		if got := s.one(`select message_id from legal_hold`); got != key {
			t.Errorf("legal hold on %q, want %q", got, key)
		}
		s.send(stranger, invoiceB)
		s.expect("0 released", "A rejected", "B rejected", "C blocked unconfirmed-account")
		s.expectEverReleased("0 A")
		if backup == second {
			s.expectDecisions("payment.rejected applied", "payment.rejected applied", "payment.released listed", "legal_hold.added applied")
			s.loseDataDir(0) // of the gateway that took the decisions
		}
	}
}

func TestRestoreKeepsTheRestrictionsOfTheRegister(t *testing.T) {
	s := newSite(t, 1)
	s.loadRegister(ownAccount, otherAccount)
	backup := s.backup()
	s.loadRegister(ownAccount, "NL91ABNA0417164300")
	s.restore(backup)
	s.send(invoiceA, stranger, trade{reference: 4, number: "D", pieces: 4, account: "NL91ABNA0417164300"})
	s.expect("A released", "C blocked unconfirmed-account", "D blocked unconfirmed-account")
	s.expectDecisions("suppliers.loaded restricted")
}

func TestRestoreReleasesNothingThatIsResentOutOfOrder(t *testing.T) {
	s := newSite(t, 1)
	backup := s.backup()
	cancellation := trade{reference: 4, number: "B", pieces: 2, function: "1"}
	order := trade{reference: 5, number: "PO-1", pieces: 10}
	billed := trade{reference: 6, number: "D", pieces: 10, header: "RFF+ON:PO-1'"}
	s.send(invoiceA, invoiceB, stranger, cancellation)
	s.expect("A released", "B rejected", "C blocked unconfirmed-account")
	s.send(order, billed)
	s.decide("reject", "C")
	s.expect("A released", "B rejected", "C rejected", "D released")

	s.restore(backup)
	s.send(stranger, invoiceB, trade{reference: 10, number: "E", pieces: 5, account: otherAccount},
		trade{reference: 11, number: "F", pieces: 1}, // a copy of A
		trade{reference: 12, number: "G", pieces: 7, header: "RFF+ON:PO-1'"}, trade{reference: 13, number: "H", pieces: 8})
	s.expect("B blocked evidence-lost", "C rejected", "E blocked unconfirmed-account", "F blocked possible-duplicate",
		"G blocked evidence-lost", "H blocked evidence-lost")
	s.send(invoiceA, billed, cancellation)
	s.await(`select status from payment where number = 'D'`, "released")
	s.send(order)
	s.expect("A released", "B rejected", "C rejected", "D released", "E blocked unconfirmed-account", "F blocked possible-duplicate",
		"G blocked order-mismatch", "H released")
	s.expectEverReleased("A D H")
}

func TestRestoreKeepsRefusalsOfDrift(t *testing.T) {
	s := newSite(t, 1)
	backup := s.backup()
	driftA, driftB := trade{reference: 1, number: "X", pieces: 5}, trade{reference: 2, number: "Y", pieces: 6}
	s.send(invoiceA, invoiceB, driftA, driftB)
	s.expect("A released", "B released")
	for range 2 {
		s.post("/drift/"+s.one(`select alert_id from drift_alert where state = 'open' order by 1 limit 1`)+"/decide",
			`{"decision": "keep_original", "reason": "sent_by_mistake"}`)
	}
	s.restore(backup)
	s.expectDecisions("drift.decided waiting", "drift.decided waiting")
	s.send(invoiceA, driftA, driftB)
	s.expect("A released", "Y blocked invoice-rejected")
	s.await(`select string_agg(outcome, ' ' order by at) from recovery_decision where decision ->> 'action' = 'drift.decided'`,
		"applied restricted")
	s.await(`select state || ' ' || decision from drift_alert`, "resolved keep_original")
}

func TestRestoreBlocksInvoicesForALostOrderOrThatWereBookedByHand(t *testing.T) {
	s := newSite(t, 1)
	backup := s.backup()
	s.send(invoiceA)
	s.expect("A released")
	s.check(s.servers[0].Admin.record(t.Context(), accounts.Entry{Who: "olga", Action: "erp.manual", Partner: "acme",
		Subject: s.one(`select document_id from payment`)}))
	_, err := s.servers[0].keeper.Pass(t.Context())
	s.check(err)
	s.sendOrder("acme", acmeGLN+":14")
	s.restore(backup)
	s.send(invoiceA, invoiceB, trade{reference: 6, number: "D", pieces: 20, header: "RFF+ON:PO-1'"})
	s.expect("A blocked possible-duplicate", "B released", "D blocked evidence-lost")
	s.decide("release", "D")
	s.expect("A blocked possible-duplicate", "B released", "D released")
}

func TestRestoreIntoAnEmptyDatabaseUsesTheReceiptLogOrTheArchive(t *testing.T) {
	s := newSite(t, 1)
	s.archivePromptly()
	s.send(invoiceA, invoiceB)
	s.expect("A released", "B released")
	s.decide("reject", "B")
	s.await(`select sum(cardinality(items)) from archive_pack`, "2")

	s.restore(s.emptyDatabase()) // it fails unless delivery has been paused
	s.configure("north")
	s.post("/archive/reindex", "")
	s.send(invoiceA, invoiceB)
	s.expect("A released", "B rejected")

	s.loseDataDir(0)
	s.start(s.emptyDatabase())
	s.configure("north")
	s.post("/archive/reindex", "")
	s.send(stranger, trade{reference: 4, number: "D", pieces: 4})
	s.expect("C blocked unconfirmed-account", "D blocked unconfirmed-account")
	s.decide("release", "D")
	s.send(invoiceA, trade{reference: 7, number: "B", pieces: 2}, trade{reference: 5, number: "E", pieces: 5})
	s.expect("A blocked possible-duplicate", "B blocked possible-duplicate", "C blocked unconfirmed-account", "D released", "E released")
	s.expectEverReleased("D E")
}

func TestMovedPartnerKeepsItsTrustAndBlocks(t *testing.T) {
	for _, name := range []string{"register", "first account"} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, 1)
			if name == "register" {
				s.loadRegister(ownAccount)
			}
			s.send(invoiceA, stranger)
			s.expect("A released", "C blocked unconfirmed-account")
			s.configure("south")
			s.send(trade{reference: 4, number: "D", pieces: 4, account: otherAccount}, invoiceB)
			s.expect("A released", "B released", "C blocked unconfirmed-account", "D blocked unconfirmed-account")
			s.expectEverReleased("A B")

			s.call("POST", "/organisations/south/suppliers/import", "text/csv", "vendor_number,name,gln,iban\n"+
				"1,Acme,"+acmeGLN+","+ownAccount+"\n1,Acme,"+acmeGLN+","+otherAccount+"\n")
			s.expect("A released", "B released", "C blocked unconfirmed-account", "D released")
			s.decide("release", "C")
			s.expect("A released", "B released", "C released", "D released")
		})
	}
}

const keyedInvoice = "vendor_name,vendor_number,invoice_number,invoice_date,amount,currency\nAcme,70001,RE-4711,2026-12-21,40.00,EUR\n"

func (s *site) loadBooks() {
	s.call("POST", "/erp/destinations/books/books/import?kind=invoices", "application/octet-stream", keyedInvoice)
}

func TestRestoreAndMoveKeepTheBooksAndOrdersInForce(t *testing.T) {
	s := newSite(t, 1)
	s.loadRegister(ownAccount)
	s.call("PUT", "/erp/destinations/books", "application/json", `{"organisation": "north", "kind": "folder", "settings": {"folder": "books"}}`)
	backup := s.backup()
	s.loadBooks()
	s.restore(backup)
	s.send(invoiceA)
	s.expect("A blocked evidence-lost")
	s.loadBooks()
	s.expect("A released")

	_, err := s.servers[0].Admin.Apply(t.Context(), accounts.Identity{Person: "test", Role: accounts.Admin},
		[]byte(`{kind: Partner, id: hub, organisation: north, identifiers: [{qualifier: ZZ, id: HUB}], send: {by: folder}}`), nil, partners.ByFile)
	s.check(err)
	s.sendOrder("hub", "HUB:ZZ")
	s.await(`select count(*) from match_document where partner_id = 'hub'`, "1")
	s.configure("south")
	s.send(trade{reference: 4, number: "RE-4711", pieces: 4}, trade{reference: 6, number: "D", pieces: 20, header: "RFF+ON:PO-1'"})
	s.expect("A released", "D blocked order-not-compared", "RE-4711 blocked possible-duplicate")
}

func (s *site) sendOrder(partner, address string) {
	order := strings.Replace(trade{reference: 5, number: "PO-1", pieces: 10}.text(), acmeGLN+":14+9520002000019:14", "9520002000019:14+"+address, 1)
	_, err := s.servers[0].submissions.Submit(s.t.Context(),
		submit.Request{Partner: partner, Key: "order", Body: strings.NewReader(order), Size: -1, Origin: "api"})
	s.check(err)
}
