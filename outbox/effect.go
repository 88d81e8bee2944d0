package outbox

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/columns"
)

// State is the state of a delivery task.
type State int16

// The states of a delivery task. The Started state is committed before the target is contacted. If a task is later
// found in that state, the target is asked for the result before the task is repeated.
const (
	Pending State = iota + 1
	Started       // the target may have been reached
	Done
	GivenUp // all attempts failed and nothing was delivered; requires operator action
	Unknown // the result is unknown; requires operator action
)

var stateNames = [...]string{"", "pending", "started", "done", "given_up", "unknown"}

// String returns the name of the state.
func (s State) String() string {
	if s > 0 && int(s) < len(stateNames) {
		return stateNames[s]
	}
	return fmt.Sprintf("state %d", int16(s))
}

// StateOf returns the state with the given name, or 0 if there is none.
func StateOf(word string) State {
	for s, name := range stateNames {
		if name == word && s > 0 {
			return State(s)
		}
	}
	return 0
}

// Effect is a delivery task: the work that one event causes at one target. The event ID is its idempotency key.
type Effect struct {
	Partner  string     `json:"partner"`
	Event    uuid.UUID  `json:"event_id"`
	Target   string     `json:"target"`
	Month    time.Time  `json:"-"` // partition of the event
	State    State      `json:"-"`
	DueAt    time.Time  `json:"-"` // time of the next attempt, or of lease expiry while the task is in progress
	Lease    uuid.UUID  `json:"-"`
	Place    string     `json:"-"`        // the value of Target.Place when the task was started; empty until then
	Attempts int        `json:"attempts"` // failed attempts
	Failure  string     `json:"failure,omitempty"`
	Created  time.Time  `json:"created_at"`
	Started  *time.Time `json:"started_at,omitempty"`
	Ended    *time.Time `json:"ended_at,omitempty"`
}

// effectColumns are those of effect e that scanEffect reads.
const effectColumns = `e.partner_id, e.event_id, e.target, e.event_month, e.state, e.due_at, e.lease_id, e.place, e.attempts, e.failure, e.created_at, e.started_at, e.ended_at`

func scanEffect(row pgx.CollectableRow, more ...any) (*Effect, error) {
	var e Effect
	var lease pgtype.UUID
	err := row.Scan(append([]any{&e.Partner, &e.Event, &e.Target, &e.Month, &e.State, &e.DueAt, &lease, &e.Place, &e.Attempts, &e.Failure, &e.Created, &e.Started, &e.Ended}, more...)...)
	e.Lease = lease.Bytes
	return &e, err
}

// queueEffects makes the effects of events that have targets.
func queueEffects(b *pgx.Batch, events []Event) {
	var partner, target []string
	var id pgtype.FlatArray[pgtype.UUID]
	var month pgtype.FlatArray[pgtype.Date]
	for _, e := range events {
		for _, t := range e.Targets {
			partner, target = append(partner, e.Partner), append(target, t)
			id, month = append(id, pgtype.UUID{Bytes: e.ID, Valid: true}), append(month, pgtype.Date{Time: e.Month, Valid: true})
		}
	}
	if len(target) == 0 {
		return
	}
	b.Queue(`
		insert into effect (partner_id, event_id, target, event_month)
		select partner_id, event_id, target, event_month
		from unnest($1::text[], $2::uuid[], $3::text[], $4::date[]) as e (partner_id, event_id, target, event_month)`, partner, id, target, month)
}

// Effects reads delivery tasks.
type Effects struct {
	Pool *pgxpool.Pool
}

// EffectFilter selects the results of List. Empty fields match everything.
type EffectFilter struct {
	Partner, Target string
	States          []State
	Before          *EffectRef // cursor: return only older tasks
	Limit           int
}

// EffectRef identifies a delivery task.
type EffectRef struct {
	Partner string
	Event   uuid.UUID
	Target  string
}

// List returns the matching tasks, newest event first.
func (s Effects) List(ctx context.Context, f EffectFilter) ([]*Effect, error) {
	var search columns.Search
	sql := f.statement(&search)
	list, err := columns.Page(ctx, s.Pool, sql, search.Args, func(row pgx.CollectableRow) (*Effect, error) { return scanEffect(row) })
	if err != nil {
		return nil, fmt.Errorf("list delivery tasks: %w", err)
	}
	return list, nil
}

// inStates is the condition that an effect is in one of the states. They stand in the
// text, so that the indexes serve that hold the few effects which are not done.
func inStates(list []State) string {
	if len(list) == 0 {
		return ""
	}
	n := make([]string, len(list))
	for i, s := range list {
		n[i] = strconv.Itoa(int(s))
	}
	return ` and e.state in (` + strings.Join(n, ", ") + `)`
}

// Standing is the number of unfinished tasks in one state.
type Standing struct {
	Target string
	State  State
	Count  int
	Oldest time.Duration // age of the oldest task
}

