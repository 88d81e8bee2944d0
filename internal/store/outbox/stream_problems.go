package outbox

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/problemevent"
)

// The email about a problem must not wait for that problem. While outbound delivery is paused, or an open transaction stops
// the cursor, a mail subscription therefore sends its problem events ahead of the cursor.
//
// The transaction that writes such an event lists it in the stream's problems_due, so the backlog is never searched. Once
// sent, it moves to problems_sent, and the cursor later skips it. The events of one problem stay in order, because each is
// written after the previous one has committed.

// queueProblemMail lists the problem events in the streams of the mail subscriptions that select them.
func queueProblemMail(b *pgx.Batch, events []Event) {
	var owners, types []string
	var ids []uuid.UUID
	for _, e := range events {
		if strings.HasPrefix(e.Type, problemevent.Prefix) {
			owners = append(owners, e.Partner)
			types = append(types, e.Type)
			ids = append(ids, e.ID)
		}
	}
	if len(ids) == 0 {
		return
	}
	b.Queue(`
		insert into subscription_stream as t (partner_id, subscription, xid, event_id, problems_due)
		select e.owner, s.name, s.from_xid, $5, array_agg(e.id)
		from unnest($1::text[], $2::text[], $3::uuid[]) as e (owner, type, id) cross join subscription s
		where s.spec ? 'mail' and s.spec->'types' ?| array[e.type, $4] and `+covers("e.owner")+`
		group by 1, 2 order by 1, 2
		on conflict (partner_id, subscription) do update set problems_due = t.problems_due || excluded.problems_due`,
		owners, types, ids, problemevent.Prefix+"*", uuid.Nil)
}

// listedAfter returns a query for the events o of stream t that are in an array of IDs and follow a position.
func listedAfter(columns, array, position string) string {
	return `
		select ` + columns + ` from unnest(` + array + `) as listed (id) cross join lateral (
			select * from outbox where partner_id = t.partner_id and event_id = listed.id limit 1) as o
		where (o.xid, o.event_id) > ` + position
}

const streamCursor = `(t.xid, t.event_id)`

// maySendAhead returns the SQL condition that stream t has an event that may be sent ahead.
func (s *Streams) maySendAhead() string {
	if s.Spec.Mail == nil {
		return "false"
	}
	return `(t.problems_due <> '{}' and exists (` + listedAfter("", "t.problems_due", streamCursor) + `))`
}

// standInDelay is how long a process without event workers leaves a problem email to the others.
const standInDelay = 15 * time.Second

// withUnsentProblems selects the subscriptions whose problem emails are overdue, or are being sent by this runner. idle reports
// that no problem email waits.
func (r *Runner) withUnsentProblems(ctx context.Context, list []*Subscription) (selected []*Subscription, idle bool, err error) {
	overdue := map[string]bool{}
	var name string
	var late bool
	if err := pgrows.Each(ctx, r.Pool, []any{&name, &late}, func() { overdue[name] = late }, `
		select t.subscription, bool_or(greatest(t.due_at, o.created_at) < now() - $1::interval)
		from subscription_stream t join subscription s on s.name = t.subscription
			cross join lateral (`+listedAfter("o.created_at", "t.problems_due", streamCursor)+`) as o
		where t.problems_due <> '{}' and t.paused_at is null and s.paused_at is null group by 1`, standInDelay); err != nil {
		return nil, false, fmt.Errorf("look for unsent problem emails: %w", err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.DeleteFunc(list, func(s *Subscription) bool {
		late, waiting := overdue[s.Name]
		return !waiting || !late && r.running[s.Name] == nil
	}), len(overdue) == 0, nil
}

// sendProblemsAhead sends one batch of the problem events that the cursor cannot reach, and ends the lease.
func (l *leasedStream) sendProblemsAhead(ctx context.Context) (err error) {
	s := l.streams
	if s.Spec.Mail == nil {
		return l.release(ctx, 0)
	}
	size := max(s.Sink.Batch, 1)
	l.ahead, err = pgrows.All(ctx, s.Pool, scanRecord, `
		select `+recordColumns+`, case when o.type = any($3) then o.body end
		from subscription_stream t cross join lateral (`+listedAfter("o.*", "t.problems_due", streamCursor)+`) as o
		where t.partner_id = $1 and t.subscription = $2
		order by o.xid, o.event_id limit $4`, l.partner, s.Spec.Name, s.Spec.Wants(), size)
	if err != nil {
		return fmt.Errorf("read the problem events of %s: %w", l, err)
	}
	publishTo(NamesStatuses(s.Spec.Types), l.ahead...)
	sent, err := l.sendBatches(ctx, l.ahead, time.Now())
	switch {
	case err != nil || l.lease == uuid.Nil:
		return err
	case sent && len(l.ahead) < size:
		return l.release(ctx, s.Sink.Rest)
	}
	return l.release(ctx, 0)
}

// queuePassed queues the update of the stream's problem events once all events up to a position have been sent or parked. It
// returns the new cursor, which does not move for events that were sent ahead.
func (l *leasedStream) queuePassed(b *pgx.Batch, to Place) Place {
	const leased = `partner_id = $1 and subscription = $2 and lease_id = $3`
	if l.streams.Spec.Mail == nil {
		return to
	}
	if len(l.ahead) == 0 {
		const position = `($4::xid8, $5::uuid)`
		l.queueLeased(b, `
			update subscription_stream t set problems_due = array(`+listedAfter("o.event_id", "t.problems_due", position)+`),
				problems_sent = array(`+listedAfter("o.event_id", "t.problems_sent", position)+`)
			where `+leased+` and problems_due || problems_sent <> '{}'`, to.XID, to.ID)
		return to
	}
	var passed []uuid.UUID
	for _, r := range l.ahead[:1+slices.IndexFunc(l.ahead, func(r *Record) bool { return r.Place == to })] {
		passed = append(passed, r.ID)
	}
	l.queueLeased(b, `
		update subscription_stream set problems_due = array(select unnest(problems_due) except select unnest($4::uuid[])),
			problems_sent = array(select unnest(problems_sent) union select unnest($4::uuid[]))
		where `+leased, passed)
	return l.cursor
}
