//go:build integration

package cli

import (
	"strings"
	"testing"
)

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

func TestHeldMessageIsSelectedByItsIndex(t *testing.T) {
	t.Parallel()
	o := newOperatedWith(t, "payment_checks: off\n")
	o.send("201", "REF1", "RG-1", "119.01")
	o.send("201", "REF2", "RG-2", "119.01")
	invoice := func(number string) string {
		_, m, _ := strings.Cut(read(t, "testdata/invoice.edi"), "UNH+")
		reference, _, _ := strings.Cut(m, "+")
		m, _, _ = strings.Cut("UNH+"+m, "UNZ")
		m = m[:strings.LastIndex(m, reference)] + number + "'"
		return strings.NewReplacer("UNH+"+reference, "UNH+"+number, "RG-44", "RG-"+number, "119.01", "129.01").Replace(m)
	}
	header, _, _ := strings.Cut(read(t, "testdata/invoice.edi"), "UNH+")
	edigw(t, header+invoice("1")+invoice("2")+"UNZ+2+REF000709'", []string{"EDIGW_DATA_DIR=" + o.dir}, "ingest", "-", "--partner", "acme")
	alert := o.drift("open")
	o.expect("anna", exitOK, "Held messages (select with --message-index)", "drift", "show", alert)
	keep := []string{"drift", "decide", alert, "--decision", "keep_original", "--reason", "sent_by_mistake"}
	o.expect("anna", exitOK, "The drift stays open", append(keep, "--message-index", "0")...)
	o.expect("anna", exitOK, "Held: invoice RG-2", "drift", "show", alert, "--message-index", "1")
	o.expect("anna", exitOK, "The drift is closed", append(keep, "--message-index", "1")...)
}
