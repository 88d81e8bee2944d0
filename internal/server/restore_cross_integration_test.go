//go:build integration && long

package server

import (
	"net/http"
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/transport/submit"
)

func TestRestoreBlocksInvoicesUntilARestrictionIsRepeated(t *testing.T) {
	for name, restrict := range map[string]func(*site){
		"require_order":   func(s *site) { s.patch(`{"documents": {"require_order": true}}`) },
		"three_way_match": func(s *site) { s.putDestination(true) },
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, 1)
			s.putDestination(false)
			s.send(invoiceA, trade{reference: 5, number: "PO-1", pieces: 10})
			s.await(`select count(*) from payment where status = 'released'`, "1")
			backup := s.backup()
			restrict(s)
			s.restore(backup)
			s.send(invoiceB)
			s.expect("A released", "B blocked evidence-lost")
			restrict(s)
			s.await(`select bool_and((record ->> 'until')::timestamptz < now()) from payment_lost where record ->> 'kind' = 'setting'`, "true")
			s.send(trade{reference: 6, number: "D", pieces: 10, header: "RFF+ON:PO-1'"})
			s.await(`select status from payment where number = 'D'`, "released")
			s.expectEverReleased("A D")
		})
	}
}

func TestRestoreKeepsRetentionAndIgnoresAnUndoneRestriction(t *testing.T) {
	s := newSite(t, 2)
	s.patch(`{"retention": {"documents": {"invoice": "800d"}}}`)
	backup := s.backup()
	s.patch(`{"price_tolerance": "1%", "legal_hold_reason": "lawsuit", "retention": {"legal_hold": true, "payloads": "200d", "documents": {"invoice": "off"}}}`)
	s.patch(`{"price_tolerance": "3%"}`)
	s.post("/retention/pause", `{"reason": "audit"}`)
	s.restore(backup)
	got := s.one(`
		select concat_ws(' ', spec #>> '{retention,legal_hold}', spec ->> 'legal_hold_reason', spec #>> '{retention,payloads}',
			spec #>> '{retention,documents,invoice}', paused_for) from partner, purge`)
	if want := "true lawsuit 200d off audit"; got != want {
		t.Errorf("when delivery resumes: %q, want %q", got, want)
	}
	s.send(invoiceA)
	s.expect("A released")
}

func TestRestoreWithoutAReceiptLogWarnsAndBlocks(t *testing.T) {
	for name, lose := range map[string]func(*site){
		"disabled":       func(s *site) { s.configs[0].ReceiptLogDays = 0 },
		"expired":        func(s *site) { s.check(os.RemoveAll(s.configs[0].receiptLogDir())) },
		"off for a time": func(s *site) { s.configs[0].ReceiptLogDays = 1 },
		"lost":           func(s *site) { s.loseDataDir(0) },
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, 1)
			s.send(invoiceA)
			s.expect("A released")
			backup := s.backup()
			if name == "off for a time" {
				s.configs[0].ReceiptLogDays = 0
				s.start(s.url)
			}
			s.send(invoiceB)
			s.expect("A released", "B released")
			s.decide("reject", "B")
			s.stop()
			lose(s)
			s.start(backup)
			if pause := string(s.call("GET", "/outgoing", "", "")); !strings.Contains(pause, "receipt log does not cover") {
				t.Errorf("no warning: %s", pause)
			}
			s.post("/outgoing/confirm", `{"note": "restored"}`)
			s.send(invoiceB)
			s.expect("A released", "B blocked evidence-lost")

			s.exec(`update payment_lost set record = record || '{"number": "2026-12-20"}'`) // the day before the invoices
			s.send(trade{reference: 4, number: "D", pieces: 4})
			s.await(`select status from payment where number = 'D'`, "released")
		})
	}
}

func TestRestoreBlocksUnlessEveryGatewayHasItsLog(t *testing.T) {
	for name, want := range map[string]string{
		"lost": "blocked evidence-lost", "started after the backup and lost": "blocked evidence-lost", "kept under a new ID": "released",
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, 2)
			if name == "started after the backup and lost" {
				s.loseDataDir(1)
				both := s.configs
				s.configs = both[:1]
				s.start(s.url)
				s.exec(`delete from node where node_id <> '` + s.servers[0].keeper.Node().String() + `'`)
				s.configs = both
			}
			backup := s.backup()
			s.patch(`{"name": "Acme"}`)
			s.stop()
			if want == "released" {
				s.check(os.RemoveAll(marksDir(s.configs[1].DataDir)))
			} else {
				s.loseDataDir(1)
			}
			s.restore(backup)
			s.send(invoiceA)
			s.expect("A " + want)
		})
	}
}

