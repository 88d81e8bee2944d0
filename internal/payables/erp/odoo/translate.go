package odoo

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/content"
	"github.com/edigw/edigw/internal/payables/erp/odoo/json2"
)

var one = decimal.NewFromInt(1)

// draft is a bill in the making, in the columns of createOnce.
type draft struct {
	head  values
	lines []values
	notes notes

	*installation
	source   *content.Invoice
	vendor   *vendor
	currency currency
	rules    *taxRules
	orders   map[string]*order     // that it is linked to, by name
	ordered  map[string]*orderLine // their lines, by ID
	products []product

	refund bool
	sign   decimal.Decimal           // -1 if the amount due is negative, which Odoo would not post
	net    decimal.Decimal           // of the lines so far
	bases  map[int64]decimal.Decimal // by tax
	linked []int64                   // the order lines
}

// translate builds the bill for an invoice. It only reads from Odoo. The error is ErrFinal if Odoo lacks the vendor, the
// currency, a tax or an account for the prepayment.
func (b *books) translate(ctx context.Context, in *adapter.Invoice) (*draft, error) {
	s, err := content.Read(in.UBL)
	if err != nil {
		return nil, final("the UBL file cannot be read: %v", err)
	}
	if len(s.Lines) == 0 {
		return nil, final("the invoice has no lines; enter it in Odoo by hand")
	}
	d := &draft{installation: b.installation, source: s, sign: one, bases: map[int64]decimal.Decimal{}}
	if err := b.readMasterData(ctx, d, in); err != nil {
		return nil, err
	}
	d.head = values{"move_type": "in_invoice", "company_id/.id": idList(b.company.ID), "partner_id/.id": idList(d.vendor.ID),
		"currency_id/.id": idList(d.currency.ID), "ref": oneLine(in.Number), "invoice_date": in.IssueDate}
	if s.Payable.IsNegative() {
		d.sign = one.Neg()
	}
	if d.refund = s.Credit != s.Payable.IsNegative(); d.refund {
		d.head["move_type"] = "in_refund"
	}
	d.notes.add(noteKey, in.Key.String())
	if err := d.addLines(); err != nil {
		return nil, err
	}
	if err := b.checkDrafts(ctx, d); err != nil {
		return nil, err
	}
	if !s.Prepaid.IsZero() {
		account, err := b.prepaymentAccount(ctx)
		if err != nil {
			return nil, err
		}
		prepaid := d.amount(s.Prepaid)
		// This line has columns of its own, because an empty cell would keep Odoo from choosing the other lines' accounts.
		maps.Copy(d.head, values{"line_ids/name": "Prepaid", "line_ids/sequence": "1000", "line_ids/tax_ids/.id": "",
			"line_ids/account_id/.id": idList(account), "line_ids/price_unit": prepaid.Neg().String()})
		if a := s.PrepaidAssigned; a != nil {
			count := d.count(a)
			maps.Copy(d.head, values{"line_ids/purchase_line_id/.id": a.OrderLine, "line_ids/quantity": count.String(),
				"line_ids/price_unit": prepaid.Neg().DivRound(count, 14).String()})
		}
		d.net = d.net.Sub(prepaid)
		d.notes.add(notePrepaid, prepaid.StringFixed(d.currency.Digits))
	}
	if err := d.setTotals(); err != nil {
		return nil, err
	}
	if err := b.addPayment(ctx, d, &in.Ref); err != nil {
		return nil, err
	}
	d.head["narration"] = d.notes
	return d, nil
}

func (b *books) readMasterData(ctx context.Context, d *draft, in *adapter.Invoice) (err error) {
	s, ref := d.source, &in.Ref
	if d.vendor, err = b.vendor(ctx, ref, s.Seller.Identifiers()); err != nil {
		return err
	}
	if d.currency = b.company.Currency; d.currency.Name != ref.Currency {
		found, err := json2.Search[currency](ctx, b.Client, "res.currency", where("name", "=", ref.Currency))
		if err != nil {
			return err
		} else if len(found) == 0 {
			return final("the currency %s is not active in Odoo; activate it, enter its rate and send the invoice again", ref.Currency)
		}
		d.currency = found[0]
	}
	if d.rules, err = b.taxRules(ctx, d.vendor, append(s.Marks("tax_scheme"), "VAT")[0]); err != nil {
		return err
	}
	if d.orders, d.ordered, err = b.assignedOrders(ctx, in.Assignments); err != nil {
		return err
	}
	s.Apply(in.Assignments, d.currency.Digits)
	var items []ledger.Item
	for _, l := range s.Lines {
		if l.Assigned == nil {
			items = append(items, l.Item())
		}
	}
	d.products, err = b.products(ctx, items)
	return err
}

func (b *books) prepaymentAccount(ctx context.Context) (int64, error) {
	code := b.settings["prepayment_account"]
	if code == "" {
		return 0, final("a part of the invoice is prepaid or withheld, but Odoo would pay the total; set the destination's " +
			"prepayment_account and send it again, or enter it in Odoo and choose Booked by hand")
	}
	found, err := json2.Search[record](ctx, b.Client, "account.account", where("code", "=", code))
	if err != nil {
		return 0, err
	} else if len(found) != 1 {
		return 0, final("Odoo has no account with the code %s; correct prepayment_account", code)
	}
	return found[0].ID, nil
}

// amount returns a stated amount as the bill has it.
func (d *draft) amount(stated decimal.Decimal) decimal.Decimal {
	return stated.Mul(d.sign).Round(d.currency.Digits)
}

