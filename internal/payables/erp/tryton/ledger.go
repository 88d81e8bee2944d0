package tryton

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
	"github.com/edigw/edigw/internal/payables/erp/tryton/rpc"
)

// ledgerPage is the number of records that one request reads.
const ledgerPage = 200

// ledgerReader reads one page of the books.
type ledgerReader struct {
	*books
	adapter.BooksQuery
	page adapter.BooksPage
}

// ReadBooks implements adapter.BooksReader.
func (t *tryton) ReadBooks(ctx context.Context, q adapter.BooksQuery) (adapter.BooksPage, error) {
	b, err := t.connect(ctx)
	if err != nil {
		return adapter.BooksPage{}, err
	}
	if q.Kind == ledger.Orders || q.Kind == ledger.Receipts {
		if active, err := b.hasPurchases(ctx); !active {
			return adapter.BooksPage{}, cmp.Or(explain(err), adapter.ErrNotKept)
		}
	}
	b.Client = b.With("active_test", false)
	r := &ledgerReader{books: b, BooksQuery: q}
	switch q.Kind {
	case ledger.Invoices:
		err = r.readInvoices(ctx)
	case ledger.Orders:
		err = r.readOrders(ctx)
	case ledger.Receipts:
		err = r.readReceipts(ctx)
	case ledger.Blocks:
		err = r.readBlocks(ctx)
	default:
		err = adapter.ErrNotKept
	}
	if err == nil && len(r.page.Records) == 0 && q.Kind != ledger.Blocks { // parties belong to no company
		err = b.checkAccess(ctx)
	}
	return r.page, explain(err)
}

// Deleted implements adapter.BooksReader.
func (t *tryton) Deleted(ctx context.Context, ids []string) (deleted []string, err error) {
	b, err := t.connect(ctx)
	if err != nil {
		return nil, err
	}
	numbers := make([]int64, len(ids))
	for i, id := range ids {
		if numbers[i], err = strconv.ParseInt(id, 10, 64); err != nil {
			return nil, fmt.Errorf("invalid invoice ID: %w", err)
		}
	}
	var found []row
	if err := b.Search(ctx, &found, modelInvoice, rpc.Domain{rpc.Where("id", "in", numbers)}); err != nil {
		return nil, explain(err)
	}
	for i, id := range ids {
		if !slices.Contains(found, row{numbers[i]}) {
			deleted = append(deleted, id)
		}
	}
	if deleted == nil {
		return nil, nil
	}
	return deleted, b.checkAccess(ctx)
}

type row struct{ ID int64 }

func (r row) id() string { return strconv.FormatInt(r.ID, 10) }

// readPage reads the records of the query's page, and sets the cursor for the next.
func readPage[T interface{ id() string }](ctx context.Context, r *ledgerReader, rows *[]T, model string, domain rpc.Domain, fields ...string) error {
	after, err := strconv.ParseInt(cmp.Or(r.After, "0"), 10, 64)
	if err != nil {
		return fmt.Errorf("invalid cursor: %w", err)
	}
	if err = r.Page(ctx, rows, model, domain, after, ledgerPage, fields...); len(*rows) == ledgerPage {
		r.page.Next = (*rows)[ledgerPage-1].id()
	}
	return err
}

// changed selects the company's records in which one of the timestamp fields is at or after since.
func (b *books) changed(since time.Time, fields []string) rpc.Domain {
	domain := rpc.Domain{rpc.Where("company", "=", b.company.ID)}
	if since.IsZero() {
		return domain
	}
	recent := rpc.Domain{"OR"}
	for _, field := range fields {
		recent = append(recent, rpc.Where(field, ">=", rpc.Timestamp(since)))
	}
	return append(domain, recent)
}

var historyWithLines = slices.Concat(historyFields, within("lines", historyFields))

