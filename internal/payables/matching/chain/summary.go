package chain

import (
	"cmp"
	"slices"
	"strings"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/shipment"
)

// Version is the Document.Version of new summaries. Version 2 lacks the seller and the allowances, version 1 also the
// shipment, and earlier ones also releases, totals and further item numbers.
const Version = 3

// Summarise returns the summary of d, as a live document, including the lines that d has. More can follow with Add.
func Summarise(d *model.Document) *Document {
	s := &Document{
		Version: Version, ID: d.ID, State: Live, Class: d.Class, TypeCode: d.TypeCode, Number: d.Number, IssueDate: d.IssueDate,
		Function: d.Function, Buyer: d.Buyer.ID, Supplier: d.Supplier.ID, Currency: d.Currency,
		Effect: msgtype.Effect(d.Effect()), Orders: headerOrders(d), Release: releaseIn(d.Detail.References),
		Deliveries: deliveriesIn(d.Detail.References),
	}
	if len(s.Deliveries) == 0 {
		s.Deliveries = packingListsIn(d.Detail.References)
	}
	// An invoice whose prepayments exceed its total leaves the buyer in credit, but still bills its lines.
	if msgtype.EffectOf(d.TypeCode) == msgtype.Debit && s.Effect == msgtype.Credit && d.Totals.TaxInclusive.Sign() > 0 {
		s.Effect = msgtype.Debit
	}
	if d.Class == msgtype.Invoice {
		s.Cites = cited(d.Detail.References, d.Number)
	}
	if d.Class == msgtype.Invoice || d.Class == msgtype.Despatch {
		s.Consignment = shipment.ConsignmentOf(d)
	}
	if d.Class == msgtype.OrderResponse && d.Detail.Order != nil {
		s.Status = d.Detail.Order.Status
	}
	if d.Class == orderChange || d.Class == msgtype.Generic {
		s.describeChange(d)
	}
	if len(d.Lines) > 0 {
		s.Shipment = shipment.Of(d)
	}
	s.setTotals(&d.Totals)
	s.setAdjustments(d)
	s.lineCount, s.lineTotal = max(d.LineCount, len(d.Lines)), d.Totals.Lines
	s.Add(d.Lines)
	return s
}

func (d *Document) describeChange(source *model.Document) {
	const change = "4" // UNTDID 1225
	r := d.revision()
	d.Change, d.Class, d.Function, d.Whole = d.Class, msgtype.Order, change, r == model.RevisionReplace
	if order := source.Detail.Order; r == model.RevisionCancel || order != nil && order.Status == model.StatusRejected {
		d.Status = model.StatusRejected
	}
	for _, r := range source.Detail.References {
		if r.Role == orderChange {
			d.Serial = cmp.Or(d.Serial, r.Number)
		}
	}
}

func (d *Document) setTotals(t *model.Totals) {
	gross := firstValid(t.TaxInclusive, t.Payable)
	d.GrossTotal, d.NetTotal = abs(gross), abs(t.TaxExclusive)
	if t.Prepaid.Sign() != 0 && t.Payable.Valid() {
		if !t.TaxInclusive.Valid() {
			d.GrossTotal = model.NumberOf(d.GrossTotal.Decimal().Add(t.Prepaid.Decimal().Abs()))
		}
		// Only the part that the amount due really omits has been deducted.
		deducted := decimal.Min(t.Prepaid.Decimal().Abs(), d.GrossTotal.Decimal().Sub(t.Payable.Decimal()))
		if deducted.IsPositive() && d.Effect == msgtype.Debit {
			d.Prepaid = model.NumberOf(deducted)
		}
	}
	if !d.NetTotal.Valid() && gross.Valid() && t.Tax.Valid() {
		d.NetTotal = abs(model.NumberOf(d.GrossTotal.Decimal().Sub(t.Tax.Decimal().Abs())))
	}
	d.NetTotal = firstValid(d.NetTotal, abs(t.Lines))
}

