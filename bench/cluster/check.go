package main

import (
	"errors"
	"fmt"
	"time"
)

// document is an invoice as a receipt, an event or the database identifies it.
type document struct {
	Number string `json:"number"`
	ID     string `json:"document_id"`
}

// acknowledgement is a positive response that a partner received.
type acknowledgement struct {
	document
	at    time.Time
	first bool // the invoice was new
}

// arrival is a document.created event that the webhook receiver received.
type arrival struct {
	event, document string // IDs
	at              time.Time
}

// Violations of the guarantees.
var (
	errLostDocument    = errors.New("lost document")
	errDoubledDocument = errors.New("doubled document")
	errLostEvent       = errors.New("lost event")
	errDoubledEvent    = errors.New("second event for a document")
	errStrayEvent      = errors.New("event for a document that does not exist")
)

// maxExamples is how many violations of each kind are reported.
const maxExamples = 5

// check compares what the partners and the webhook receiver saw with the stored documents. An event may arrive more
// than once, but only under the same ID.
func check(acks []acknowledgement, stored []document, arrivals []arrival) error {
	var errs []error
	counts := map[error]int{}
	report := func(kind error, format string, args ...any) {
		if counts[kind]++; counts[kind] <= maxExamples {
			errs = append(errs, fmt.Errorf("%w: %s", kind, fmt.Sprintf(format, args...)))
		}
	}
	numberOf, idOf, eventOf := map[string]string{}, map[string]string{}, map[string]string{}
	for _, d := range stored {
		if other, ok := idOf[d.Number]; ok {
			report(errDoubledDocument, "invoice %s is stored as %s and %s", d.Number, other, d.ID)
		}
		numberOf[d.ID], idOf[d.Number] = d.Number, d.ID
	}
	// IDs are compared, since a repeat would store a lost invoice again under the same number.
	for _, a := range acks {
		if number, ok := numberOf[a.ID]; !ok || number != a.Number {
			report(errLostDocument, "invoice %s was acknowledged as %s at %s", a.Number, a.ID, a.at.Format(time.StampMilli))
		}
	}
	for _, a := range arrivals {
		if _, ok := numberOf[a.document]; !ok {
			report(errStrayEvent, "event %s names %s", a.event, a.document)
		} else if other, ok := eventOf[a.document]; ok && other != a.event {
			report(errDoubledEvent, "%s has events %s and %s", a.document, other, a.event)
		}
		eventOf[a.document] = a.event
	}
	for _, d := range stored {
		if _, ok := eventOf[d.ID]; !ok {
			report(errLostEvent, "none arrived for invoice %s (%s)", d.Number, d.ID)
		}
	}
	for kind, n := range counts {
		if n > maxExamples {
			errs = append(errs, fmt.Errorf("%w: %d more", kind, n-maxExamples))
		}
	}
	return errors.Join(errs...)
}

// eventsDelivered returns when the last event arrived for the documents acknowledged until the given time, and how many
// of those events have not arrived.
func eventsDelivered(acks []acknowledgement, arrivals []arrival, until time.Time) (last time.Time, pending int) {
	arrived := make(map[string]time.Time, len(arrivals))
	for _, a := range arrivals {
		if _, ok := arrived[a.document]; !ok {
			arrived[a.document] = a.at
		}
	}
	for _, a := range acks {
		if a.at.After(until) {
			break
		}
		if at, ok := arrived[a.ID]; !ok {
			arrived[a.ID] = time.Time{} // count it once
			pending++
		} else if at.After(last) {
			last = at
		}
	}
	return last, pending
}
