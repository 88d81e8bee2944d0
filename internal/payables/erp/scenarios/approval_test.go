package scenarios_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/store/accounts"
)

// resendAs asks for an invoice to be sent, and checks the status of the response.
func (r *rig) resendAs(role accounts.Role, number string, want int) {
	r.T.Helper()
	body := fmt.Sprintf(`{"action": "resend", "note": "another invoice", "invoices": [{"document_id": "%s"}]}`, r.latest(number))
	if a := r.Ask(r.Tokens[role], http.MethodPost, "/erp/handovers/decisions", body, "Content-Type", "application/json"); a.Status != want {
		r.T.Fatalf("resend of %s as %s: status %d, want %d: %s", number, role, a.Status, want, a.Body)
	}
}

// stoppedByACopy returns a rig in which a copy of S-4713 was keyed between its release and its delivery.
func stoppedByACopy(t *testing.T) *booksRig {
	r := newBooksRig(t)
	r.Receive("acme", "", r.text(invoice{number: "S-4713", total: 10}))
	r.Assess()
	r.read()
	r.expectPayments("S-4713 released")
	r.key("4713", 10)
	r.HandOver()
	r.expect("S-4713 unknown other-entry", "")
	return r
}

func TestSendingAPossibleDuplicateNeedsTwoPeople(t *testing.T) {
	r := stoppedByACopy(t)
	r.resendAs(accounts.Admin, "S-4713", http.StatusOK)
	r.resendAs(accounts.Admin, "S-4713", http.StatusConflict)
	r.resendAs(accounts.Operator, "S-4713", http.StatusConflict)
	r.HandOver()
	r.expect("S-4713 unknown other-entry", "")

	r.decide(http.StatusOK, erp.Check, r.latest("S-4713")) // ends the proposal
	r.HandOver()
	r.resendAs(accounts.Operator, "S-4713", http.StatusOK)
	r.HandOver()
	r.expect("S-4713 unknown other-entry", "")

	r.resendAs(accounts.Approver, "S-4713", http.StatusOK)
	r.HandOver()
	r.expect("S-4713 delivered", "S-4713=10")
}

func TestOnePersonSendsAPossibleDuplicateWithoutDualApproval(t *testing.T) {
	r := stoppedByACopy(t)
	r.Directory.Partner("acme").Policy.FourEyes = "off"
	r.resendAs(accounts.Operator, "S-4713", http.StatusOK)
	r.HandOver()
	r.expect("S-4713 delivered", "S-4713=10")
}
