package model

import "encoding/json"

// Line is one item of a document (BG-25). Its fields are database columns, except for Detail.
type Line struct {
	No             string      `json:"line_no,omitempty"` // line number (1082) as sent; may be missing or repeated
	SubOf          string      `json:"sub_of,omitempty"`  // the number of the parent line
	Package        int         `json:"package,omitempty"` // position in Document.Packages, from 1
	GTIN           string      `json:"gtin,omitempty"`    // BT-157
	SupplierItem   string      `json:"supplier_item,omitempty"`
	BuyerItem      string      `json:"buyer_item,omitempty"`
	Description    string      `json:"description,omitempty"` // BT-153
	Quantity       Number      `json:"quantity,omitzero"`     // BT-129 invoiced; despatched; ordered; confirmed
	Unit           string      `json:"unit,omitempty"`
	Ordered        Number      `json:"ordered_quantity,omitzero"`
	Price          Number      `json:"price,omitzero"`       // BT-146, net
	PriceBasis     Number      `json:"price_basis,omitzero"` // BT-149
	PriceUnit      string      `json:"price_unit,omitempty"`
	NetAmount      Number      `json:"net_amount,omitzero"` // BT-131
	TaxCategory    string      `json:"tax_category,omitempty"`
	TaxRate        Number      `json:"tax_rate,omitzero"` // per cent
	OrderReference string      `json:"order_reference,omitempty"`
	OrderLine      string      `json:"order_line,omitempty"` // BT-132
	Batch          string      `json:"batch,omitempty"`
	BestBefore     string      `json:"best_before,omitempty"` // CCYY-MM-DD
	Detail         *LineDetail `json:"detail,omitempty"`
}

// LineDetail holds the parts of a line that have no column. It is stored as jsonb and is nil for most lines.
type LineDetail struct {
	Action           string            `json:"action,omitempty"`        // 1229
	Level            string            `json:"level,omitempty"`         // UNTDID 1222, the configuration level
	Configuration    string            `json:"configuration,omitempty"` // 7083: A added, D deleted, I included
	Items            []Identifier      `json:"items,omitempty"`         // scheme: 7143
	Descriptions     []Text            `json:"descriptions,omitempty"`
	Attributes       []Attribute       `json:"attributes,omitempty"` // BG-32
	Quantities       []Quantity        `json:"quantities,omitempty"`
	Prices           []Price           `json:"prices,omitempty"`
	Amounts          []Amount          `json:"amounts,omitempty"`
	AllowanceCharges []AllowanceCharge `json:"allowance_charges,omitempty"`
	Taxes            []Tax             `json:"taxes,omitempty"` // additional taxes, and tax details that the fields of Line cannot hold
	Dates            []Date            `json:"dates,omitempty"`
	References       []Reference       `json:"references,omitempty"`
	Texts            []Text            `json:"texts,omitempty"`
	Parties          []Party           `json:"parties,omitempty"`
	Terms            []PaymentTerm     `json:"terms,omitempty"`
	Measures         []Measure         `json:"measures,omitempty"`
	Locations        []NamedLocation   `json:"locations,omitempty"` // LOC: the locations of the line
	Batches          []Batch           `json:"batches,omitempty"`   // batches with details beyond a number and a date
	Serials          []string          `json:"serials,omitempty"`
	Expiry           string            `json:"expiry,omitempty"`
	Identifiers      []Identifier      `json:"identifiers,omitempty"` // GIN; scheme: 7405
	Variances        []Variance        `json:"variances,omitempty"`
	Origin           string            `json:"origin,omitempty"`   // 3239
	RawUnit          string            `json:"raw_unit,omitempty"` // the unit of the quantity as sent, if it was converted
	Other            []json.RawMessage `json:"other,omitempty"`
	Unmapped         []Unmapped        `json:"unmapped,omitempty"` // values of the line that no field holds

	// NetAmountCurrency is the ISO 4217 currency of the line's net amount if it is not the invoice currency.
	NetAmountCurrency string `json:"net_amount_currency,omitempty"`
	// PriceCurrency is the ISO 4217 currency of the line's prices if it is not the invoice currency.
	PriceCurrency string `json:"price_currency,omitempty"`
	// Kind is "group" or "information" for a line whose amount is not part of the invoice totals.
	Kind string `json:"kind,omitempty"`
	// InformationalCharges are allowances and charges that are not added to the line amount or deducted from it.
	InformationalCharges []AllowanceCharge `json:"informational_charges,omitempty"`

	// The supplier's answer to the line in an order response: "accepted", "changed", "rejected", "received",
	// "backordered" or "added". In a despatch advice, only a line that was not despatched has a status: "rejected",
	// "backordered" or, if it is on hold, "received".
	Status string `json:"status,omitempty"`
	// The parts of an ordered or confirmed quantity that have their own date, destination or status.
	Schedules []Schedule `json:"schedules,omitempty"`
}

// The kinds of line that do not count towards the totals (Factur-X EXTENDED, BT-X-8).
const (
	LineGroup       = "group"       // a subtotal of other lines
	LineInformation = "information" // describes another line or the invoice
)

// NotDespatched is the role of the quantity that a despatch advice states for a line whose status withholds it.
const NotDespatched = "not_despatched"

