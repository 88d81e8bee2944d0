//go:build integration

package cli

import (
	"fmt"
	"strings"
	"testing"
)

func keyUnder(reference string) string { return strings.Replace(key, "REF000709", reference, 1) }

func TestADriftDecidedAtTheCommandLine(t *testing.T) {
	t.Parallel()
	o := newOperatedWith(t, "payment_checks: off\n")
	o.send("201", "REF1", "RG-1", "119.01")
	o.send("422     drift", "REF1", "RG-1", "129.01")
	alert := o.drift("open")
	requireLineWith(t, o.must(nil, "drift", "list").out, alert, "RG-1", "acme", "high")
	requireLineWith(t, o.must(nil, "queue").out, "high", "drift", "RG-1", alert)
	o.expect("anna", exitFailed, "no drift has the number", "drift", "show", "RG-")
	o.expect("anna", exitOK, "1 of 1", "queue", "assign", "RG-1", "--nobody")

	o.expect("vera", exitFailed, "requires the operator role", "queue", "assign", alert, "--to", "anna")
	o.expect("anna as operator", exitFailed, `there is no active user "nobody"`, "queue", "assign", alert, "--to", "nobody")
	o.expect("anna as operator", exitOK, "1 of 1", "queue", "assign", alert, "--to", "Anna")
	if r := o.must(nil, "drift", "show", alert); !strings.Contains(r.out, "anna") {
		t.Errorf("nobody is assigned:\n%s", r.out)
	}
	o.expect("anna as operator", exitOK, "1 of 1", "queue", "assign", alert, "--nobody")

	o.expect("anna as operator", exitFailed, `reason: "because" is not one of sent_by_mistake`, "drift", "decide", alert, "--decision", "replace", "--reason", "because")
	o.expect("anna as operator", exitFailed, "a different version of document RG-1 was already posted", "drift", "decide", alert, "--decision", "process_as_new", "--reason", "number_reused")
	o.expect("anna as operator", exitOK, "awaiting_approval\n  No document is posted", "drift", "decide", alert, "--decision", "replace", "--reason", "corrected", "--note", "by phone")
	o.expect("bert", exitFailed, "approve or withdraw that proposal first", "drift", "decide", alert, "--decision", "keep_original", "--reason", "corrected")
	o.expect("bert", exitOK, "open", "drift", "withdraw", alert, "--note", "not yet")
	o.expect("bert", exitFailed, "no decision has been proposed", "drift", "approve", alert)
	o.expect("anna as operator", exitOK, "awaiting_approval", "drift", "decide", "RG-1", "--decision", "replace", "--reason", "corrected")
	o.expect("bert", exitOK, "can be approved", "queue", "approvals", "RG-1")
	o.expect("anna as operator", exitFailed, "requires the approver role", "drift", "approve", alert)
	o.expect("anna", exitFailed, "a different person must approve", "drift", "approve", alert)
	o.must(nil, "access", "users", "role", "anna", "admin")
	o.tokens["anna as admin"] = strings.TrimSpace(o.must(nil, "access", "tokens", "create", "--person", "ANNA", "--role", "admin", "--label", "third").out)
	o.expect("anna as admin", exitFailed, "a different person must approve", "drift", "approve", alert)
	o.expect("bert", exitOK, "resolved\n  1 document is posted.\n  1 earlier document is no longer in force.", "drift", "approve", "RG-1")
	o.expect("vera", exitOK, "Drift "+alert, "drift", "show", "RG-1")
	o.expect("anna", exitOK, "129.01", "documents", "show", "RG-1")
	o.expect("anna", exitUsage, "2 documents have the number", "documents", "report", "RG-1", "paid")
	o.expect("bert", exitFailed, `anna has already made the decision "replace"`, "drift", "approve", alert)

	o.send("200     duplicate", "REF1", "RG-1", "129.01")
	o.send("200     duplicate", "REF1", "RG-1", "119.01")
	if r := o.must(nil, "documents", "list", "--number", "RG-1", "--live"); strings.Count(r.out, "RG-1") != 1 {
		t.Errorf("not one invoice stands:\n%s", r.out)
	}
}

