package main

import (
	"encoding/json"
	"fmt"
)

// event holds the CloudEvents 1.0 attributes that this service uses.
type event struct {
	SpecVersion string          `json:"specversion"`
	ID          string          `json:"id"` // the idempotency key
	Type        string          `json:"type"`
	Partner     string          `json:"partnerid"`
	Data        json.RawMessage `json:"data"`
}

// The event types that affect the ledger.
const (
	documentCreated    = "io.edigw.document.created"
	documentSuperseded = "io.edigw.document.superseded"
	paymentPrefix      = "io.edigw.payment." // followed by the status
)

// readEvent parses and validates an event.
func readEvent(text []byte) (e event, err error) {
	if err := json.Unmarshal(text, &e); err != nil {
		return e, fmt.Errorf("invalid JSON: %w", err)
	}
	if e.SpecVersion != "1.0" || e.ID == "" || e.Type == "" {
		return e, fmt.Errorf("not a CloudEvents 1.0 event: specversion %q, id %q, type %q", e.SpecVersion, e.ID, e.Type)
	}
	return e, nil
}

// documentEvent is the data of document.created, document.superseded and the payment events.
type documentEvent struct {
	Document  string   `json:"document_id"`
	Key       string   `json:"document_key"` // absent in events of earlier releases, whose documents have their ID as key
	Cancelled bool     `json:"cancelled"`    // superseded without a replacement
	KeyLive   bool     `json:"key_live"`     // the replacement has the same key
	Function  string   `json:"function"`
	Findings  []string `json:"findings"`

	Included *document `json:"document"` // with include_document, unless the document has been purged
}

// document holds the fields of an API document that this service uses. Amounts are strings to avoid rounding.
type document struct {
	ID       string `json:"document_id"`
	Key      string `json:"document_key"`
	Class    string `json:"class"`
	Effect   string `json:"effect"` // debit, credit, not_payable or unknown
	Number   string `json:"number"`
	Live     bool   `json:"live"` // currently neither replaced nor cancelled
	Currency string `json:"currency"`
	Totals   struct {
		Payable      string `json:"payable"`
		TaxInclusive string `json:"tax_inclusive"`
	} `json:"totals"`
}
