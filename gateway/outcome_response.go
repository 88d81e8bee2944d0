package gateway

import "github.com/edigw/edigw/edi"

// Answer identifies the response to an interchange or a delivery. The numeric values are stored in the database, so add
// new constants only at the end.
type Answer int16

// The responses; see "Responses" in docs/reference/outcomes.md.
const (
	ToldAccepted         Answer = iota + 1 // the interchange was accepted in full
	ToldPartly                             // some messages were rejected, but none failed in processing
	ToldRejected                           // the interchange was rejected, but its envelope could be parsed
	ToldUnreadable                         // the payload was rejected because its envelope could not be parsed
	ToldDrift                              // the payload was quarantined as drift and reported as an error (on_drift: reject)
	ToldDriftHeld                          // the payload was quarantined as drift and acknowledged as received (on_drift: hold)
	ToldDeferred                           // the payload was stored for deferred processing
	ToldDead                               // processing failed, and the message is held for an operator (on_dead: hold)
	ToldTryAgain                           // processing of a message failed, and the partner should retry (on_dead: refuse)
	ToldDeadRefused                        // processing of a message failed, and no attempts remain (on_dead: refuse)
	ToldSenderNotAllowed                   // the authenticated partner may not use this sender address
	ToldUnsupported                        // the message type is not enabled for the partner
	ToldReplaced                           // every earlier response to the payload was 503, and different content has since been processed (I6)
	ToldEmpty                              // the payload is empty
	ToldFaulty                             // a known partner's payload failed verification; recorded in the journal without a key
	ToldUnproven                           // the sender failed to authenticate as the partner it claimed to be; no key is recorded
)

// Told holds the status, outcome and problem code that the transports return for an Answer.
type Told struct {
	Answer  Answer
	Word    string     // outcome in the receipt
	HTTP    int        // HTTP status; a duplicate gets 200 instead of 201
	Problem string     // name of the problem type; empty if the response is a receipt
	Title   string     // problem title
	AS2     string     // disposition modifier after "processed"; empty for none
	AS4     string     // ebMS error code; empty for a receipt
	Action  edi.Action // action code in the CONTRL UCI segment; 0 for no CONTRL
}

// Answers lists every response.
var Answers = []Told{
	{ToldAccepted, "accepted", 201, "", "", "", "", edi.ActionAcknowledged},
	{ToldPartly, "partly", 201, "", "", "", "", edi.ActionAcknowledged},
	{ToldRejected, "rejected", 422, "invalid-interchange", "The interchange was rejected", "error: unexpected-processing-error", "EBMS:0004", edi.ActionRejected},
	{ToldUnreadable, "rejected", 422, "unreadable-interchange", "The payload contains no readable interchange", "error: unexpected-processing-error", "EBMS:0004", 0},
	{ToldDrift, "quarantined", 422, "payload-drift", "The ID was already used for different content, or is too old to verify", "error: unexpected-processing-error", "EBMS:0004", 0},
	{ToldDriftHeld, "quarantined", 202, "", "", "", "", 0},
	{ToldDeferred, "received", 202, "", "", "", "", 0},
	{ToldDead, "dead", 202, "", "", "", "", 0},
	{ToldTryAgain, "dead", 503, "try-again", "Processing failed temporarily; send the message again", "", "EBMS:0202", 0},
	{ToldDeadRefused, "dead", 422, "not-processed", "The interchange could not be processed", "error: unexpected-processing-error", "EBMS:0004", 0},
	{ToldSenderNotAllowed, "rejected", 403, "sender-not-allowed", "The partner is not allowed to use this sender ID", "error: authentication-failed", "EBMS:0003", 0},
	{ToldUnsupported, "rejected", 422, "unsupported", "The message type is not enabled for this partner", "error: unexpected-processing-error", "EBMS:0004", edi.ActionRejected},
	{ToldReplaced, "rejected", 422, "replaced", "Different content has since been processed under this ID", "error: unexpected-processing-error", "EBMS:0004", 0},
	{ToldEmpty, "rejected", 422, "empty", "The payload is empty", "error: unexpected-processing-error", "EBMS:0004", 0},
	{ToldFaulty, "refused", 400, "digest-mismatch", "The body failed verification", "error: integrity-check-failed", "EBMS:0101", 0},
	{ToldUnproven, "refused", 401, "unauthorized", "Partner credentials are required", "error: authentication-failed", "EBMS:0101", 0},
}

// Told returns the description of a.
func (a Answer) Told() Told {
	for _, t := range Answers {
		if t.Answer == a {
			return t
		}
	}
	return Told{Answer: a, Word: "unknown", HTTP: 503, Problem: "try-again"}
}

// positive reports whether the response, over HTTP, means that the partner need do nothing more.
func (a Answer) positive() bool {
	s := a.Told().HTTP
	return s >= 200 && s < 300
}

// Overall returns the HTTP response to a whole delivery. It selects the first item whose status has the highest
// precedence. The order of precedence, from highest to lowest, is 503, 422, 403, 202, 201.
func Overall(items []Item) Answer {
	best, rank := ToldUnreadable, -1
	for _, it := range items {
		if r := httpRank(it.Answer.Told().HTTP); r > rank || best == ToldAccepted && it.Answer == ToldPartly {
			best, rank = it.Answer, r
		}
	}
	return best
}

func httpRank(status int) int {
	switch status {
	case 503:
		return 4
	case 422:
		return 3
	case 403:
		return 2
	case 202:
		return 1
	}
	return 0
}
