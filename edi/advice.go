package edi

import (
	"errors"
	"time"
)

// Advice is the syntax-independent content of an application advice (APERAK or 824) for a received interchange. It
// reports results that were not known when the functional acknowledgement was written.
type Advice struct {
	Reference string    // control reference of the advice's interchange, and its document number (1004, BGN02)
	Prepared  time.Time // time of preparation

	// Acceptance is the status of everything that the advice refers to. It is AcceptanceReceived (held for review),
	// Accepted or Rejected.
	Acceptance Acceptance
	Reason     AdviceReason
	Text       string // default explanation for messages that do not have their own

	// Messages lists the messages concerned. If it is empty, the advice is about the whole interchange.
	Messages []AdvisedMessage
	Omitted  int // number of further messages that are not listed
}

// ErrNoneNamed is returned if an advice concerns individual messages but lists none of them. The partner would
// interpret such an advice as applying to the whole interchange.
var ErrNoneNamed = errors.New("an application advice that concerns individual messages must list at least one message")

// AdvisedMessage is a message that is listed in an advice.
type AdvisedMessage struct {
	Index  int    // index into Interchange.Messages
	Number string // document number as sent, or ""
	Text   string // explanation
	Errors []*Error
}

// AdviceReason is the coded reason for an advice. APERAK carries it as the application error (9321), which has no
// standard code list. For 824, see Condition.
type AdviceReason string

// The reasons for an advice.
const (
	AdviceHeld    AdviceReason = "HELD"    // the document was received before with different content and is held for review
	AdviceTaken   AdviceReason = "TAKEN"   // a held document was processed
	AdviceReview  AdviceReason = "REVIEW"  // the document is held for review, or was rejected after it, for a reason that is not given
	AdviceKnown   AdviceReason = "KNOWN"   // a held document was rejected
	AdviceDrift   AdviceReason = "DRIFT"   // the interchange was received before with different content and was not processed
	AdviceInvalid AdviceReason = "INVALID" // processing found errors
	AdviceGivenUp AdviceReason = "GIVENUP" // processing failed permanently
)

// Condition returns the equivalent X12 application error condition code (647).
func (r AdviceReason) Condition() string {
	switch r {
	case AdviceHeld, AdviceKnown, AdviceDrift:
		return "006" // duplicate
	}
	return "024" // another reason, which has no code
}
