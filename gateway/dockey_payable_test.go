package gateway_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/doc/checks"
	"github.com/edigw/edigw/internal/testkit/twin"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/partners"
)

// flagged delivers an invoice that must be posted, and reports whether it got the finding. The finding must be on both
// the document and its event, and not in the receipt.
func (r *rig) flagged(code, partner, payload string) bool {
	r.t.Helper()
	rec, err := r.deliver(partner, "", payload)
	if err != nil || rec.Posted == 0 || strings.Contains(string(rec.Rendered.Body), code) {
		r.t.Fatalf("%s, %v", rec.Rendered.Body, err)
	}
	var stored bool
	if err := r.Pool.QueryRow(r.t.Context(), `select coalesce(detail->'findings' @> jsonb_build_array(jsonb_build_object('code', $1::text)), false)
		from document order by document_id desc limit 1`, code).Scan(&stored); err != nil {
		r.t.Fatal(err)
	}
	events := slices.DeleteFunc(r.documentEvents(), func(e documentEvent) bool { return e.Type != "created" })
	if e := events[len(events)-1]; slices.Contains(e.Findings, code) != stored {
		r.t.Errorf("the document has %s: %t, but its event has %v", code, stored, e.Findings)
	}
	return stored
}

func TestInvoiceUnderAnotherNumberIsFlagged(t *testing.T) {
	t.Parallel()
	type v = twin.Invoice
	r := newIdentityRig(t)
	for i, c := range []struct {
		name          string
		first, second v
		format        string
		want          bool
	}{
		{"only the number differs", v{}, v{}, "EDIFACT", true},
		{"lines reordered", v{}, v{Lines: "50 100"}, "EDIFACT", true},
		{"another format", v{VAT: "DE999999999"}, v{}, "UBL", true},
		{"another order", v{Order: "PO-1"}, v{Order: "PO-2"}, "EDIFACT", false},
		{"other lines", v{}, v{Lines: "75 75"}, "EDIFACT", false},
		{"another supplier", v{Order: "NA"}, v{Order: "NA", GLN: "9520001000058"}, "EDIFACT", false},
		{"VAT identifier stated once", v{Order: "PO-3", VAT: "DE999999999"}, v{Order: "PO-3"}, "EDIFACT", true},
		{"its credit note", v{}, v{Type: "381"}, "EDIFACT", false},
	} {
		c.first.Number, c.second.Number = fmt.Sprint("A", i), fmt.Sprint("B", i)
		c.first.Date = fmt.Sprintf("2026-11-%02d", i+1)
		c.second.Date = c.first.Date
		if r.flagged(checks.PossibleDuplicate, "acme", c.first.In("EDIFACT")) || r.flagged(checks.PossibleDuplicate, "acme", c.second.In(c.format)) != c.want {
			t.Errorf("%s: want only the second flagged = %t", c.name, c.want)
		}
	}
	if !r.flagged(checks.PossibleDuplicate, "acme", v{Number: "C1"}.In("EDIFACT")+v{Number: "C2"}.In("EDIFACT")) {
		t.Error("a twin in the same payload is not flagged")
	}
	if !r.flagged(checks.PossibleDuplicate, "bolt", v{Number: "C3", Sender: "9520001000027"}.In("EDIFACT")) {
		t.Error("a twin from another partner is not flagged")
	}
	reissued := v{Number: "D1", Date: "2026-10-01"}
	r.keyOutcome("acme", reissued.In("EDIFACT"))
	reissued.Function = "1"
	r.keyOutcome("acme", reissued.In("EDIFACT"))
	if r.flagged(checks.PossibleDuplicate, "acme", v{Number: "D2", Date: "2026-10-01"}.In("EDIFACT")) {
		t.Error("an invoice that was cancelled and issued again is flagged")
	}
}

func TestFirstUseOfAnAccountIsFlagged(t *testing.T) {
	t.Parallel()
	type v = twin.Invoice
	const other, third = "DE89370400440532013000", "DE75512108001245126199"
	r := newIdentityRig(t)
	for i, step := range []struct {
		name, partner, format string
		sent                  v
		want                  bool
	}{
		{"new supplier", "acme", "EDIFACT", v{VAT: "DE999999999"}, false},
		{"known account, with spaces", "acme", "EDIFACT", v{VAT: "DE999999999", Account: "de02 1203 0000 0000 2020 51"}, false},
		{"no account", "acme", "X12", v{}, false},
		{"credit note", "acme", "UBL", v{Type: "381", Account: other}, false},
		{"new account, through another partner and format", "bolt", "UBL", v{Account: other}, true},
		{"its second use", "acme", "CII", v{Account: other}, false},
		{"another supplier", "acme", "UBL", v{Name: "Other", VAT: "DE111111111", Account: third}, false},
		{"that supplier's account", "acme", "UBL", v{Account: third}, true},
	} {
		step.sent.Number = fmt.Sprint("N", i)
		if got := r.flagged(checks.NewBankAccount, step.partner, step.sent.In(step.format)); got != step.want {
			t.Errorf("%s: flagged = %t", step.name, got)
		}
	}
}

