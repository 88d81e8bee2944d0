package outbox

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

// EffectAttempt is one attempt to carry out a delivery task.
type EffectAttempt struct {
	At      time.Time `json:"at"`
	Address string    `json:"address"`           // the URL or file path used
	Failure string    `json:"failure,omitempty"` // empty on success
}

// Toward records the address that Send uses, so that the delivery log shows the right address even if the settings
// change later. An attempt without an address is not logged.
func (s *Step) Toward(address string) { s.address = storable(address) }

// note writes an attempt, where the target said where to. What cannot be written is no
// reason to send again what was sent.
func (p *passage) note(ctx context.Context, s *Step, why error) {
	if s.address == "" {
		return
	}
	failure := ""
	if why != nil {
		failure = firstLine(why)
	}
	if _, err := p.relay.Pool.Exec(context.WithoutCancel(ctx), `
		insert into effect_attempt (partner_id, attempt_id, event_id, target, address, failure)
		values ($1, $2, $3, $4, $5, left($6, 1000))`, s.Partner, p.relay.NewID(), s.Event, s.Target, s.address, failure); err != nil {
		p.relay.Log.Warn("failed to record a delivery attempt", "effect", p, "address", s.address, "err", err)
	}
}

// Attempts returns the attempts of a delivery task, oldest first. They are kept as long as the task.
func (s Effects) Attempts(ctx context.Context, r EffectRef) ([]EffectAttempt, error) {
	rows, err := s.Pool.Query(ctx, `
		select at, address, failure from effect_attempt
		where partner_id = $1 and event_id = $2 and target = $3
		order by at, attempt_id`, r.Partner, r.Event, r.Target)
	if err != nil {
		return nil, fmt.Errorf("attempts of %s: %w", r.Event, err)
	}
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (a EffectAttempt, err error) {
		err = row.Scan(&a.At, &a.Address, &a.Failure)
		a.At = a.At.UTC()
		return a, err
	})
	if err != nil {
		return nil, fmt.Errorf("attempts of %s: %w", r.Event, err)
	}
	return list, nil
}
