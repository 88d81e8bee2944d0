//go:build integration && long && linux

package erp_test

import (
	"strings"
	"testing"
	"time"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/due"
	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/odoo/json2"
	"github.com/edigw/edigw/internal/testkit/erptest"
	"github.com/edigw/edigw/internal/testkit/odoo"
)

func (s *system) maintainer() erptest.Maintainer { return s.System.(erptest.Maintainer) }

func (b bill) daysLater(days int) string { return b.issued.AddDate(0, 0, days).Format(time.DateOnly) }

func (b bill) discounted(percent int64, days int) *adapter.Invoice {
	in := b.handover()
	in.Discount = due.Discount{Percent: model.NumberOf(decimal.NewFromInt(percent)), Until: b.daysLater(days)}
	return in
}

// testPayment runs after the parts that count the vendors.
func (c *contract) testPayment(t *testing.T) {
	t.Run("stated discount", c.testDiscountWithoutTerm)
	if c.kind.Name == "odoo" {
		t.Run("cash discount", c.testOdooCashDiscount)
		t.Run("due dates of terms", c.testOdooTermDates)
		t.Run("untrusted account", c.testOdooUntrustedAccount)
		t.Run("vendor by order", c.testOdooVendorByOrder)
		t.Run("versions and fields", c.testOdooSupport)
		t.Run("branch", c.testOdooBranch)
	}
}

func (c *contract) testDiscountWithoutTerm(t *testing.T) {
	b := plainBill("UNMATCHED DISCOUNT", 1, 7100)
	b.days = b.PaymentDays
	if e := c.deliver(t, b.discounted(3, 9)); !strings.Contains(e.Unresolved, "3% until "+b.daysLater(9)) {
		t.Errorf("the entry %+v does not name the discount", e)
	}
	c.posted(t, b.entry())
}

// newOdooVendor adds a vendor with some fields, and returns a bill of it without a due date.
func (c *contract) newOdooVendor(t *testing.T, n int, number string, fields func(*odoo.Script) values) bill {
	b := plainBill(number, 100, 10000)
	b.vendor, b.account, b.days = vendors[n], vendors[n].Accounts[0], 0
	must(t, c.AddSupplier(t.Context(), b.Supplier))
	c.inOdoo(t, func(do *odoo.Script) { do.Write("res.partner", do.Vendor(b.Code), fields(do)) })
	return b
}

func (c *contract) testOdooCashDiscount(t *testing.T) {
	b := c.newOdooVendor(t, 3, "DISCOUNT", func(do *odoo.Script) values {
		return values{"property_supplier_payment_term_id": do.Find("account.payment.term", json2.Where("name", "=", "2/7 Net 30"))}
	})
	silent := b.handover()
	silent.DueDate, silent.DefaultDueDate = b.daysLater(23), true
	b.days = 30
	stated := b.discounted(2, 7)
	other := plainBill("", 100, 10000).discounted(2, 7) // its vendor's term has no discount
	for name, in := range map[string]*adapter.Invoice{"silent": silent, "stated": stated, "other": other} {
		in.Number = "DISCOUNT " + name
		if e := c.deliver(t, in); e.Unresolved != "" || e.DueDate != b.daysLater(30) {
			t.Errorf("%s: the entry is %+v", name, e)
		}
		c.wantText(t, "-11662.00 "+b.daysLater(7), `select round(discount_amount_currency, 2) || ' ' || discount_date from account_move_line
			where display_type = 'payment_term' and move_id = $1`, c.only(t, in.Number).ID)
	}
	must(t, c.Pay(t.Context(), c.only(t, stated.Number).ID))
	c.wantText(t, "11662.00", `select round(amount, 2)::text from account_payment order by id desc limit 1`)

	b.number, b.days = "DISCOUNT contradicted", 10
	if e := c.deliver(t, b.handover()); e.DueDate != b.daysLater(10) || !strings.Contains(e.Unresolved, "2/7 Net 30") {
		t.Errorf("a contradiction gives %+v", e)
	}
}

// A bill keeps a term only if the adapter calculates the same day as Odoo.
func (c *contract) testOdooTermDates(t *testing.T) {
	b := c.newOdooVendor(t, 4, "", func(*odoo.Script) values { return values{} })
	b.issued = time.Date(2026, 1, 31, 0, 0, 0, 0, time.UTC)
	for want, line := range map[string]values{
		"2026-02-10": {"delay_type": "days_after_end_of_month", "nb_days": 10},
		"2026-03-05": {"delay_type": "days_after_end_of_next_month", "nb_days": 5},
		"2026-04-30": {"delay_type": "days_end_of_month_on_the", "nb_days": 30, "days_next_month": "31"},
	} {
		line["value"], line["value_amount"] = "percent", 100
		c.inOdoo(t, func(do *odoo.Script) {
			term := do.Create("account.payment.term", values{"name": want, "line_ids": []any{[]any{0, 0, line}}})
			do.Write("res.partner", do.Vendor(b.Code), values{"property_supplier_payment_term_id": term})
		})
		b.number = "DUE " + want
		in := b.handover()
		in.DueDate = want
		c.deliver(t, in)
		c.wantText(t, want, `select invoice_date_due::text from account_move where ref = $1 and invoice_payment_term_id is not null`, b.number)
	}
}

func (c *contract) testOdooUntrustedAccount(t *testing.T) {
	b := c.newOdooVendor(t, 5, "NO ACCOUNT", func(*odoo.Script) values { return values{} })
	_, err := c.tables.Exec(t.Context(), c.activateAccount, b.account, false)
	must(t, err)
	in := b.handover("<a:PayeeFinancialAccount><b:ID>"+b.account+"</b:ID></a:PayeeFinancialAccount>", "")
	if e := c.deliver(t, in); e.Accounts != b.account || !e.Untrusted {
		t.Errorf("the entry is %+v", e)
	}
}

func (c *contract) testOdooVendorByOrder(t *testing.T) {
	b := c.newOdooVendor(t, 7, "", func(*odoo.Script) values { return values{"supplier_rank": 0} })
	registered := func() bool {
		list, err := c.Suppliers(t.Context())
		must(t, err)
		for _, s := range list {
			if s.VendorNumber == b.Code {
				return true
			}
		}
		return false
	}
	if registered() {
		t.Error("a contact without orders is a vendor")
	}
	if c.ordered(t, b); !registered() {
		t.Error("a contact with a confirmed order is no vendor")
	}
}

func (c *contract) testOdooBranch(t *testing.T) {
	var keyed int64
	c.inOdoo(t, func(do *odoo.Script) {
		branch := do.Create("res.company", values{"name": "North", "parent_id": do.Find("res.company", json2.Where("parent_id", "=", false))})
		do.Write("res.users", do.Find("res.users", json2.Where("login", "=", "edigw")), values{"company_ids": []any{[]any{4, branch}}})
		keyed = do.Create("account.move", values{"move_type": "in_invoice", "company_id": branch, "ref": "IN BRANCH",
			"partner_id": do.Vendor(vendors[0].Code), "invoice_line_ids": []any{[]any{0, 0, values{"name": "Goods", "price_unit": 100}}}})
	})
	c.wantText(t, "North", `select c.name from account_move m join res_company c on c.id = m.company_id where m.id = $1`, keyed)
	connected := &contract{system: c.system, fullAdapter: c.open(t, nil)}
	oneRecord(t, connected, adapter.BooksQuery{Foreign: true}, func(i *ledger.Invoice) bool { return i.Number == "IN BRANCH" })
}
