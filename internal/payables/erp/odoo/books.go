package odoo

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/odoo/json2"
)

const pageSize = 300

// reading is a query for one page, and its result.
type reading struct {
	adapter.BooksQuery
	adapter.BooksPage
	after int64
}

// changed selects the records for which one of the timestamps is recent enough.
func (r *reading) changed(fields ...string) (clauses domain) {
	if r.Since.IsZero() {
		return nil
	}
	for i, field := range fields {
		if i < len(fields)-1 {
			clauses = append(clauses, "|")
		}
		clauses = append(clauses, where(field, ">=", r.Since.UTC().Format(time.DateTime)))
	}
	return clauses
}

// add appends the record for an ID. A nil record no longer counts.
func (r *reading) add(id int64, record ledger.Record) {
	if record == nil {
		r.Removed = append(r.Removed, idList(id))
	} else {
		r.Records = append(r.Records, record)
	}
	if len(r.Records)+len(r.Removed) == pageSize {
		r.Next = idList(id)
	}
}

// ReadBooks implements adapter.BooksReader.
func (o *odoo) ReadBooks(ctx context.Context, q adapter.BooksQuery) (adapter.BooksPage, error) {
	b, err := o.connect(ctx)
	if err != nil {
		return adapter.BooksPage{}, err
	}
	r := &reading{BooksQuery: q}
	switch r.after, err = strconv.ParseInt(cmp.Or(q.After, "0"), 10, 64); {
	case err != nil:
		err = fmt.Errorf("invalid cursor: %w", err)
	case q.Kind == ledger.Invoices:
		err = b.readBills(ctx, r)
	case q.Kind == ledger.Orders && b.hasOrders():
		err = b.readOrders(ctx, r)
	case q.Kind == ledger.Receipts && b.hasReceipts():
		err = b.readReceipts(ctx, r)
	case q.Kind == ledger.Blocks:
		err = b.readBlocks(ctx, r)
	default:
		err = adapter.ErrNotKept
	}
	return r.BooksPage, err
}

type sized struct{ Factor json2.Decimal }

// orderLink is the order line of a bill's line or of a stock move.
type orderLink struct {
	ID      int64
	Order   named `json:"order_id"`
	Product int64 `json:"product_id"`
	Unit    sized `json:"product_uom_id"`
}

// convert expresses a quantity in the unit of the order line.
func (l orderLink) convert(quantity json2.Decimal, from sized) json2.Decimal {
	if to := l.Unit.Factor; !to.IsZero() && !from.Factor.IsZero() && !to.Equal(from.Factor.Decimal) {
		quantity.Decimal = quantity.Mul(from.Factor.Decimal).DivRound(to.Decimal, 6)
	}
	return quantity
}

func (b *books) readBills(ctx context.Context, r *reading) error {
	clauses := r.changed("write_date", "line_ids.write_date")
	if r.Foreign {
		b.Client = b.Sharing(modelLine) // the search for copies depends on the bills, and not on their lines
		// A user's copy of a bill has its notes, but not its files.
		clauses = append(clauses, "|", where("create_uid", "!=", b.user),
			where("attachment_ids", "not any", domain{where("name", "=", ticketName)}))
	}
	list, err := b.bills(ctx, r.after, pageSize, clauses...)
	if err != nil || len(list) == 0 {
		return err
	}
	type line struct {
		Bill     int64 `json:"move_id"`
		Quantity json2.Decimal
		Unit     sized         `json:"product_uom_id"`
		Net      json2.Decimal `json:"price_subtotal"`
		Link     orderLink     `json:"purchase_line_id"`
	}
	var lines []line
	if b.hasOrders() {
		lines, err = json2.Search[line](ctx, b.Client, modelLine, where("move_id", "in", billIDs(list)),
			where("purchase_line_id", "!=", false), where("display_type", "=", "product"))
	}
	for _, m := range list {
		if m.Vendor.ID == 0 { // an upload that nobody has filled in yet
			r.add(m.ID, nil)
			continue
		}
		i := &ledger.Invoice{ID: idList(m.ID), Entry: m.number(), Vendor: m.Vendor.inLedger(), Number: m.Ref, Date: m.Date,
			Currency: m.Currency.Name, Total: m.total(), Status: m.status(), Handover: m.handover, PaymentReference: m.PaymentReference}
		if keys := m.Notes.get(noteKey); m.handover != uuid.Nil && len(keys) > 0 {
			i.Key, _ = uuid.Parse(keys[0]) // optional, and a user may have changed it
		}
		for _, l := range lines {
			if l.Bill == m.ID && !m.offsets(m.Reverses) { // a reversed bill counts as cancelled, so its reversal frees nothing
				i.Order = cmp.Or(i.Order, l.Link.Order.Name)
				i.Lines = append(i.Lines, ledger.InvoiceLine{Order: l.Link.Order.Name, OrderLine: idList(l.Link.ID),
					Quantity: m.signed(l.Link.convert(l.Quantity, l.Unit).Decimal), Net: m.signed(l.Net.Decimal)})
			}
		}
		i.Expected = m.State == "draft" && m.Ref == "" && m.Scan == 0 && m.handover == uuid.Nil && i.Lines != nil
		r.add(m.ID, i)
	}
	return err
}

// dayOf returns the date of a timestamp.
func dayOf(timestamp string) string {
	day, _, _ := strings.Cut(timestamp, " ")
	return day
}

// agreedOrder is an order with the lines of its payment term.
type agreedOrder struct {
	order
	Term paymentTerm `json:"payment_term_id"`
}