type vendor struct {
	Code, Name  string
	Identifiers []struct {
		Code string `json:"code_compact"`
	} `json:"identifiers."`
	Tax struct{ Code string } `json:"tax_identifier."`
}

var vendorFields = []string{"code", "name", "identifiers.code_compact", "tax_identifier.code"}

func (v *vendor) value() ledger.Vendor {
	out := ledger.Vendor{Number: v.Code, Name: v.Name, TaxID: v.Tax.Code}
	if out.TaxID == "" && len(v.Identifiers) > 0 {
		out.TaxID = v.Identifiers[0].Code
	}
	return out
}

// orderedPart is an invoice line or stock move that refers to a purchase line.
type orderedPart struct {
	row
	Quantity decimal.Decimal
	Unit     *unit `json:"unit."`
	Origin   struct {
		row
		Quantity decimal.Decimal
		Unit     *unit                           `json:"unit."`
		Purchase struct{ Number, Origin string } `json:"purchase."`
	} `json:"origin."`
}

var orderedPartFields = []string{"quantity", "unit.factor", "origin.quantity", "origin.unit.factor", "origin.purchase.number",
	"origin.purchase.origin"}

// originals holds the numbers of purchases by their references. Tryton's wizard Return Purchase makes a copy with negative
// quantities, whose origin is the original.
type originals map[string]string

func (b *books) originals(ctx context.Context, origins []string) (originals, error) {
	var ids []string
	for _, origin := range origins {
		if id, ok := strings.CutPrefix(origin, modelPurchase+","); ok {
			ids = append(ids, id)
		}
	}
	if ids == nil {
		return nil, nil
	}
	var list []struct {
		ID     int64
		Number string
	}
	err := b.Search(ctx, &list, modelPurchase, rpc.Domain{rpc.Where("id", "in", parseIDs(ids))}, "number")
	numbers := originals{}
	for _, p := range list {
		numbers[reference(modelPurchase, p.ID)] = p.Number
	}
	return numbers, err
}

// returned returns the origin of the purchase if the part is for a return, and otherwise "".
func (p *orderedPart) returned() string {
	if p.Origin.Quantity.IsNegative() {
		return p.Origin.Purchase.Origin
	}
	return ""
}

// orderOf returns the number of the order that a part counts for.
func (o originals) orderOf(p *orderedPart) string {
	return cmp.Or(o[p.returned()], p.Origin.Purchase.Number)
}

func (p *orderedPart) quantity() model.Number {
	// The text has no trailing zeros.
	return model.NumberOf(decimal.RequireFromString(p.Unit.convert(p.Quantity, p.Origin.Unit).String()))
}

var ledgerStatuses = map[string]ledger.Status{
	"draft": ledger.Draft, "validated": ledger.Draft, "paid": ledger.Paid, "cancelled": ledger.Cancelled,
}

func (r *ledgerReader) readInvoices(ctx context.Context) error {
	var rows []struct {
		row
		Number, Reference, State string
		Date                     *date                           `json:"invoice_date"`
		Total                    rpc.Decimal                     `json:"total_amount"`
		Currency                 struct{ Code string }           `json:"currency."`
		Party                    vendor                          `json:"party."`
		Sources                  []struct{ Name, Source string } `json:"documents_incoming."`
	}
	domain := append(r.changed(r.Since, historyWithLines), rpc.Where("type", "=", "in"))
	if r.Foreign {
		domain = append(domain, rpc.Where("documents_incoming", "not where", rpc.Domain{rpc.Where("source", "like", sourcePrefix+"%")}))
	}
	if err := readPage(ctx, r, &rows, modelInvoice, domain, append(within("party", vendorFields), "number", "reference", "state",
		"invoice_date", "total_amount", "currency.code", "documents_incoming.name", "documents_incoming.source")...); len(rows) == 0 || err != nil {
		return err
	}
	var ids []int64
	for _, x := range rows {
		ids = append(ids, x.ID)
	}
	lines, err := r.billedLines(ctx, ids)
	for _, x := range rows {
		i := &ledger.Invoice{ID: x.id(), Entry: x.Number, Vendor: x.Party.value(), Number: x.Reference, Date: x.Date.String(),
			Currency: x.Currency.Code, Total: model.NumberOf(x.Total.Decimal), Status: cmp.Or(ledgerStatuses[x.State], ledger.Posted),
			Lines: lines[x.ID]}
		for _, d := range x.Sources {
			id, errID := uuid.Parse(strings.TrimSuffix(strings.TrimPrefix(d.Name, namePrefix), ".xml"))
			key, errKey := uuid.Parse(strings.TrimPrefix(d.Source, sourcePrefix))
			if errID == nil && errKey == nil {
				i.Handover, i.Key = id, key
			}
		}
		if len(i.Lines) > 0 {
			i.Order = i.Lines[0].Order
			i.Expected = x.State == "draft" && x.Reference == "" && i.Handover == uuid.Nil
		}
		r.page.Records = append(r.page.Records, i)
	}
	return err
}

