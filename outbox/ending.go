package outbox

import "fmt"

// Ending classifies a failed attempt at a task that is safe to repeat, such as sending a functional acknowledgement.
type Ending int

// The classes of failure.
const (
	TryOn       Ending = iota // not accepted: the target is unreachable, misconfigured or temporarily failing
	Lost                      // possibly accepted: the response was lost or is inconclusive
	Unexplained               // rejected, with no indication of whether the content was the cause
	Refused                   // the content is permanently rejected
)

// End wraps err in the error that Send should return for a failure of the given class. If an earlier attempt may have
// been accepted, a TryOn failure is reported as an unknown result, because the new failure does not prove that the
// earlier attempt failed.
func (s *Step) End(err error, how Ending) error {
	switch {
	case err == nil:
		return nil
	case how == Refused:
		return fmt.Errorf("%w: %w", ErrFinal, err)
	case how == Unexplained:
		return fmt.Errorf("%w: %w", ErrUnexplained, err)
	case how == Lost || s.Doubtful:
		return err
	}
	return fmt.Errorf("%w: %w", ErrNotDone, err)
}
