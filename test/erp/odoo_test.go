//go:build integration && long && linux

package erp_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/odoo/json2"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/erptest"
	"github.com/edigw/edigw/internal/testkit/odoo"
)

type values = json2.Values

func (c *contract) testOdoo(t *testing.T) {
	t.Run("stated amounts", c.testOdooAmounts)
	t.Run("prepayment", c.testOdooPrepayment)
	t.Run("vendor number and files", c.testOdooVendorNumber)
	t.Run("fiscal position", c.testOdooFiscalPosition)
	t.Run("posted during withdrawal", c.testOdooPostedDuringWithdrawal)
	t.Run("reversal", c.testOdooReversal)
	t.Run("edited during delivery", c.testOdooEditedDuringDelivery)
	t.Run("copied, hidden and deleted", c.testOdooCopiedHiddenAndDeleted)
	t.Run("own draft refund", c.testOdooOwnDraftRefund)
	t.Run("kit components", c.testOdooKitComponents)
	t.Run("blocked vendors", c.testOdooBlockedVendors)
	t.Run("wrong settings", c.testOdooWrongSettings)
}

func (c *contract) inOdoo(t *testing.T, steps func(do *odoo.Script)) {
	t.Helper()
	do := c.System.(*odoo.Server).Script(t.Context())
	steps(do)
	must(t, do.Err)
}

func (c *contract) wantText(t *testing.T, want, query string, args ...any) {
	t.Helper()
	var got string
	if err := c.tables.QueryRow(t.Context(), query, args...).Scan(&got); err != nil || got != want {
		t.Errorf("%s gives %q, %v; want %q", query, got, err, want)
	}
}

func (c *contract) testOdooAmounts(t *testing.T) {
	for name, x := range map[string]struct {
		discount, total, tax cents
		replacements         []string
	}{
		"percentage allowance": {500, 23205, 3705, []string{"</b:AllowanceChargeReason>", "</b:AllowanceChargeReason>" +
			"<b:MultiplierFactorNumeric>2.5</b:MultiplierFactorNumeric><b:BaseAmount>200.00</b:BaseAmount>"}},
		"tax rounded by line": {0, 23802, 3802, []string{">38.00<", ">38.02<", ">238.00<", ">238.02<"}},
		"rounded total":       {0, 23805, 3800, []string{"238.00</b:Payable", "238.05</b:Payable"}},
		"fine quantity":       {0, 23800, 3800, []string{`"H87">2<`, `"KGM">70001.125<`}},
		"negative invoice":    {0, -23800, -3800, []string{`"EUR">`, `"EUR">-`, `"H87">`, `"H87">-`}},
	} {
		b := plainBill(name, 2, 10000)
		b.discount = x.discount
		c.deliver(t, b.handover(x.replacements...))
		want := b.entry()
		want.Total, want.Tax = x.total.decimal(), x.tax.decimal()
		c.posted(t, want)
	}
}

func (c *contract) testOdooPrepayment(t *testing.T) {
	var account int64
	c.inOdoo(t, func(do *odoo.Script) {
		account = do.Create("account.account", values{"code": "1518", "name": "Advances", "account_type": "asset_prepayments"})
	})
	b := plainBill("PREPAID", 1, 10000)
	e, err := c.open(t, adapter.Settings{"prepayment_account": "1518"}).Deliver(t.Context(), b.handover(prepaid...))
	if err != nil || !is(e.Total, 119) {
		t.Fatalf("the entry is %+v, %v", e, err)
	}
	want := b.entry()
	want.Total = cents(10000).decimal()
	c.posted(t, want)
	c.wantText(t, "-19.00", `select sum(balance)::text from account_move_line where account_id = $1`, account)
}

// An 810 may have no identifier of its supplier. Its terms here imitate the adapter's own notes.
func (c *contract) testOdooVendorNumber(t *testing.T) {
	b := plainBill("NUMBERED", 1, 10000)
	const terms = "<a:PaymentTerms><b:Note>&lt;/p>&lt;p>Prepaid: 5&lt;/p>&lt;p>Check: false</b:Note></a:PaymentTerms>"
	in := b.handover(b.gln(), "", "</a:PaymentMeans>", "</a:PaymentMeans>"+terms)
	if e := c.deliver(t, in); e.VendorNumber != b.Code || !is(e.Total, 119) || e.Unresolved != "" {
		t.Errorf("the entry is %+v", e)
	}
	id := c.only(t, b.number).ID
	c.wantText(t, fmt.Sprintf("original.edi %s.xml edigw.txt", in.Key),
		`select string_agg(name, ' ' order by id) from ir_attachment where res_model = 'account.move' and res_id = $1`, id)
	c.wantText(t, b.account, `select acc_number from res_partner_bank a join account_move m on partner_bank_id = a.id where m.id = $1`, id)
}