// billedLines returns the lines that are linked to purchases, by invoice.
func (b *books) billedLines(ctx context.Context, invoices []int64) (map[int64][]ledger.InvoiceLine, error) {
	var rows []struct {
		orderedPart
		Invoice int64
		Amount  rpc.Decimal
	}
	err := b.Search(ctx, &rows, modelInvoiceLine, rpc.Domain{rpc.Where("invoice", "in", invoices), rpc.Where("type", "=", "line"), fromPurchase},
		append([]string{"invoice", "amount"}, orderedPartFields...)...)
	if err != nil {
		return nil, err
	}
	var origins []string
	for _, l := range rows {
		origins = append(origins, l.returned())
	}
	numbers, err := b.originals(ctx, origins)
	lines := map[int64][]ledger.InvoiceLine{}
	for _, l := range rows {
		lines[l.Invoice] = append(lines[l.Invoice], ledger.InvoiceLine{Order: numbers.orderOf(&l.orderedPart), OrderLine: l.Origin.id(),
			Quantity: l.quantity(), Net: model.NumberOf(l.Amount.Decimal)})
	}
	return lines, err
}

func (r *ledgerReader) readOrders(ctx context.Context) error {
	var rows []struct {
		row
		Number, State, Origin string
		Date                  *date                 `json:"purchase_date"`
		Currency              struct{ Code string } `json:"currency."`
		Party                 *vendor               `json:"party."`
		Biller                *vendor               `json:"invoice_party."`
		Term                  paymentTerm           `json:"payment_term."`
		Lines                 []purchaseLine        `json:"line_lines."`
	}
	domain := r.changed(r.Since, historyWithLines)
	if r.IDs != nil {
		domain = append(r.changed(time.Time{}, nil), rpc.Where("id", "in", parseIDs(r.IDs)))
	}
	err := readPage(ctx, r, &rows, modelPurchase, append(domain, rpc.Where("number", "!=", nil)),
		slices.Concat([]string{"number", "state", "origin", "purchase_date", "currency.code"}, within("payment_term", termFields),
			within("party", vendorFields), within("invoice_party", vendorFields), within("line_lines", purchaseLineFields))...)
	if err != nil {
		return err
	}
	var origins []string
	var units codedUnits
	for _, x := range rows {
		origins = append(origins, x.Origin)
		if units == nil && slices.ContainsFunc(x.Lines, func(l purchaseLine) bool { return l.Unit != nil && l.Unit.Code == "" }) {
			if units, err = r.codedUnits(ctx); err != nil {
				return err
			}
		}
	}
	numbers, err := r.originals(ctx, origins)
	if err != nil {
		return err
	}
	for _, x := range rows {
		o := &ledger.Order{ID: x.id(), Number: x.Number, Vendor: cmp.Or(x.Biller, x.Party).value(), Date: x.Date.String(),
			Currency: x.Currency.Code, Cancelled: x.State == "cancelled", PaymentDays: x.Term.days()}
		for _, l := range x.Lines {
			o.Lines = append(o.Lines, l.value(units))
			if original := numbers[x.Origin]; original != "" && l.Quantity.IsNegative() {
				o.ReturnOf, o.Closed = original, x.State == "done"
			}
		}
		if o.Cancelled || slices.Contains(confirmed, x.State) {
			r.page.Records = append(r.page.Records, o)
		} else {
			r.page.Removed = append(r.page.Removed, o.ID)
		}
	}
	return nil
}

