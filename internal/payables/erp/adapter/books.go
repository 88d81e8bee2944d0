package adapter

import (
	"context"
	"errors"
	"time"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/doc/model"
)

// BooksReader is an adapter that can read the ERP's own records. Its Lookup need not search for entries that were keyed by
// hand, because package erp compares each invoice with these records. Neither method changes anything in the ERP.
type BooksReader interface {
	// ReadBooks returns one page of the company's records, in a stable order, or [ErrNotKept].
	ReadBooks(ctx context.Context, q BooksQuery) (BooksPage, error)
	// Deleted returns those of up to 500 IDs of invoices that the ERP no longer has. It must fail if the user has merely
	// lost the right to see them.
	Deleted(ctx context.Context, ids []string) ([]string, error)
}

// ErrNotKept means that the ERP does not record a kind, for example because its module is not installed. A missing access
// right is an ordinary error.
var ErrNotKept = errors.New("the ERP does not keep these records")

// BooksQuery is the cursor of an incremental read.
type BooksQuery struct {
	Kind ledger.Kind
	// Since selects the records that were created or changed, or whose lines were, at or after this time. That includes
	// cancelled ones. The caller allows for long transactions and for a difference between the clocks. Zero selects all
	// records, and those that are not returned count as deleted. It is always zero for blocks.
	Since time.Time
	// IDs, if not nil, selects these orders instead.
	IDs []string
	// After is empty, or the Next of the previous page.
	After string
	// Foreign allows the adapter to omit the invoices that edigw has created, and the expected ones. Such a query precedes
	// every delivery.
	Foreign bool
}

// BooksPage is a part of the answer to a query, of a few hundred records.
type BooksPage struct {
	Records []ledger.Record // with their IDs; that of an invoice equals Entry.ID
	Removed []string        // the IDs of records that no longer count, such as an order that is a draft again
	Next    string          // empty on the last page; typically the highest ID so far
}

// AdviceReceiver is an adapter that accepts despatch advices. The methods have the contracts of Deliver, Lookup and
// Withdraw, and the entry is the expected shipment. An advice never books a receipt.
type AdviceReceiver interface {
	// DeliverAdvice is given a UBL DespatchAdvice in advice.UBL, and its main values in advice.Shipment. An
	// AssignmentWriter ignores the assignments that have a Receipt.
	DeliverAdvice(ctx context.Context, advice *Invoice) (Entry, error)
	LookupAdvice(ctx context.Context, ref *Ref) (Result, error)
	WithdrawAdvice(ctx context.Context, ref *Ref) error
}

// Shipment is the content of a despatch advice.
type Shipment struct {
	Arrival string         `json:"arrival,omitempty"` // the expected date, such as 2026-11-27
	Lines   []ShipmentLine `json:"lines"`
}

// ShipmentLine is a despatched quantity.
type ShipmentLine struct {
	No        string `json:"no,omitempty"`
	Order     string `json:"order,omitempty"`      // from the line, or else from the header
	OrderLine string `json:"order_line,omitempty"` // as the supplier cites it
	ledger.Item
	Quantity model.Number `json:"quantity,omitzero"`
	Unit     string       `json:"unit,omitempty"`
}
