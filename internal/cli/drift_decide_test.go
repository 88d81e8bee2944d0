//go:build integration

package cli

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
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
	o.expect("anna", exitOK, "INVOIC RG-1, message index 0:", "drift", "show", alert)
	o.expect("anna", exitOK, "INVOIC RG-2, message index 1:", "drift", "show", alert)
	o.expect("anna", exitOK, "Documents: RG-1, RG-2 from ", append(keep, "--dry-run")...)
	o.expect("anna", exitOK, "Document: RG-2 from ", append(keep, "--message-index", "1", "--dry-run")...)
	o.expect("anna", exitOK, "Document: RG-1 from ", append(keep, "--message-index", "0")...)
	o.expect("anna", exitOK, "Held: invoice RG-2", "drift", "show", alert, "--message-index", "1")
	o.expect("anna", exitOK, "The drift is closed", append(keep, "--message-index", "1")...)
}

func TestDriftShowNamesTheMessageThatFollowed(t *testing.T) {
	t.Parallel()
	o := newOperatedWith(t, "payment_checks: off\n")
	o.send("201", "REF1", "RG-1", "119.01")
	o.send("201", "REF2", "RG-1", "129.01")
	alert := o.drift("open")
	o.send("201", "REF3", "RG-1", "119.01")
	requireLineWith(t, o.as("anna", "drift", "show", alert).out, "RG-1", "an original which repeats",
		"unb:9520001000010:14:9520002000019:14:REF3")
}

func TestHeldBatchIsShownBriefly(t *testing.T) {
	t.Parallel()
	o := newOperatedWith(t, "payment_checks: off\n")
	header, message, _ := strings.Cut(read(t, "testdata/invoice.edi"), "UNH+1+")
	message, _, _ = strings.Cut(message, "UNT+")
	for reference, total := range []string{"119.01", "129.01"} {
		text := header
		for i := range 70 {
			own := strings.NewReplacer("RG-44", fmt.Sprint("RG-", i), "BE-55012", fmt.Sprint("BE-7", i), "119.01", total)
			text += fmt.Sprintf("UNH+%d+%sUNT+17+%[1]d'", i+1, own.Replace(message))
		}
		text = strings.ReplaceAll(text+"UNZ+70+REF000709'", "REF000709", fmt.Sprint("REF", reference))
		edigw(t, text, []string{"EDIGW_DATA_DIR=" + o.dir}, "ingest", "-", "--partner", "acme")
	}
	alert := o.drift("open")
	o.expect("anna", exitOK, "The drift stays open",
		"drift", "decide", alert, "--decision", "keep_original", "--reason", "sent_by_mistake", "--message-index", "0")
	all := o.as("anna", "drift", "show", alert).out
	namesIssuer := regexp.MustCompile(`(?m)^1 +RG-1 +9520001000010$`).MatchString(all)
	if strings.Count(all, "\n") > 150 || strings.Contains(all, "closed:") || !namesIssuer {
		t.Errorf("want a short review of an open drift, with its issuers:\n%s", all)
	}
	one := o.as("anna", "drift", "show", alert, "--message-index", "60").out
	if strings.Count(one, "rule for ") != 1 || strings.Count(one, "Held: ") != 1 || !strings.Contains(one, "Held: invoice RG-60") {
		t.Errorf("want the reasons for RG-60 alone:\n%s", one)
	}
}

func TestDriftDecideNeedsAConfirmationOfANewAccount(t *testing.T) {
	t.Parallel()
	o := newOperated(t)
	const account = "GB82WEST12345698765432"
	for _, iban := range []string{"DE89370400440532013000", account} {
		text := strings.NewReplacer("UNT+17", "UNT+18", "::9'NAD+BY", "::9'FII+RB+"+iban+"'NAD+BY").Replace(read(t, "testdata/invoice.edi"))
		edigw(t, text, []string{"EDIGW_DATA_DIR=" + o.dir}, "ingest", "-", "--partner", "acme")
	}
	alert := o.drift("open")
	replace := []string{"drift", "decide", alert, "--decision", "replace", "--reason", "corrected"}
	o.expect("anna", exitOK, account, "drift", "show", alert)
	o.expect("anna", exitFailed, "confirm", replace...)
	o.expect("anna", exitOK, "awaiting_approval", append(replace, "--confirmation", "Called the seller")...)
	o.expect("bert", exitOK, "Called the seller", "drift", "show", alert)
}

func TestALateDecisionOnARowSaysWhoDecidedWhat(t *testing.T) {
	t.Parallel()
	o := newOperated(t)
	for _, n := range []string{"1", "2"} {
		o.send("accepted", "R"+n, "RG-"+n, "119.01")
		o.send("drift", "R"+n, "RG-"+n, "129.01")
	}
	resolve := func(kind string) func(...string) []string {
		var q api.Queue
		o.must(&q, "queue", "--kind", kind, "-o", "json")
		return func(flags ...string) []string {
			return append([]string{"queue", "resolve", q.Items[0].ProblemID, "--decision"}, flags...)
		}
	}
	replace := locale.Word("drift.decision", "replace")
	drifts := resolve("drift")
	o.expect("anna", exitOK, "", drifts("replace", "--reason", "corrected")...)
	o.expect("bert", exitFailed, "awaits approval: "+replace+", by anna", drifts("keep_original", "--reason", "sent_by_mistake")...)
	proposals := resolve("approval")
	o.expect("bert", exitOK, "", proposals("approve")...)
	decided := "already been decided: " + replace + ", by anna. " + locale.Say("drift.approved_by", "bert")
	o.expect("anna", exitFailed, decided, drifts("keep_original", "--reason", "sent_by_mistake")...)
	o.expect("bert", exitFailed, decided, proposals("decline")...)
}