// setAdjustments sets the amounts that the lines do not show.
func (d *Document) setAdjustments(source *model.Document) {
	t := &source.Totals
	var list []model.AllowanceCharge
	if order := source.Detail.Order; order != nil {
		list = order.AllowanceCharges
		for _, tax := range slices.Concat(order.Taxes, order.DefaultTaxes) {
			d.noteTaxRate(tax.Rate)
		}
	} else if invoice := source.Detail.Invoice; invoice != nil {
		list = invoice.AllowanceCharges
	}
	listed := model.Adjust(list, t.Lines, model.Number{})
	charges := abs(firstValid(t.Charges, listed.Charges))
	allowances := firstValid(t.Allowances, model.Sub(listed.Charges, listed.Settled)).Decimal().Abs()
	if d.Class != msgtype.Invoice {
		d.Charges, d.Allowances = charges, allowances
		for _, a := range list {
			if !a.Amount.Valid() && !a.Basis.Valid() && !t.Lines.Valid() && !t.Charges.Valid() && !t.Allowances.Valid() {
				d.Rate = d.Rate.Add(model.Adjust([]model.AllowanceCharge{{Charge: a.Charge, Percent: a.Percent,
					Settlement: a.Settlement}}, model.PerOne, model.Number{}).Settled.Decimal())
			}
		}
		return
	}
	d.Adjustment = charges.Decimal().Sub(allowances)
	// The taxable amount can omit untaxed charges, and the list can omit a charge that the total includes.
	if stated := d.NetTotal.Decimal().Sub(t.Lines.Decimal().Abs()); t.Lines.Valid() && t.TaxExclusive.Valid() {
		d.Adjustment = decimal.Max(d.Adjustment, stated)
	}
	if d.Effect == msgtype.Debit {
		d.Surplus = decimal.Max(decimal.Zero, t.Rounding.Decimal())
		if t.TaxInclusive.Valid() && t.Payable.Valid() {
			d.Surplus = decimal.Max(d.Surplus, t.Payable.Decimal().Sub(t.TaxInclusive.Decimal()))
		}
	}
}

func abs(n model.Number) model.Number {
	if n.Sign() >= 0 {
		return n
	}
	return model.NumberOf(n.Decimal().Abs())
}

// releaseIn returns the release that the references name, or "" if they name none or several. Release 0 is the order.
func releaseIn(references []model.Reference) (release string) {
	for _, r := range references {
		if number := docnumber.Split(r.Number); r.Role == "order_release" && number != release {
			if release != "" {
				return ""
			}
			release = number
		}
	}
	return release
}

// maxDeliveries limits Document.Deliveries and Line.Deliveries.
const maxDeliveries = 200

// deliveriesIn returns the despatch advices and delivery notes among references, or nil if there are too many to list.
func deliveriesIn(references []model.Reference) []string {
	return numbersIn(references, func(r model.Reference) bool { return r.Role == "despatch_advice" || shipment.IsNote(&r) })
}

// packingListsIn is like deliveriesIn, for the EDIFACT packing lists that stand for a missing delivery note.
func packingListsIn(references []model.Reference) []string {
	return numbersIn(references, func(r model.Reference) bool { return r.Role == "packing_list" })
}

func numbersIn(references []model.Reference, wanted func(model.Reference) bool) (list []string) {
	for _, r := range references {
		if r.Number != "" && wanted(r) {
			list = append(list, r.Number)
		}
	}
	if len(list) > maxDeliveries {
		return nil
	}
	return list
}

// headerOrders returns the order numbers in the header. References with another qualifier than the main one, such as
// the consumer's order in a drop shipment, are not orders of this buyer.
func headerOrders(d *model.Document) []string {
	if d.Class == msgtype.Order {
		return []string{d.Number}
	}
	if d.OrderReference == "" {
		return nil
	}
	orders, references := []string{d.OrderReference}, d.Detail.References
	main := slices.IndexFunc(references, func(r model.Reference) bool {
		return r.Role == "order" && r.Number == d.OrderReference
	})
	for _, r := range references {
		if main >= 0 && r.Role == "order" && r.Qualifier == references[main].Qualifier && r.Number != "" {
			orders = append(orders, r.Number)
		}
	}
	slices.Sort(orders)
	return slices.Compact(orders)
}

// cited returns the invoices among references or, if there are none, the despatch advices.
func cited(references []model.Reference, own string) (list []Reference) {
	for _, class := range []string{msgtype.Invoice, msgtype.Despatch} {
		for _, role := range msgtype.ClassOf(class).Cites {
			for _, r := range references {
				if r.Role == role && r.Number != "" && (class != msgtype.Invoice || r.Number != own) {
					list = append(list, Reference{class, r.Number})
				}
			}
			if list != nil {
				return list
			}
		}
	}
	return nil
}

