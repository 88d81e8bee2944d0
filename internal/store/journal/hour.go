package journal

import "time"

// Hour holds the delivery counts for one hour. Each interchange in a delivery is counted separately, under the outcome
// that it had when the response was sent.
type Hour struct {
	From       time.Time      `json:"from"`
	Outcomes   map[string]int `json:"outcomes"`   // failed verifications are counted under "refused"
	Duplicates int            `json:"duplicates"` // also included in Outcomes
}
