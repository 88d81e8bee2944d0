//go:build integration && long && linux

package erp_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// await has the gateway read the ERP, and waits until an invoice's hand-over has a state and problem.
func (s *site) await(t *testing.T, number, want string) (h api.ERPHandover) {
	t.Helper()
	s.refresh(t)
	wait.Progress(t, number+" is "+want, func() (string, bool) {
		all := list[api.ERPHandover](t, s, "/erp/handovers?")
		h = all[slices.IndexFunc(all, func(h api.ERPHandover) bool { return h.Number == number })]
		return fmt.Sprint(h.State, " ", h.Problem, " ", h.Detail), strings.TrimSpace(h.State+" "+h.Problem) == want
	})
	return h
}

// reloadRegister returns the register after the next load from the ERP.
func (s *site) reloadRegister(t *testing.T) []api.Supplier {
	loaded := func() string {
		var d api.ERPDestination
		s.call(t, http.MethodGet, "/erp/destinations/books", nil, &d)
		return fmt.Sprint(d.Suppliers.At)
	}
	before := loaded()
	s.refresh(t)
	wait.Progress(t, "the register is loaded again", func() (string, bool) { return "", loaded() != before })
	return list[api.Supplier](t, s, "/organisations/retail/suppliers?")
}

// testVendorMaintenance follows one draft for an order, which a clerk has edited, through changes to its vendor.
func (s *site) testVendorMaintenance(t *testing.T) {
	ctx, erp := t.Context(), s.maintainer()
	b := plainBill("MAINTAINED", 12, 2345)
	b.vendor, b.account, b.days = vendors[7], vendors[7].Accounts[0], 0
	b = s.ordered(t, b)
	must(t, erp.SetOrderTerm(ctx, b.order, 45))
	must(t, s.Receive(ctx, b.order, 12))
	portal := vendors[0].partner()
	s.call(t, http.MethodPost, "/organisations/retail/suppliers", api.SupplierLoad{Suppliers: []api.Supplier{{VendorNumber: b.Code,
		Name: b.Name, Identifiers: b.Identifiers, Accounts: b.Accounts, Partners: []string{b.partner(), portal}}}}, nil)
	s.reloadRegister(t)
	s.send(t, b.partner(), b.file(600000))
	s.settle(t, b.entry())
	id := s.only(t, b.number).ID
	must(t, s.Edit(ctx, id))
	expectDraft := func(after string) {
		t.Helper()
		s.await(t, b.number, "delivered")
		edited, err := erp.IsEdited(ctx, id)
		if rows := s.payables(t, b.order); err != nil || !edited || len(rows) != 1 || rows[0].ID != id || rows[0].State != "draft" {
			t.Fatalf("after %s, the order has %+v, want the edited draft %d; %v", after, rows, id, err)
		}
	}
	expectEntry := func(number string) {
		t.Helper()
		register := s.reloadRegister(t)
		if !slices.ContainsFunc(register, func(x api.Supplier) bool { return x.VendorNumber == number && slices.Contains(x.Partners, portal) }) {
			t.Fatalf("the register has no vendor %s with its portal: %+v", number, register)
		}
	}

	const number = "K-900"
	must(t, erp.Renumber(ctx, b.Code, number))
	expectEntry(number)
	expectDraft("a new number")

	must(t, erp.Archive(ctx, number, true))
	expectEntry(number)
	if s.kind.Name == "tryton" { // where this is the way to block a vendor
		s.await(t, b.number, "withdrawn")
	} else {
		expectDraft("archiving")
	}
	must(t, erp.Archive(ctx, number, false))
	expectDraft("unarchiving")

	for _, active := range []bool{false, true} {
		_, err := s.tables.Exec(ctx, s.activateAccount, b.account, active)
		must(t, err)
		if !active {
			s.await(t, b.number, "withdrawn")
		}
	}
	expectDraft("a block")

	other := iban(990001)
	must(t, erp.Redirect(ctx, id, number, other))
	if h := s.await(t, b.number, "delivered entry-differs"); !strings.Contains(h.Detail, other) {
		t.Errorf("the item does not name the account: %s", h.Detail)
	}
	must(t, s.Post(ctx, id))
	if row := s.only(t, b.number); row.Due != b.daysLater(45) {
		t.Errorf("it is due on %s, want the order's 45 days", row.Due)
	}
}