// Add appends the summaries of the document's next lines. It omits lines that neither order, ship nor bill goods.
func (d *Document) Add(lines []model.Line) {
	for i := range lines {
		d.added++
		l, detail := &lines[i], cmp.Or(lines[i].Detail, &noDetail)
		d.tally.Add(l, l.NetAmount)
		if !model.Counts(l, true) || d.Class == msgtype.Invoice && billsNothing(l) {
			continue
		}
		s := Line{
			Position: d.added, No: l.No, OrderLine: l.OrderLine, Component: l.SubOf != "",
			Item:     Item{l.GTIN, l.BuyerItem, l.SupplierItem, truncate(l.Description, maxDescription)},
			Negative: l.Quantity.Sign() < 0 || d.Class == msgtype.Invoice && cmp.Or(l.NetAmount.Sign(), l.Price.Sign()) < 0,
			Status:   detail.Status, Quantities: quantitiesOf(l, d.Class), Currency: detail.PriceCurrency,
			Net:     priceOf(l.Price, l.PriceBasis, l.PriceUnit),
			Numbers: otherNumbers(detail.Items), Release: releaseIn(detail.References), Deliveries: deliveriesIn(detail.References),
		}
		if detail.NetAmountCurrency == "" {
			s.Total = abs(l.NetAmount)
		}
		switch d.Class {
		case msgtype.Order:
			s.Status = d.actionOf(detail)
			d.noteTaxRate(l.TaxRate)
		case msgtype.Invoice:
			if l.MisstatesPriceBasis() { // compare the price that is billed
				s.Net = priceOf(l.Price, model.PerOne, l.PriceUnit)
			}
			s.Cites = cited(detail.References, d.Number)
			fallthrough
		default:
			s.Order = l.OrderReference
		}
		for _, p := range detail.Prices {
			if p.Role == "gross" && s.Gross == nil {
				s.Gross = priceOf(p.Price, p.Basis, p.Unit)
			}
		}
		if l.NetAmount.Valid() && (s.Net == nil || len(detail.AllowanceCharges) > 0) && detail.NetAmountCurrency == s.Currency {
			s.Amount = model.NumberOf(l.NetAmount.Decimal().Abs())
		}
		if amount, charges := l.AdjustedAmount(); amount.Valid() && (s.Amount.Valid() || !l.NetAmount.Valid()) {
			s.Amount, s.Charges = model.NumberOf(amount.Decimal().Abs()), charges
		}
		if d.Class == msgtype.OrderResponse {
			s.countParts(l)
		}
		weight := one
		if l.NetAmount.Valid() {
			weight = l.NetAmount.Decimal().Abs()
		}
		if s.Negative {
			weight = weight.Neg()
		}
		d.Balance, d.Lines = d.Balance.Add(weight), append(d.Lines, s)
		if s.Component {
			d.componentBalance = d.componentBalance.Add(weight)
		}
	}
	// Only the last line shows whether the sub-lines are billed in addition to their parents.
	if d.Class == msgtype.Invoice && d.added == d.lineCount && d.tally.SubLines(d.lineTotal) == model.SubLinesExcluded &&
		slices.ContainsFunc(d.Lines, func(l Line) bool { return l.Component }) {
		d.Lines = slices.DeleteFunc(d.Lines, func(l Line) bool { return l.Component })
		d.Balance = d.Balance.Sub(d.componentBalance)
	}
}

// actionOf returns the Status of a line of an order or an order change.
func (d *Document) actionOf(detail *model.LineDetail) string {
	switch action := detail.Action; { // UNTDID 1229
	case action == "2":
		return model.StatusRejected
	case d.Change == "", action == "", action == "3", action == "4", action == "11": // changed, no action, not amended
		return detail.Status
	case action == "1":
		return model.StatusAdded
	}
	return statusUnknown
}

const maxDescription = 100 // bytes

var (
	noDetail model.LineDetail
	one      = decimal.NewFromInt(1)
)

// billsNothing reports whether an invoice line is for free goods, or lists a component of another line.
func billsNothing(l *model.Line) bool {
	if l.NetAmount.Sign() != 0 {
		return false
	}
	return l.SubOf != "" && (l.NetAmount.Valid() || !l.Price.Valid()) ||
		l.Price.Sign() == 0 && (l.Price.Valid() || l.NetAmount.Valid())
}

func quantitiesOf(l *model.Line, class string) []Quantity {
	if !l.Quantity.Valid() {
		return nil
	}
	list := []Quantity{{l.Quantity.Decimal().Abs(), l.Unit}}
	for _, q := range cmp.Or(l.Detail, &noDetail).Quantities {
		value := q.Quantity.Decimal().Abs()
		sameDimension := unitOf(q.Unit).dimension == unitOf(l.Unit).dimension
		sameUnit := q.Unit == "" || unitOf(q.Unit) == unitOf(l.Unit)
		switch q.Role {
		case "backorder":
			if class == msgtype.OrderResponse && sameUnit {
				list[0].Value = list[0].Value.Add(value) // to be delivered later
			}
		case "":
			// A reader that does not add up a repeated QTY+113 (to be delivered) leaves the further parts without a role.
			if class == msgtype.OrderResponse && q.Qualifier == "113" && sameUnit && len(l.Detail.Schedules) == 0 {
				list[0].Value = list[0].Value.Add(value)
			}
		case "per_package":
			if !sameDimension {
				list = append(list, Quantity{value.Mul(list[0].Value), cmp.Or(q.Unit, pieces)})
			}
		case "priced", "invoiced", "delivered", "despatched":
			if !sameDimension {
				list = append(list, Quantity{value, cmp.Or(q.Unit, pieces)})
			}
		}
	}
	return list
}

func priceOf(price, basis model.Number, unit string) *Price {
	if !price.Valid() {
		return nil
	}
	p := &Price{price.Decimal().Abs(), Quantity{one, unit}}
	if basis.Sign() > 0 {
		p.Per.Value = basis.Decimal()
	}
	return p
}

func truncate(text string, size int) string {
	if len(text) <= size {
		return text
	}
	return strings.ToValidUTF8(text[:size], "")
}
