// Package chain compares the invoices of a purchase order with the order, its responses and its despatch advices.
//
// The package does no I/O. [Summarise] reduces a document to the values that are compared, and [Compare] turns the
// summaries of one order's documents into links and findings. The order in which they arrived decides only which
// invoice waits for goods, and which of two released invoices has an excess.
package chain

import (
	"cmp"
	"slices"

	"github.com/google/uuid"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/shipment"
)

// State says whether a document is in effect. Only live documents count.
type State string

// The states.
const (
	Live        State = "live"
	Superseded  State = "superseded"
	Cancelled   State = "cancelled"
	Held        State = "held"
	Undelivered State = "undelivered" // its outbound message failed, was cancelled or was rejected
)

// Document is the summary of a sent or received document. Its JSON form is stored.
type Document struct {
	Version int       `json:"version,omitempty"`
	ID      uuid.UUID `json:"id"`
	Key     uuid.UUID `json:"key,omitzero"`     // the document key of a received document
	Message uuid.UUID `json:"message,omitzero"` // the outbound message of a sent document
	State   State     `json:"state"`
	Stamp   string    `json:"stamp,omitempty"`  // sorts the documents of one direction by the time of sending
	Digest  string    `json:"digest,omitempty"` // of the content; equal for a sent document and its reissue

	Class     string `json:"class"`
	TypeCode  string `json:"type_code,omitempty"`
	Number    string `json:"number"`
	IssueDate string `json:"issue_date,omitempty"`
	Function  string `json:"function,omitempty"`
	Buyer     string `json:"buyer,omitempty"`
	Supplier  string `json:"supplier,omitempty"`
	Currency  string `json:"currency,omitempty"`
	Status    string `json:"status,omitempty"`  // a response's answer to the whole order; "rejected" if a change cancels it
	Release   string `json:"release,omitempty"` // of the order, without leading zeros

	// Change is the class of an order change, which is generic if it is not mapped. Class and Function then describe an
	// order that lists changed lines, because that is the closest thing that earlier releases understand.
	Change string `json:"change,omitempty"`
	Serial string `json:"serial,omitempty"` // the sequence number of a change
	Whole  bool   `json:"whole,omitempty"`  // the change lists every line of the order

	// The totals have no sign.
	NetTotal   model.Number `json:"net_total,omitzero"`
	GrossTotal model.Number `json:"gross_total,omitzero"`
	Prepaid    model.Number `json:"prepaid,omitzero"` // the part of GrossTotal that an invoice deducts as paid
	Charges    model.Number `json:"charges,omitzero"` // on the whole order

	Allowances decimal.Decimal `json:"allowances,omitzero"` // on the whole order
	Rate       decimal.Decimal `json:"rate,omitzero"`       // the order's further charges less allowances, as a share of its lines
	Adjustment decimal.Decimal `json:"adjustment,omitzero"` // the charges less the allowances on a whole invoice
	Surplus    decimal.Decimal `json:"surplus,omitzero"`    // by how much rounding or a negative prepayment raises its amount due

	// Seller identifies the supplier across partners. Summarise does not set it.
	Seller *Seller `json:"seller,omitempty"`
	// Entity is the legal entity that a received document is addressed to, or "". Summarise does not set it.
	Entity string `json:"entity,omitempty"`
	// Chosen is set if an invoice cites no order, and Orders has the one that was chosen for it.
	Chosen bool `json:"chosen,omitempty"`
	// TaxRate is the highest percentage that an order states.
	TaxRate decimal.Decimal `json:"tax_rate,omitzero"`
	// Books is set for an order that comes from the ERP.
	Books *Books `json:"books,omitempty"`

	Effect msgtype.Effect `json:"effect,omitempty"`
	// Balance is the sum of the line amounts with the signs as sent. Senders write credits with either sign.
	Balance decimal.Decimal `json:"balance,omitzero"`

	Orders     []string    `json:"orders,omitempty"`     // the order numbers in the header
	Cites      []Reference `json:"cites,omitempty"`      // the invoices or despatch advices that the header cites
	Deliveries []string    `json:"deliveries,omitempty"` // the despatch advices and delivery notes that the header cites
	Lines      []Line      `json:"-"`

	// Consignment is set for an invoice or a despatch advice, unless an earlier release summarised it.
	Consignment shipment.Consignment `json:"consignment,omitzero"`
	// SSCCs holds the lowest MaxSSCCs of a received despatch advice, which tell its pages from its versions.
	SSCCs []string `json:"ssccs,omitempty"`
	// Replacement is the document that superseded a received despatch advice.
	Replacement uuid.UUID `json:"replacement,omitzero"`
	// Shipment is set for a despatch advice that was read as a whole.
	Shipment *shipment.Shipment `json:"shipment,omitempty"`
	// Oversized marks a despatch advice that was too large for that.
	Oversized bool `json:"oversized,omitempty"`

	// The state of Add.
	added, lineCount int // lines passed to it, and lines of the document
	tally            model.LineTally
	lineTotal        model.Number
	componentBalance decimal.Decimal // the part of Balance that comes from sub-lines
}

