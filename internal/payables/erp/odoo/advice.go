package odoo

// Confirming an order makes Odoo expect all of its goods on one receipt. An advice gets a receipt of its own, and its
// quantities are taken off the receipts that no advice has announced. The receipt is created as a draft and confirmed
// afterwards, so a request that arrives after the advice was withdrawn changes no forecast.

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/odoo/json2"
	"github.com/edigw/edigw/internal/store/documents"
)

const (
	modelReceipt = "stock.picking"
	modelMove    = "stock.move"

	// In a receipt's source document, these separate the orders from the number of the advice.
	announced = ", despatch advice "
	withdrawn = ", withdrawn advice "
)

type receipt struct {
	ID                  int64
	Name, State, Origin string
	RestOf              int64 `json:"backorder_id"`
}

// advice returns the number of the receipt's advice, or "". A back order has only copied the source document.
func (r *receipt) advice() string {
	if _, number, _ := strings.Cut(r.Origin, announced); r.RestOf == 0 && !r.withdrawn() {
		return number
	}
	return ""
}

func (r *receipt) withdrawn() bool {
	orders, _, _ := strings.Cut(r.Origin, announced)
	return strings.Contains(orders, withdrawn)
}

func (r *receipt) entry() adapter.Entry {
	e := adapter.Entry{ID: idList(r.ID), Number: r.Name, Status: documents.Taken}
	if r.State == "cancel" || r.withdrawn() {
		e.Status = documents.Refused
		e.Note = "The shipment is no longer expected in Odoo."
	} else if r.State == "done" {
		e.Status = documents.Posted
	}
	return e
}

// move is a line of an open receipt.
type move struct {
	ID      int64
	Picked  bool          // the warehouse has begun to count it
	Demand  json2.Decimal `json:"product_uom_qty"`
	Receipt receipt       `json:"picking_id"`
	Unit    struct {
		ID int64
		sized
	} `json:"product_uom"`
	Line struct {
		orderLink
		Ordered  json2.Decimal `json:"product_qty"`
		Received json2.Decimal `json:"qty_received"`
	} `json:"purchase_line_id"`

	// An advice's move copies these.
	Price      json2.Decimal `json:"price_unit"`
	Type       int64         `json:"picking_type_id"`
	From       int64         `json:"location_id"`
	To         int64         `json:"location_dest_id"`
	Final      int64         `json:"location_final_id"`
	Warehouse  int64         `json:"warehouse_id"`
	References []int64       `json:"reference_ids"`
	Next       []int64       `json:"move_dest_ids"`
}

func (b *books) openMoves(ctx context.Context, clause []any) ([]move, error) {
	return json2.Search[move](ctx, b.Client, modelMove, clause, where("state", "not in", []string{"draft", "done", "cancel"}),
		where("location_id.usage", "in", []string{"supplier", "transit"}))
}

// DeliverAdvice implements adapter.AdviceReceiver.
func (o *odoo) DeliverAdvice(ctx context.Context, advice *adapter.Invoice) (adapter.Entry, error) {
	b, err := o.connect(ctx)
	if err != nil {
		return adapter.Entry{}, notDone(err)
	}
	head, lines, err := b.translateAdvice(ctx, advice)
	if err != nil {
		return adapter.Entry{}, notDone(err)
	}
	if advice.Still != nil {
		if err := advice.Still(ctx); err != nil {
			return adapter.Entry{}, err
		}
	}
	_, failure := b.createOnce(ctx, modelReceipt, advice.ID, head, "move_ids", lines)
	r, err := b.receiptOf(ctx, &advice.Ref)
	if r == nil {
		return adapter.Entry{}, cmp.Or(err, failure, errors.New("the user cannot see the new receipt in Odoo"))
	}
	return r.entry(), o.schedule(ctx, b, r)
}

