package channel

import (
	"context"
	"errors"
	"fmt"

	"github.com/edigw/edigw/outbox"
	"github.com/edigw/edigw/partners"
)

// End returns the error with which Channel.Send reports a failure of the given class; see outbox.Step.End.
func (m *Message) End(err error, class outbox.Ending) error {
	return (&outbox.Step{Doubtful: m.Doubtful}).End(err, class)
}

// Inconclusive returns the error for a response that proves neither delivery nor rejection, and that a repeat would
// not improve.
func Inconclusive(err error) error { return fmt.Errorf("%w: %w", outbox.ErrInconclusive, err) }

// RejectsRequest reports whether an HTTP status forbids repeating the request unchanged: any 4xx status other than 408,
// 425 and 429 (draft-petta-rfc4130bis-04 §5.5, RFC 6585 §4).
func RejectsRequest(status int) bool {
	return status/100 == 4 && status != 408 && status != 425 && status != 429
}

func notDone(err error) error {
	if errors.Is(err, outbox.ErrNotDone) {
		return err
	}
	return fmt.Errorf("%w: %w", outbox.ErrNotDone, err)
}

// Repeatable implements Channel.Ask for protocols in which the partner can recognise a repeat by its ID.
type Repeatable struct{}

// Ask allows a repeat.
func (Repeatable) Ask(context.Context, *partners.Partner, *Message) (outbox.Outcome, error) {
	return outbox.NotDone, nil
}
