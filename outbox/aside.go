package outbox

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/edigw/edigw/lease"
)

type commandTag = pgconn.CommandTag

// AsideState is the state of a parked event: an event that has been taken out of its stream so that later events can
// be delivered.
type AsideState int16

// The states of a parked event. The row is deleted when the event has been sent.
const (
	ToBeSent AsideState = iota + 1 // an operator requested a resend
	SetAside                       // the target rejected the event; an operator must resend or dismiss it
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

// asideAtOnce is how many events are sent again before a stream goes on.
const asideAtOnce = 20

// sendAgain sends single events that a person asked for, each on its own: what one
// meets keeps neither the others nor the stream.
func (p *passing) sendAgain(ctx context.Context) error {
	s := p.streams
	rows, err := s.Pool.Query(ctx, `
		select event_id, attempts from subscription_event
		where partner_id = $1 and subscription = $2 and state = 1 and due_at <= now()
		order by since, event_id limit $3`, p.partner, s.Spec.Name, asideAtOnce)
	if err != nil {
		return fmt.Errorf("read the events to be resent for %s: %w", p, err)
	}
	type again struct {
		ID       uuid.UUID
		Attempts int
	}
	list, err := pgx.CollectRows(rows, pgx.RowToStructByPos[again])
	if err != nil {
		return fmt.Errorf("read the events to be resent for %s: %w", p, err)
	}
	for _, a := range list {
		r, err := readOne(ctx, s.Pool, p.partner, a.ID)
		var log []Attempt
		if err == nil {
			_, log, err = s.send(ctx, []*Record{r})
		} else if !errors.Is(err, ErrNoSuchEvent) {
			return err
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if err := p.sentAgain(ctx, a.ID, a.Attempts, log, err); err != nil {
			return err
		}
		// A full list suggests a backfill. Back off, or every queued event would be tried against a target that is down.
		if err != nil && !parks(err) && len(list) == asideAtOnce {
			return p.failed(ctx, nil, err)
		}
	}
	return nil
}

// parks reports whether a failed resend is left to an operator instead of being retried.
func parks(why error) bool {
	return errors.Is(why, ErrRefused) || errors.Is(why, ErrGone) || errors.Is(why, ErrNoSuchEvent)
}

// sentAgain notes what became of one.
func (p *passing) sentAgain(ctx context.Context, id uuid.UUID, attempts int, log []Attempt, why error) error {
	var b pgx.Batch
	var lost *bool
	switch {
	case why == nil:
		lost = p.queue(&b, `
			delete from subscription_event
			where partner_id = $1 and subscription = $2 and event_id = $4
				and exists (select from subscription_stream t where t.partner_id = $1 and t.subscription = $2 and t.lease_id = $3)`, id)
		if p.refusals == 0 { // the target works, so an earlier failure to reach it no longer counts
			p.attempts = 0
		}
		p.queue(&b, `
			update subscription_stream set sent = sent + 1, sent_at = now(), attempts = $4,
				failure = case when $4 > 0 then failure else '' end, failing_since = case when $4 > 0 then failing_since end
			where partner_id = $1 and subscription = $2 and lease_id = $3`, p.attempts)
	default:
		state := ToBeSent
		if parks(why) {
			state = SetAside
		}
		lost = p.queue(&b, `
			update subscription_event set state = $5, attempts = attempts + 1, failure = left($6, 1000), due_at = now() + $7
			where partner_id = $1 and subscription = $2 and event_id = $4
				and exists (select from subscription_stream t where t.partner_id = $1 and t.subscription = $2 and t.lease_id = $3)`,
			id, state, firstLine(why), lease.Backoff(attempts+1, time.Second, 5*time.Minute))
	}
	p.queueLog(&b, log)
	return p.send(ctx, &b, lost)
}

// ResendTx schedules one delivery of an event to a subscription, whether or not it was sent before. It returns
// ErrNoSubscription if the subscription does not exist, and ErrNoSuchEvent if the event does not exist.
func ResendTx(ctx context.Context, tx pgx.Tx, name, partner string, event uuid.UUID) error {
	var month time.Time
	err := tx.QueryRow(ctx, `select purge_month from outbox where partner_id = $1 and event_id = $2`, partner, event).Scan(&month)
	if errors.Is(err, pgx.ErrNoRows) {
		return ErrNoSuchEvent
	}
	if err != nil {
		return fmt.Errorf("resend %s: %w", event, err)
	}
	return onSubscription(ctx, tx, name, `
		insert into subscription_event as e (partner_id, subscription, event_id, event_month, state)
		select $2, name, $3, $4, 1 from subscription where name = $1
		on conflict (partner_id, subscription, event_id) do update set state = 1, attempts = 0, due_at = now()`, partner, event, month)
}

// ResendAllTx schedules a resend of a subscription's parked events and returns the number of events scheduled. If
// partner is not empty, only that partner's events are resent.
func ResendAllTx(ctx context.Context, tx pgx.Tx, name, partner string) (int64, error) {
	tag, err := tx.Exec(ctx, `
		update subscription_event set state = 1, attempts = 0, due_at = now()
		where subscription = $1 and state = 2 and ($2 = '' or partner_id = $2)`, name, partner)
	if err != nil {
		return 0, fmt.Errorf("resend the parked events of subscription %s: %w", name, err)
	}
	return tag.RowsAffected(), nil
}

// DismissTx discards a parked event. It returns ErrNotSetAside if the event is not parked.
func DismissTx(ctx context.Context, tx pgx.Tx, name, partner string, event uuid.UUID) error {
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
	rows, err := s.Pool.Query(ctx, `
		select partner_id, subscription, event_id, state, attempts, failure, since
		from subscription_event
		where ($1 = '' or partner_id = $1) and ($2 = '' or subscription = $2) and (event_id, partner_id, subscription) < ($3, $4, $5)
		order by event_id desc, partner_id desc, subscription desc limit $6`,
		f.Partner, f.Subscription, f.Before.Event, f.Before.Partner, f.Before.Subscription, f.Limit)
	if err != nil {
		return nil, fmt.Errorf("list parked events: %w", err)
	}
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (*Aside, error) {
		var a Aside
		return &a, row.Scan(&a.Partner, &a.Subscription, &a.Event, &a.State, &a.Attempts, &a.Failure, &a.Since)
	})
	if err != nil {
		return nil, fmt.Errorf("list parked events: %w", err)
	}
	return list, nil
}

// Attempts returns the most recent entries in the delivery log of one event, newest first.
func (s Subscriptions) Attempts(ctx context.Context, partner string, event uuid.UUID) ([]LoggedAttempt, error) {
	rows, err := s.Pool.Query(ctx, `
		select subscription, event_id, at, status, took_ms, failure, answer
		from subscription_attempt where partner_id = $1 and event_id = $2
		order by attempt_id desc limit 500`, partner, event)
	if err != nil {
		return nil, fmt.Errorf("delivery log of %s: %w", event, err)
	}
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (a LoggedAttempt, err error) {
		return a, row.Scan(&a.Subscription, &a.Event, &a.At, &a.Status, &a.TookMS, &a.Failure, &a.Answer)
	})
	if err != nil {
		return nil, fmt.Errorf("delivery log of %s: %w", event, err)
	}
	return list, nil
}

// LoggedAttempt is an entry in the delivery log.
type LoggedAttempt struct {
	Subscription string `json:"subscription"`
	Attempt
	TookMS int `json:"took_ms"`
}

// attemptsKept is how long the delivery log goes back.
const attemptsKept = 30 * 24 * time.Hour

// ForgetAttempts deletes expired entries from the delivery log in batches and returns the number deleted.
func (s Subscriptions) ForgetAttempts(ctx context.Context) (n int64, err error) {
	for {
		tag, err := s.Pool.Exec(ctx, `
			delete from subscription_attempt a using (
				select partner_id, attempt_id from subscription_attempt where at < now() - $1::interval order by at limit 5000) as old
			where a.partner_id = old.partner_id and a.attempt_id = old.attempt_id`, attemptsKept)
		if err != nil {
			return n, fmt.Errorf("purge the delivery log: %w", err)
		}
		if n += tag.RowsAffected(); tag.RowsAffected() < 5000 {
			return n, nil
		}
	}
}

// Event returns one event, or ErrNoSuchEvent.
func (f Feed) Event(ctx context.Context, partner string, id uuid.UUID) (*Record, error) {
	return readOne(ctx, f.Pool, partner, id)
}