func TestMovedPartnerKeepsTheBooksUnderItsFormerVendorNumber(t *testing.T) {
	s := newSite(t, 1)
	s.loadRegister(ownAccount)
	s.putDestination(true)
	load := func(kind, text string) {
		s.call("POST", "/erp/destinations/books/books/import?kind="+kind, "application/octet-stream", text)
	}
	load("orders", "PO,Vendor,Qty,Net Price\nPO-1,70001,10,12\n") // at its own price, A would bill this order
	s.call("POST", "/organisations/south/suppliers/import", "text/csv", "vendor_number,name,gln,iban\n1,Acme,"+acmeGLN+","+ownAccount+"\n")
	s.configure("south")
	s.send(invoiceA, trade{reference: 6, number: "D", pieces: 20, header: "RFF+ON:PO-1'"},
		trade{reference: 7, number: "E", pieces: 7, header: "RFF+ON:X-77'"})
	s.expect("A released", "D blocked order-not-compared", "E blocked order-not-compared")
	load("blocks", "Supplier No,Payment block\n70001,A\n")
	s.send(invoiceB)
	s.await(`select reasons -> 0 ->> 'code' from payment where number = 'B'`, payment.SupplierBlocked)
}

func TestSentOrderCountsAfterAnEarlierReleaseHasPurgedIt(t *testing.T) {
	s := newSite(t, 1)
	s.sendOrder("acme", acmeGLN+":14")
	s.await(`select count(*) from match_link where totals is not null`, "1")
	s.exec(`with links as (delete from match_link), cited as (delete from match_reference) delete from match_document`)
	s.await(`select count(*) from match_purged where totals is not null`, "1")
	s.send(trade{reference: 6, number: "D", pieces: 20, header: "RFF+ON:PO-1'"})
	s.expect("D blocked order-not-compared")
}

func TestRestoreKeepsARejectionFromTheConsoleUntilThePurge(t *testing.T) {
	s := newSite(t, 1)
	backup := s.backup()
	s.send(invoiceA)
	s.expect("A released")
	users := s.servers[0].Admin.accounts
	admin := accounts.Identity{Person: "test", Role: accounts.Admin}
	_, err := users.AddUser(t.Context(), admin, "olga", accounts.Operator)
	s.check(err)
	link, err := users.NewLink(t.Context(), admin, "olga")
	s.check(err)
	session, err := users.UseLink(t.Context(), link.Secret, "olga", uuid.NewString(), "127.0.0.1")
	s.check(err)
	r, err := http.NewRequestWithContext(t.Context(), "POST",
		s.servers[0].Access.URL+"/documents/"+s.one(`select document_id from payment`)+"/payment",
		strings.NewReader(url.Values{"decision": {"reject"}, "reason": {"other"}, "note": {"not ordered"}}.Encode()))
	s.check(err)
	r.Close = true
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	r.AddCookie(&http.Cookie{Name: "edigw_session", Value: session})
	response, err := http.DefaultTransport.RoundTrip(r)
	s.check(err)
	s.check(response.Body.Close())
	if !s.hasLogged(0, "payment.rejected") {
		t.Fatalf("the response %s came without the record", response.Status)
	}
	s.restore(backup)
	s.send(invoiceA)
	s.expect("A rejected")

	const records = `select count(*) from payment_lost where record ->> 'kind' = 'status'`
	s.await(records, "1")
	refs := documents.Refs{{Partner: "acme", ID: uuid.MustParse(s.one(`select document_id from payment`))}}
	s.check(pgx.BeginFunc(t.Context(), s.servers[0].Pool(), func(tx pgx.Tx) error { return payment.Forget(t.Context(), tx, refs, nil) }))
	s.await(records, "0")
	s.await(`select rejected_by from payment_purged`, "olga")
}

func TestRestoreBlocksInvoicesAfterALostOrderChangeOrNumberImport(t *testing.T) {
	s := newSite(t, 1)
	s.sendOrder("acme", acmeGLN+":14")
	backup := s.backup()
	change := strings.NewReplacer(acmeGLN+":14+9520002000019:14", "9520002000019:14+"+acmeGLN+":14", "ORDERS", "ORDCHG", "BGM+220", "BGM+230").
		Replace(trade{reference: 8, number: "PO-1-1", pieces: 5, header: "RFF+ON:PO-1'"}.text())
	_, err := s.servers[0].submissions.Submit(t.Context(),
		submit.Request{Partner: "acme", Key: "change", Body: strings.NewReader(change), Size: -1, Origin: "api"})
	s.check(err)
	importNumbers := func() {
		s.post("/imports", `{"name": "numbers.csv", "file_sha256": "`+strings.Repeat("ab", 32)+`"}`)
		s.post("/imports/"+s.one(`select import_id from key_import`)+"/rows", `{"first_row": 1, "last": true, "rows": [
			{"partner": "acme", "kind": "document", "class": "invoice", "type": "380", "number": "A", "date": "2026-12-21"}]}`)
	}
	importNumbers()
	s.restore(backup)
	s.send(invoiceA)
	s.expect("A blocked evidence-lost")
	importNumbers()
	s.await(`select count(*) from recovery_decision where outcome = 'waiting'`, "0")
	s.send(invoiceB, trade{reference: 6, number: "D", pieces: 10, header: "RFF+ON:PO-1'"})
	s.await(`select status from payment where number = 'B'`, "released")
	s.await(`select reasons -> 0 ->> 'code' from payment where number = 'D'`, payment.EvidenceLost)
	s.expectEverReleased("B")
}
