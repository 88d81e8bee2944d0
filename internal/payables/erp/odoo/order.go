package odoo

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/content"
	"github.com/edigw/edigw/internal/payables/erp/odoo/json2"
)

const modelOrder = "purchase.order"

type address struct {
	ID     int64
	Vendor contact `json:"commercial_partner_id"`
}

type order struct {
	ID          int64
	Name, State string
	Approved    string      `json:"date_approve"`
	Address     address     `json:"partner_id"`
	Currency    named       `json:"currency_id"`
	Term        int64       `json:"payment_term_id"`
	Lines       []orderLine `json:"order_line"` // with headings and notes
}

type orderLine struct {
	ID          int64
	Name        string
	Heading     string         `json:"display_type"` // empty unless it is a heading or a note
	DownPayment bool           `json:"is_downpayment"`
	Product     orderedProduct `json:"product_id"`
	Unit        int64          `json:"product_uom_id"`
	Quantity    json2.Decimal  `json:"product_qty"`
	Received    json2.Decimal  `json:"qty_received"`
	Method      string         `json:"qty_received_method"`
	Price       json2.Decimal  `json:"price_unit_discounted"`
	Net         json2.Decimal  `json:"price_subtotal"`
	Taxes       []int64        `json:"tax_ids"`

	order *order
}

// orderedProduct has the field that only the app Purchase adds.
type orderedProduct struct {
	product
	Billing string `json:"purchase_method"` // "purchase" as ordered, or "receive" as received
}

type product struct {
	ID            int64
	Name, Barcode string
	Code          string  `json:"default_code"`
	Unit          int64   `json:"uom_id"`
	Taxes         []int64 `json:"supplier_taxes_id"`
	Sellers       []struct {
		Address address `json:"partner_id"`
		Variant int64   `json:"product_id"`
		Code    string  `json:"product_code"`
	} `json:"seller_ids"`
}

// item returns the identifiers under which a vendor knows the product.
func (p *product) item(vendor int64) ledger.Item {
	item := ledger.Item{GTIN: p.Barcode, BuyerItem: p.Code, Description: p.Name}
	for _, s := range p.Sellers {
		if s.Address.Vendor.ID == vendor && (s.Variant == 0 || s.Variant == p.ID) && item.SupplierItem == "" {
			item.SupplierItem = s.Code
		}
	}
	return item
}

// sameItem decides by the first identifier that both items have.
func sameItem(a, b ledger.Item) bool {
	for _, pair := range [][2]string{
		{strings.TrimLeft(a.GTIN, "0"), strings.TrimLeft(b.GTIN, "0")}, {a.BuyerItem, b.BuyerItem}, {a.SupplierItem, b.SupplierItem},
	} {
		if pair[0] != "" && pair[1] != "" {
			return strings.EqualFold(pair[0], pair[1])
		}
	}
	return false
}

// WritesAssignments implements adapter.AssignmentWriter.
func (*odoo) WritesAssignments() {}

// assignedOrders reads the orders of assignments in one call. It returns them by their names, and their lines by their IDs.
func (b *books) assignedOrders(ctx context.Context, assignments []ledger.Assignment) (map[string]*order, map[string]*orderLine, error) {
	if len(assignments) == 0 {
		return nil, nil, nil
	}
	var ids []int64
	for _, a := range assignments {
		id, _ := strconv.ParseInt(a.Order, 10, 64) // 0 matches no order
		ids = append(ids, id)
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)
	assigned := func(o *order) bool { return slices.Contains(ids, o.ID) }
	list, err := b.ordersTogether(ctx, assigned, where("id", "in", ids), where("state", "=", "purchase"))
	if err != nil {
		return nil, nil, err
	}
	orders, lines := map[string]*order{}, map[string]*orderLine{}
	for i := range list {
		o := &list[i]
		orders[o.Name] = o
		for j := range o.Lines {
			o.Lines[j].order = o
			lines[idList(o.Lines[j].ID)] = &o.Lines[j]
		}
	}
	if slices.ContainsFunc(assignments, func(a ledger.Assignment) bool { return lines[a.OrderLine] == nil }) {
		return nil, nil, adapter.ErrOrderChanged
	}
	return orders, lines, nil
}

// products returns the products that may be among the items.
func (b *books) products(ctx context.Context, items []ledger.Item) ([]product, error) {
	barcodes, codes, vendorCodes := []string{}, []string{}, []string{}
	for _, item := range items {
		barcodes = append(barcodes, content.GTINForms(item.GTIN)...)
		if item.BuyerItem != "" {
			codes = append(codes, item.BuyerItem)
		}
		if item.SupplierItem != "" {
			vendorCodes = append(vendorCodes, item.SupplierItem)
		}
	}
	if len(barcodes)+len(codes)+len(vendorCodes) == 0 {
		return nil, nil
	}
	found, err := searchTogether[product](ctx, b, stepProducts, "product.product", "|", where("barcode", "in", barcodes),
		"|", where("default_code", "in", codes), where("seller_ids.product_code", "in", vendorCodes))
	return slices.DeleteFunc(found, func(p product) bool { // another delivery has asked for it
		asked := slices.Contains(barcodes, p.Barcode) || slices.Contains(codes, p.Code)
		for _, s := range p.Sellers {
			asked = asked || slices.Contains(vendorCodes, s.Code)
		}
		return !asked
	}), err
}
