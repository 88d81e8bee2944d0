package outbox

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/edigw/edigw/internal/platform/breaker"
)

// partnerLimiter counts the tasks of each partner that this process is running. Without a limit, one partner's
// unresponsive server would occupy all workers.
type partnerLimiter struct {
	mu    sync.Mutex
	count map[string]int
}

// hasRoom reports whether the partner is below limit. A limit of 0 means no limit.
func (s *partnerLimiter) hasRoom(partner string, limit int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return limit == 0 || s.count[partner] < limit
}

// acquire counts one more task, unless the partner is at its limit.
func (s *partnerLimiter) acquire(partner string, limit int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if limit > 0 && s.count[partner] >= limit {
		return false
	}
	if s.count == nil {
		s.count = map[string]int{}
	}
	s.count[partner]++
	return true
}

// release undoes acquire.
func (s *partnerLimiter) release(partner string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.count[partner]--; s.count[partner] == 0 {
		delete(s.count, partner)
	}
}

// health is what one attempt showed about a partner's target.
type health int

const (
	notContacted health = iota // the attempt ended before the target was contacted
	healthy
	failing
)

// noteRetryAfter keeps the delay that the target asked for in err, if any.
func (t *leasedTask) noteRetryAfter(err error) {
	if asked, ok := errors.AsType[*RetryError](err); ok {
		t.retryAfter = min(asked.After, breaker.MaxRetryAfter)
	}
}

// updateBackoff maintains effect_pause, a circuit breaker for each partner and target that all processes share. After a
// failure, none of the partner's tasks is due until the backoff ends; then one task is sent as a probe (see
// Relay.leaseTask). A success closes the breaker, a failure lengthens the backoff, and an inconclusive probe lets the
// next one start at once.
//
// A healthy partner has no row and costs no statement.
func (t *leasedTask) updateBackoff(ctx context.Context) error {
	r, partner, h, failures := t.relay, t.task.Partner, t.health, t.partnerFailures
	sql, args := "", []any{partner, r.Target.Name}
	switch {
	case h == failing:
		sql = `
			insert into effect_pause as p (partner_id, target, failures, due_at)
			values ($1, $2, $3, now() + $4)
			on conflict (partner_id, target) do update set failures = greatest(p.failures, $3), due_at = now() + $4`
		failure := breaker.Failure{Proven: true, RetryAfter: t.retryAfter}
		count, delay := breaker.Count{Failures: failures}.After(failure, r.Target.backoff)
		args = append(args, count.Failures, delay)
	case failures == 0:
		return nil
	case h == healthy:
		sql = `delete from effect_pause where partner_id = $1 and target = $2`
	default:
		sql = `update effect_pause set due_at = now() where partner_id = $1 and target = $2`
	}
	if _, err := r.Pool.Exec(ctx, sql, args...); err != nil {
		return fmt.Errorf("save the health status of target %s for partner %s: %w", r.Target.Name, partner, err)
	}
	return nil
}

// extendProbe keeps other processes from probing the partner while this one does.
func (r *Relay) extendProbe(ctx context.Context, partner string, term time.Duration) error {
	_, err := r.Pool.Exec(ctx, `
		update effect_pause set due_at = greatest(due_at, now() + $3) where partner_id = $1 and target = $2`, partner, r.Target.Name, term)
	if err != nil {
		return fmt.Errorf("reschedule the outbound tasks of partner %s: %w", partner, err)
	}
	return nil
}
