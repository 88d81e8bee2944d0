//go:build integration && long && linux

package erp_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/testkit/erptest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

var generated = flag.Int("generated", len(vendors), "number of generated invoices in TestInvoicesOfEveryFormatAreBooked")

// TestInvoicesOfEveryFormatAreBooked sends invoices to a gateway that has only a destination, and posts the resulting
// drafts in the ERP unchanged. It needs idle cores, because the number of calls to Odoo depends on how many invoices are
// ready at once.
func TestInvoicesOfEveryFormatAreBooked(t *testing.T) {
	forEachERP(t, testBooking)
}

func testBooking(t *testing.T, p product) {
	s := newSite(t, p)
	t.Run("generated", func(t *testing.T) {
		must(t, s.AddProduct(t.Context(), "Coffee", withCheckDigit("952000000101")))
		random, formats := rand.New(rand.NewPCG(53, 1)), map[string]int{}
		var want []entry
		credits := 0
		for n := range *generated {
			b := newBill(random, n)
			s.send(t, b.partner(), b.file(n+1))
			want = append(want, b.entry())
			if formats[b.format]++; b.credit {
				credits++
			}
		}
		s.settle(t, want...)
		for _, p := range list[api.Payment](t, s, "/payments?status=blocked&") {
			t.Errorf("%s is blocked: %+v", p.Number, p.Reasons)
		}
		s.checkBooked(t, want, nil)
		if t.Logf("booked %v, of which %d are credit notes", formats, credits); credits == 0 {
			t.Error("no credit note was sent")
		}
		s.checkPaid(t, want[0].Number)
	})
	t.Run("public", s.testPublic)
	t.Run("later decisions", s.testLaterDecisions)
	t.Run("orders", s.testOrders)
	if p.kind.Name == "odoo" {
		t.Run("calls", s.testCalls)
	}
	t.Run("vendor maintenance", s.testVendorMaintenance)
}

// checkBooked posts the expected invoices, so that the ERP checks their totals and sets their due dates, and compares
// them with its tables. refused has, by number, a part of the reason for each invoice that must wait for a person.
func (s *site) checkBooked(t *testing.T, want []entry, refused map[string]string) {
	handovers := s.settle(t)
	for number, reason := range refused {
		if !slices.ContainsFunc(handovers, func(h api.ERPHandover) bool {
			return h.Number == number && h.Problem == "refused" && strings.Contains(h.Detail, reason)
		}) {
			t.Errorf("%s is not in the work queue as %q", number, reason)
		}
	}
	for _, h := range handovers {
		if refused[h.Number] == "" && (h.State != "delivered" || h.Problem != "") {
			t.Errorf("%s of %s is %s: %s %s", h.Number, h.Supplier, h.State, h.Problem, h.Detail)
		}
	}
	drafts, err := s.Invoices(t.Context())
	must(t, err)
	for _, i := range drafts {
		if i.State == "draft" {
			if err := s.Post(t.Context(), i.ID); err != nil {
				t.Errorf("post %s: %v", i.Reference, err)
			}
		}
	}
	posted, err := s.Invoices(t.Context())
	must(t, err)
	for _, e := range want {
		found := slices.DeleteFunc(slices.Clone(posted), func(i erptest.Invoice) bool { return i.Reference != e.Number || i.State == "cancelled" })
		if len(found) != 1 || !e.matches(found[0]) || e.Due != "" && found[0].Due != e.Due || found[0].Attachments != 3 {
			t.Errorf("the ERP has %+v, want %+v", found, e)
		}
	}
	var created int
	if err := s.tables.QueryRow(t.Context(), s.createdSuppliers).Scan(&created); err != nil || created != 0 {
		t.Errorf("the gateway has created %d suppliers, %v", created, err)
	}
}

func (e entry) matches(i erptest.Invoice) bool {
	return i.Supplier == e.Supplier && i.Currency == e.Currency && i.Total.Equal(e.Total) && i.Tax.Equal(e.Tax)
}

// checkPaid pays an invoice in the ERP, and waits until the gateway shows that.
func (s *site) checkPaid(t *testing.T, number string) {
	must(t, s.Pay(t.Context(), s.only(t, number).ID))
	s.refresh(t)
	wait.Progress(t, "the gateway shows the payment", func() (string, bool) {
		all := list[api.ERPHandover](t, s, "/erp/handovers?")
		h := all[slices.IndexFunc(all, func(h api.ERPHandover) bool { return h.Number == number })]
		return fmt.Sprint(h.ERPStatus), h.ERPStatus == "paid" && h.ERPNumber != ""
	})
}
