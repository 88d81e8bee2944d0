package outbox

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// Attempt is an entry for the delivery log.
type Attempt struct {
	Event   uuid.UUID     `json:"event_id"`
	At      time.Time     `json:"at"`
	Status  int           `json:"status"` // the protocol's status code; 0 if there was no response
	Took    time.Duration `json:"-"`
	Failure string        `json:"failure,omitempty"`               // empty on success
	Answer  string        `json:"answer,omitempty" amounts:"omit"` // the start of the response
}

// LoggedAttempt is an entry in the delivery log.
type LoggedAttempt struct {
	Subscription string `json:"subscription"`
	Attempt
	TookMS int `json:"took_ms"`
}

// queueLog queues the statement that appends to the delivery log.
func (l *leasedStream) queueLog(b *pgx.Batch, log []Attempt) {
	if len(log) == 0 {
		return
	}
	var id, event pgtype.FlatArray[pgtype.UUID]
	var at pgtype.FlatArray[time.Time]
	var status []int16
	var took []int32
	var failure, answer []string
	for _, a := range log {
		id, event = append(id, pgtype.UUID{Bytes: l.streams.NewID(), Valid: true}), append(event, pgtype.UUID{Bytes: a.Event, Valid: true})
		at, status, took = append(at, a.At), append(status, int16(a.Status)), append(took, int32(min(a.Took.Milliseconds(), 1<<31-1)))
		failure, answer = append(failure, sanitize(a.Failure)), append(answer, sanitize(a.Answer))
	}
	b.Queue(`
		insert into subscription_attempt (partner_id, subscription, attempt_id, event_id, at, status, took_ms, failure, answer)
		select $1, $2, unnest($3::uuid[]), unnest($4::uuid[]), unnest($5::timestamptz[]), unnest($6::int2[]), unnest($7::int4[]),
			left(unnest($8::text[]), 1000), left(unnest($9::text[]), 1000)`,
		l.partner, l.streams.Spec.Name, id, event, at, status, took, failure, answer)
}

// Attempts returns the most recent entries in the delivery log of one event, newest first.
func (s Subscriptions) Attempts(ctx context.Context, partner string, event uuid.UUID) ([]LoggedAttempt, error) {
	scan := func(row pgx.CollectableRow) (a LoggedAttempt, err error) {
		return a, row.Scan(&a.Subscription, &a.Event, &a.At, &a.Status, &a.TookMS, &a.Failure, &a.Answer)
	}
	list, err := pgrows.All(ctx, s.Pool, scan, `
		select subscription, event_id, at, status, took_ms, failure, answer
		from subscription_attempt where partner_id = $1 and event_id = $2
		order by attempt_id desc limit 500`, partner, event)
	if err != nil {
		return nil, fmt.Errorf("delivery log of %s: %w", event, err)
	}
	return list, nil
}

// attemptRetention is how long entries stay in the delivery log.
const attemptRetention = 30 * 24 * time.Hour

// ForgetAttempts deletes expired entries from the delivery log in batches and returns the number deleted.
func (s Subscriptions) ForgetAttempts(ctx context.Context) (n int64, err error) {
	for {
		tag, err := s.Pool.Exec(ctx, `
			delete from subscription_attempt a using (
				select partner_id, attempt_id from subscription_attempt where at < now() - $1::interval order by at limit 5000) as old
			where a.partner_id = old.partner_id and a.attempt_id = old.attempt_id`, attemptRetention)
		if err != nil {
			return n, fmt.Errorf("purge the delivery log: %w", err)
		}
		if n += tag.RowsAffected(); tag.RowsAffected() < 5000 {
			return n, nil
		}
	}
}