func (b *books) translateAdvice(ctx context.Context, advice *adapter.Invoice) (head values, lines []values, err error) {
	if !b.hasReceipts() {
		return nil, nil, final("expected shipments need the apps Purchase and Inventory in Odoo")
	}
	assignments := slices.DeleteFunc(slices.Clone(advice.Assignments), func(a ledger.Assignment) bool { return a.Receipt != "" })
	if len(assignments) == 0 {
		return nil, nil, final("no confirmed order expects its goods. %s", advice.Unassigned)
	}
	orders, ordered, err := b.assignedOrders(ctx, assignments)
	if err != nil {
		return nil, nil, err
	}
	var ids []int64
	for _, o := range orders {
		ids = append(ids, o.ID)
	}
	moves, err := b.openMoves(ctx, where("purchase_line_id.order_id", "in", ids))
	if err != nil {
		return nil, nil, err
	}
	models := map[int64]move{}                 // by order line
	unannounced := map[int64]decimal.Decimal{} // likewise, in its unit
	for _, m := range moves {
		if _, known := models[m.Line.ID]; !known {
			models[m.Line.ID] = m
			unannounced[m.Line.ID] = m.Line.Ordered.Sub(m.Line.Received.Decimal)
		}
		if m.Receipt.advice() != "" {
			unannounced[m.Line.ID] = unannounced[m.Line.ID].Sub(m.Line.convert(m.Demand, m.Unit.sized).Decimal)
		}
	}
	var origins []string
	for _, a := range assignments {
		target := ordered[a.OrderLine]
		o, m := target.order, models[target.ID]
		// The books show neither a cancelled back order nor the advices that an earlier release has delivered.
		if unannounced[target.ID] = unannounced[target.ID].Sub(a.Quantity); unannounced[target.ID].Round(4).IsNegative() {
			return nil, nil, final("Odoo expects less than line %d of the advice under the order %s; check its receipts, and send "+
				"the advice again", a.Index+1, o.Name)
		}
		if head == nil {
			head = values{"partner_id/.id": idList(o.Address.ID), "user_id/.id": "", "picking_type_id/.id": idList(m.Type),
				"location_id/.id": idList(m.From), "location_dest_id/.id": idList(m.To)}
		} else if head["picking_type_id/.id"] != idList(m.Type) {
			return nil, nil, final("the advice's orders are for different warehouses; receive each on its own receipt in Odoo")
		}
		if !slices.Contains(origins, o.Name) {
			origins = append(origins, o.Name)
		}
		lines = append(lines, values{
			"purchase_line_id/.id": idList(target.ID), "product_id/.id": idList(target.Product.ID), "origin": o.Name,
			"product_uom/.id": idList(target.Unit), "product_uom_qty": a.Quantity.String(), "price_unit": m.Price.String(),
			"location_id/.id": idList(m.From), "location_dest_id/.id": idList(m.To), "location_final_id/.id": idList(m.Final),
			"warehouse_id/.id": idList(m.Warehouse), "reference_ids/.id": idList(m.References...), "move_dest_ids/.id": idList(m.Next...),
		})
	}
	head["origin"] = strings.Join(origins, ", ") + announced + oneLine(advice.Number)
	var note notes
	note.add(noteKey, advice.Key.String())
	head["note"] = note
	if day := advice.Shipment.Arrival; day != "" {
		head["scheduled_date"] = day + " 12:00:00" // in UTC, so the same day nearly everywhere
	}
	return head, lines, nil
}

// receiptOf returns nil if the hand-over has no receipt.
func (b *books) receiptOf(ctx context.Context, ref *adapter.Ref) (*receipt, error) {
	id, err := b.resolve(ctx, ref.ID, ref.EntryID != "")
	if id == 0 {
		return nil, err
	}
	list, err := json2.Search[receipt](ctx, b.Client, modelReceipt, where("id", "=", id))
	if len(list) == 0 {
		return nil, err
	}
	return &list[0], err
}

