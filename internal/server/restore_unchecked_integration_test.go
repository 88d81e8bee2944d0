//go:build integration

package server

import (
	"fmt"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/partners"
)

func TestRestoreWithoutPaymentChecksKeepsDecisionsAndBlocksNothing(t *testing.T) {
	s := newSite(t, 1)
	s.send(invoiceA)
	s.expect("A released")
	_, err := s.servers[0].Admin.Apply(t.Context(), accounts.Identity{Person: "test", Role: accounts.Admin},
		[]byte(`{kind: Organisation, id: north, identifiers: [{qualifier: "14", id: "9520002000019"}], payment_checks: off}`), nil, partners.ByFile)
	s.check(err)
	_, err = s.servers[0].Pool().Exec(t.Context(), `update payment set due = true`) // this must not keep delivery paused
	s.check(err)
	backup := s.backup()
	s.send(invoiceB)
	key := s.one(`select message_id from document where number = 'B'`)
	s.post("/retention/holds", `{"partner": "acme", "message_id": "`+key+`", "reason": "audit"}`)

	s.restore(backup)
	s.await(`select message_id from legal_hold`, key)
	s.await(`select count(*) from recovery_message`, "1")
	s.send(invoiceB)
	s.await(`select count(*) from recovery_message`, "0")
	s.await(`select count(*) from payment_lost where record ->> 'kind' = 'missing' and not settled`, "0")
	s.await(`select string_agg(number, ' ') from payment`, "A")
	s.await(`select purged from partner_payment_checks where partner_id = 'acme'`, "{}")
}

// restoreWithoutChecks restores a backup that lacks invoice B, and then switches the payment checks on.
func restoreWithoutChecks(t *testing.T, archived bool) *site {
	const north = `{kind: Organisation, id: north, identifiers: [{qualifier: "14", id: "9520002000019"}], payment_checks: %s}`
	s := newSite(t, 1)
	s.send(invoiceA)
	s.expect("A released")
	s.apply(fmt.Sprintf(north, "off"))
	backup := s.backup()
	s.send(invoiceB)
	if archived {
		s.archivePromptly()
		s.awaitArchived()
	}
	s.restore(backup)
	if archived {
		s.expectMissing()
	}
	s.apply(fmt.Sprintf(north, "on"))
	s.send(trade{reference: 4, number: "D", pieces: 4})
	return s
}

func TestChecksThatAreSwitchedOnAfterARestoreWaitOnlyForItsMessages(t *testing.T) {
	const namesRestore = `select reasons -> 0 ->> 'text' like '%restore%' from payment where status = 'blocked'`
	t.Run("resent", func(t *testing.T) {
		s := restoreWithoutChecks(t, false)
		s.expect("A released", "D blocked evidence-lost")
		s.await(namesRestore, "true")
		s.send(invoiceB) // it may have been booked from its event
		s.expect("A released", "B blocked possible-duplicate", "D released")
		s.await(namesRestore, "true")
	})
	t.Run("resent in another envelope", func(t *testing.T) {
		s := restoreWithoutChecks(t, false)
		s.expect("A released", "D blocked evidence-lost")
		s.send(trade{reference: 12, number: "B", pieces: 2})
		s.expect("A released", "B blocked possible-duplicate", "D released")
	})
	t.Run("closed", func(t *testing.T) {
		s := restoreWithoutChecks(t, false)
		s.expect("A released", "D blocked evidence-lost")
		s.post("/recovery/partners/acme/close", "")
		s.expect("A released", "D released")
	})
	t.Run("archived", func(t *testing.T) {
		restoreWithoutChecks(t, true).expect("A released", "D released")
	})
}
