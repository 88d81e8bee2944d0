package tryton

// Tryton keeps a draft invoice for whatever part of a purchase no invoice line refers to. So our lines get the purchase's
// lines as their origin, and Tryton's own draft is then deleted. Tryton creates a new one if anything remains to be billed.

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/tryton/rpc"
)

const (
	modelPurchase     = "purchase.purchase"
	modelPurchaseLine = "purchase.line"
)

// confirmed lists the states of a purchase that has been placed.
var confirmed = []string{"confirmed", "processing", "done"}

type purchaseLine struct {
	ID           int64
	Description  string
	Quantity     decimal.Decimal
	Price        *rpc.Decimal          `json:"unit_price"`
	Unit         *unit                 `json:"unit."`
	Product      *product              `json:"product."`
	SupplierItem struct{ Code string } `json:"product_supplier."`

	// The books do not need these.
	Taxes    []int64
	Purchase struct {
		ID           int64
		Number       string
		Party        int64
		Method       string `json:"invoice_method"`
		Warehouse    int64
		InvoiceState string `json:"invoice_state"`
	} `json:"purchase."`
}

var purchaseLineFields = slices.Concat([]string{"description", "quantity", "unit_price", "product_supplier.code"},
	within("unit", unitFields), within("product", productFields))

func (l *purchaseLine) service() bool { return l.Product == nil || l.Product.Type == "service" }

// supplierItem is a supplier's number for a product, or for all variants of a template.
type supplierItem struct {
	Code              string
	Template, Product int64
}

func (b *books) hasPurchases(ctx context.Context) (bool, error) {
	return b.hasField(ctx, modelPurchase, "number")
}