// NotBegun returns how long a target's oldest unstarted task has been due, or 0 if there is no such task.
func (s Effects) NotBegun(ctx context.Context, target string) (since time.Duration, err error) {
	err = s.Pool.QueryRow(ctx, `
		select coalesce(max(now() - due_at), interval '0')
		from effect where target = $1 and state = 1 and attempts = 0 and due_at <= now()`, target).Scan(&since)
	if err != nil {
		return 0, fmt.Errorf("look up unstarted delivery tasks: %w", err)
	}
	return since, nil
}

// Open counts the unfinished tasks.
func (s Effects) Open(ctx context.Context) ([]Standing, error) {
	rows, err := s.Pool.Query(ctx, `
		select target, state, count(*), now() - min(created_at) from effect where state in (1, 2) group by target, state
		union all
		select target, state, count(*), now() - min(created_at) from effect where state in (4, 5) group by target, state`)
	if err != nil {
		return nil, fmt.Errorf("count delivery tasks: %w", err)
	}
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (x Standing, err error) {
		return x, row.Scan(&x.Target, &x.State, &x.Count, &x.Oldest)
	})
	if err != nil {
		return nil, fmt.Errorf("count delivery tasks: %w", err)
	}
	return list, nil
}

// ErrNotStuck reports that a task does not exist or does not require operator action.
var ErrNotStuck = errors.New("the delivery task does not exist or does not require operator action")

// QueueResolve queues the statement that applies an operator's decision to a task: the task is either marked as done
// or repeated from the start. An acknowledgement or receipt can also be repeated after it has been sent, or while it
// is waiting for a retry or for the partner's response. To repeat an acknowledgement or receipt, r.Target may be left
// empty. If a task is changed, resolved is called with its previous state and its target.
func QueueResolve(b *pgx.Batch, r EffectRef, repeat bool, resolved func(was State, target string)) {
	b.Queue(`
		update effect as e set state = case when $4 then 1 else 3 end, lease_id = null, attempts = 0, due_at = now(),
			ended_at = case when $4 then null else now() end
		from (
			select partner_id, event_id, target, state from effect
			where partner_id = $1 and event_id = $2
				and (target = $3 and state in (4, 5)
					or (target = $3 or $3 = '') and $4 and (state <> 2 or lease_id is null) and (target like 'acknowledgement-%' or target = '`+MDNTarget+`'))
			for update) as was
		where e.partner_id = was.partner_id and e.event_id = was.event_id and e.target = was.target
		returning was.state, was.target`, r.Partner, r.Event, r.Target, repeat,
	).Query(func(rows pgx.Rows) error {
		var was State
		var target string
		_, err := pgx.ForEachRow(rows, []any{&was, &target}, func() error {
			resolved(was, target)
			return nil
		})
		return err
	})
	if repeat { // at once, whatever was put off; last: a relay locks it behind its effect
		b.Queue(`
			delete from effect_pause as p using effect as e
			where e.partner_id = $1 and e.event_id = $2 and ($3 = '' or e.target = $3) and p.partner_id = e.partner_id and p.target = e.target`, r.Partner, r.Event, r.Target)
	}
}

// Forget deletes, in batches, the finished tasks whose event has been purged. Tasks that require operator action are
// kept.
func (s Effects) Forget(ctx context.Context) (n int64, err error) {
	for {
		tag, err := s.Pool.Exec(ctx, `
			with old as (
				select partner_id, event_id, target from effect
				where state = 3 and event_month < date_trunc('month', now() at time zone 'utc')::date
				order by event_month limit 5000
				for update skip locked),
			tried as (
				delete from effect_attempt a using old
				where a.partner_id = old.partner_id and a.event_id = old.event_id and a.target = old.target)
			delete from effect e using old
			where e.partner_id = old.partner_id and e.event_id = old.event_id and e.target = old.target`)
		if err != nil {
			return n, fmt.Errorf("purge finished delivery tasks: %w", err)
		}
		if n += tag.RowsAffected(); tag.RowsAffected() < 5000 {
			return n, nil
		}
	}
}

// Caused describes the event that caused a task.
type Caused struct {
	Type    string
	Subject string
	Body    json.RawMessage
	At      time.Time
}

// caused reads the event of e; ErrNoEvent where it is no longer kept.
func (s Effects) caused(ctx context.Context, e *Effect) (*Caused, error) {
	var c Caused
	err := s.Pool.QueryRow(ctx, `
		select type, subject, body, created_at from outbox
		where partner_id = $1 and event_id = $2 and purge_month = $3`, e.Partner, e.Event, e.Month).Scan(&c.Type, &c.Subject, &c.Body, &c.At)
	if errors.Is(err, pgx.ErrNoRows) { // or it went to another month since the effect was taken
		err = s.Pool.QueryRow(ctx, `
			select type, subject, body, created_at from outbox
			where partner_id = $1 and event_id = $2`, e.Partner, e.Event).Scan(&c.Type, &c.Subject, &c.Body, &c.At)
	}
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, ErrNoEvent
	}
	if err != nil {
		return nil, fmt.Errorf("read event %s: %w", e.Event, err)
	}
	return &c, nil
}

// ErrNoEvent reports that the event of a task has been purged.
var ErrNoEvent = errors.New("the event has been purged")