// schedule confirms an advice's receipt, and reduces the unannounced ones until Odoo expects no more than was ordered. It
// can be repeated after an interruption.
func (o *odoo) schedule(ctx context.Context, b *books, r *receipt) error {
	if r.State == "cancel" || r.withdrawn() {
		return nil
	}
	o.rescheduling.Lock()
	defer o.rescheduling.Unlock()
	if r.State == "draft" {
		if err := b.Call(ctx, nil, modelReceipt, "action_confirm", values{"ids": []int64{r.ID}}); err != nil {
			return err
		}
	}
	moves, err := b.openMoves(ctx, where("purchase_line_id.move_ids.picking_id", "=", r.ID))
	if err != nil {
		return err
	}
	expected := map[int64]decimal.Decimal{} // by order line, in its unit
	for _, m := range moves {
		expected[m.Line.ID] = expected[m.Line.ID].Add(m.Line.convert(m.Demand, m.Unit.sized).Decimal)
	}
	others, changed := []int64{}, []int64{}
	var changes []values
	for _, m := range moves {
		if m.Receipt.ID == r.ID || m.Receipt.advice() != "" || m.Picked {
			continue
		}
		others = append(others, m.Receipt.ID)
		demand := m.Line.convert(m.Demand, m.Unit.sized).Decimal
		excess := expected[m.Line.ID].Add(m.Line.Received.Decimal).Sub(m.Line.Ordered.Decimal)
		if cut := decimal.Min(excess, demand); cut.IsPositive() {
			expected[m.Line.ID] = expected[m.Line.ID].Sub(cut)
			changed = append(changed, m.ID)
			changes = append(changes, values{"product_uom_qty": m.Demand.Mul(demand.Sub(cut)).Div(demand).InexactFloat64()})
		}
	}
	if changes != nil {
		args := values{"ids": changed, "vals_list": changes, "specification": values{}}
		if err := b.Call(ctx, nil, modelMove, "web_save_multi", args); err != nil {
			return err
		}
	}
	var empty []int64
	err = b.Call(ctx, &empty, modelReceipt, "search", values{"domain": domain{where("id", "in", others),
		where("move_ids", "not any", domain{"|", where("product_uom_qty", ">", 0), where("quantity", ">", 0)})}})
	if len(empty) == 0 {
		return err
	}
	return b.Call(ctx, nil, modelReceipt, "action_cancel", values{"ids": empty})
}

// LookupAdvice implements adapter.AdviceReceiver. It completes a receipt that the gateway sees for the first time.
func (o *odoo) LookupAdvice(ctx context.Context, ref *adapter.Ref) (adapter.Result, error) {
	b, err := o.connect(ctx)
	if err != nil {
		return adapter.Result{}, err
	}
	r, err := b.receiptOf(ctx, ref)
	switch {
	case err != nil:
		return adapter.Result{}, err
	case r == nil:
		return b.otherVersion(ctx, ref)
	case ref.EntryID == "":
		err = o.schedule(ctx, b, r)
	}
	return adapter.Result{Presence: adapter.Found, Entry: r.entry()}, err
}

// otherVersion looks for the receipt of another version of an advice, which a restore may have made the gateway forget.
func (b *books) otherVersion(ctx context.Context, ref *adapter.Ref) (adapter.Result, error) {
	if !b.hasReceipts() {
		return adapter.Result{Presence: adapter.Absent}, nil
	}
	list, err := json2.Search[receipt](ctx, b.Client, modelReceipt, where("origin", "like", announced), where("note", "like", ref.Key),
		where("backorder_id", "=", false), where("state", "not in", []string{"draft", "cancel"}))
	if len(list) > 0 {
		return adapter.Result{Presence: adapter.Other, Entry: list[0].entry()}, nil
	}
	return adapter.Result{Presence: adapter.Absent}, err
}

// WithdrawAdvice implements adapter.AdviceReceiver. The goods are still on order, so the receipt becomes an unannounced one.
func (o *odoo) WithdrawAdvice(ctx context.Context, ref *adapter.Ref) error {
	b, err := o.connect(ctx)
	if err != nil {
		return err
	}
	r, err := b.receiptOf(ctx, ref)
	switch {
	case r == nil || r.State == "cancel" || r.withdrawn():
		return err
	case r.State == "done":
		return final("the goods have already been received in Odoo, on %s", r.Name)
	}
	orders, _, _ := strings.Cut(r.Origin, announced)
	return b.Write(ctx, modelReceipt, r.ID, values{"origin": orders + withdrawn + oneLine(ref.Number)})
}
