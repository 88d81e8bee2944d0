package api

import "time"

// ERPHealth is the health of an ERP destination, which all gateways share.
type ERPHealth struct {
	// Unless it is "ok", the destination's jobs wait, and one at a time is tried. A paused destination is in the work queue
	State string `json:"state" enum:"ok,retrying,paused"`
	// "errors" means that several invoices have failed in a row, or that one was left with an unknown result
	Cause       string     `json:"cause,omitempty" enum:"unavailable,login_refused,rate_limited,errors"`
	Failure     string     `json:"failure,omitempty"` // The last error. It is omitted if the user's amounts are withheld
	Since       *time.Time `json:"failing_since,omitempty"`
	NextAttempt *time.Time `json:"next_attempt_at,omitempty"` // The earliest time of the next attempt
}