func TestConcurrentInvoicesOfASupplierFromAnEarlierRelease(t *testing.T) {
	t.Parallel()
	type v = twin.Invoice
	r, ctx := newIdentityRig(t), t.Context()
	r.keyOutcome("acme", v{Number: "A"}.In("EDIFACT"))
	r.exec(`update document set erp_key = null, fingerprint = null; delete from supplier_account`) // as an earlier release stored it
	r.deferring()
	for i, number := range []string{"B", "C"} {
		if _, err := r.deliver("acme", "", v{Number: number, Date: fmt.Sprint("2026-10-0", i+1)}.In("EDIFACT")); err != nil {
			t.Fatal(err)
		}
	}

	// The lock lets both jobs find the supplier unrecorded before either records it.
	lock, err := r.Pool.Begin(ctx)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = lock.Rollback(ctx) }() // a no-op after Commit
	if _, err := lock.Exec(ctx, `lock supplier_account in share mode`); err != nil {
		t.Fatal(err)
	}
	r.exec(`update job set passing = 3`) // jobs that have failed this often do not wait for each other
	results := make(chan error, 2)
	for range 2 {
		job := r.take("acme")
		go func() { results <- job.Do(ctx) }()
	}
	wait.Until(t, "both jobs wait for the lock", func() bool {
		var waiting int
		err := lock.QueryRow(ctx, `select count(*) from pg_locks where not granted and relation = 'supplier_account'::regclass
			and database = (select oid from pg_database where datname = current_database())`).Scan(&waiting)
		if err != nil {
			t.Fatal(err)
		}
		return waiting >= 2 || len(results) > 0
	})
	if err := errors.Join(lock.Commit(ctx), <-results, <-results); err != nil || r.posted() != 3 {
		t.Fatalf("%d invoices are posted, want 3: %v", r.posted(), err)
	}
	r.policy(func(p *partners.Policy) { p.Processing = nil })
	if !r.flagged(checks.NewBankAccount, "acme", v{Number: "D", Account: "DE89370400440532013000"}.In("EDIFACT")) {
		t.Error("the supplier's new account is not flagged")
	}
}

func TestPayableChecksCanHold(t *testing.T) {
	t.Parallel()
	type v = twin.Invoice
	const other, held = "DE89370400440532013000", "held document-held"
	r := newIdentityRig(t)
	r.policy(func(p *partners.Policy) {
		p.Checks = partners.Checks{checks.PossibleDuplicate: checks.Hold, checks.NewBankAccount: checks.Hold}
	})
	r.keyOutcome("acme", v{Number: "A"}.In("EDIFACT"))
	if got := r.keyOutcome("acme", v{Number: "A"}.In("EDIFACT")); got != "absorbed" {
		t.Errorf("a resend: %q", got)
	}
	if got := r.keyOutcome("acme", v{Number: "B"}.In("EDIFACT")); got != held || r.review().Suspicions[0].Earlier.Number != "A" {
		t.Fatalf("a twin: %q", got)
	}
	r.refused(gateway.Decision{Choice: gateway.Replace}, gateway.DoesNotPost)
	r.decide(gateway.KeepOriginal)

	for i, number := range []string{"C", "D"} { // a held invoice does not make its account known
		sent := v{Number: number, Date: fmt.Sprint("2026-11-0", i+1), Account: other}
		if got := r.keyOutcome("acme", sent.In("EDIFACT")); got != held || r.review().Suspicions[0].Code != checks.NewBankAccount {
			t.Fatalf("invoice %s with a new account: %q", number, got)
		}
	}
	r.decide(gateway.ProcessAsNew)
	if got := r.keyOutcome("acme", v{Number: "E", Date: "2026-11-03", Account: other}.In("EDIFACT")); got != "posted" {
		t.Errorf("after the account was accepted: %q", got)
	}

	everyone(t, 8, func(i int) error {
		_, err := r.deliver("acme", "", v{Number: fmt.Sprint("T", i), Date: "2026-11-09"}.In("EDIFACT"))
		return err
	})
	if n := r.count(`select count(*) from document where number like 'T%'`); n != 1 {
		t.Errorf("%d of eight concurrent twins were posted", n)
	}
}