// Price is an additional price for a line (PRI or CTP).
type Price struct {
	Role          string `json:"role,omitempty"`      // net, gross, information
	Qualifier     string `json:"qualifier,omitempty"` // 5125: AAA net, AAB gross
	Price         Number `json:"price,omitzero"`
	Type          string `json:"type,omitempty"`
	Specification string `json:"specification,omitempty"`
	Basis         Number `json:"basis,omitzero"`
	Unit          string `json:"unit,omitempty"`
}

// Batch is one lot of the goods on a despatch advice line.
type Batch struct {
	Number     string   `json:"number,omitempty"`
	BestBefore string   `json:"best_before,omitempty"`
	Expiry     string   `json:"expiry,omitempty"`
	Quantity   Number   `json:"quantity,omitzero"`
	Unit       string   `json:"unit,omitempty"`
	Serials    []string `json:"serials,omitempty"`
}

// Variance is a difference between the ordered and despatched quantities (QVR).
type Variance struct {
	Quantity    Number `json:"quantity,omitzero"`
	Qualifier   string `json:"qualifier,omitempty"` // 6063
	Discrepancy string `json:"discrepancy,omitempty"`
	Reason      string `json:"reason,omitempty"`
}

// EnsureLineDetail returns l.Detail, which it allocates if it is nil.
func EnsureLineDetail(l *Line) *LineDetail {
	if l.Detail == nil {
		l.Detail = &LineDetail{}
	}
	return l.Detail
}

// IsEmptyDetail reports whether nothing stands in d beside batches, serials and expiry.
func IsEmptyDetail(d *LineDetail) bool {
	return d.Action == "" && d.Items == nil && d.Descriptions == nil && d.Attributes == nil && d.Quantities == nil && d.Prices == nil &&
		d.Amounts == nil && d.AllowanceCharges == nil && d.Taxes == nil && d.Dates == nil && d.References == nil &&
		d.Texts == nil && d.Parties == nil && d.Terms == nil && d.Measures == nil && d.Identifiers == nil &&
		d.Variances == nil && d.Level == "" && d.Configuration == "" && d.Locations == nil && d.Origin == "" && d.RawUnit == "" && d.Other == nil &&
		d.NetAmountCurrency == "" && d.PriceCurrency == "" && d.Unmapped == nil && d.Kind == "" && d.InformationalCharges == nil &&
		d.Status == "" && d.Schedules == nil
}

// Currencies returns the currencies of the line's net amount and price. Each is empty if it is the invoice currency.
func (l *Line) Currencies() (netAmount, price string) {
	if l.Detail == nil {
		return "", ""
	}
	return l.Detail.NetAmountCurrency, l.Detail.PriceCurrency
}

// PricedQuantity returns the line's quantity in the unit that its price refers to. The result is absent if Quantity is
// in a different unit and the line states no other quantity in the price's unit.
func (l *Line) PricedQuantity() Number { return l.quantityIn(l.PriceUnit) }

func (l *Line) quantityIn(unit string) Number {
	if SameUnit(unit, l.Unit) {
		return l.Quantity
	}
	if l.Detail != nil {
		for i := range l.Detail.Quantities {
			switch q := &l.Detail.Quantities[i]; q.Role {
			case "priced", "invoiced", "delivered", "despatched":
				if q.Unit != "" && SameUnit(unit, q.Unit) {
					return q.Quantity
				}
			}
		}
	}
	return Number{}
}

// SummarizeBatches copies the number and best-before date of the first batch to the line, unless it has its own.
func SummarizeBatches(l *Line) {
	first := &l.Detail.Batches[0]
	if l.Batch == "" {
		l.Batch = first.Number
	}
	if l.BestBefore == "" {
		l.BestBefore = first.BestBefore
	}
}

// SameUnit reports whether two codes of Recommendation 20 count in the same. Where
// one is not said it is the other's. QUIRK: a piece has many codes, and a message
// often uses several of them.
func SameUnit(a, b string) bool {
	return a == b || a == "" || b == "" || isPiece(a) && isPiece(b)
}

func isPiece(unit string) bool {
	switch unit {
	case "C62", "EA", "H87", "NAR", "PCE", "NMB", "ST":
		return true
	}
	return false
}

// A line or package takes several hundred bytes in memory even if its segment is empty, so the limits on a message's
// size do not bound a document's. A document with both may use a proportion of each limit.
const (
	MaxLines    = 325_000
	MaxPackages = 450_000
)

// AppendUpTo is append for lines or packages that were not counted in advance. A list that has reached half its limit
// is copied only once more, because each copy briefly doubles its memory.
func AppendUpTo[T any](list []T, item T, limit int) []T {
	if n := len(list); n == cap(list) && n >= limit/2 && n <= limit {
		list = append(make([]T, 0, limit+1), list...)
	}
	return append(list, item)
}

// Attribute is a property of an item (BG-32): FTX+ACF.
type Attribute struct {
	Name  string `json:"name,omitempty"`
	Value string `json:"value,omitempty"`
}

// LineDetailOf returns the detail of a line without adding one to it.
func LineDetailOf(l *Line) *LineDetail {
	if l.Detail == nil {
		return &LineDetail{}
	}
	return l.Detail
}