func TestDeadLettersAtTheCommandLine(t *testing.T) {
	t.Parallel()
	o := newOperated(t)
	db := connected(t, o.url)
	fails := func(on bool) {
		t.Helper()
		sql := `drop trigger if exists fails on document`
		if on {
			sql = `create or replace function fails() returns trigger language plpgsql as $$ begin raise exception 'no room for %', new.number using errcode = 'P0001'; end $$;
				create trigger fails before insert on document for each row execute function fails()`
		}
		if _, err := db.Exec(t.Context(), sql); err != nil {
			t.Fatal(err)
		}
	}
	fails(true)
	for n := range 4 {
		o.send("202", fmt.Sprintf("DEAD%d", n), fmt.Sprintf("RG-%d", n), "119.01")
	}
	if r := o.must(nil, "messages", "deadletters", "list"); strings.Count(r.out, ":DEAD") != 4 {
		t.Fatalf("%s", r.out)
	}
	o.expect("vera", exitFailed, "requires the operator role", "messages", "deadletters", "replay", "acme")
	o.expect("anna", exitUsage, "specify a partner", "messages", "deadletters", "replay")
	o.expect("anna", exitOK, "dead", "messages", "deadletters", "replay", "acme", keyUnder("DEAD0")) // in vain
	fails(false)
	o.expect("anna", exitOK, "accepted", "messages", "deadletters", "replay", "--all", "--dry-run")
	if r := o.must(nil, "messages", "deadletters", "list"); strings.Count(r.out, ":DEAD") != 4 {
		t.Errorf("a dry run changed something:\n%s", r.out)
	}
	o.expect("anna", exitFailed, "which-payload", "messages", "deadletters", "replay", "acme", keyUnder("DEAD0"), "--digest", strings.Repeat("0", 64))
	o.expect("anna", exitOK, "rejected", "messages", "deadletters", "discard", "acme", keyUnder("DEAD3"), "--reason", "wrong_content")
	o.expect("anna", exitFailed, "no dead or pending messages", "messages", "deadletters", "discard", "acme", keyUnder("DEAD3"), "--reason", "wrong_content")
	o.expect("anna", exitOK, "accepted", "messages", "deadletters", "replay", "acme", keyUnder("DEAD0"))
	o.expect("anna", exitOK, "DEAD2", "messages", "deadletters", "replay", "acme")
	if r := o.must(nil, "messages", "deadletters", "list"); strings.Contains(r.out, ":DEAD") {
		t.Errorf("%s", r.out)
	}
	if r := o.must(nil, "documents", "list", "--live"); strings.Count(r.out, "RG-") != 3 {
		t.Errorf("%s", r.out)
	}
}

func TestMessagesReEvaluatedAtTheCommandLine(t *testing.T) {
	t.Parallel()
	o := newOperated(t)
	apply := func(types string) {
		t.Helper()
		r := edigw(t, read(t, "testdata/partners.yaml")+"types: ["+types+"]\n", []string{"EDIGW_DATA_DIR=" + o.dir}, "partners", "apply", "-f", "-")
		if r.code != 0 {
			t.Fatalf("exit %d: %s", r.code, r.stderr)
		}
	}
	apply("DESADV")
	for n := range 3 {
		o.send("422", fmt.Sprintf("REF%d", n), fmt.Sprintf("RG-%d", n), "119.01")
	}
	o.expect("anna", exitOK, "", "messages", "re-evaluate", "acme") // nothing was judged under older settings
	o.expect("anna", exitFailed, "validated under the current settings", "messages", "re-evaluate", "acme", keyUnder("REF0"))
	apply("INVOIC")
	o.expect("vera", exitFailed, "requires the operator role", "messages", "re-evaluate", "acme")
	o.expect("anna", exitOK, "accepted", "messages", "re-evaluate", "--all", "--dry-run")
	if r := o.must(nil, "documents", "list"); strings.Contains(r.out, "RG-") {
		t.Errorf("a dry run posted something:\n%s", r.out)
	}
	o.send("201     re-evaluation", "REF0", "RG-0", "119.01") // the partner was first
	o.expect("anna", exitOK, "REF2", "messages", "re-evaluate", "acme")
	o.expect("anna", exitFailed, "nothing-to-replay", "messages", "re-evaluate", "acme", keyUnder("REF1"))
	if r := o.must(nil, "documents", "list", "--live"); strings.Count(r.out, "RG-") != 3 {
		t.Errorf("%s", r.out)
	}
	o.send("200     duplicate", "REF2", "RG-2", "119.01")
}

