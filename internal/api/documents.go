package api

import (
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/documents"
)

// DocumentItem summarises a document in a list.
type DocumentItem struct {
	ID      uuid.UUID `json:"document_id"`
	Partner string    `json:"partner"`
	Class   string    `json:"class" enum:"$classes"`
	Type    string    `json:"message_type"`
	// The UNTDID 1001 document type code, such as 380 (invoice), 381 (credit note) or 351 (despatch advice)
	TypeCode  string          `json:"type_code"`
	Number    string          `json:"number"`
	IssueDate string          `json:"issue_date,omitempty" format:"date"`
	State     documents.State `json:"state" enum:"live,held,void,test"`
	// Whether the document is live. False for replaced, cancelled, held and test documents
	Live     bool       `json:"live"`
	Test     bool       `json:"test"`
	Revision int        `json:"revision"`
	Supplier model.Name `json:"supplier,omitzero"`
	Buyer    model.Name `json:"buyer,omitzero"`
	Currency string     `json:"currency,omitempty"`
	// The amount due (BT-115) or, if that is absent, the total including tax (BT-112)
	Amount    model.Number `json:"amount,omitzero"`
	Lines     int          `json:"line_count"`
	Packages  int          `json:"package_count,omitempty"`
	Warnings  int          `json:"warning_count,omitempty"` // Number of findings that are warnings
	Notes     int          `json:"note_count,omitempty"`    // Number of findings that are notes
	MessageID string       `json:"message_id"`
	Received  string       `json:"received_at" format:"date-time"`
	Self      string       `json:"document"`      // URL of the document
	ERP       *ERPStatus   `json:"erp,omitempty"` // Present if requested with with=erp or with=summary
	// The oldest undecided drift about the document or its interchange. Present only if requested with with=summary
	OpenAlert *uuid.UUID `json:"open_alert_id,omitempty"`
	// The status of an invoice. Present in the list of documents and in the summaries of messages
	Invoice *InvoiceStatus `json:"invoice_status,omitempty"`

	PostedAt     time.Time          `json:"-"`
	Reported     documents.Reported `json:"-"`
	SupersededBy *uuid.UUID         `json:"-"` // for the console
	CancelledBy  *uuid.UUID         `json:"-"`
}

// SellerName returns the name of the supplier that issued the document, or "" if it names none. An order names its
// recipient as the supplier.
func (d DocumentItem) SellerName() string {
	if d.Class == msgtype.Order {
		return ""
	}
	return d.Supplier.Name
}

// ERPStatus says how far a document is on its way to the ERP system.
type ERPStatus struct {
	// The status that the ERP system reported (taken, posted, paid or refused), or else the worst state at the
	// destinations that the document was queued for. `none` applies to test and held documents
	State        string       `json:"state" enum:"taken,posted,paid,refused,delivered,pending,retrying,paused,failed,not_sent,no_destination,unknown,none"`
	Destinations []StatusItem `json:"destinations,omitempty"`
	// The confirmation of the invoice's hand-over to an ERP destination, if it has one
	Confirmation string `json:"confirmation,omitempty" enum:"confirmed,operator,awaited,unavailable"`
}

// NewReport reports the ERP status of a document.
type NewReport struct {
	// The ERP status; "posted" means booked
	Is     documents.Reported `json:"is" enum:"taken,posted,paid,refused"`
	Note   string             `json:"note,omitempty" maxLength:"500"`
	Number string             `json:"erp_number,omitempty" maxLength:"100"` // The number of the entry in the ERP
	// The total of that entry, including tax. It is compared with the invoice if an ERP destination has handed it over
	Total model.Number `json:"total,omitzero"`
}
