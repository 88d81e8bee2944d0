package payment

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/shopspring/decimal"
	"pgregory.net/rapid"

	"github.com/edigw/edigw/internal/doc/billing"
	"github.com/edigw/edigw/internal/doc/checks"
	"github.com/edigw/edigw/internal/doc/debt"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/store/documents"
)

const account = "DE89370400440532013000"

// clean returns evidence with which every check passes.
func clean() *Evidence {
	d := &documents.Stored{Partner: "acme"}
	d.Class, d.TypeCode, d.Function, d.MessageType = "invoice", "380", "9", "INVOIC D.96A"
	d.Totals.Payable = model.NumberOf(decimal.NewFromInt(119))
	d.Detail.Parties = []model.Party{{Role: "supplier", Name: "Acme", Accounts: []model.Account{{Account: account}}}}
	return &Evidence{Invoice: d, Register: suppliers.Match{Outcome: suppliers.NoRegister}, Buyer: Trusted,
		PayeeEvidence: PayeeEvidence{Account: Trusted, Payee: Trusted},
		OrderEvidence: OrderEvidence{Order: chain.NoOrder}}
}

func withFinding(severity, code string) func(*Evidence) {
	return func(e *Evidence) {
		e.Invoice.Detail.Findings = append(e.Invoice.Detail.Findings, model.Finding{Severity: severity, Code: code, Message: code})
	}
}

// withTwin adds another invoice with the same number.
func withTwin(k debt.Known) func(*Evidence) {
	return func(e *Evidence) {
		k.Bill = billing.OfEntry(billing.Entry{Number: "R-1"})
		e.Debt.Bill = k.Bill
		e.Known = append(e.Known, k)
	}
}

func registered(outcome suppliers.Outcome, accounts ...string) func(*Evidence) {
	return func(e *Evidence) {
		e.Register = suppliers.Match{Outcome: outcome, Supplier: &suppliers.Supplier{VendorNumber: "1", Accounts: accounts}}
	}
}

// unchecked states a line total, beside a line that could not be checked.
func unchecked(lines int64) func(*Evidence) {
	return func(e *Evidence) {
		withFinding("note", "check-skipped")(e)
		e.Invoice.Totals.Lines = model.NumberOf(decimal.NewFromInt(lines))
	}
}

func TestAcceptingOneWarningDoesNotAcceptAnother(t *testing.T) {
	e := clean()
	e.Order, e.OrderWarnings = chain.Mismatch, []chain.Finding{{Line: "1", Message: "another price"}}
	_, seen := Decide(e)
	e.Decision, e.OrderWarnings = &Decision{Action: Release, Accepted: seen}, append(e.OrderWarnings, chain.Finding{Line: "2", Message: "too many"})
	if status, reasons := Decide(e); status != Blocked || len(reasons) != 2 {
		t.Errorf("%s with %v", status, reasons)
	}
}

func TestCumulativeInvoiceIsBlockedWhileItAsksForMoney(t *testing.T) {
	for _, c := range []struct {
		gross, prepaid, due int64
		want                string
	}{{100, 0, 100, PossibleDuplicate}, {100, 40, 100, PossibleDuplicate}, {100, 40, 60, TotalsUnverified}, {100, 100, 0, ""}, {100, 120, -20, ""}} {
		for _, typeCode := range []string{"211", "218", "875", "876", "877", "x12:PA"} {
			e, n := clean(), func(value int64) model.Number { return model.NumberOf(decimal.NewFromInt(value)) }
			e.Order, e.Invoice.TypeCode = chain.Matched, typeCode
			e.Invoice.Totals = model.Totals{TaxInclusive: n(c.gross), Prepaid: n(c.prepaid), Payable: n(c.due)}
			if status, reasons := Decide(e); (status == Released) != (c.want == "") || strings.Join(codesOf(reasons), " ") != c.want {
				t.Errorf("type %s, %+v: %s with %v", typeCode, c, status, reasons)
			}
		}
	}
}

func withFactor(e *Evidence) {
	e.Invoice.Detail.Parties = append(e.Invoice.Detail.Parties, model.Party{Role: "payee", Name: "Fernlow Factoring"})
	e.Payee = Unconfirmed
}

// faults are changes to clean evidence, each with the reasons that it gives.
var faults = []struct {
	name   string
	change func(*Evidence)
	want   string
}{
	{"new account", func(e *Evidence) { e.Account = Unconfirmed }, UnconfirmedAccount},
	{"account missing from the register", registered(suppliers.Found, "GB82WEST12345698765432"), UnconfirmedAccount},
	{"new payee", withFactor, UnconfirmedPayee},
	{"unregistered supplier", registered(suppliers.Unknown), UnconfirmedAccount + " " + UnexpectedSupplier},
	{"another partner's supplier", registered(suppliers.NotPermitted, account), UnconfirmedAccount + " " + UnexpectedSupplier},
	{"register not consulted", func(e *Evidence) { e.Register = suppliers.Match{} }, UnconfirmedAccount + " " + UnexpectedSupplier},
	{"earlier twin", withTwin(debt.Known{Earlier: true}), PossibleDuplicate},
	{"later twin that was released", withTwin(debt.Known{MayBePaid: true}), PossibleDuplicate},
	{"twin known only to the gateway", withFinding("warning", checks.PossibleDuplicate), PossibleDuplicate},
	{"mismatch", func(e *Evidence) { e.Order, e.OrderReason = chain.Mismatch, "40 invoiced" }, OrderMismatch},
	{"released rival", func(e *Evidence) { e.Order, e.Rivals = chain.Matched, []Other{{MayBePaid: true}} }, OrderMismatch},
	{"released rival beside an unknown order", func(e *Evidence) { e.Order, e.Rivals = chain.OrderUnknown, []Other{{MayBePaid: true}} }, OrderMismatch},
	{"replacement under another key", func(e *Evidence) { e.Debt.Replaces = &debt.Known{Number: "A"} }, PossibleDuplicate},
	{"unchecked total above the lines", unchecked(100), TotalsUnverified},
	{"unchecked total alone", withFinding("note", "check-skipped"), TotalsUnverified},
	{"not comparable", func(e *Evidence) { e.Order = chain.NotCompared }, OrderNotCompared},
	{"no verdict", func(e *Evidence) { e.Order = "" }, OrderNotCompared},
	{"required order", func(e *Evidence) { e.Order, e.RequireOrder = chain.OrderUnknown, true }, OrderRequired},
	{"missing original", withFinding("warning", "original-not-found"), OriginalMissing},
	{"another buyer", func(e *Evidence) { e.Buyer = Unconfirmed }, UnexpectedBuyer},
	{"unknown type", func(e *Evidence) { e.Invoice.TypeCode = "999" }, UnknownEffect},
	{"wrong total", withFinding("warning", "invoice-total"), TotalsDiffer},
	{"no total", func(e *Evidence) { e.Invoice.Totals = model.Totals{} }, TotalsUnverified},
	{"unlisted warning", withFinding("warning", "added-in-a-later-release"), OtherWarning},
}

