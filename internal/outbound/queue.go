package outbound

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/outbox"
)

func (s *Store) queues() outbox.Queues { return outbox.Queues{Pool: s.Pool, Target: TargetName} }

// queueSettings implements outbox.Target.Queue.
func (s *Store) queueSettings(partner string) outbox.QueueSettings {
	p := s.Partner(partner)
	if p == nil {
		return outbox.QueueSettings{}
	}
	return outbox.QueueSettings{InFlight: p.Send.InFlight, Revision: p.Revision}
}

// Queues returns the queue of each partner that has messages waiting or, if failing is set, only those whose last
// attempt failed.
func (s *Store) Queues(ctx context.Context, failing bool) ([]outbox.QueueStatus, error) {
	return s.queues().List(ctx, failing)
}

// Resume ends the retry delays of a partner's queue. A paused queue sends one message, and resumes if that succeeds.
func (s *Store) Resume(ctx context.Context, partner string) error {
	var b pgx.Batch
	outbox.QueueRetryNow(&b, partner, TargetName)
	if err := s.Pool.SendBatch(ctx, &b).Close(); err != nil {
		return fmt.Errorf("resume the queue of partner %s: %w", partner, err)
	}
	s.wake()
	return nil
}

// ResumeChanged resumes the failing queues of partners whose settings have changed, since the change may be the fix.
func (s *Store) ResumeChanged(ctx context.Context) error {
	changed, err := s.queues().RetryChanged(ctx, s.queueSettings)
	if changed {
		s.wake()
	}
	return err
}
