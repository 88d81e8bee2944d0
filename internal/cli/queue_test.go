//go:build integration

package cli

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

func TestQueueShowsTheCommandsThatDecideAnItem(t *testing.T) {
	t.Parallel()
	o := newOperated(t)
	o.send("accepted", "R1", "RG-R1", "119.01")
	o.send("drift", "R1", "RG-R1", "129.01")
	run := func(person, kind, command string) string {
		t.Helper()
		out := o.as(person, "queue", "--kind", kind).out
		line := regexp.MustCompile(`(?m)RG-R1.*\n(?:    .*\n)*?    (edigw ` + command + ` .*)$`).FindStringSubmatch(out)
		if line == nil {
			t.Fatalf("no command %q below the item:\n%s", command, out)
		}
		filled := strings.NewReplacer("WORD", "replace", "CODE", "corrected").Replace(line[1])
		requireExitCode(t, exitOK, o.as(person, argumentsOf(filled)...))
		return filled
	}
	id := strings.TrimPrefix(run("anna", "drift", "drift show"), "edigw drift show ")
	o.expect("bert", exitOK, "1 of 1", "queue", "assign", id, "--to", "anna")
	o.expect("anna", exitOK, "RG-R1", "queue", "--mine", "--sort", "due")
	o.expect("anna", exitOK, "1 of 1", "queue", "assign", id, "--nobody")
	o.expect("anna", exitOK, "RG-R1", "queue", "--unassigned")
	run("anna", "drift", "drift decide")
	preview := argumentsOf(run("bert", "approval", "queue approvals"))
	approve := regexp.MustCompile(`--approve \w+`).FindString(o.as("bert", preview...).stderr)
	requireExitCode(t, exitOK, o.as("bert", append(preview, strings.Fields(approve)...)...))
	var queue api.Queue
	if o.must(&queue, "queue", "-o", "json"); queue.Counts["approval"]+queue.Counts["drift"] != 0 {
		t.Errorf("still queued: %v", queue.Counts)
	}

	if _, err := pgtest.Pool(t, o.url).Exec(t.Context(), `insert into job_set_aside (job, subject_id, subject, partner_id, error)
		select 'seller_index', document_id, 'document', partner_id, 'planted' from document limit 1`); err != nil {
		t.Fatal(err)
	}
	document := regexp.MustCompile(`set aside document (\S+)`)
	advice := regexp.MustCompile("`(edigw queue retry \\w+)`")
	report := o.do("doctor", "--database-url", o.url).out
	if !document.MatchString(report) || !advice.MatchString(report) {
		t.Fatalf("doctor names no document or no command:\n%s", report)
	}
	documentID := document.FindStringSubmatch(report)[1]
	for _, format := range []string{"table", "json"} {
		if r := o.as("anna", "queue", "retry", documentID, "-o", format); r.code != 1 || !strings.Contains(r.stderr, documentID) {
			t.Errorf("retrying an ID that is no item: exit %d\n%s%s", r.code, r.out, r.stderr)
		}
	}
	if listed, advised := run("anna", "failure", "queue retry"), advice.FindStringSubmatch(report)[1]; listed != advised {
		t.Errorf("doctor advises %q, and the queue %q", advised, listed)
	}
	wait.Until(t, "the job has retried the document", func() bool {
		return !strings.Contains(o.as("anna", "queue", "--kind", "failure").out, "queue retry")
	})
}

func TestQueueResolvePerformsTheActionOfARowWithACause(t *testing.T) {
	t.Parallel()
	o := newOperated(t)
	for _, reference := range []string{"R1", "R2"} {
		o.send("accepted", reference, "RG-"+reference, "119.01")
		o.send("drift", reference, "NEW-"+reference, "129.01")
	}
	command := regexp.MustCompile(`edigw queue resolve \w+`).FindString(o.as("anna", "queue", "--kind", "drift").out)
	resolve := argumentsOf(command)
	o.expect("anna", exitOK, "control_reference: unreliable", append(resolve, "--dry-run")...)
	if r := o.as("anna", resolve...); r.code == exitOK {
		t.Errorf("an operator has changed the setting:\n%s", r.out)
	}
	if r := o.do(resolve...); r.code != exitOK || !strings.Contains(r.out, "2 documents are posted") {
		t.Errorf("exit %d\n%s%s", r.code, r.out, r.stderr)
	}
	o.expect("anna", exitOK, "NEW-R2", "documents", "list")
}

