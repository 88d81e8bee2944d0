package as4

import (
	"errors"
	"slices"

	"github.com/edigw/edigw/outbox"
	"github.com/edigw/edigw/wire"
)

// Classes of error codes (core §6.7, AS4 profile §4). All other codes concern the sender, keys or P-Mode, and affect
// every message until the configuration is fixed.
var (
	// transientErrors are transient errors.
	transientErrors = []string{ConnectionFailure, DysfunctionalReliability, DeliveryFailure}
	// contentErrors are permanent errors in this message.
	contentErrors = []string{MimeInconsistency, InvalidHeader, ExternalPayloadError, DecompressionFailure}
)

// ending maps a partner's errors to an outbox result. An unauthenticated response could be forged, so it is never
// final.
func (r *Refused) ending() outbox.Ending {
	has := func(codes ...string) func(ErrorSignal) bool {
		return func(e ErrorSignal) bool { return slices.Contains(codes, e.Code) }
	}
	others := slices.ContainsFunc(r.Errors, func(e ErrorSignal) bool { return e.Code != OtherError && !slices.Contains(transientErrors, e.Code) })
	switch {
	case !r.Proven || r.Again:
		return outbox.TryOn
	case slices.ContainsFunc(r.Errors, has(contentErrors...)):
		return outbox.Refused
	case others:
		return outbox.TryOn
	}
	return outbox.Unexplained // EBMS:0004
}

// endingOf maps the result of a send attempt to an outbox result. No HTTP status is a permanent failure, because it
// may come from a proxy.
func endingOf(answer *Answered, err error) outbox.Ending {
	refused := (*Refused)(nil)
	switch {
	case errors.As(err, &refused):
		return refused.ending()
	case errors.Is(err, ErrLost), answer != nil && wire.Taken(answer.Status):
		return outbox.Lost
	}
	return outbox.TryOn
}