// Seller holds the values by which a document names its supplier.
type Seller struct {
	Name          string   `json:"name,omitempty"`
	VAT           string   `json:"vat,omitempty"`
	Identifiers   []string `json:"identifiers,omitempty"`
	VendorNumbers []string `json:"vendor_numbers,omitempty"`
	Sender        []string `json:"sender,omitempty"` // the partner's identifiers at the time, if there is nothing else
}

// MaxSSCCs limits Document.SSCCs.
const MaxSSCCs = 20

// Reference names a document.
type Reference struct {
	Class  string `json:"class"`
	Number string `json:"number"`
}

func (r Reference) isInvoice() bool { return r.Class == msgtype.Invoice }

// Item identifies goods.
type Item struct {
	GTIN         string `json:"gtin,omitempty"`
	BuyerItem    string `json:"buyer_item,omitempty"`
	SupplierItem string `json:"supplier_item,omitempty"`
	Description  string `json:"description,omitempty"`
}

// Line is the summary of a line. Its quantities, prices and amount have no sign.
type Line struct {
	Position   int         `json:"position"` // from 1
	No         string      `json:"no,omitempty"`
	Order      string      `json:"order,omitempty"`
	OrderLine  string      `json:"order_line,omitempty"`
	Cites      []Reference `json:"cites,omitempty"`
	Release    string      `json:"release,omitempty"`
	Deliveries []string    `json:"deliveries,omitempty"`
	Item
	Numbers   []ItemNumber `json:"numbers,omitempty"` // the item numbers that Item has no field for
	Negative  bool         `json:"negative,omitempty"`
	Component bool         `json:"component,omitempty"` // a sub-line
	Status    string       `json:"status,omitempty"`    // a response's answer to the line, or the action of a change

	// Quantities holds the line's quantity, followed by the same quantity in other units.
	Quantities []Quantity `json:"quantities,omitempty"`
	Net        *Price     `json:"net,omitempty"`
	Gross      *Price     `json:"gross,omitempty"`
	Currency   string     `json:"currency,omitempty"` // of the prices, if it is not the document's
	// Amount is the net line amount. It is set only if the line has no net price, or has allowances or charges.
	Amount  model.Number `json:"amount,omitzero"`
	Charges model.Number `json:"charges,omitzero"` // the part of Amount that is charges
	Total   model.Number `json:"total,omitzero"`   // the stated net line amount, if it is in the document's currency
}

// Quantity is a number of units.
type Quantity struct {
	Value decimal.Decimal `json:"value"`
	Unit  string          `json:"unit,omitempty"`
}

// Price is the price of Per.
type Price struct {
	Amount decimal.Decimal `json:"amount"`
	Per    Quantity        `json:"per"`
}

// Sent reports whether the gateway sent the document.
func (d *Document) Sent() bool { return d.Message != uuid.Nil }

// Direction returns "sent", "received" or "erp".
func (d *Document) Direction() string {
	if d.Books != nil {
		return "erp"
	}
	if d.Sent() {
		return "sent"
	}
	return "received"
}

// Bills reports whether d is an invoice that may ask for payment, as opposed to a credit.
func (d *Document) Bills() bool { return d.Class == msgtype.Invoice && d.Effect != msgtype.Credit }

// despatches reports whether d announces goods for the buyer, which a returns advice does not.
func (d *Document) despatches() bool {
	return d.Class == msgtype.Despatch && !shipment.IsReturn(d.TypeCode)
}

// Self returns the reference by which other documents cite d.
func (d *Document) Self() Reference { return Reference{cmp.Or(d.Change, d.Class), d.Number} }

// References returns the documents through which d can affect a chain: its orders; the documents that it cites, unless
// it is a plain invoice whose header names the order; and, for a sent document, its own number, which other versions
// share.
func (d *Document) References() (list []Reference) {
	for _, number := range d.Orders {
		list = append(list, Reference{msgtype.Order, number})
	}
	indirect := len(d.Orders) == 0 || d.Sent() && d.corrects()
	if indirect {
		list = append(list, d.Cites...)
	}
	for i := range d.Lines {
		if l := &d.Lines[i]; l.Order != "" {
			list = append(list, Reference{msgtype.Order, l.Order})
		} else if indirect {
			list = append(list, l.Cites...)
		}
	}
	if d.Sent() {
		list = append(list, d.Self())
	}
	slices.SortFunc(list, func(a, b Reference) int {
		return cmp.Or(cmp.Compare(a.Class, b.Class), cmp.Compare(a.Number, b.Number))
	})
	return slices.Compact(list)
}

func (d *Document) revision() model.Revision {
	return (&model.Document{Function: d.Function}).Revision()
}

// credits reports whether l, a line of invoice d, takes goods back.
func (d *Document) credits(l *Line) bool {
	return l.Negative != (d.Effect == msgtype.Credit && d.Balance.Sign() >= 0)
}

// WithoutCredits returns invoice d without the lines that take goods back, or nil if it is a credit note.
func (d *Document) WithoutCredits() *Document {
	if d.Effect == msgtype.Credit {
		return nil
	}
	debits := *d
	debits.Lines = slices.DeleteFunc(slices.Clone(d.Lines), func(l Line) bool { return l.Negative })
	return &debits
}
