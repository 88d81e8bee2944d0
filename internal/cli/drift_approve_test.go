//go:build integration

package cli

import (
	"strings"
	"testing"
)

func TestDriftApproveShowsTheNewAccount(t *testing.T) {
	t.Parallel()
	o := newOperated(t)
	const account = "GB82WEST12345698765432"
	for _, iban := range []string{"DE89370400440532013000", account} {
		text := strings.NewReplacer("UNT+17", "UNT+18", "::9'NAD+BY", "::9'FII+RB+"+iban+"'NAD+BY").Replace(read(t, "testdata/invoice.edi"))
		edigw(t, text, []string{"EDIGW_DATA_DIR=" + o.dir}, "ingest", "-", "--partner", "acme")
	}
	alert := o.drift("open")
	o.expect("anna", exitOK, "", "drift", "decide", alert, "--decision", "replace", "--reason", "corrected", "--confirmation", "Called the seller")
	o.expect("bert", exitOK, account, "drift", "approve", alert, "--dry-run")
	o.expect("bert", exitOK, account, "drift", "approve", alert)
}