// TestPartialSuccessExitCode: where one letter is refused the others are done.
func TestPartialSuccessExitCode(t *testing.T) {
	t.Parallel()
	o := newOperated(t)
	db := connected(t, o.url)
	if _, err := db.Exec(t.Context(), `create or replace function fails() returns trigger language plpgsql as $$ begin raise exception 'no' using errcode = 'P0001'; end $$;
		create trigger fails before insert on document for each row execute function fails()`); err != nil {
		t.Fatal(err)
	}
	for n := range 3 {
		o.send("202", fmt.Sprintf("DEAD%d", n), fmt.Sprintf("RG-%d", n), "119.01")
	}
	for _, sql := range []string{`drop trigger fails on document`, `delete from payload where payload_id = (select payload_id from inbox where message_id = '` + keyUnder("DEAD1") + `')`} {
		if _, err := db.Exec(t.Context(), sql); err != nil {
			t.Fatal(err)
		}
	}
	r := o.as("anna", "messages", "deadletters", "replay", "acme")
	if r.code != exitPartly || strings.Count(r.out, "accepted") != 2 || !strings.Contains(r.out, "key-not-kept") || !strings.Contains(r.stderr, "is no longer kept") {
		t.Errorf("exit %d\n%s%s", r.code, r.out, r.stderr)
	}
	o.expect("anna", exitFailed, "key-not-kept", "messages", "deadletters", "replay", "acme")
}

func TestERPStatusAtTheCommandLine(t *testing.T) {
	t.Parallel()
	o := newOperated(t)
	o.must(nil, "access", "users", "add", "erp", "--role", "consumer")
	o.tokens["erp"] = strings.TrimSpace(o.must(nil, "access", "tokens", "create", "--person", "erp", "--role", "consumer").out)
	o.send("201", "REF1", "RG-1", "119.01")
	var page struct {
		Items []struct {
			ID string `json:"document_id"`
		}
	}
	o.must(&page, "documents", "list", "--live", "-o", "json")
	id := page.Items[0].ID
	o.expect("vera", exitFailed, "requires the consumer role", "documents", "report", id, "taken")
	o.expect("erp", exitOK, "is: taken", "documents", "report", id, "taken")
	o.expect("erp", exitOK, "is: posted", "documents", "report", id, "posted", "--note", "2026/4711")
	o.expect("erp", exitFailed, "is already posted", "documents", "report", id, "taken")
	o.send("422     drift", "REF1", "RG-1", "129.01")
	alert := o.drift("open")
	o.expect("erp", exitFailed, "requires the operator role", "drift", "decide", alert, "--decision", "replace", "--reason", "corrected")
	o.expect("erp", exitOK, "is: paid", "documents", "report", id, "paid")
	o.expect("anna", exitFailed, "document RG-1 was reported as paid by erp", "drift", "decide", alert, "--decision", "replace", "--reason", "corrected")
	o.expect("erp", exitOK, "is: refused", "documents", "report", id, "refused")
	o.expect("anna", exitOK, "awaiting_approval", "drift", "decide", alert, "--decision", "replace", "--reason", "corrected")
	o.expect("erp", exitOK, "is: paid", "documents", "report", id, "paid")
	o.expect("bert", exitFailed, "document RG-1 was reported as paid by erp", "drift", "approve", alert)
	o.expect("erp", exitOK, "is: refused", "documents", "report", id, "refused")
	o.expect("bert", exitOK, "resolved\n  1 document is posted.\n  1 earlier", "drift", "approve", alert)
	o.expect("erp", exitFailed, "is no longer live", "documents", "report", id, "posted")
}
