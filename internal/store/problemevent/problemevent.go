// Package problemevent defines the events about the rows of the work queue, for the packages that write, select and email them.
package problemevent

import (
	"slices"
	"time"
)

// The event types. A bare asterisk does not select them.
const (
	Prefix    = "problem."
	Opened    = "problem.opened"    // it has entered the queue, or has returned
	Escalated = "problem.escalated" // its risk has risen
	Closed    = "problem.closed"    // it has left the queue
)

// The ways in which a problem ends.
const (
	Resolved  = "resolved"  // its cause is gone, and nothing is known to be missing
	Dismissed = "dismissed" // a person has given up some or all of its items
	Expired   = "expired"   // some or all of its items have left the queue by age
)

// Recommended is the pattern that every template for operators' email subscribes to.
const Recommended = Prefix + "*"

// Risks lists the risks, highest first.
var Risks = []string{"critical", "high", "medium", "low"}

// CompareRisks orders the higher risk first.
func CompareRisks(a, b string) int { return slices.Index(Risks, a) - slices.Index(Risks, b) }

// Data is the data of each type. Closed repeats that of the previous event, and adds the fields from Dismissed on.
type Data struct {
	ID        string    `json:"problem_id"`
	Kind      string    `json:"kind,omitempty"`
	Cause     string    `json:"cause,omitempty"`
	Risk      string    `json:"risk"`
	Stops     bool      `json:"stops_traffic,omitempty"`
	Count     int       `json:"count,omitempty"`
	Since     time.Time `json:"since,omitzero"`
	Words     string    `json:"words,omitempty"`
	Page      string    `json:"console_path,omitempty"`
	Dismissed bool      `json:"dismissed,omitempty"`
	End       string    `json:"end,omitempty"`
	PeakCount int       `json:"peak_count,omitempty"`

	// What people have given up, as far as it is known.
	DismissedCount   int     `json:"dismissed_count,omitempty"`
	DismissedAmounts []Money `json:"dismissed_amounts,omitempty"`
}

// Money is a decimal amount with its currency.
type Money struct {
	Currency string `json:"currency"`
	Amount   string `json:"amount"`
}
