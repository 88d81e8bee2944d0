package api

import (
	"encoding/json"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/store/outbox"
)

// EventPage is a page of the event feed.
type EventPage struct {
	Items []json.RawMessage `json:"items" type:"CloudEvent"` // CloudEvents
	Next  string            `json:"next"`                    // The value of "after" for the next request
	More  bool              `json:"more"`                    // Whether more events may be available immediately
}

// EventDetail is an event with its logged delivery attempts.
type EventDetail struct {
	Event    json.RawMessage        `json:"event" type:"CloudEvent"`
	Attempts []outbox.LoggedAttempt `json:"attempts"`
}

// CloudEvent is an event in the CloudEvents 1.0 JSON format.
type CloudEvent struct {
	SpecVersion string `json:"specversion" enum:"1.0"`
	// The event ID, which is the same each time the event is delivered. Use it as an idempotency key
	ID      uuid.UUID `json:"id"`
	Source  string    `json:"source"`
	Type    string    `json:"type"`
	Subject string    `json:"subject"`
	Time    time.Time `json:"time"`
	Partner string    `json:"partnerid"`
	// W3C trace context of the transaction that wrote the event, if it was traced
	TraceParent     string `json:"traceparent,omitempty"`
	DataContentType string `json:"datacontenttype"`
	// The $id of the schema in /schemas/events.json that describes the data field
	DataSchema string          `json:"dataschema,omitempty" format:"uri"`
	Data       json.RawMessage `json:"data" type:"object"`
}
