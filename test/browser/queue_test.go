//go:build integration && linux

package browser_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit/wait"
)

// queueTour has two people propose and approve 30 equal drifts, beside which one also changes a bank account.
func queueTour(t *testing.T) {
	s := newSite(t).withPartners()
	clerk, controller := s.signedIn("dora", "operator"), s.signedIn("emil", "approver")
	clerk.open("/queue")
	clerk.look("queue-empty")

	var bank string
	for n := range 31 {
		number := fmt.Sprint(21000 + n)
		// Distinct dates, orders and deliveries keep the invoices from being suspected duplicates of each other.
		day := fmt.Sprintf("202610%02d", n+1)
		own := []string{"BE-55012", "BE-" + number, "LS-88120", "LS-" + number, "DTM+137:20261127", "DTM+137:" + day, "DTM+35:20261125", "DTM+35:" + day}
		s.send("muster-kaffee", sample(t, "invoice.edi", number, number, own...), http.StatusCreated)
		changed := append(own, driftDearer...)
		if n == 17 {
			changed = append(changed, "RFF+VA:", "FII+RB+DE89370400440532013000'\nRFF+VA:", "UNT+42", "UNT+43")
		}
		s.send("muster-kaffee", sample(t, "invoice.edi", number, number, changed...), http.StatusUnprocessableEntity)
		if n == 17 {
			bank = s.driftNewest()
		}
	}
	s.driftOf("papierwerk", "despatch.edi", "88120", driftFewer...)
	s.send("papierwerk", sample(t, "despatch.edi", "88121", "88121", "UNT+24", "UNT+99"), http.StatusUnprocessableEntity)

	actions := 0
	counted := func(action func(string), selector string) { t.Helper(); actions++; action(selector) }
	clerk.open("/")
	counted(clerk.follow, `.side a[href="/queue"]`)
	clerk.look("queue")
	counted(clerk.follow, `[data-members="30"] a`)
	clerk.lacks("RE-21017")
	counted(clerk.follow, `[data-decision=replace]`)
	clerk.look("queue-group")
	counted(clerk.follow, `#resolve button`)

	controller.open("/")
	counted(controller.follow, `.side a[href="/queue"]`)
	counted(controller.follow, `[data-members="30"] a`)
	controller.sees("2536.60 → 2622.28")
	controller.look("queue-approvals")
	counted(controller.follow, `#resolve button`)

	approved := s.count(`select count(*) from drift_alert where decided_by = 'dora' and approved_by = 'emil'`)
	revised := s.count(`select count(*) from document where revision = 2`)
	open := s.count(`select count(*) from drift_alert where state = 'open' and '/drift/' || alert_id = $1`, bank)
	if t.Logf("%d actions", actions); actions > 10 || approved != 30 || revised != 30 || open != 1 {
		t.Errorf("%d actions: %d approved, %d documents replaced, %d bank changes open", actions, approved, revised, open)
	}

	// The rest by keyboard: skip the two drifts and dismiss the rejection, which leads back to the top.
	clerk.open("/queue")
	if clerk.pressOn("s"); !strings.HasPrefix(clerk.at(), bank+"?") {
		t.Fatalf("the first item is %s, want the bank change", clerk.at())
	}
	clerk.pressOn("s")
	clerk.pressOn("s")
	clerk.look("queue-rejection")
	clerk.pressOn("d")
	clerk.look("queue-dismiss")
	clerk.follow("#confirm-dismissal button")
	if n := s.count(`select count(*) from audit_entry where action = 'queue.dismissed'`); n != 1 || !strings.HasPrefix(clerk.at(), bank+"?") {
		t.Errorf("%d items were dismissed, and the next is %s", n, clerk.at())
	}

	// The bank change is handed to the clerk, and takes one review by two people.
	controller.open("/queue")
	controller.click("#queue [name=item]")
	controller.submit("#picks", "person", "dora")
	controller.sees("1 item was assigned to dora")
	clerk.open("/queue")
	clerk.pressOn("m")
	clerk.follow("#by-due")
	clerk.sees("RE-21017", "2026-12-27")
	clerk.lacks("88120")
	clerk.look("queue-mine")
	clerk.follow("#start")
	clerk.sees("invoice fraud", "account DE89370400440532013000")
	clerk.look("drift-account")
	clerk.submit("#decide", "decision", "replace", "reason", "corrected", "confirmation", "Called the number in our ERP")
	controller.open("/queue?kind=approval")
	controller.follow("#queue tbody a")
	controller.sees("invoice fraud", "Called the number in our ERP")
	controller.submit("#approve")
	wait.Until(t, "the new version is released", func() bool {
		return s.count(`select count(*) from payment where status = 'released' and decision ->> 'approved_by' = 'emil'`) == 1
	})
}
