package identity_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/posting"
	"github.com/edigw/edigw/internal/store/documents"
)

// linkableInvoice is like randomInvoice, with more ways in which two invoices can have one value in common.
func linkableInvoice(r *rand.Rand) *model.Document {
	pick := func(from ...string) string { return from[r.IntN(len(from))] }
	party := func(role string) model.Party {
		return model.Party{Role: role, Name: pick("", "Acme", "ACME GmbH", "Acme North", "Bolt", "Müller", "Mueller KG", "Crane"),
			TaxID:      pick("", "", "", "DE123456789", "123456789", "ATU12345678", "U12345678", "12345678", "NO987654321MVA", "987654321", "X12", "DEX12"),
			ID:         model.Identifier{Value: pick("", "", "1", "01", "2", "3", "9520001000010", "DE123456789"), Scheme: pick("", "92", "0088")},
			Endpoint:   model.Identifier{Value: pick("", "", "", "", "9520001000010", "9520001000027")},
			References: []model.Reference{{Role: "company_registration", Number: pick("", "", "", "HRB 123456", "9520001000027")}},
			Accounts:   []model.Account{{Account: pick("", "", "A1", "a 1", "A2", "A3")}}}
	}
	d := randomInvoice(r)
	d.Function, d.TypeCode = pick("9", "9", "9", "9", "9", "5", "7"), pick("380", "380", "380", "380", "380", "381", "384", "389")
	d.OrderReference = pick("", "N/A", "0", "PO-1", "po 01", "1", "PO 4500", "4500", "4500123", "4500123/10", "45001231", "45001241", "77", "78")
	total := func() (n model.Number) {
		if text := pick("", "", "0", "100", "-100.0", "7", "8", "9", "10", "11"); text != "" {
			n = number(text)
		}
		return n
	}
	d.Totals = model.Totals{Payable: total(), TaxInclusive: total(), TaxExclusive: total()}
	d.Detail.Parties = []model.Party{party(pick("supplier", "supplier", "payee", "issuer")), party(pick("issuer", "payee", "buyer", "buyer"))}
	return d
}

func TestUnlinkedInvoicesAreDifferent(t *testing.T) {
	t.Parallel()
	r := rand.New(rand.NewPCG(1, 1))
	all := make([]*identity.Facts, 700)
	for i := range all {
		all[i] = identity.Summarise(linkableInvoice(r))
		all[i].Content[0] = byte(1 + r.IntN(20))
	}
	reasons := identity.SupplierReasons()
	last := slices.IndexFunc(reasons, func(r identity.SupplierReason) bool { return r.Name == identity.OtherOrders })
	unlinked := 0
	for _, message := range all {
		sought := message.SoughtLinks()
		for _, stored := range all {
			if sought == nil || !identity.Unlinked(stored, sought) {
				continue
			}
			unlinked++
			for scope, history := range map[identity.Scope]identity.History{identity.OwnPartner: {Suppliers: 2}, identity.OtherPartner: {}} {
				result := history.Compare(stored, message, scope)
				byLaterReason := slices.ContainsFunc(reasons[last+1:], func(r identity.SupplierReason) bool { return result.Supplier.Is(r.Name) })
				if result.Verdict != identity.Different || byLaterReason || posting.MayBeMisread(stored, message, scope) ||
					identity.LinkedOnlyByOrder(stored, message) {
					t.Fatalf("%+v for\n%+v\n%+v", result, stored, message)
				}
			}
			if owner := (identity.Owner{Partner: "hub"}); stored.DocumentKey(owner, 0) == message.DocumentKey(owner, 0) {
				t.Fatalf("one document key for\n%+v\n%+v", stored, message)
			}
		}
	}
	if unlinked < 3000 {
		t.Errorf("only %d pairs are unlinked", unlinked)
	}
}

func TestStoredLinksChangeOnlyWithTheirVersion(t *testing.T) {
	t.Parallel()
	r := rand.New(rand.NewPCG(2, 2))
	var sum int32
	for range 1000 {
		for _, link := range identity.Summarise(linkableInvoice(r)).Links() {
			sum += link
		}
	}
	if want := map[string]int32{"1": -641832835}[documents.LinksVersion]; sum != want {
		t.Errorf("the links add up to %d, want %d: if the same invoices have other links, increase documents.LinksVersion", sum, want)
	}
}
