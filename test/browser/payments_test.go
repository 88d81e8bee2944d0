//go:build integration

package browser_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit/wait"
)

// paymentsTour follows an invoice with a new bank account from the queue to its release by two people.
func paymentsTour(t *testing.T) {
	s := newSite(t).withPartners()
	operator, approver := s.signedIn("operator", "operator"), s.signedIn("approver", "approver")
	for i, account := range []string{"DE89370400440532013000", "GB82WEST12345698765432"} {
		body := fmt.Sprintf("UNH+1+INVOIC:D:96A:UN'BGM+380+RE-%d+9'DTM+137:%s:102'NAD+SU+9520001000010::9'FII+RB+%s'CUX+2:EUR:4'"+
			"LIN+1'QTY+47:1'MOA+203:1%[1]d'PRI+AAA:1%[1]d'UNS+S'MOA+86:1%[1]d'", i, time.Now().Format("20060102"), account)
		s.send("muster-kaffee", fmt.Sprintf("UNB+UNOC:3+9520001000010:14+9520002000019:14+%s+%d'%sUNT+%d+1'UNZ+1+%[2]d'",
			time.Now().Format("060102:1504"), i+1, body, strings.Count(body, "'")+1), http.StatusCreated)
	}
	released := func() int { return s.count(`select count(*) from outbox where type = 'payment.released'`) }
	wait.Until(t, "an invoice is blocked", func() bool { return s.count(`select count(*) from payment where attention`) > 0 })

	operator.open("/queue")
	operator.sees("RE-1", "GB82WEST12345698765432")
	operator.follow("#start")
	operator.sees("Blocked from payment", "Call the supplier", "Previous account of this supplier: DE89370400440532013000 (RE-0)")
	operator.look("document-blocked")
	operator.submit("#decide-payment", "decision", "release", "reason", "confirmed_with_partner", "note", "The supplier has changed banks")
	operator.sees("were confirmed")
	operator.submit("#decide-payment", "confirmation", "Called their accounts department on the number in our ERP")
	operator.lacks("Approve the release")
	if n := released(); n != 1 {
		t.Fatalf("%d invoices are released after the proposal, want 1", n)
	}

	approver.open("/queue")
	approver.follow("#start")
	approver.sees("Called their accounts department")
	approver.look("payment-approval")
	approver.submit("#approve")
	if n := released(); n != 2 || approver.at() != "/queue" {
		t.Errorf("%d invoices are released after the approval, which led to %s", n, approver.at())
	}
	approver.sees("Invoice RE-1 is released")
	approver.open("/invoices?status=released")
	approver.sees("RE-0", "RE-1")
}
