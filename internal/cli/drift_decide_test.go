//go:build integration

package cli

import "testing"

func TestRejectionThatNobodySendsSaysToContactThePartner(t *testing.T) {
	t.Parallel()
	o := newOperatedWith(t, "payment_checks: off\n")
	o.send("201", "REF1", "RG-1", "119.01")
	o.send("422     drift", "REF1", "RG-1", "129.01")
	decide := []string{"drift", "decide", o.drift("open"), "--decision", "reject_and_notify", "--reason", "wrong_content"}
	const warning = "No subscription forwards the rejection to this partner, so contact the partner yourself."
	o.expect("anna", exitOK, warning, append(decide, "--dry-run")...)
	o.expect("anna", exitOK, warning, decide...)
}