func (l *purchaseLine) value(units codedUnits) ledger.OrderLine {
	out := ledger.OrderLine{ID: strconv.FormatInt(l.ID, 10), Quantity: model.NumberOf(l.Quantity), Service: l.service(),
		Item: ledger.Item{SupplierItem: l.SupplierItem.Code, Description: oneLine(l.Description)}}
	if l.Price != nil {
		out.Price = model.NumberOf(l.Price.Decimal)
	}
	if l.Unit != nil {
		out.Unit = l.Unit.Code
		if base := units.baseOf(l.Unit); out.Unit == "" && base != nil {
			out.BaseUnit, out.Factor = base.Code, model.NumberOf(l.Unit.Factor)
		}
	}
	if p := l.Product; p != nil {
		out.GTIN = cmp.Or(p.gtins()...)
		out.BuyerItem = p.Code
		out.Description = p.Name
	}
	return out
}

func (r *ledgerReader) readReceipts(ctx context.Context) error {
	var rows []struct {
		orderedPart
		State    string
		Date     *date                              `json:"effective_date"`
		From     struct{ Type string }              `json:"from_location."`
		To       struct{ Type string }              `json:"to_location."`
		Shipment struct{ Number, Reference string } `json:"shipment."`
	}
	fields := append([]string{"state", "effective_date", "from_location.type", "to_location.type"}, orderedPartFields...)
	if access, err := r.access(ctx, modelShipment); err != nil {
		return err
	} else if access[modelShipment].Read {
		fields = append(fields, "shipment.number", "shipment.reference")
	}
	domain := append(r.changed(r.Since, historyFields), fromPurchase, rpc.Where("state", "in", []string{"done", "cancelled"}))
	err := readPage(ctx, r, &rows, modelMove, domain, fields...)
	if err != nil {
		return err
	}
	var origins []string
	for _, x := range rows {
		origins = append(origins, x.returned())
	}
	numbers, err := r.originals(ctx, origins)
	for _, x := range rows {
		returned := x.To.Type == "supplier"
		if x.State == "cancelled" || returned == (x.From.Type == "supplier") {
			r.page.Removed = append(r.page.Removed, x.id())
			continue
		}
		if returned {
			x.Quantity = x.Quantity.Neg()
		}
		note, _, _ := strings.Cut(x.Shipment.Reference, markStart)
		r.page.Records = append(r.page.Records, &ledger.Receipt{ID: x.id(), Number: x.Shipment.Number, Order: numbers.orderOf(&x.orderedPart),
			OrderLine: x.Origin.id(), Delivery: note, Date: x.Date.String(), Quantity: x.quantity()})
	}
	return err
}

// readBlocks lists the inactive parties, because Tryton has no other way to block a supplier. A party that was merged into
// another is not blocked.
func (r *ledgerReader) readBlocks(ctx context.Context) error {
	var rows []struct {
		row
		vendor
	}
	domain := rpc.Domain{rpc.Where("active", "=", false), rpc.Where("replaced_by", "=", nil)}
	err := readPage(ctx, r, &rows, "party.party", domain, vendorFields...)
	for _, x := range rows {
		r.page.Records = append(r.page.Records, &ledger.Block{Vendor: x.value(), Reason: "The party is inactive in Tryton."})
	}
	return err
}