// days returns nil unless the whole amount is due after a fixed number of days.
func (t paymentTerm) days() *int {
	if len(t.Lines) != 1 || t.Lines[0].From != "days_after" {
		return nil
	}
	return &t.Lines[0].Days
}

func (b *books) readOrders(ctx context.Context, r *reading) error {
	clauses := append(r.changed("write_date", "order_line.write_date"), b.own())
	if r.IDs != nil {
		clauses = domain{where("id", "in", parseIDs(r.IDs)), b.own()}
	}
	list, err := json2.Page[agreedOrder](ctx, b.Client, modelOrder, r.after, pageSize, clauses...)
	for _, o := range list {
		if o.State != "purchase" && o.State != "cancel" {
			r.add(o.ID, nil)
			continue
		}
		record := &ledger.Order{ID: idList(o.ID), Number: o.Name, Vendor: o.Address.Vendor.inLedger(), Date: dayOf(o.Approved),
			Currency: o.Currency.Name, Cancelled: o.State == "cancel", PaymentDays: o.Term.days()}
		for _, l := range o.Lines {
			if l.Heading == "" && (l.Product.ID != 0 || l.DownPayment) {
				record.Lines = append(record.Lines, b.orderLineOf(&l, o.Address.Vendor.ID))
			}
		}
		r.add(o.ID, record)
	}
	return err
}

// orderLineOf follows the product's control policy, which says whether billing needs a receipt.
func (b *books) orderLineOf(l *orderLine, vendor int64) ledger.OrderLine {
	price := l.Price.Decimal
	if !l.Quantity.IsZero() && !price.Mul(l.Quantity.Decimal).Round(2).Equal(l.Net.Round(2)) { // it includes tax
		price = l.Net.DivRound(l.Quantity.Decimal, 6)
	}
	u := b.units.byID(l.Unit)
	line := ledger.OrderLine{ID: idList(l.ID), Item: l.Product.item(vendor), Quantity: model.NumberOf(l.Quantity.Decimal),
		Unit: u.code, Price: model.NumberOf(price), Service: l.Method != "stock_moves", DownPayment: l.DownPayment}
	if base := b.units.baseOf(u); u.code == "" && base.code != "" {
		line.BaseUnit = base.code
		line.Factor = model.NumberOf(decimal.RequireFromString(u.Factor.DivRound(base.Factor.Decimal, 9).String()))
	}
	switch onReceipt := l.Product.Billing == "receive"; {
	case line.Service && onReceipt:
		line.Received = model.NumberOf(l.Received.Decimal)
	case !line.Service && !onReceipt:
		line.BilledOnOrder = true
	}
	return line
}

// parseIDs omits anything that cannot be the ID of a record.
func parseIDs(ids []string) []int64 {
	numbers := []int64{}
	for _, id := range ids {
		if number, err := strconv.ParseInt(id, 10, 32); err == nil {
			numbers = append(numbers, number)
		}
	}
	return numbers
}

// readReceipts reads the moves from and to vendors. Odoo cannot cancel a booked move, only return it or correct its quantity.
func (b *books) readReceipts(ctx context.Context, r *reading) error {
	outside := []string{"supplier", "transit"}
	clauses := append(r.changed("write_date"), b.own(), where("state", "=", "done"), where("purchase_line_id", "!=", false),
		"|", where("location_id.usage", "in", outside), where("location_dest_id.usage", "in", outside))
	list, err := json2.Page[struct {
		ID       int64
		Date     string
		Product  int64 `json:"product_id"`
		Quantity json2.Decimal
		Unit     sized     `json:"product_uom"`
		From     string    `json:"location_usage"`
		Link     orderLink `json:"purchase_line_id"`
		Receipt  receipt   `json:"picking_id"`
	}](ctx, b.Client, modelMove, r.after, pageSize, clauses...)
	for _, m := range list {
		if m.Product != m.Link.Product { // a component of a kit, whose quantity is not that of the order line
			r.add(m.ID, nil)
			continue
		}
		quantity := m.Link.convert(m.Quantity, m.Unit).Decimal
		if !slices.Contains(outside, m.From) {
			quantity = quantity.Neg()
		}
		r.add(m.ID, &ledger.Receipt{ID: idList(m.ID), Number: m.Receipt.Name, Order: m.Link.Order.Name, OrderLine: idList(m.Link.ID),
			Delivery: m.Receipt.advice(), Date: dayOf(m.Date), Quantity: model.NumberOf(quantity)})
	}
	return err
}

// readBlocks reads the contacts with a tag, because Odoo has no payment block for a vendor.
func (b *books) readBlocks(ctx context.Context, r *reading) error {
	tag := b.settings["blocked_tag"]
	client := b.With(values{"active_test": false})
	list, err := json2.Page[address](ctx, client, modelPartner, r.after, pageSize, where("category_id.name", "=ilike", tag))
	for _, a := range list {
		r.add(a.ID, &ledger.Block{Vendor: a.Vendor.inLedger(), Reason: fmt.Sprintf("Tagged %q in Odoo", tag)})
	}
	return err
}

// Deleted implements adapter.BooksReader. It uses read, which omits a deleted record but fails for a hidden one. A search
// would omit both.
func (o *odoo) Deleted(ctx context.Context, ids []string) ([]string, error) {
	b, err := o.connect(ctx)
	if err != nil {
		return nil, err
	}
	var found []record
	if err := b.Call(ctx, &found, modelBill, "read", values{"ids": parseIDs(ids), "fields": []string{"state"}}); err != nil {
		return nil, err
	}
	kept := map[string]bool{}
	for _, m := range found {
		kept[idList(m.ID)] = true
	}
	return slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return kept[id] }), nil
}
