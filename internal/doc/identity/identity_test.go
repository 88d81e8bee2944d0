package identity_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
)

// randomInvoice draws each value from a few, so that pairs agree and differ in every combination.
func randomInvoice(r *rand.Rand) *model.Document {
	pick := func(from ...string) string { return from[r.IntN(len(from))] }
	party := func(role string) model.Party {
		return model.Party{Role: role, Name: pick("", "Acme", "ACME GmbH", "Bolt"), TaxID: pick("", "", "DE123456789", "DE987654321"),
			ID:       model.Identifier{Value: pick("", "1", "2", "9520001000010"), Scheme: pick("", "92", "0088")},
			Accounts: []model.Account{{Account: pick("", "A1", "A2")}}}
	}
	d := &model.Document{Class: model.ClassInvoice, MessageType: pick("INVOIC", "INVOIC", "UBL-INVOICE"),
		TypeCode: pick("380", "380", "380", "381", "384", "388", "325"), Number: pick("815", "815", "0815", "816"),
		Function: pick("9", "9", "9", "5", "1", "7"), IssueDate: pick("", "2025-12-29", "2026-01-04", "2026-12-29"),
		OrderReference: pick("", "PO-1", "PO-2"), Totals: model.Totals{Payable: number(pick("100", "100", "7", "-100"))},
		Detail: model.Detail{Parties: []model.Party{party(pick("supplier", "supplier", "payee", "issuer"))},
			References: []model.Reference{{Role: pick("invoice", "contract"), Number: pick("815", "700")}}}}
	for range r.IntN(3) {
		d.Lines = append(d.Lines, model.Line{GTIN: pick("11", "22"), NetAmount: number(pick("50", "100"))})
	}
	return d
}

func TestRulesHoldForRandomPairs(t *testing.T) {
	t.Parallel()
	r, seen := rand.New(rand.NewPCG(36, 1)), map[identity.Verdict]int{}
	for range 20_000 {
		a, b := randomInvoice(r), randomInvoice(r)
		fail := func(rule string) { t.Fatalf("%s:\n%+v\n%+v", rule, a, b) }
		whole := identity.Compare(identity.Of(a), identity.Of(b), identity.OwnPartner)
		seen[whole.Verdict]++
		if identity.Compare(identity.Summarise(a), identity.Summarise(b), identity.OwnPartner).Verdict == identity.Different &&
			whole.Verdict != identity.Different {
			fail("the summaries are different, but the documents are not")
		}
		if whole.Verdict != identity.Same && len(whole.Reasons) == 0 {
			fail("no reason is given")
		}
		if whole.Verdict == identity.Same && b.Function != "5" && b.Function != "1" &&
			(a.Number != b.Number || a.Totals.Payable.String() != b.Totals.Payable.String()) {
			fail("a document with another number or total is absorbed")
		}
		if identity.Compare(identity.Of(a), identity.Of(b), identity.OtherPartner).Verdict == identity.Same {
			fail("another partner's document is the same")
		}
		if a.Number != "816" && identity.Compare(identity.Of(a), identity.Of(a), identity.OwnPartner).Verdict == identity.Different {
			fail("a document differs from itself")
		}
	}
	for _, v := range []identity.Verdict{identity.Different, identity.Suspect, identity.Same} {
		if seen[v] < 20 {
			t.Errorf("only %d pairs were %s", seen[v], v)
		}
	}
}

func TestSpellingsOfANumber(t *testing.T) {
	t.Parallel()
	numbered := func(n, total string) *identity.Facts {
		return identity.Of(&model.Document{Class: model.ClassInvoice, TypeCode: "380", Number: n, Totals: model.Totals{Payable: number(total)}})
	}
	for pair, want := range map[[2]string]identity.Verdict{
		{"0000815", "815"}: identity.Suspect, {"HF-00815", "hf 815"}: identity.Suspect, {"HF-00815", "HF00815"}: identity.Suspect,
		{"2026-0815", "20260815"}: identity.Suspect, {"2026-0815", "2026/815"}: identity.Suspect, {"Ä-1", "ä1"}: identity.Suspect,
		{"RE\u00a01", "RE–1"}: identity.Suspect,
		{"815", "8150"}:       identity.Different, {"101", "11"}: identity.Different, {"Ä-1", "Ö-1"}: identity.Different,
		{"2026-1-11", "2026-11-1"}: identity.Different,
	} {
		if got := identity.Compare(numbered(pair[0], "1"), numbered(pair[1], "2"), identity.OwnPartner).Verdict; got != want {
			t.Errorf("%q: %s, want %s", pair, got, want)
		}
	}
}

// The keys are published and stored, so their values must never change.
func TestDigestsAreStable(t *testing.T) {
	t.Parallel()
	d := &model.Document{Class: model.ClassInvoice, TypeCode: "380", Number: "RE-0815", IssueDate: "2026-12-01",
		Totals: model.Totals{TaxInclusive: number("119.00")}, Lines: []model.Line{{GTIN: "11", Quantity: number("4"), NetAmount: number("100")}},
		Detail: model.Detail{Parties: []model.Party{{Role: "supplier", TaxID: "DE123456789", Accounts: []model.Account{{Account: "A1"}}}}}}
	f, owner := identity.Summarise(d), identity.Owner{Organisation: "buyer", Partner: "acme"}
	const want = "3f0eb4a5-a7f5-802e-9cec-e27a642eab4f 2389985681680735466 [{-5910900973116736703 [6861637706450731270]}]"
	if got := fmt.Sprint(f.DocumentKey(owner, 0), f.Fingerprint(owner, d), f.AccountUses(owner)); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	key := f.DocumentKey(owner, 0)
	d.Number, d.TypeCode, d.MessageType, d.Detail.Parties[0].TaxID = "re 815", "388", "UBL-INVOICE", "123456789"
	if identity.Summarise(d).DocumentKey(identity.Owner{Organisation: "buyer", Partner: "provider"}, 0) != key {
		t.Error("another spelling, format and partner change the document key")
	}
}

func FuzzSummaryEncoding(f *testing.F) {
	r := rand.New(rand.NewPCG(36, 2))
	for range 20 {
		summary := identity.Summarise(randomInvoice(r))
		encoded := summary.AppendSummary(nil)
		decoded, rest, err := identity.ParseSummary(append(encoded, "rest"...))
		if err != nil || string(rest) != "rest" || fmt.Sprint(decoded) != fmt.Sprint(summary) {
			f.Fatalf("%v became %v, %q, %v", summary, decoded, rest, err)
		}
		f.Add(encoded)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		first, _, err := identity.ParseSummary(b)
		if err != nil {
			return
		}
		if second, _, err := identity.ParseSummary(first.AppendSummary(nil)); err != nil || !reflect.DeepEqual(first, second) {
			t.Errorf("%v became %v, %v", first, second, err)
		}
	})
}