func TestQueueResolveConfirmsAndShowsOnlyThePreviewedPaymentDetails(t *testing.T) {
	t.Parallel()
	o := newOperated(t)
	const account = "GB82WEST12345698765432"
	for _, seller := range []string{"alpha", "beta", "gamma"} {
		for _, iban := range []string{"DE89370400440532013000", account} {
			text := strings.NewReplacer("REF000709", seller, "RG-44", "RG-"+seller, "UNT+17", "UNT+18",
				"::9'NAD+BY", "::9++"+seller+"?'s shop'FII+RB+"+iban+"'NAD+BY").Replace(read(t, "testdata/invoice.edi"))
			edigw(t, text, []string{"EDIGW_DATA_DIR=" + o.dir}, "ingest", "-", "--partner", "acme")
		}
	}
	resolve := func(kind, decision string) string {
		t.Helper()
		var q api.Queue
		if o.must(&q, "queue", "--kind", kind, "-o", "json"); len(q.Items) == 0 {
			t.Fatalf("no item of the kind %s", kind)
		}
		return "edigw queue resolve " + q.Items[0].ProblemID + " --decision " + decision
	}
	replace := resolve("drift", "replace --reason corrected")
	preview := o.as("anna", argumentsOf(replace+" --dry-run")...).out
	details := regexp.MustCompile(`--payment-details .*alpha.*`).FindString(preview)
	if details == "" {
		t.Fatalf("the preview does not offer the oldest member's details:\n%s", preview)
	}
	replace += " --confirmation 'Called the seller' "
	o.expect("anna", 1, "--payment-details", argumentsOf(replace)...)
	o.expect("anna", 1, "2 of 3 items", argumentsOf(replace+details)...)
	o.expect("anna", 1, "2 of 2 items", argumentsOf(replace+details)...)

	approval := o.as("bert", argumentsOf(resolve("approval", "approve --dry-run"))...)
	for _, want := range []string{"Supplier: alpha's shop", "Proposed by anna: replace", account, "Confirmation: Called the seller"} {
		if !strings.Contains(approval.out, want) {
			t.Errorf("want %q:\n%s%s", want, approval.out, approval.stderr)
		}
	}
}

func TestEveryKindOfQueueItemHasCommandsThatParse(t *testing.T) {
	t.Parallel()
	const id, key = "01980c3e-1b2c-7d3e-8f40-5162738495a6", "unb:A B:14:$(x)'; y"
	causes := map[string][]string{
		api.QueueSend: {"paused", "held", "rejected", "set_aside", "overdue", "unknown", "failed"},
		api.QueueFailure: {"dead_letter", "stuck_task", "parked_events", "subscription", "source", "rejection", "unchecked_duplicates", "job_failed",
			"unread_file", "skipped_documents", "to_reverse"},
		api.QueueWarning: {"gap", "response", "certificate", "silent_partner", "test_flagged", "testing_stage"},
	}
	for _, kind := range api.QueueKinds {
		for _, cause := range append(causes[kind], "other") {
			item := api.QueueItem{ID: id, Kind: kind, Cause: cause, Partner: "acme", Dismissible: kind == api.QueueWarning,
				Page: api.WithQuery(api.Path("documents", id), "message_id", key)}
			commands := commandsFor(item)
			if baseline := slices.Contains(commands, "edigw partners baseline acme"); baseline != (cause == "silent_partner") {
				t.Errorf("%s %s: %q", kind, cause, commands)
			}
			if len(commands) == 0 {
				t.Errorf("%s %s has no command", kind, cause)
			}
			for _, command := range commands {
				if _, err := parseCommand(strings.Replace(command, "ACTION", "arrived", 1)); err != nil {
					t.Errorf("%s: %v", command, err)
				}
				if cause == "dead_letter" && !slices.Contains(argumentsOf(command), key) {
					t.Errorf("the message ID is not one argument: %s", command)
				}
			}
		}
	}
}