// add appends a line. Odoo stores no line amount, but keeps a price unrounded.
func (d *draft) add(name string, quantity, amount decimal.Decimal, t tax) values {
	price := decimal.Zero
	if !amount.IsZero() {
		if quantity.IsZero() {
			quantity = one
		}
		price = amount.DivRound(quantity, 14)
	}
	line := values{"name": name, "quantity": quantity.String(), "price_unit": price.String(), "tax_ids/.id": idList(t.ID)}
	d.lines = append(d.lines, line)
	d.net = d.net.Add(amount)
	d.bases[t.ID] = d.bases[t.ID].Add(amount)
	return line
}

func (d *draft) addLines() error {
	for i := range d.source.Lines {
		if err := d.addItem(&d.source.Lines[i]); err != nil {
			return err
		}
	}
	// An allowance or charge follows the goods.
	preferred := append(slices.Sorted(maps.Keys(d.bases)), d.company.DefaultTax)
	for _, a := range d.source.Adjustments {
		t, err := d.rules.choose(a.Category, preferred)
		if err != nil {
			return err
		}
		d.add(a.Name(), one, d.amount(a.Value()), t)
	}
	d.head["invoice_origin"] = cmp.Or(strings.Join(slices.Sorted(maps.Keys(d.orders)), ", "), oneLine(d.source.Order))
	return nil
}

// count returns the quantity of an assignment as the bill has it.
func (d *draft) count(a *ledger.Assignment) decimal.Decimal {
	if d.refund {
		return a.Quantity.Neg()
	}
	return a.Quantity
}

// addItem appends a line with its order line. A line without one gets its product, provided that the units are convertible.
func (d *draft) addItem(l *content.Line) error {
	stated := l.Quantity()
	count := stated.Value.Mul(d.sign)
	text := []string{l.Name, l.Description}
	var target *orderLine
	var p product
	if l.Assigned != nil {
		target, count = d.ordered[l.Assigned.OrderLine], d.count(l.Assigned)
		p = target.Product.product
	} else {
		p = d.product(l.Item())
		if converted, ok := d.units.convert(count, stated.Unit, p.Unit); ok && p.ID != 0 {
			target, count = &orderLine{Product: orderedProduct{product: p}, Unit: p.Unit}, converted
		} else {
			target = &orderLine{Unit: d.units.byCode(stated.Unit).ID}
			if code := cmp.Or(l.GTIN, l.BuyerItem, l.SellerItem); code != "" && code != l.Name {
				text = append(text, "Item: "+code)
			}
		}
	}
	t, err := d.rules.choose(l.Category, slices.Concat(target.Taxes, p.Taxes, []int64{d.company.DefaultTax}))
	if err != nil {
		return err
	}
	if count = d.units.round(count); target.Unit == 0 || count.IsZero() || !count.Abs().Equal(stated.Value.Abs()) {
		text = append(text, oneLine(fmt.Sprintf("Quantity: %s %s", stated.Value, stated.Unit)))
	}
	text = slices.DeleteFunc(text, func(s string) bool { return s == "" })
	line := d.add(strings.Join(text, "\n"), count, d.amount(l.Amount), t)
	line["product_id/.id"] = idList(target.Product.ID)
	line["product_uom_id/.id"] = idList(target.Unit)
	if target.ID != 0 {
		line["purchase_line_id/.id"] = idList(target.ID)
		d.linked = append(d.linked, target.ID)
	}
	return nil
}

// product returns the only product for an item, or the zero product.
func (d *draft) product(item ledger.Item) (found product) {
	for i := range d.products {
		if same := sameItem(d.products[i].item(d.vendor.ID), item); same && found.ID != 0 {
			return product{}
		} else if same {
			found = d.products[i]
		}
	}
	return found
}

// setTotals gives each tax group the amount that the supplier has stated, however Odoo would round it, and adds a line
// for any rounding of the total.
func (d *draft) setTotals() error {
	total := d.net
	open := map[string]decimal.Decimal{} // by percentage
	for _, t := range d.source.Taxes {
		percent := t.Category.Percent.String()
		open[percent] = open[percent].Add(d.amount(t.Amount))
		total = total.Add(d.amount(t.Amount))
	}
	amounts := map[int64]decimal.Decimal{} // by group
	groups := map[string]int64{}           // by percentage
	for _, t := range d.rules.taxes {
		if base, used := d.bases[t.ID]; used && !t.charged().IsZero() {
			percent := t.charged().String()
			amount := base.Mul(t.charged()).Shift(-2).Round(d.currency.Digits)
			amounts[t.Group] = amounts[t.Group].Add(amount)
			open[percent] = open[percent].Sub(amount)
			groups[percent] = t.Group
		}
	}
	for percent, rest := range open {
		if group, ok := groups[percent]; ok {
			amounts[group] = amounts[group].Add(rest)
		} else if !rest.IsZero() {
			return final("the invoice has a tax of %s that belongs to no line; enter it in Odoo by hand", rest)
		}
	}
	var list []values
	for group, amount := range amounts {
		list = append(list, values{"id": group, "tax_amount_currency": amount.InexactFloat64()})
	}
	if list != nil {
		d.head["tax_totals"] = values{"subtotals": []values{{"tax_groups": list}}}
	}
	if rounding := d.amount(d.source.Payable).Sub(total); !rounding.IsZero() {
		d.add("Rounding of the invoice total", one, rounding, tax{})
	}
	return nil
}
