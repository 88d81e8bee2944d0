//go:build integration && long

package scenarios_test

import (
	"net/http"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
)

func TestALostRevocationCountsBeforeTheRecoveryAppliesIt(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "A", total: 10, means: directDebit})
	r.releaseForGood(accounts.Operator, "A", http.StatusOK)
	// Release 67662624 leaves this row after a restore.
	r.MustExec(`
		insert into recovery_decision (entry_id, at, outcome, decision)
		select gen_random_uuid(), now(), 'waiting',
			jsonb_build_object('action', 'payment.standing_revoked', 'subject', release_id, 'at', now())
		from payment_standing_release`)
	r.receive(invoice{number: "LATER", total: 12, means: directDebit})
	r.expect("A released supplier-collects", "LATER blocked! supplier-collects")
	if list := r.standing(); len(list) != 0 {
		t.Errorf("the revoked standing release is listed: %+v", list)
	}

	r.releaseForGood(accounts.Operator, "LATER", http.StatusOK)
	if list := r.standing(); len(list) != 1 || list[0].Number != "LATER" {
		t.Errorf("after a new grant, the list is %+v", list)
	}
}
