//go:build integration

package server

import "testing"

const documentsToReverse = `
	select string_agg(o.body ->> 'number', ' ' order by o.body ->> 'number')
	from subscription_event e join outbox o using (partner_id, event_id) where e.to_reverse`

func TestRestoreReturnsTheReversalsOfExactlyTheInvoicesThatTheTranslatorGot(t *testing.T) {
	s := newSite(t, 1)
	s.call("PUT", "/subscriptions/translator", "application/json", `{"originals": true, "folder": {"name": "translator"}}`)
	s.send(trade{reference: 10, number: "0", pieces: 10}, invoiceA, stranger) // the first keeps the account trusted
	s.expect("0 released", "A released", "C blocked unconfirmed-account")
	s.await(`select count(*) from original_invoice`, "3")
	s.awaitFiles("translator/acme/*", 2)
	backup := s.backup()

	// The backup has A as delivered and C as withheld, and lacks the others. N is never released, and X is cancelled by its partner.
	s.decide("release", "C")
	cancelled := trade{reference: 6, number: "X", pieces: 6}
	s.send(invoiceB, trade{reference: 4, number: "R", pieces: 4}, cancelled,
		trade{reference: 5, number: "N", pieces: 5, account: "NL91ABNA0417164300"})
	s.awaitFiles("translator/acme/*", 6)
	cancelled.reference = 7
	cancelled.function = "1"
	s.send(cancelled)
	s.deliver("acme", "", trade{reference: 4, number: "R", pieces: 14}.text())
	s.decideDrift("replace")
	s.awaitFiles("translator/acme/*", 8)
	for _, number := range []string{"A", "B", "C", "N"} {
		s.decide("reject", number)
	}
	s.await(documentsToReverse, "A B C R")
	s.collect()
	s.archivePromptly()
	s.awaitArchived()

	s.restore(backup)
	s.await(documentsToReverse, "A B C R")
	s.send(trade{reference: 9, number: "Z", pieces: 9}) // it follows all other events
	s.awaitFiles("translator/acme/*", 1)
	s.await(documentsToReverse, "A B C R")
}

func TestRestoreWithoutAReceiptLogAsksToReverseAnInvoiceThatMayHaveBeenDelivered(t *testing.T) {
	s := newSite(t, 1)
	s.call("PUT", "/subscriptions/translator", "application/json", `{"originals": true, "folder": {"name": "translator"}}`)
	backup := s.backup()
	s.send(invoiceA)
	s.awaitFiles("translator/acme/*", 1)
	s.decide("reject", "A")

	s.loseDataDir(0)
	s.restore(backup)
	s.send(invoiceA)
	s.expect("A blocked evidence-lost")
	s.await(`select state from original_invoice`, "withheld")
	s.decide("reject", "A")
	s.await(documentsToReverse, "A")
}
