package erp

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/edigw/edigw/internal/store/outbox"
)

// FormerTasks returns the target for the outbound tasks with which release 289dfa72 ran each hand-over. It passes them to
// the Dispatcher. The task's lease ensures that no gateway of that release is still working on it.
func (s *Store) FormerTasks() outbox.Target {
	return outbox.Target{
		Name: "erp", Attempts: math.MaxInt32, First: time.Second, Most: time.Minute,
		Send: s.adoptTask,
		Ask:  func(context.Context, *outbox.Step) (outbox.Outcome, error) { return outbox.NotDone, nil },
	}
}

func (s *Store) adoptTask(ctx context.Context, step *outbox.Step) error {
	var e event
	if err := json.Unmarshal(step.Body, &e); err != nil {
		return fmt.Errorf("read event %s: %w", step.Event, err)
	}
	err := s.update(ctx, e.Document, func(c *change) error {
		if c.Task == step.Event {
			c.queueJob()           // under a new ID, so that the outbound task is obsolete for every gateway
			c.before.Task = c.Task // erp.queued has been written already
		}
		return nil
	})
	if err != nil && !errors.Is(err, ErrNotFound) {
		return err
	}
	s.wake()
	return nil
}
