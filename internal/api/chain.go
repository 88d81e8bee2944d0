package api

import (
	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/model"
)

// Chain lists the orders that a document or outbound message belongs to, each with all of its documents.
type Chain struct {
	Partner string `json:"partner"`
	// Whether the partner has orders. The documents of other partners are not matched
	Active bool `json:"active"`
	// The linked orders, at most 50. An invoice can belong to several
	Orders []ChainOrder `json:"orders"`
	// Whether more orders are linked than are listed
	Truncated bool `json:"truncated,omitempty"`
	// The numbers of cited orders that have not been compared: the order is not on record, or matching, which takes a
	// few seconds, has not reached the document
	MissingOrders []string `json:"missing_order_numbers,omitempty"`
	// The outcome for a received invoice, over all of its orders. It is no_order or order_unknown until matching has
	// reached the invoice
	Result string `json:"result,omitempty" enum:"no_order,order_unknown,matched,awaiting_goods,not_compared,mismatch"`
	// Why the result is not matched, in one line
	Reason string `json:"reason,omitempty"`
}

// ChainOrder is an order with its changes, responses, despatch advices and invoices.
type ChainOrder struct {
	ID     uuid.UUID `json:"order_id"`
	Number string    `json:"order_number"`
	// The release of the order, without leading zeros
	Release string `json:"release,omitempty"`
	// The number of linked documents, including the order
	Count int `json:"document_count"`
	// The linked documents by class, issue date and number. Of more than 200, the list has the order, the requested
	// documents, those with warnings and the latest
	Documents []ChainDocument `json:"documents"`
	// The quantities of each ordered item
	Items []ChainItem `json:"items"`
}

// ChainDocument is a sent or received document of an order.
type ChainDocument struct {
	ID        uuid.UUID `json:"document_id"`
	Direction string    `json:"direction" enum:"received,sent,erp"`
	// The outbound message that contains a sent document
	Outbound  *uuid.UUID `json:"outbound_id,omitempty"`
	Class     string     `json:"class" enum:"$classes"`
	TypeCode  string     `json:"type_code"`
	Number    string     `json:"number"`
	IssueDate string     `json:"issue_date,omitempty" format:"date"`
	// Only live documents count. A sent document is undelivered if its message failed, was cancelled or was rejected
	State string `json:"state" enum:"live,superseded,cancelled,held,undelivered"`
	// The outcome of comparing an invoice with this order
	Result string `json:"result,omitempty" enum:"matched,awaiting_goods,not_compared,mismatch"`
	// Warnings, then notes; at most 50 with the same code
	Findings []ChainFinding `json:"findings"`
}

// ChainFinding is a difference between a document and its order (a warning), or something that was not compared (a note).
type ChainFinding struct {
	Severity string `json:"severity" enum:"warning,note"`
	// A stable code, such as quantity-exceeds-order or price-differs
	Code string `json:"code"`
	// The number of the document's line, or its position if it has none
	Line string `json:"line,omitempty"`
	// The number of the order's line, or its position if it has none
	OrderLine string `json:"order_line,omitempty"`
	// The ordered or despatched quantity or value, or the order's price
	Expected model.Number `json:"expected,omitzero"`
	// The quantity or value invoiced up to and including this line, or the invoiced price, in the order's unit and price basis
	Actual  model.Number `json:"actual,omitzero"`
	Message string       `json:"message"`
}

// ChainItem gives the quantities of an ordered item, in the order's unit.
type ChainItem struct {
	// The order lines for this item
	OrderLines   []string     `json:"order_lines"`
	GTIN         string       `json:"gtin,omitempty"`
	BuyerItem    string       `json:"buyer_item,omitempty"`
	SupplierItem string       `json:"supplier_item,omitempty"`
	Description  string       `json:"description,omitempty"`
	Unit         string       `json:"unit,omitempty"`
	Ordered      model.Number `json:"ordered,omitzero"`
	// Present if a response changed the quantity
	Confirmed model.Number `json:"confirmed,omitzero"`
	// Absent if the order has no despatch advice, or if the despatched quantity is unknown
	Despatched model.Number `json:"despatched,omitzero"`
	// Present if the ERP records goods receipts for the item
	Received model.Number `json:"received,omitzero"`
	// The invoiced quantity less credits
	Invoiced model.Number `json:"invoiced,omitzero"`
	// Up to five distinct pairs of an ordered and an invoiced price
	Prices []ChainPrice `json:"prices,omitempty"`
}

// ChainPrice is an ordered price and a price that was invoiced for it, both for the same quantity.
type ChainPrice struct {
	Ordered model.Number `json:"ordered"`
	// Absent until an invoice's price has been compared
	Invoiced model.Number `json:"invoiced,omitzero"`
	Per      model.Number `json:"per"` // The quantity that the prices are for
	Unit     string       `json:"unit,omitempty"`
	Currency string       `json:"currency,omitempty"`
	Differs  bool         `json:"differs,omitempty"` // Whether they differ by more than the tolerance
}
