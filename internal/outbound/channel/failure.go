package channel

import (
	"errors"

	"github.com/edigw/edigw/internal/protocol/httpbody"
	"github.com/edigw/edigw/internal/store/outbox"
)

// Cause is the reason why an AS2 or AS4 attempt ended without a confirmation.
type Cause int

// The causes of failure. A transport names those that it finds in an MDN or an ebMS signal; the others follow from the
// HTTP exchange.
const (
	Undetermined     Cause = iota // the response has no signal that decides
	NotAccepted                   // no connection, or a status or error that asks for another attempt
	ResponseLost                  // no response, or a status that can follow processing
	Unconfirmed                   // a 2xx status without a valid receipt
	RequestRejected               // a status that rejects the request, which may come from a proxy
	DeliveryFailed                // a transient error that does not rule out delivery
	ContentRejected               // an error in this message
	SettingsRejected              // an error in the parties, keys or agreement, which affects every message
	RejectedVaguely               // an error without a specific reason
)

// noRepeat ends the sending of a document as unknown; see [Inconclusive].
const noRepeat outbox.Ending = -1

// results is the table of results for AS2 and AS4. The columns differ because a partner may process a second copy of a
// document, whereas an acknowledgement is repeated until the partner's server has taken it; see [Failure.Taken].
var results = map[Cause]struct{ document, acknowledgement outbox.Ending }{
	NotAccepted:      {outbox.TryOn, outbox.TryOn},
	ResponseLost:     {outbox.Lost, outbox.Lost},
	Unconfirmed:      {noRepeat, outbox.Lost},
	RequestRejected:  {outbox.Refused, outbox.TryOn},
	DeliveryFailed:   {outbox.Lost, outbox.TryOn},
	ContentRejected:  {outbox.Refused, outbox.Refused},
	SettingsRejected: {outbox.Refused, outbox.TryOn},
	RejectedVaguely:  {outbox.Refused, outbox.Unexplained},
}

// Failure describes an AS2 or AS4 attempt that ended without a confirmation.
type Failure struct {
	Err      error
	Response *Response // nil if none arrived
	Cause    Cause
	// Ambiguous is set if a rejection does not prove that the partner has no copy, for example because it is not
	// authenticated or reports a duplicate. A document then becomes unknown.
	Ambiguous bool
	// Declined is set if a response that cannot be verified says that the message was not processed.
	Declined bool
}

func (f Failure) cause() Cause {
	switch {
	case f.Cause != Undetermined:
		return f.Cause
	case f.Response != nil && f.Response.OK(): // even if its body was cut off
		return Unconfirmed
	case errors.Is(f.Err, ErrLost):
		return ResponseLost
	case f.Response == nil:
		return NotAccepted
	case httpbody.Taken(f.Response.Status):
		return ResponseLost
	case RejectsRequest(f.Response.Status):
		return RequestRejected
	}
	return NotAccepted
}

// Taken reports whether the partner's server has answered 2xx, and nothing says that it lacks the message. An
// acknowledgement is then not repeated, whatever the table says.
func (f Failure) Taken() bool {
	answeredOK := f.Response != nil && f.Response.OK()
	return !f.Declined && (f.cause() == Unconfirmed || f.Ambiguous && answeredOK)
}

// ForAcknowledgement returns the result of the failure if the message is an acknowledgement.
func (f Failure) ForAcknowledgement() outbox.Ending { return results[f.cause()].acknowledgement }

// Fail returns the error with which Channel.Send reports f.
func (m *Message) Fail(f Failure) error {
	switch cause := f.cause(); {
	case m.Acknowledgement && !f.Taken():
		return m.End(f.Err, results[cause].acknowledgement)
	case f.Ambiguous, results[cause].document == noRepeat:
		return Inconclusive(f.Err)
	case cause == RequestRejected:
		return m.End(Rejection(f.Err, f.Response.excerpt()), results[cause].document)
	default:
		return m.End(f.Err, results[cause].document)
	}
}
