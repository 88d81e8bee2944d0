package model

import "github.com/edigw/edigw/edi/msgtype"

// Orders, order changes and order responses use the same fields as invoices, with these meanings:
//
//   - Document.OrderReference is the number of the order in all three classes, so an order repeats its own number there.
//   - Line.Quantity is the ordered quantity in an order, and Line.Ordered is absent.
//   - In a response, Line.Ordered repeats the ordered quantity, and Line.Quantity is the quantity that the supplier
//     confirms. Either is absent if the response does not state it.
//   - In a change, Line.Quantity is the new total of the line, and is absent if the change does not state it.
//     LineDetail.Action says whether the line is added, deleted or changed. Order.Status is StatusRejected if the change
//     cancels the order.

// ClassOrderChange is the class of a buyer's changes to an order.
const ClassOrderChange = msgtype.OrderChange

// Order holds the details that only orders and order responses have.
type Order struct {
	RawType string `json:"raw_type,omitempty"` // The type of order as sent (BEG02).

	// The supplier's answer to the order as a whole: "accepted", "changed", "rejected" or "received". Absent in an
	// order, and in a response whose code has none of these meanings. In an order change, "rejected" cancels the order.
	Status    string `json:"status,omitempty"`
	RawStatus string `json:"raw_status,omitempty"` // The code of the answer as sent (UNTDID 1225 or 4343, or BAK02).

	RequestedDelivery string `json:"requested_delivery,omitempty"` // The delivery date that the buyer requests, CCYY-MM-DD.
	ConfirmedDelivery string `json:"confirmed_delivery,omitempty"` // The delivery date that the supplier confirms, CCYY-MM-DD.

	Currencies       []Currency        `json:"currencies,omitempty"`        // The currencies and exchange rates.
	PaymentMeans     []string          `json:"payment_means,omitempty"`     // The means of payment (UNTDID 4461).
	Terms            []PaymentTerm     `json:"terms,omitempty"`             // The payment terms.
	AllowanceCharges []AllowanceCharge `json:"allowance_charges,omitempty"` // Allowances and charges on the whole order.
	Taxes            []Tax             `json:"taxes,omitempty"`             // The expected taxes, by category and rate.
	DefaultTaxes     []Tax             `json:"default_taxes,omitempty"`     // The taxes of lines that state none.
	Supporting       []Supporting      `json:"supporting,omitempty"`        // The documents that accompany the order.

	// Totals that were sent only in a currency other than that of the order.
	ForeignTotals []Amount `json:"foreign_totals,omitempty"`
	// Allowances and charges that do not change the totals.
	InformationalCharges []AllowanceCharge `json:"informational_charges,omitempty"`
}

// The values of Order.Status, LineDetail.Status and Schedule.Status.
const (
	StatusAccepted    = "accepted"    // without changes
	StatusChanged     = "changed"     // accepted with changes, or in part
	StatusRejected    = "rejected"    // will not be delivered
	StatusReceived    = "received"    // no decision yet
	StatusBackordered = "backordered" // will be delivered later; not for a whole order
	StatusAdded       = "added"       // a line that was not ordered
)

// Schedule is a part of a line's quantity that has its own date, destination or status.
type Schedule struct {
	Quantity Number     `json:"quantity,omitzero"` // The quantity of this part.
	Unit     string     `json:"unit,omitempty"`    // The unit of the quantity.
	Dates    []Date     `json:"dates,omitempty"`   // The requested or confirmed dates.
	Location Identifier `json:"location,omitzero"` // The store or other destination.

	// The supplier's answer for this part: "accepted", "changed", "rejected", "received" or "backordered".
	Status    string `json:"status,omitempty"`
	RawStatus string `json:"raw_status,omitempty"` // The code of the answer as sent (ACK01).
}

// Terms returns the payment terms, taxes, allowances and charges of an invoice, order or order response, in the form
// of an invoice. It returns nil for other documents. The caller must not modify the result.
func (d *Document) Terms() *Invoice {
	o := d.Detail.Order
	if o == nil {
		return d.Detail.Invoice
	}
	return &Invoice{Currencies: o.Currencies, PaymentMeans: o.PaymentMeans, Terms: o.Terms, Supporting: o.Supporting,
		AllowanceCharges: o.AllowanceCharges, InformationalCharges: o.InformationalCharges, Taxes: o.Taxes,
		DefaultTaxes: o.DefaultTaxes, ForeignTotals: o.ForeignTotals}
}

// HasBreakdown reports whether the lines of d add up to an amount. Those of a response may cover only part of an order.
func (d *Document) HasBreakdown() bool { return d.Class == ClassInvoice || d.Class == ClassOrder }
