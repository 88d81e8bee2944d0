package web

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/journal"
)

// diagnosis is the cause of a failure with its remedy.
type diagnosis struct {
	Cause   string `json:"cause"`
	Summary string `json:"summary"`
	Remedy  string `json:"remedy" amounts:"keep"`
	Detail  string `json:"detail,omitempty" amounts:"omit"`
	From    string `json:"from,omitempty"`
	To      string `json:"to,omitempty"`
	Signer  string `json:"signer,omitempty"`
}

// diagnosisOf adds the texts for d's cause. It returns nil if d is nil.
func diagnosisOf(d *journal.Diagnosis) *diagnosis {
	if d == nil {
		return nil
	}
	return &diagnosis{
		Cause: d.Cause, Detail: d.Detail, From: d.From, To: d.To, Signer: d.Signer,
		Summary: cmp.Or(optionalText("partners.cause."+d.Cause), say("partners.cause.other", d.Cause)),
		Remedy:  remedyFor(d.Cause),
	}
}

func remedyFor(cause string) string {
	return cmp.Or(optionalText("remedy."+cause), say("remedy.other"))
}

// optionalText returns the text with the given key, or "" if there is none.
func optionalText(key string) string {
	if text, err := textOf(key); err == nil {
		return text
	}
	return ""
}

// recorded returns a recorded diagnosis if the user may see payloads, and nil otherwise. The diagnosis can quote a
// payload, and it would be a decryption oracle for a user who can also send requests.
func (c *call) recorded(d *journal.Diagnosis) *diagnosis {
	if !c.who.SeesPayloads() {
		return nil
	}
	return diagnosisOf(d)
}

// diagnoseDelivery returns why a journal row failed, or nil if it did not. receipt is its stored response, or zero.
func (c *call) diagnoseDelivery(d *journal.Delivery, receipt gateway.InterchangeReceipt) *diagnosis {
	if known := c.recorded(d.Diagnosis); known != nil {
		known.Signer = cmp.Or(known.Signer, d.Signer)
		return known
	}
	found := &journal.Diagnosis{Signer: d.Signer, Detail: d.Detail}
	switch {
	case d.Verdict == "refused":
		found.Cause = d.Outcome
		return diagnosisOf(found)
	case d.Outcome != "rejected" && d.Outcome != "partly":
		return nil
	}
	code := ""
	if i := slices.IndexFunc(receipt.Findings, gateway.Finding.Refuses); i >= 0 {
		code, found.Detail = receipt.Findings[i].Code, findingText(receipt.Findings[i])
	}
	found.Cause = "rejected"
	for _, cause := range []string{receipt.Problem, code} { // the more specific one is last
		if optionalText("partners.cause."+cause) != "" {
			found.Cause = cause
		}
	}
	// Such an interchange has no key, and so no stored response. Earlier releases recorded only the status.
	if orZero(d.Diagnosis).Cause == gateway.CauseSenderNotAllowed || d.Status == http.StatusForbidden && d.Ack == nil {
		found.Cause = gateway.CauseSenderNotAllowed
	}
	if !c.who.SeesPayloads() {
		found.Detail = ""
	}
	return diagnosisOf(found)
}

// diagnoseTurnedAway returns why requests that left no journal row were refused.
func (c *call) diagnoseTurnedAway(a gateway.TurnedAway) *diagnosis {
	return cmp.Or(c.recorded(a.Diagnosis), diagnosisOf(&journal.Diagnosis{Cause: a.Reason}))
}

// findingText returns a finding's message with its location.
func findingText(f gateway.Finding) string {
	if l := f.Location; l != nil && l.Segment > 0 {
		return fmt.Sprintf("%s: %s", say("messages.place", l.Segment, l.Tag), f.Message)
	}
	return f.Message
}
