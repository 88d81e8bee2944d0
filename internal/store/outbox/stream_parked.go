package outbox

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// AsideState is the state of a parked event: an event that has been taken out of its stream so that later events can
// be delivered.
type AsideState int16

// The states of a parked event. SQL statements use the numeric values. The row is deleted when the event has been sent.
const (
	ToBeSent AsideState = 1 // queued by a resend or a backfill
	SetAside AsideState = 2 // rejected by the destination, uncertain or to be reversed; an operator must resend or dismiss it
)

// String returns the name of the state.
func (s AsideState) String() string {
	switch s {
	case ToBeSent:
		return "to_be_sent"
	case SetAside:
		return "set_aside"
	}
	return fmt.Sprintf("state %d", int16(s))
}

// Aside is a parked event.
type Aside struct {
	Partner      string     `json:"partner"`
	Subscription string     `json:"subscription"`
	Event        uuid.UUID  `json:"event_id"`
	State        AsideState `json:"-"`
	Attempts     int        `json:"attempts"`
	Failure      string     `json:"failure,omitempty"`
	Since        time.Time  `json:"since"`
}

// DismissTx discards a parked event. It returns ErrNotSetAside if the event is not parked.
func DismissTx(ctx context.Context, tx pgx.Tx, name, partner string, event uuid.UUID) error {
	event, err := rowID(ctx, tx, partner, event)
	if err != nil {
		return err
	}
	tag, err := tx.Exec(ctx, `delete from subscription_event where partner_id = $1 and subscription = $2 and event_id = $3 and state = 2`, partner, name, event)
	if err != nil {
		return fmt.Errorf("dismiss %s: %w", event, err)
	}
	if tag.RowsAffected() == 0 {
		return ErrNotSetAside
	}
	return nil
}

// AsideFilter selects the results of Asides. Empty fields match everything.
type AsideFilter struct {
	Partner, Subscription string
	Before                *Aside // cursor: return only older events
	Limit                 int
}

// Asides lists parked events, newest first.
func (s Subscriptions) Asides(ctx context.Context, f AsideFilter) ([]*Aside, error) {
	if f.Before == nil {
		f.Before = &Aside{Event: uuid.Max, Partner: "\U0010ffff"}
	}
	scan := func(row pgx.CollectableRow) (*Aside, error) {
		var a Aside
		return &a, row.Scan(&a.Partner, &a.Subscription, &a.Event, &a.State, &a.Attempts, &a.Failure, &a.Since)
	}
	list, err := pgrows.All(ctx, s.Pool, scan, `
		select partner_id, subscription, event_id, state, attempts, failure, since
		from subscription_event
		where ($1 = '' or partner_id = $1) and ($2 = '' or subscription = $2) and (event_id, partner_id, subscription) < ($3, $4, $5)
		order by event_id desc, partner_id desc, subscription desc limit $6`,
		f.Partner, f.Subscription, f.Before.Event, f.Before.Partner, f.Before.Subscription, f.Limit)
	if err != nil {
		return nil, fmt.Errorf("list parked events: %w", err)
	}
	return list, nil
}

// park moves the cursor past an event that cannot be sent, and leaves the event to an operator.
func (l *leasedStream) park(ctx context.Context, r *Record, log []Attempt, cause error) error {
	var b pgx.Batch
	to := l.queuePassed(&b, r.Place)
	lost := l.queueLeased(&b, `
		with moved as (
			update subscription_stream set xid = $4, event_id = $5, attempts = 0, refusals = 0, failure = '', failing_since = null
			where partner_id = $1 and subscription = $2 and lease_id = $3
			returning partner_id, subscription)
		insert into subscription_event as e (partner_id, subscription, event_id, event_month, state, attempts, failure, uncertain, to_reverse)
		select partner_id, subscription, $10, $6, 2, $7, left($8, 1000), $9, $11 from moved
		on conflict (partner_id, subscription, event_id) do update set state = 2, attempts = e.attempts + excluded.attempts, failure = excluded.failure`,
		to.XID, to.ID, r.Month, l.attempts+1, firstLine(cause), errors.Is(cause, ErrUncertain), r.ID, errors.Is(cause, errToReverse))
	l.queueForgetNotes(&b, log)
	l.queueLog(&b, log)
	if err := l.commit(ctx, &b, lost); err != nil {
		return err
	}
	l.cursor, l.attempts, l.rejections = to, 0, 0
	return nil
}

// maxConsecutiveParked is the number of events that may be parked without a successful delivery in between.
const maxConsecutiveParked = 5

// pauseIfAllRejected pauses the subscription if maxConsecutiveParked events have been parked since the last delivery
// for any partner. The fault then lies with the destination, and an operator should not have to review every event.
func (l *leasedStream) pauseIfAllRejected(ctx context.Context) (bool, error) {
	s := l.streams
	var n int
	if err := s.Pool.QueryRow(ctx, `
		select count(*) from subscription_event e
		where e.subscription = $1 and e.state = 2 and not e.uncertain and not e.to_reverse
			and e.since > coalesce((select max(t.sent_at) from subscription_stream t where t.subscription = $1), '-infinity')`, s.Spec.Name).Scan(&n); err != nil {
		return false, fmt.Errorf("count the parked events of subscription %s: %w", s.Spec.Name, err)
	}
	if n < maxConsecutiveParked {
		return false, nil
	}
	reason := fmt.Sprintf("the destination rejected %d consecutive events: fix the destination, resume the subscription "+
		"and resend the parked events", n)
	s.Log.Error("subscription paused: the destination rejects every event", "subscription", s.Spec.Name, "set_aside", n)
	return true, Subscriptions{s.Pool}.pause(ctx, s.Spec.Name, reason)
}