func TestARejectedOrderIsClosedAndNotResent(t *testing.T) {
	t.Parallel()
	got := commandsFor(api.QueueItem{ID: "1", Kind: api.QueueSend, Cause: "order_rejected"})
	if want := []string{"edigw outbound messages show 1", "edigw outbound messages close 1 --note TEXT"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestItemsAboutAServiceSuggestItsOwnCommands(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ kind, cause, want string }{
		{api.QueueERP, "paused", "edigw erp test books"},
		{api.QueueERP, "register-failed", "edigw erp refresh books"},
		{api.QueueERP, "vendors-skipped", "edigw erp show books"},
		{api.QueueFailure, "archive", "edigw archive status"},
		{api.QueueFailure, "long_transaction", "edigw doctor"},
	} {
		commands := commandsFor(api.QueueItem{Kind: c.kind, Cause: c.cause, Subject: api.Subject{Supplier: "books"}})
		if _, err := parseCommand(c.want); err != nil || !slices.Contains(commands, c.want) {
			t.Errorf("%s: got %q, want %q (%v)", c.cause, commands, c.want, err)
		}
	}
}

func TestQueueSuggestsAStandingReleaseForStopsThatReturn(t *testing.T) {
	t.Parallel()
	const id = "01980c3e-1b2c-7d3e-8f40-5162738495a6"
	const standing = "edigw invoices release " + id + " --standing --note TEXT"
	if _, err := parseCommand(standing); err != nil {
		t.Fatal(err)
	}
	for cause, want := range map[string]bool{"supplier-collects": true, "unknown-effect": true, "possible-duplicate": false} {
		commands := commandsFor(api.QueueItem{ID: id, Kind: api.QueuePayment, Cause: cause})
		if slices.Contains(commands, standing) != want {
			t.Errorf("%s: got %q, want a standing release: %t", cause, commands, want)
		}
	}
}

func TestEmptyCellsDoNotShiftTheColumnsOfATable(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	err := (&app{stdout: &out}).table([]string{"STATE", "CONFIRMATION", "DETAIL"}, [][]string{{"pending", "", ""}, {"queued", "", "503"}})
	const want = "STATE    CONFIRMATION  DETAIL\npending\nqueued                 503\n"
	if err != nil || out.String() != want {
		t.Errorf("got\n%swant\n%s%v", &out, want, err)
	}
}

func TestOneCommandReevaluatesARowOfRejections(t *testing.T) {
	t.Parallel()
	o := newOperated(t)
	for _, n := range []string{"1", "2"} {
		text := strings.NewReplacer("REF000709", "R"+n, "RG-44", "RG-"+n, "+9520002000019:14+", "+9520002000026:14+").Replace(read(t, "testdata/invoice.edi"))
		edigw(t, text, []string{"EDIGW_DATA_DIR=" + o.dir}, "ingest", "-", "--partner", "acme")
	}
	listed := o.as("anna", "queue").out
	row := regexp.MustCompile(`edigw queue resolve (\w+) --dry-run`).FindAllStringSubmatch(listed, -1)
	if len(row) != 1 {
		t.Fatalf("want one row:\n%s", listed)
	}
	id := row[0][1]
	o.expect("vera", exitOK, "blocked", "partners", "list")
	if out := o.as("anna", "messages", "failures", "--kind", "rejection").out; strings.Count(out, "remedy") != 1 {
		t.Errorf("want one cause:\n%s", out)
	}
	o.expect("anna", exitFailed, "2 of 2", "queue", "resolve", id)

	partners := strings.Replace(read(t, "testdata/partners.yaml"), `"9520002000019"`, `"9520002000026"`, 1)
	o.must(nil, "partners", "apply", "-f", o.write("partners.yaml", partners))
	o.expect("anna", exitOK, "2 documents are posted", "queue", "resolve", id, "--dry-run")
	o.expect("anna", exitOK, "2 documents are posted", "queue", "resolve", id)
	o.expect("anna", exitFailed, id, "queue", "resolve", id)
}

func TestQueueSuggestsPostingInvoicesWithASharedNumber(t *testing.T) {
	t.Parallel()
	o := newOperated(t)
	for i, name := range []string{"Alpha", "Birch", "Cedar"} {
		text := strings.NewReplacer("REF000709", name, "RFF+ON:BE-55012'", "", "UNT+17", "UNT+16",
			"NAD+SU+9520001000010::9", "NAD+SU+S"+strconv.Itoa(i)+"::92++"+name).Replace(read(t, "testdata/invoice.edi"))
		edigw(t, text, []string{"EDIGW_DATA_DIR=" + o.dir}, "ingest", "-", "--partner", "acme")
	}
	out := o.as("anna", "queue", "--kind", "drift").out
	command := regexp.MustCompile(`edigw queue resolve .*`).FindString(out)
	if !strings.Contains(command, "process_as_new") {
		t.Fatalf("want process_as_new:\n%s", out)
	}
	o.expect("anna", exitOK, "2 documents are posted", argumentsOf(command)...)
}
