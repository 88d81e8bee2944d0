//go:build integration && long && linux

package erp_test

import (
	"testing"
	"time"

	"github.com/edigw/edigw/internal/payables/erp/odoo/json2"
	"github.com/edigw/edigw/internal/testkit/erptest"
	"github.com/edigw/edigw/internal/testkit/odoo"
)

func (x *purchases) inOdoo(t *testing.T, steps func(do *odoo.Script)) {
	t.Helper()
	(&contract{system: x.system}).inOdoo(t, steps)
}

func (x *purchases) testOdooControlPolicy(t *testing.T) {
	x.inOdoo(t, func(do *odoo.Script) {
		do.Create("product.product", values{"name": "Cleaning", "type": "service", "purchase_method": "receive"})
		do.Create("product.product", values{"name": "Crates", "is_storable": true, "purchase_method": "purchase"})
	})
	order := x.purchase(t, erptest.PurchaseLine{Product: "Cleaning", Quantity: 100, Price: cents(4300).decimal()})
	confirm := func(quantity int) {
		x.inOdoo(t, func(do *odoo.Script) {
			do.Write("purchase.order.line", do.Find("purchase.order.line", json2.Where("order_id.name", "=", order)),
				values{"qty_received": quantity})
		})
		x.refresh(t)
	}
	confirm(10)
	x.invoice(t, trade{number: "HOURS", order: order, lines: []goodsLine{{text: "Cleaning", quantity: 100, price: 4300}}})
	x.expect(t, "HOURS", waiting)
	confirm(100)
	x.expect(t, "HOURS", delivered)
	x.expectBilled(t, order, 100)

	order = x.purchase(t, erptest.PurchaseLine{Product: "Crates", Quantity: 50, Price: cents(4500).decimal()})
	x.invoice(t, trade{number: "UPFRONT", order: order, lines: []goodsLine{{text: "Crates", quantity: 50, price: 4500}}})
	x.expect(t, "UPFRONT", delivered)
	x.expectBilled(t, order, 50)
}

func (x *purchases) testOdooDownPayment(t *testing.T) {
	order := x.received(t, beans(100, 5300))
	advance, err := x.Key(t.Context(), vendors[0].Code, "ADVANCE", time.Now().AddDate(0, 0, -20).Format(time.DateOnly), cents(150000).decimal())
	must(t, err)
	x.inOdoo(t, func(do *odoo.Script) {
		line := do.Create("purchase.order.line", values{"order_id": do.Find("purchase.order", json2.Where("name", "=", order)),
			"name": "Down Payment", "is_downpayment": true, "product_qty": 0, "price_unit": 1500})
		do.Write("account.move.line", do.Find("account.move.line", json2.Where("move_id", "=", advance),
			json2.Where("display_type", "=", "product")), values{"purchase_line_id": line})
	})
	x.invoice(t, trade{number: "FINAL", order: order, lines: []goodsLine{{quantity: 100, price: 5300},
		{text: "Advance", quantity: -1, price: 150000}}})
	x.expect(t, "FINAL", delivered)
	x.expectBilled(t, order, 100)
	(&contract{system: x.system}).wantText(t, "invoiced", `select invoice_status from purchase_order where name = $1`, order)
}