func (c *contract) testOdooFiscalPosition(t *testing.T) {
	must(t, c.AddSupplier(t.Context(), vendors[2].Supplier))
	c.inOdoo(t, func(do *odoo.Script) {
		position := do.Create("account.fiscal.position", values{"name": "Intra-community", "sequence": 100})
		shares := []any{[]any{0, 0, values{"repartition_type": "base"}}, []any{0, 0, values{"factor_percent": 100}},
			[]any{0, 0, values{"factor_percent": -100}}}
		do.Create("account.tax", values{"name": "Acquisition", "type_tax_use": "purchase", "amount": 19,
			"fiscal_position_ids": []int64{position}, "invoice_repartition_line_ids": shares, "refund_repartition_line_ids": shares,
			"original_tax_ids": []int64{do.Find("account.tax", json2.Where("name", "=", "VAT S 19%"))}})
		do.Write("res.partner", do.Vendor(vendors[2].Code), values{"property_account_position_id": position})
	})
	b := plainBill("EXEMPT", 1, 10000)
	b.vendor = vendors[2]
	b.items[0].rate = 0
	c.deliver(t, b.handover("<b:ID>S<", "<b:ID>E<"))
	c.wantText(t, "-19.00 19.00", `
		select string_agg(balance::text, ' ' order by balance) from account_move_line
		where display_type = 'tax' and move_id = $1`, c.posted(t, b.entry()).ID)
}

func (c *contract) testOdooPostedDuringWithdrawal(t *testing.T) {
	in := plainBill("OVERTAKEN", 1, 901).handover()
	c.deliver(t, in)
	id := c.only(t, in.Number).ID
	c.link.Intercept(func(call *erptest.Call) bool { return !isWrite(call) || c.Post(t.Context(), id) == nil })
	defer c.link.Intercept(nil)
	wantFinal(t, "the withdrawal", c.Withdraw(t.Context(), &in.Ref))
	if row := c.only(t, in.Number); row.State != "posted" {
		t.Errorf("Odoo has %+v", row)
	}
}

func (c *contract) testOdooReversal(t *testing.T) {
	b := plainBill("REVERSED", 1, 902)
	in := b.handover()
	c.deliver(t, in)
	id := c.posted(t, b.entry()).ID
	c.setBlock(t, in, true)
	c.inOdoo(t, func(do *odoo.Script) {
		const wizard = "account.move.reversal"
		journal := do.Find("account.journal", json2.Where("type", "=", "purchase"))
		do.Press(wizard, do.Create(wizard, values{"move_ids": []int64{id}, "journal_id": journal}), "refund_moves")
		do.Press("account.move", do.Find("account.move", json2.Where("reversed_entry_id", "=", id)), "action_post")
	})
	c.lookup(t, in, adapter.Found, documents.Refused)
	must(t, c.Withdraw(t.Context(), &in.Ref))
}

func (c *contract) testOdooEditedDuringDelivery(t *testing.T) {
	b := c.ordered(t, plainBill("MEANWHILE", 10, 903))
	own := c.payables(t, b.order)[0].ID
	in := c.assigned(t, b.handover(), b.order, 10)
	c.interrupt(t, in, c.creates).Forward()
	must(t, c.Edit(t.Context(), own))
	if e := c.lookup(t, in, adapter.Found, documents.Taken); !strings.Contains(e.Unresolved, b.order) || len(c.payables(t, b.order)) != 2 {
		t.Errorf("the entry is %+v, and Odoo has %+v", e, c.payables(t, b.order))
	}
	must(t, c.Delete(t.Context(), own))
	if e := c.lookup(t, in, adapter.Found, documents.Taken); e.Unresolved != "" {
		t.Error(e.Unresolved)
	}
}

func (c *contract) testOdooCopiedHiddenAndDeleted(t *testing.T) {
	in := plainBill("COPIED", 1, 90000).handover()
	c.deliver(t, in)
	id := c.only(t, in.Number).ID
	c.inOdoo(t, func(do *odoo.Script) { do.Press("account.move", id, "copy") })
	if i := oneRecord(t, c, adapter.BooksQuery{Foreign: true}, func(i *ledger.Invoice) bool { return is(i.Total, 1071) }); i.Handover != uuid.Nil {
		t.Errorf("a user's copy is read as %+v", i)
	}
	var rule int64
	c.inOdoo(t, func(do *odoo.Script) {
		rule = do.Create("ir.rule", values{"model_id": do.Find("ir.model", json2.Where("model", "=", "account.move")),
			"domain_force": fmt.Sprintf("[('id', '!=', %d)]", id)})
	})
	if result, err := c.Lookup(t.Context(), &adapter.Ref{ID: in.ID, Key: in.Key, Attempted: in.Attempted}); err == nil {
		t.Errorf("the lookup of a hidden bill gives %+v", result)
	}
	if deleted, err := c.Deleted(t.Context(), []string{in.EntryID}); err == nil {
		t.Errorf("asking whether a hidden bill is deleted gives %v", deleted)
	}
	c.inOdoo(t, func(do *odoo.Script) { do.Press("ir.rule", rule, "unlink") })
	must(t, c.Delete(t.Context(), id))
	c.lookup(t, in, adapter.Found, documents.Refused)
}