// literal escapes the wildcards of the operators like and ilike.
func literal(text string) string {
	return strings.NewReplacer(`\`, `\\`, "%", `\%`, "_", `\_`).Replace(oneLine(text))
}

// supplierItems returns a supplier's items with the given numbers. They need the module purchase.
func (b *books) supplierItems(ctx context.Context, supplier *party, codes []string) (items []supplierItem, err error) {
	if len(codes) == 0 {
		return nil, nil
	}
	if active, err := b.hasPurchases(ctx); !active {
		return nil, err
	}
	err = b.Search(ctx, &items, "purchase.product_supplier",
		rpc.Domain{rpc.Where("party", "=", supplier.ID), rpc.Where("code", "in", codes)}, "code", "template", "product")
	return items, err
}

// WritesAssignments implements adapter.AssignmentWriter.
func (*tryton) WritesAssignments() {}

// parseIDs omits anything that cannot be the ID of a record.
func parseIDs(ids []string) []int64 {
	var numbers []int64
	for _, id := range ids {
		number, _ := strconv.ParseInt(id, 10, 64) // distinct omits 0
		numbers = append(numbers, number)
	}
	return distinct(numbers)
}

// assignedLines reads the purchase lines of assignments, by their IDs.
func (b *books) assignedLines(ctx context.Context, assignments []ledger.Assignment) (map[string]*purchaseLine, error) {
	if len(assignments) == 0 {
		return nil, nil
	}
	var ids []string
	for _, a := range assignments {
		ids = append(ids, a.OrderLine)
	}
	fields := slices.Concat(purchaseLineFields, []string{"taxes"},
		within("purchase", []string{"number", "party", "warehouse", "invoice_state", "invoice_method"}))
	var list []*purchaseLine
	domain := rpc.Domain{rpc.Where("id", "in", parseIDs(ids)), rpc.Where("purchase.state", "in", confirmed)}
	if err := b.Search(ctx, &list, modelPurchaseLine, domain, fields...); err != nil {
		return nil, err
	}
	lines := map[string]*purchaseLine{}
	for _, l := range list {
		lines[row{l.ID}.id()] = l
	}
	if slices.ContainsFunc(ids, func(id string) bool { return lines[id] == nil }) {
		return nil, adapter.ErrOrderChanged
	}
	return lines, nil
}

// checkPurchases refuses an invoice that would duplicate an edited draft, and notes what else needs a person.
func (b *books) checkPurchases(ctx context.Context, f *importFile, list []goods) error {
	var excepted, unexpected []string
	for _, g := range list {
		if g.ordered == nil {
			continue
		}
		purchase := &g.ordered.Purchase
		if g.Assigned.Unreceived && purchase.Method == "fulfillment" {
			unexpected = append(unexpected, purchase.Number)
		}
		if purchase.InvoiceState == "exception" {
			excepted = append(excepted, purchase.Number)
		}
	}
	for _, number := range distinct(unexpected) {
		f.leave("Tryton expects a smaller quantity for purchase %s so far, and offsets the difference with drafts of its own. "+
			"Post none of those, and delete them together once the shipments are done.", number)
	}
	for _, number := range distinct(excepted) {
		f.leave("Before posting, handle the invoice exception of purchase %s by recreating its cancelled invoice.", number)
	}
	drafts, err := b.ownDrafts(ctx, f.origins())
	for _, d := range drafts {
		if d.edited {
			return final("someone has edited Tryton's own draft for purchase %s; complete that draft and choose Booked by hand, "+
				"or delete it and send the invoice again", d.Origins)
		}
	}
	return err
}

// origins returns the purchase lines that the invoice bills.
func (f *importFile) origins() (references []string) {
	for _, l := range f.Lines {
		if l.Origin != 0 {
			references = append(references, reference(modelPurchaseLine, l.Origin))
		}
	}
	return distinct(references)
}

// instant is a timestamp field. All writes of one transaction have the same.
type instant struct{ Year, Month, Day, Hour, Minute, Second, Microsecond int }

// history says when a record was written.
type history struct {
	Timestamp string   `json:"_timestamp"`
	Created   instant  `json:"create_date"`
	Written   *instant `json:"write_date"`
}

var historyFields = []string{"create_date", "write_date"}

// changedAfter reports whether any transaction but the given one has written the record.
func (h history) changedAfter(creation instant) bool {
	return h.Created != creation || h.Written != nil && *h.Written != creation
}

// ownDraft is an invoice for a purchase that has no supplier's number.
type ownDraft struct {
	history
	ID      int64
	Origins string
	Date    *date     `json:"invoice_date"`
	Taxes   []history `json:"taxes."`
	Lines   []struct {
		history
		Origin string
		Moves  []int64 `json:"stock_moves"`
	} `json:"lines."`

	edited bool
}

var withoutReference = rpc.Domain{"OR", rpc.Where("reference", "=", nil), rpc.Where("reference", "=", "")}

// ownDrafts returns the drafts that bill any of the purchase lines.
func (b *books) ownDrafts(ctx context.Context, origins []string) (list []*ownDraft, err error) {
	if len(origins) == 0 {
		return nil, nil
	}
	domain := rpc.Domain{rpc.Where("state", "=", "draft"), withoutReference, rpc.Where("lines.origin", "in", origins)}
	fields := slices.Concat(historyFields, within("lines", historyFields), within("taxes", historyFields),
		[]string{"_timestamp", "origins", "invoice_date", "lines.origin", "lines.stock_moves"})
	if err := b.Search(ctx, &list, modelInvoice, domain, fields...); err != nil {
		return nil, err
	}
	for _, d := range list {
		parts := append(d.Taxes, d.history)
		for _, l := range d.Lines {
			parts = append(parts, l.history)
		}
		for _, model := range []string{"ir.attachment", "ir.note"} {
			var added []history
			if err := b.Search(ctx, &added, model, rpc.Domain{rpc.Where("resource", "=", reference(modelInvoice, d.ID))}, historyFields...); err != nil {
				return nil, err
			}
			parts = append(parts, added...)
		}
		d.edited = d.Date != nil || slices.ContainsFunc(parts, func(h history) bool { return h.changedAfter(d.Created) })
	}
	return list, nil
}

// movesOf returns the stock moves whose cost price depends on the invoice for a purchase line.
func movesOf(drafts []*ownDraft, line int64) (moves []int64) {
	origin := reference(modelPurchaseLine, line)
	for _, d := range drafts {
		for _, l := range d.Lines {
			if l.Origin == origin {
				moves = append(moves, l.Moves...)
			}
		}
	}
	return distinct(moves)
}

// deleteOwnDrafts deletes Tryton's drafts once our lines are linked. It does so in one call, because Tryton would balance
// the remaining drafts with a credit note after each.
func (b *books) deleteOwnDrafts(ctx context.Context, f *importFile) error {
	drafts, err := b.ownDrafts(ctx, f.origins())
	if len(drafts) == 0 {
		return err
	}
	const remains = "Tryton's own draft for purchase %s bills the same goods. Delete it before posting. %s"
	var ids []int64
	timestamps := rpc.Values{}
	for _, d := range drafts {
		if d.edited {
			f.leave(remains, d.Origins, "Someone has edited it.")
			return nil
		}
		ids = append(ids, d.ID)
		timestamps[reference(modelInvoice, d.ID)] = d.Timestamp
	}
	err = b.With("_timestamp", timestamps).Call(ctx, nil, "model."+modelInvoice+".delete", ids)
	if message := refusedFor(err); message != "" {
		f.leave(remains, drafts[0].Origins, message)
		return nil
	}
	return err
}

var fromPurchase = rpc.Where("origin", "like", modelPurchaseLine+",%")

// unlinking returns the changes that detach a draft from its purchases, which would count it as billed even after its
// cancellation, and those that undo this.
func (b *books) unlinking(ctx context.Context, i *invoice) (changes, undo []any, err error) {
	var lines []struct {
		ID     int64
		Origin string
		Moves  []int64 `json:"stock_moves"`
	}
	if active, err := b.hasPurchases(ctx); !active {
		return nil, nil, err
	}
	err = b.Search(ctx, &lines, modelInvoiceLine, rpc.Domain{rpc.Where("invoice", "=", i.ID), fromPurchase}, "origin", "stock_moves")
	for _, l := range lines {
		changes = append(changes, []any{"write", []int64{l.ID}, rpc.Values{"origin": nil, "stock_moves": []any{[]any{"remove", l.Moves}}}})
		undo = append(undo, []any{"write", []int64{l.ID}, rpc.Values{"origin": l.Origin, "stock_moves": []any{[]any{"add", l.Moves}}}})
	}
	return changes, undo, err
}
