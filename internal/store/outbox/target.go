package outbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/platform/lease"
)

// Target is a channel that carries out outbound tasks, such as AS2 or a folder. One Target serves all partners. It is
// not the destination of a subscription; that is a Sink.
type Target struct {
	Name string
	// Place distinguishes instances of a target that do not share state, such as folders on different hosts. It is
	// empty if the target has only one instance.
	Place string
	// Send carries out a task and returns nil on success. ErrNotDone means that the attempt definitely had no effect.
	// A *Later means that the target will report the result asynchronously. After any other error the result is
	// unknown. A *RetryError in the chain delays the partner's next attempt.
	Send func(ctx context.Context, s *Step) error
	// Ask queries the result of a started task. It is nil if the target cannot be queried, in which case an operator
	// must resolve the task. Once Ask has returned NotDone, no earlier attempt may take effect.
	Ask func(ctx context.Context, s *Step) (Outcome, error)

	// Delivered, if not nil, reports whether the recipient got the content of a task before a restore. The task then ends
	// as Done without being sent, but an operator can still restart it.
	Delivered func(ctx context.Context, s *Step) (bool, error)
	// Failed, if not nil, returns the event to write when a task is abandoned or its result is unknown.
	Failed func(s *Step) *Event
	// Corrected, if not nil, reports whether one of the later acknowledgements of a's key answers a correction, which a
	// would contradict.
	Corrected func(ctx context.Context, a QueuedAcknowledgement, later []QueuedAcknowledgement) (bool, error)
	// Record, if not nil, keeps the result of a task elsewhere. It runs first in the transaction that ends an attempt,
	// and receives the task's new state and the cause of a failure. A task that would be GivenUp or Unknown is then
	// stored as Done, because nobody has to resolve the task itself.
	Record func(ctx context.Context, tx pgx.Tx, s *Step, state State, cause error) error

	// Ordered makes each partner's tasks a queue, in the order of QueuePlacedTask. Repeated failures pause the queue,
	// and a task that fails while others succeed is set aside.
	Ordered bool
	// Queue, if not nil, returns the settings of a partner's queue at an ordered target.
	Queue func(partner string) QueueSettings

	Attempts int           // attempts after which a task ends as GivenUp or Unknown; 0 means 12
	First    time.Duration // first retry delay, doubled each time (see lease.Backoff); 0 means 2 seconds
	Most     time.Duration // maximum retry delay; 0 means an hour
}

// QueueSettings are the settings of one partner's queue.
type QueueSettings struct {
	InFlight int   // tasks that may run at once, across all processes; 0 means 1
	Revision int32 // increases when the partner's settings change; see Queues.RetryChanged
}

func (t *Target) queue(partner string) (s QueueSettings) {
	if t.Queue != nil {
		s = t.Queue(partner)
	}
	s.InFlight = max(s.InFlight, 1)
	return s
}

// Errors that Send returns to indicate the kind of failure.
var (
	// ErrNotDone means that the task definitely had no effect and can be retried.
	ErrNotDone = errors.New("not done")
	// ErrFinal means that the target rejected the content permanently. The task is abandoned immediately.
	ErrFinal = errors.New("permanently rejected")
	// ErrUnexplained means that the target rejected the content without saying whether the rejection is permanent. The
	// task is abandoned after repeated rejections.
	ErrUnexplained = errors.New("rejected without a reason")
	// ErrInconclusive means that no further attempt can establish the result. The task ends as Unknown.
	ErrInconclusive = errors.New("the result is unknown")
)

// Outcome is a target's answer to a query about a started task.
type Outcome int

// The outcomes of a task.
const (
	CannotKnow Outcome = iota
	WasDone
	NotDone
)

// Later is returned by Send when the target has received the message and will report the result separately, as with an
// asynchronous MDN. The task remains in the Started state. If no result arrives in time, the target is asked for the
// result or the message is sent again.
type Later struct {
	In  time.Duration
	Why error
}

// Error describes what is awaited.
func (l *Later) Error() string { return l.Why.Error() }

// Unwrap returns Why.
func (l *Later) Unwrap() error { return l.Why }

// Step is one attempt at an outbound task: the task together with its event.
type Step struct {
	Effect
	Caused
	// StableID is the Stable.ID of the event.
	StableID uuid.UUID
	// Doubtful is set if an earlier attempt may have arrived, that is, if the task was already Started.
	Doubtful bool
	// Interrupted is set if the process of the previous attempt ended or stalled before it recorded a result.
	Interrupted bool
	// SetAside is set when Record is called if the task will be retried, but no longer delays the tasks that do not
	// need it, because it keeps failing while they succeed.
	SetAside bool
	// Result is for the target to pass details from Send or Ask to Record.
	Result any

	data    taskData
	still   func(ctx context.Context) error
	address string // see Toward
}

// NewStep returns a step for calling Send outside a Relay. The step's Still method calls still; if still is nil, the
// method always succeeds.
func NewStep(e Effect, c Caused, still func(ctx context.Context) error) *Step {
	return &Step{Effect: e, Caused: c, still: still}
}

// Still returns an error if another process may have taken over the task, for example while this process was
// suspended. Call it immediately before an irreversible action.
func (s *Step) Still(ctx context.Context) error {
	if s.still == nil {
		return nil
	}
	return s.still(ctx)
}

// Toward records the address that Send uses, so that the delivery log shows the right address even if the settings
// change later. An attempt without an address is not logged.
func (s *Step) Toward(address string) { s.address = sanitize(address) }

// Ending classifies a failed attempt at a task that is safe to repeat, such as sending a functional acknowledgement.
type Ending int

// The classes of failure.
const (
	TryOn       Ending = iota // not accepted: the target is unreachable, misconfigured or temporarily failing
	Lost                      // possibly accepted: the response was lost or is inconclusive
	Unexplained               // rejected, with no indication of whether the content was the cause
	Refused                   // the content is permanently rejected
)

// End wraps err in the error that Send should return for a failure of the given class; it does not end the task. If an
// earlier attempt may have been accepted, a TryOn failure is reported as an unknown result, because the new failure
// does not prove that the earlier attempt failed.
func (s *Step) End(err error, class Ending) error {
	switch {
	case err == nil:
		return nil
	case class == Refused:
		return fmt.Errorf("%w: %w", ErrFinal, err)
	case class == Unexplained:
		return fmt.Errorf("%w: %w", ErrUnexplained, err)
	case class == Lost || s.Doubtful:
		return err
	}
	return fmt.Errorf("%w: %w", ErrNotDone, err)
}

const (
	defaultAttempts   = 12
	defaultFirstDelay = 2 * time.Second
	defaultMaxDelay   = time.Hour
)

// backoff returns the delay after the nth failure.
func (t *Target) backoff(n int) time.Duration {
	return lease.Backoff(n, cmp.Or(t.First, defaultFirstDelay), cmp.Or(t.Most, defaultMaxDelay))
}

func (t *Target) maxAttempts() int { return cmp.Or(t.Attempts, defaultAttempts) }

// ForGood reports whether status is a permanent rejection of the request body (RFC 9110 §15.5). Other failures are
// retried, because they affect every request and can be fixed at the target. A proxy can also answer 400 for reasons
// unrelated to the body, so a subscription is paused after five consecutive rejections.
func ForGood(status int) bool {
	switch status {
	case 400, 413, 422:
		return true
	}
	return false
}
