package outbox

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// EffectAttempt is one attempt to carry out an outbound task.
type EffectAttempt struct {
	At      time.Time `json:"at"`
	Address string    `json:"address"`           // the URL or file path used
	Failure string    `json:"failure,omitempty"` // empty on success
}

// logAttempt records an attempt whose address is known; see Step.Toward. An error is only logged, because it must not
// cause a delivered task to be sent again.
func (t *leasedTask) logAttempt(ctx context.Context, s *Step, cause error) {
	if s.address == "" {
		return
	}
	failure := ""
	if cause != nil {
		failure = firstLine(cause)
	}
	if _, err := t.relay.Pool.Exec(context.WithoutCancel(ctx), `
		insert into effect_attempt (partner_id, attempt_id, event_id, target, address, failure)
		values ($1, $2, $3, $4, $5, left($6, 1000))`, s.Partner, t.relay.NewID(), s.Event, s.Target, s.address, failure); err != nil {
		t.relay.Log.Warn("failed to record a delivery attempt", "effect", t, "address", s.address, "err", err)
	}
}

// Attempts returns the attempts of an outbound task, oldest first. They are kept as long as the task.
func (s Effects) Attempts(ctx context.Context, r EffectRef) ([]EffectAttempt, error) {
	scan := func(row pgx.CollectableRow) (a EffectAttempt, err error) {
		err = row.Scan(&a.At, &a.Address, &a.Failure)
		a.At = a.At.UTC()
		return a, err
	}
	list, err := pgrows.All(ctx, s.Pool, scan, `
		select at, address, failure from effect_attempt
		where partner_id = $1 and event_id = $2 and target = $3
		order by at, attempt_id`, r.Partner, r.Event, r.Target)
	if err != nil {
		return nil, fmt.Errorf("attempts of %s: %w", r.Event, err)
	}
	return list, nil
}
