package api

import (
	"encoding/json"

	"github.com/edigw/edigw/outbox"
)

// EventPage is what a reader of the feed gets at once.
type EventPage struct {
	Items []json.RawMessage `json:"items"` // CloudEvents
	Next  string            `json:"next"`  // to ask with after next, whether there were items or not
	More  bool              `json:"more"`  // there may be more at once
}

// EventDetail is one event, and what became of it at the subscriptions that keep a log.
type EventDetail struct {
	Event    json.RawMessage        `json:"event"`
	Attempts []outbox.LoggedAttempt `json:"attempts"`
}
