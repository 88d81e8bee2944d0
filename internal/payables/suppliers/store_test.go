package suppliers

import (
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

func apply(t *testing.T, s Store, l Load) (Result, error) {
	l.Organisation = "north"
	return s.Apply(t.Context(), &accounts.Store{Pool: s.Pool}, accounts.Identity{Person: "admin", Role: accounts.Admin}, l)
}

func TestLoadsAreAuditedAndAtomic(t *testing.T) {
	t.Parallel()
	s := Store{pgtest.New(t)}
	a, b := Supplier{VendorNumber: "0042", Name: "A", Accounts: []string{testIBAN}}, Supplier{VendorNumber: "7", Name: "B"}
	moved := Supplier{VendorNumber: "42", Name: "A", Accounts: []string{otherIBAN}}
	change := Result{Changed: 1, Removed: 1, Accounts: []AccountChange{{"42", "A", []string{otherIBAN}, []string{testIBAN}, nil}}}
	for _, step := range []struct {
		name              string
		load              Load
		want              Result
		err               error
		stored            []Supplier
		revision, audited int64
	}{
		{"first load", Load{Suppliers: []Supplier{a, b}}, Result{Added: 2, Accounts: []AccountChange{{"0042", "A", []string{testIBAN}, nil, nil}}}, nil, []Supplier{a, b}, 1, 1},
		{"same again", Load{Suppliers: []Supplier{a}}, Result{Unchanged: 1}, nil, []Supplier{a, b}, 1, 1},
		{"dry run", Load{Suppliers: []Supplier{moved}, Replace: true, DryRun: true}, change, nil, []Supplier{a, b}, 1, 1},
		{"unknown removal", Load{Suppliers: []Supplier{moved}, Remove: []string{"8"}}, Result{}, ErrNotRegistered, []Supplier{a, b}, 1, 1},
		{"replacement", Load{Suppliers: []Supplier{moved}, Replace: true}, change, nil, []Supplier{moved}, 2, 2},
	} {
		got, err := apply(t, s, step.load)
		if !errors.Is(err, step.err) {
			t.Fatalf("%s: error %v", step.name, err)
		}
		stored, err := s.List(t.Context(), "north", "", "", 10)
		revisions, errRevisions := Revisions(t.Context(), s.Pool)
		var audited int64
		errAudit := s.Pool.QueryRow(t.Context(), `select count(*) from audit_entry where action = 'supplier.accounts_changed'`).Scan(&audited)
		if err := errors.Join(err, errRevisions, errAudit); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff([]any{step.want, step.stored, step.revision, step.audited}, []any{got, stored, revisions["north"], audited},
			cmpopts.IgnoreFields(Supplier{}, "Authors")); diff != "" {
			t.Errorf("%s: %s", step.name, diff)
		}
	}
}

func TestInvoicesAreMatchedWithTheRegister(t *testing.T) {
	t.Parallel()
	s := Store{pgtest.New(t)}
	find := func(from Sender, p model.Party) string {
		p.Role = "supplier"
		d := &model.Document{}
		d.Detail.Parties = []model.Party{p}
		matches, err := FindAll(t.Context(), s.Pool, []Query{{"north", identity.ClaimOf(d, "supplier"), from}})
		if err != nil {
			t.Fatal(err)
		}
		m := matches[0]
		if m.Outcome == Found {
			return m.Supplier.VendorNumber
		}
		return string(m.Outcome)
	}
	acme, hub := Sender{Partner: "acme"}, Sender{Partner: "hub"}
	if got := find(acme, model.Party{Name: "Acme"}); got != string(NoRegister) {
		t.Errorf("before the first load: %s", got)
	}
	if _, err := apply(t, s, Load{Suppliers: []Supplier{
		{VendorNumber: "1", Name: "Acme GmbH", Identifiers: []string{"9520001000010", "DE123456789"}, Partners: []string{"acme"}},
		{VendorNumber: "2", Name: "Fernlow North", Identifiers: []string{"GB111222333"}, Partners: []string{"hub"}},
		{VendorNumber: "3", Name: "Fernlow South", Identifiers: []string{"GB111222333"}, Partners: []string{"hub"}},
		{VendorNumber: "4", Name: "Oakes", Identifiers: []string{"9520004000017"}},
	}}); err != nil {
		t.Fatal(err)
	}
	type party = model.Party
	id := func(value, scheme string) model.Identifier {
		return model.Identifier{Value: value, Scheme: scheme}
	}
	for _, c := range []struct {
		name  string
		from  Sender
		party party
		want  string
	}{
		{"GLN", acme, party{ID: id("9520001000010", "9")}, "1"},
		{"VAT identifier without its prefix", acme, party{TaxID: "123 456 789"}, "1"},
		{"same digits in another country", acme, party{TaxID: "EE123456789"}, "unknown"},
		{"vendor number", acme, party{ID: id("0001", "92")}, "1"},
		{"name", acme, party{Name: "ACME"}, "1"},
		{"name with another VAT identifier", acme, party{Name: "ACME", TaxID: "DE999999999"}, "unknown"},
		{"vendor number with another VAT identifier", acme, party{ID: id("1", "92"), TaxID: "DE999999999"}, "ambiguous"},
		{"vendor number of another supplier", acme, party{ID: id("2", "92"), TaxID: "DE123456789"}, "ambiguous"},
		{"no party from the partner of one supplier", acme, party{}, "1"},
		{"no party from a hub", hub, party{}, "ambiguous"},
		{"another partner's supplier", hub, party{TaxID: "DE123456789"}, "not_permitted"},
		{"name of another partner's supplier", hub, party{Name: "Acme"}, "unknown"},
		{"member of a VAT group", hub, party{TaxID: "GB111222333", Name: "Fernlow South Ltd"}, "3"},
		{"VAT group alone", hub, party{TaxID: "GB111222333"}, "ambiguous"},
		{"entry without partners", hub, party{ID: id("9520004000017", "9")}, "not_permitted"},
		{"partner with the supplier's GLN", Sender{"oakes", []string{"9520004000017"}}, party{Name: "Oakes Ltd"}, "4"},
	} {
		if got := find(c.from, c.party); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}