func TestEachFailedCheckBlocks(t *testing.T) {
	for _, f := range faults {
		e := clean()
		f.change(e)
		if status, reasons := Decide(e); status != Blocked || strings.Join(codesOf(reasons), " ") != f.want {
			t.Errorf("%s: %s with %v, want blocked with %s", f.name, status, reasons, f.want)
		}
	}
}

func TestANegativeCreditNoteIsBlockedForItsSign(t *testing.T) {
	e := clean()
	e.Invoice.MessageType, e.Invoice.TypeCode, e.Invoice.Totals.Payable = "UBL-CREDITNOTE", "381", model.NewNumber(-2380, 2)
	withFinding("warning", "negative-total")(e)
	if reasons := checkEffect(e); len(reasons) != 1 || reasons[0].Text != sentence("negative-total") {
		t.Errorf("the reasons are %v, want the message of the finding", reasons)
	}
}

func TestHarmlessVariationsAreReleased(t *testing.T) {
	for name, change := range map[string]func(*Evidence){
		"clean":                            func(*Evidence) {},
		"first account in the register":    func(e *Evidence) { registered(suppliers.Found, account)(e); e.Account = Unconfirmed },
		"factor with a registered account": func(e *Evidence) { registered(suppliers.Found, account)(e); withFactor(e) },
		"order that is not required":       func(e *Evidence) { e.Order = chain.OrderUnknown },
		"rival that was never released":    func(e *Evidence) { e.Order, e.Rivals = chain.Matched, []Other{{}} },
		"later twin":                       withTwin(debt.Known{}),
		"rejected twin": func(e *Evidence) {
			withFinding("warning", checks.PossibleDuplicate)(e)
			withTwin(debt.Known{Earlier: true, Dismissed: true})(e)
			e.TwinCompared = true
		},
		"warning about a date":          withFinding("warning", "due-before-issue"),
		"total that its subtotal gives": unchecked(119),
		"credit note":                   func(e *Evidence) { e.Invoice.TypeCode, e.Account, e.RequireOrder = "381", Unconfirmed, true },
	} {
		e := clean()
		change(e)
		if status, reasons := Decide(e); status != Released || len(reasons) > 0 {
			t.Errorf("%s: %s with %v", name, status, reasons)
		}
	}
}

func TestAReleaseCoversOnlyTheReasonsThatTheOperatorSaw(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		e := clean()
		apply := func(label string) []Reason {
			for _, i := range rapid.SliceOfN(rapid.IntRange(0, len(faults)-1), 0, 3).Draw(t, label) {
				faults[i].change(e)
			}
			_, reasons := Decide(e)
			for i := range reasons {
				reasons[i].Recurrence = "" // it concerns only other invoices
			}
			return reasons
		}
		seen := apply("before the decision")
		e.Decision = &Decision{Action: Release, Accepted: seen}
		now := apply("after the decision")
		want := Released
		if slices.ContainsFunc(now, func(r Reason) bool { return !slices.Contains(seen, r) }) {
			want = Blocked
		}
		if status, _ := Decide(e); status != want {
			t.Fatalf("%s, although %v was accepted and %v applies", status, seen, now)
		}
		e.Invoice.CancelledBy = new(uuid.New())
		if status, reasons := Decide(e); status != Rejected || fmt.Sprint(codesOf(reasons)) != "[ended]" {
			t.Fatalf("after a cancellation: %s with %v", status, reasons)
		}
	})
}

func TestOwnSalesAndProvisionalInvoicesGetNoStatus(t *testing.T) {
	for codes, want := range map[[2]string]bool{{"380", "9"}: true, {"380", "999"}: true, {"389", "9"}: false,
		{"389", "999"}: false, {"261", ""}: false, {"471", "5"}: false, {"380", "46"}: false} {
		d := &documents.Stored{State: documents.StateLive}
		d.Class, d.TypeCode, d.Function = model.ClassInvoice, codes[0], codes[1]
		if Assessed(d) != want {
			t.Errorf("type and function %v: want assessed = %t", codes, want)
		}
	}
}

// An unlisted warning blocks, which is safe. This test makes that a decision rather than an oversight.
func TestEveryWarningIsClassified(t *testing.T) {
	for _, c := range checks.All {
		if _, listed := reasonForFinding(c.Code); !listed && strings.Contains(c.Severity, "warning") {
			t.Errorf("add %s to findingsByReason", c.Code)
		}
	}
}
