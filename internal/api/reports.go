package api

import (
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/model"
)

// PreventedReport counts the transport retries, duplicate invoices and refused changes of a period.
type PreventedReport struct {
	From     time.Time `json:"from"`     // The start of the period
	To       time.Time `json:"to"`       // The end of the period, exclusive
	Complete bool      `json:"complete"` // False while earlier messages are still being counted, as after an upgrade

	Total      PreventedCounts     `json:"total"`      // The counts of all partners and currencies
	Currencies []PreventedCurrency `json:"currencies"` // The figures of all partners, by currency
	Rows       []PreventedRow      `json:"rows"`       // The figures by period, partner and currency, in that order
}

// PreventedCounts counts each invoice at most once as a duplicate and once as a refused change.
type PreventedCounts struct {
	// Interchanges that arrived again over the same transport. Retries have no currency and no amount
	Retries            int64 `json:"transport_retries"`
	Invoices           int64 `json:"duplicate_invoices"`     // Invoices of which a copy was absorbed or refused
	CreditNotes        int64 `json:"duplicate_credit_notes"` // Credit notes of which a copy was absorbed or refused
	Changes            int64 `json:"refused_changes"`        // Invoices and credit notes of which an operator refused a changed version
	BankAccountChanges int64 `json:"bank_account_changes"`   // The refused changes that named another payee or bank account
}

// PreventedCurrency holds the figures in one currency. The amounts are absent if there is no currency, or if amounts are
// withheld from the user.
type PreventedCurrency struct {
	Currency string `json:"currency"` // The ISO 4217 code; empty for retries and for invoices that state no currency
	PreventedCounts
	InvoiceAmount    model.Number `json:"duplicate_invoice_amount,omitzero"`
	CreditNoteAmount model.Number `json:"duplicate_credit_note_amount,omitzero"`
	IncreaseAmount   model.Number `json:"refused_increase_amount,omitzero"` // How much more the refused changes asked for
}

// PreventedRow holds the figures of one partner in one currency.
type PreventedRow struct {
	Period      string `json:"period,omitempty"` // The day (2026-11-28) or month (2026-11), if the report is divided
	Partner     string `json:"partner"`
	PartnerName string `json:"partner_name,omitempty"`
	PreventedCurrency
}

// PreventedInvoice is an invoice or credit note that the report counts.
type PreventedInvoice struct {
	At       time.Time `json:"prevented_at"` // When the first copy was absorbed, or the first refusal was decided
	Category string    `json:"category" enum:"duplicate,refused_change"`
	Reason   string    `json:"reason" enum:"resent,other_format,other_channel,confirmed,increase,decrease,currency,cancellation,bank_account,other"`

	Partner      string `json:"partner"` // The partner that sent the copy or the change
	PartnerName  string `json:"partner_name,omitempty"`
	SupplierName string `json:"supplier_name,omitempty"`
	Number       string `json:"number"` // The number of the original, or of a blocked copy that was rejected
	CreditNote   bool   `json:"credit_note"`
	Currency     string `json:"currency,omitempty"`
	// The amount of the duplicate, or the largest refused increase. It is absent if amounts are withheld from the user
	Amount            model.Number `json:"amount,omitzero"`
	BankAccountChange bool         `json:"bank_account_change"` // Whether a refused change named another payee or bank account

	Document  *uuid.UUID `json:"document_id,omitempty"` // The invoice with that number, unless it was imported or had been purged
	MessageID string     `json:"message_id"`            // The key under which the copy or the change arrived
	Alert     *uuid.UUID `json:"alert_id,omitempty"`    // The drift that an operator decided
}

// SignedAmount returns Amount, negated for a duplicate credit note.
func (i PreventedInvoice) SignedAmount() model.Number {
	return model.Signed(i.CreditNote && i.Category == "duplicate", i.Amount)
}

// Activity holds the volumes of a period by hour or by day.
type Activity struct {
	Step     string           `json:"step" enum:"hour,day"`
	Complete bool             `json:"complete"` // False while earlier messages are still being counted, as after an upgrade
	Buckets  []ActivityBucket `json:"buckets"`  // Every hour or day of the period, oldest first
}

// ActivityBucket holds the volumes of one hour or day.
type ActivityBucket struct {
	From time.Time `json:"from"`
	// The interchanges that were not duplicates, by their first outcome. Failed verifications are counted under "refused"
	Outcomes   map[string]int64   `json:"outcomes"`
	Duplicates int64              `json:"duplicates"` // The interchanges that had arrived before
	Currencies []ActivityCurrency `json:"currencies"` // The posted invoices, without tests and later revisions
}

// ActivityCurrency sums the posted invoices in one currency. The amounts are absent if there is no currency, or if amounts
// are withheld from the user.
type ActivityCurrency struct {
	Currency         string       `json:"currency"`
	Invoices         int64        `json:"invoices"`
	InvoiceAmount    model.Number `json:"invoice_amount,omitzero"`
	CreditNotes      int64        `json:"credit_notes"`
	CreditNoteAmount model.Number `json:"credit_note_amount,omitzero"`
}