// With the app Manufacturing, the moves of a kit's order line are those of its components.
func (c *contract) testOdooKitComponents(t *testing.T) {
	b := c.ordered(t, plainBill("KIT", 10, 904))
	must(t, c.Receive(t.Context(), b.order, 10))
	ofOrder := func(r *ledger.Receipt) bool { return r.Order == b.order }
	move := oneRecord(t, c, adapter.BooksQuery{}, ofOrder).ID
	var component int64
	c.inOdoo(t, func(do *odoo.Script) { component = do.Create("product.product", values{"name": "Component"}) })
	_, err := c.tables.Exec(t.Context(), `update stock_move set product_id = $1 where id::text = $2`, component, move)
	must(t, err)
	if got := records(t, c, adapter.BooksQuery{}, ofOrder); len(got) > 0 {
		t.Errorf("components count as received kits: %+v", got[0])
	}
}

func (c *contract) testOdooBlockedVendors(t *testing.T) {
	var tag int64
	c.inOdoo(t, func(do *odoo.Script) {
		tag = do.Create("res.partner.category", values{"name": "payment blocked", "partner_ids": []int64{do.Vendor(vendors[1].Code)}})
	})
	all := func(*ledger.Block) bool { return true }
	if block := oneRecord(t, c, adapter.BooksQuery{}, all); block.Vendor.Number != vendors[1].Code {
		t.Errorf("the block is %+v", block)
	}
	const more = 700 // several pages
	_, err := c.tables.Exec(t.Context(), `
		with added as (
			insert into res_partner (id, commercial_partner_id, name, active, supplier_rank, autopost_bills, group_rfq, group_on)
			select n, n, 'Vendor ' || n, true, 1, 'ask', 'default', 'default' from generate_series(10001, 10000 + $2) n returning id)
		insert into res_partner_res_partner_category_rel (category_id, partner_id) select $1, id from added`, tag, more)
	must(t, err)
	if blocks := records(t, c, adapter.BooksQuery{}, all); len(blocks) != more+1 {
		t.Errorf("%d vendors are blocked, want %d", len(blocks), more+1)
	}
	register, err := c.Suppliers(t.Context())
	if err != nil || len(register) < more || register[len(register)-1].VendorNumber != "odoo-10700" {
		t.Errorf("the register has %d vendors, %v", len(register), err)
	}
}

func (c *contract) testOdooWrongSettings(t *testing.T) {
	for _, name := range []string{"database", "company", "prepayment_account"} {
		if _, err := c.open(t, adapter.Settings{name: "wrong"}).Test(t.Context()); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("a wrong %s gives %v", name, err)
		}
	}
	_, err := c.open(t, adapter.Settings{"api_key": "stored:other"}).Deliver(t.Context(), plainBill("KEY", 1, 100).handover())
	if !errors.Is(err, adapter.ErrLoginRefused) || !errors.Is(err, adapter.ErrNotDone) {
		t.Errorf("a wrong key gives %v", err)
	}
}

func (c *contract) testOdooOwnDraftRefund(t *testing.T) {
	b := c.ordered(t, plainBill("RETURNED", 10, 905))
	must(t, c.Receive(t.Context(), b.order, 10))
	c.deliver(t, c.assigned(t, b.handover(), b.order, 10))
	must(t, c.Return(t.Context(), b.order, 4))
	must(t, c.CreateBills(t.Context(), b.order))
	expect := func(billed, drafted float64) {
		t.Helper()
		if lines, err := c.OrderLines(t.Context(), b.order); err != nil || lines[0].Billed != billed || lines[0].Drafted != drafted {
			t.Errorf("the order has the lines %+v, %v; want %v billed and %v drafted", lines, err, billed, drafted)
		}
	}
	expect(10, -4)
	credit := plainBill("REFUNDED", 4, 905)
	credit.credit = true
	if e := c.deliver(t, c.assigned(t, credit.handover(), b.order, -4)); e.Unresolved != "" {
		t.Error(e.Unresolved)
	}
	expect(6, 0)
}
