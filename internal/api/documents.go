package api

import (
	"github.com/google/uuid"

	"github.com/edigw/edigw/documents"
)

// DocumentItem is a document in a list: what its header says in short.
type DocumentItem struct {
	ID        uuid.UUID        `json:"document_id"`
	Partner   string           `json:"partner"`
	Class     string           `json:"class"`
	Type      string           `json:"message_type"`
	TypeCode  string           `json:"type_code"` // UNTDID 1001: 380 invoice, 381 credit note
	Number    string           `json:"number"`
	IssueDate string           `json:"issue_date,omitempty"`
	State     documents.State  `json:"state"`
	Live      bool             `json:"live"`
	Test      bool             `json:"test"`
	Revision  int              `json:"revision"`
	Supplier  documents.Name   `json:"supplier,omitzero"`
	Buyer     documents.Name   `json:"buyer,omitzero"`
	Currency  string           `json:"currency,omitempty"`
	Amount    documents.Number `json:"amount,omitzero"` // BT-115, where it is not said BT-112
	Lines     int              `json:"line_count"`
	Packages  int              `json:"package_count,omitempty"`
	Warnings  int              `json:"warning_count,omitempty"`
	Notes     int              `json:"note_count,omitempty"`
	MessageID string           `json:"message_id"`
	Received  string           `json:"received_at"`
	Self      string           `json:"document"` // where to read more

	SupersededBy *uuid.UUID `json:"-"` // for the console
	CancelledBy  *uuid.UUID `json:"-"`
}

// NewReport reports the ERP status of a document.
type NewReport struct {
	Is   documents.Reported `json:"is"`
	Note string             `json:"note,omitempty"`
}
