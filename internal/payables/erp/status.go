package erp

// A hand-over is watched while its poll_at is set, to the time at which the watch began. Reading a status does not move
// that time. Instead, each destination sweeps its watched hand-overs with a cursor, so that only a changed status locks and
// writes a hand-over.

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/documents"
)

// ageGroups lists the pause between two sweeps for the hand-overs that have been watched for at least a given time.
var ageGroups = [...]struct{ from, pause time.Duration }{
	{0, 5 * time.Second},
	{time.Minute, 30 * time.Second},
	{10 * time.Minute, 5 * time.Minute},
	{2 * time.Hour, 20 * time.Minute},
	{12 * time.Hour, time.Hour},
}

// In one turn, a destination reads one page of each age group that is due.
const (
	bulkPage   = 500
	maxLookups = 50              // single lookups for a page
	pageTime   = 3 * time.Second // after which no further lookup starts
	turnPause  = 2 * time.Second
	turnLease  = 20 * time.Second // a turn that takes longer may be repeated, which is harmless

	// While deliveries fill all of a destination's request slots, there is only one turn in backlogPause.
	backlogPause = 5 * time.Minute
)

// sweeps is the column erp_destination.status_sweeps.
type sweeps struct {
	Groups  [len(ageGroups)]sweep `json:"groups"`
	Advices [len(ageGroups)]sweep `json:"advices,omitzero"`
	Backlog time.Time             `json:"backlog,omitzero"` // since when turns have been skipped
}

type sweep struct {
	Due      time.Time `json:"due,omitzero"`
	After    time.Time `json:"after,omitzero"` // with Document, the cursor of a sweep in progress
	Document uuid.UUID `json:"document,omitzero"`
}

// Poll is a projection that gives a turn at reading statuses to each destination that is due. Only one gateway gets the
// turn, and makes one request at a time.
func (s *Store) Poll(ctx context.Context) (more bool, err error) {
	projection.Repeat(ctx) // turns are too frequent for a timer, which would wake every job
	return s.runIndependently(ctx, StatusJob, func(busy []string) (passes, error) { return s.claimTurns(ctx, busy) })
}

// claimTurns leases the destinations whose statuses are due, except the busy ones.
func (s *Store) claimTurns(ctx context.Context, busy []string) (passes, error) {
	type claim struct {
		Name   string
		Sweeps sweeps
	}
	now := s.Now()
	claims, err := pgrows.All(ctx, s.Pool, pgx.RowToStructByPos[claim], `
		update erp_destination set status_due_at = $2, status_xids = array[pg_current_xact_id()::xid] where name in (
			select name from erp_destination where (status_due_at is null or status_due_at <= $1) and name <> all($3)
			for no key update skip locked)
		returning name, coalesce(status_sweeps, '{}')`, now, now.Add(turnLease), busy)
	if err != nil {
		return nil, fmt.Errorf("find the ERP destinations whose statuses are due: %w", err)
	}
	due := passes{}
	for _, c := range claims {
		due[c.Name] = func(ctx context.Context) (bool, error) {
			more, err := s.takeTurn(ctx, c.Name, &c.Sweeps)
			return more, errors.Join(err, s.endTurn(ctx, c.Name, &c.Sweeps))
		}
	}
	return due, nil
}

// takeTurn reports whether it has advanced a sweep without finishing it.
func (s *Store) takeTurn(ctx context.Context, name string, state *sweeps) (more bool, err error) {
	d, err := s.Destination(ctx, name)
	if errors.Is(err, ErrNotFound) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	if n, err := s.capacity(ctx, d, jobStatus, 1); n == 0 || err != nil {
		return false, err
	}
	if skip, err := s.yieldToBacklog(ctx, d, state); skip || err != nil {
		return false, err
	}
	if more, err = s.sweep(ctx, d, state.Groups[:]); err != nil || !d.takesAdvices() {
		return more, err
	}
	moreAdvices, err := s.Advices().sweep(ctx, d, state.Advices[:])
	return more || moreAdvices, err
}

// sweep reads one page of each age group that is due.
func (s *Store) sweep(ctx context.Context, d *Destination, groups []sweep) (more bool, err error) {
	r := &statusReader{store: s, destination: d, place: s.place(d)}
	r.adapter, r.openErr = s.open(d)
	if r.guard, err = projection.NewGuard(ctx, s.Pool, s.jobName(StatusJob, adviceStatusJob)); err != nil {
		return false, err
	}
	if err := r.retry(ctx); errors.Is(err, errNoTurn) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	for group := range groups {
		cursor := &groups[group]
		if cursor.Due.After(s.Now()) {
			continue
		}
		if err := r.advance(ctx, group, cursor); errors.Is(err, errNoTurn) {
			return false, nil
		} else if err != nil {
			return false, err
		}
		more = more || !cursor.After.IsZero()
	}
	return more, nil
}

// endTurn stores the cursors, unless Refresh has reset them meanwhile.
func (s *Store) endTurn(ctx context.Context, name string, state *sweeps) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), recordTimeout)
	defer cancel()
	next := slices.MinFunc(state.Groups[:], func(a, b sweep) int { return a.Due.Compare(b.Due) }).Due
	if _, err := s.Pool.Exec(ctx, `
		update erp_destination set status_sweeps = $2, status_due_at = greatest($3::timestamptz, $4::timestamptz),
			status_xids = status_xids || pg_current_xact_id()::xid
		where name = $1 and status_due_at is not null`, name, state, next, s.Now().Add(turnPause)); err != nil {
		return fmt.Errorf("store the status cursors: %w", err)
	}
	return nil
}

// yieldToBacklog reports whether to skip this turn in favour of deliveries. Invoices that wait for a retry do not count.
func (s *Store) yieldToBacklog(ctx context.Context, d *Destination, state *sweeps) (bool, error) {
	var waiting, queued int
	if err := s.Pool.QueryRow(ctx, `
		select count(*), count(*) filter (where state = 'queued') from (
			select state from erp_handover
			where `+isOpen+` and destination = $1 and state in ('pending', 'queued') and not progress ? 'detail'
			order by document_id desc limit $2) as backlog`, d.Name, maxConcurrency).Scan(&waiting, &queued); err != nil {
		return false, fmt.Errorf("count the waiting invoices: %w", err)
	}
	backlog := waiting == maxConcurrency || queued >= s.concurrency(d)
	switch now := s.Now(); {
	case !backlog, !state.Backlog.IsZero() && now.Sub(state.Backlog) >= backlogPause:
		state.Backlog = time.Time{}
		return false, nil
	case state.Backlog.IsZero():
		state.Backlog = now
	}
	held, err := s.held(ctx) // then the backlog makes no requests
	return !held, err
}

// statusReader reads statuses from one destination during one turn.
type statusReader struct {
	store       *Store
	destination *Destination
	place       string
	guard       *projection.Guard
	adapter     adapter.Adapter
	openErr     error // reported as the failure of the first request
}

// errNoTurn ends a turn because the destination admits no request now.
var errNoTurn = errors.New("the destination is paused")

// advance reads the next page of an age group, stores what has changed, and moves the cursor.
func (r *statusReader) advance(ctx context.Context, group int, cursor *sweep) error {
	s := r.store
	now := s.Now()
	size := maxLookups
	if adapter.Can(r.adapter, adapter.ReadInBulk) {
		size = bulkPage
	}
	from := cursor.After
	if from.IsZero() && group+1 < len(ageGroups) {
		from = now.Add(-ageGroups[group+1].from)
	}
	page, err := pgrows.All(ctx, s.Pool, scanHandover, `
		select `+handoverColumns+` from `+s.table()+`
		where destination = $1 and poll_at between $2 and $4 and (poll_at > $2 or document_id > $3) and state <> 'withdrawing'
		order by poll_at, document_id limit $5`, r.destination.Name, from, cursor.Document, now.Add(-ageGroups[group].from), size)
	if err != nil {
		return fmt.Errorf("list the watched invoices: %w", err)
	}
	answers := map[uuid.UUID]adapter.Result{}
	n, failure := r.read(ctx, page, answers)
	if err := r.storeChanges(ctx, page[:n], answers); err != nil {
		failure = err // the cursor still moves, so that one bad row does not stop the sweep
	}
	if failure == nil {
		failure = r.watchFormer(ctx, page[:n])
	}
	switch {
	case n == len(page) && n < size:
		*cursor = sweep{Due: s.Now().Add(ageGroups[group].pause)}
	case n > 0:
		*cursor = sweep{After: *page[n-1].pollAt, Document: page[n-1].Document}
	}
	return failure
}

// read asks for the first n hand-overs of a page, and adds the results to answers, by document. One whose lookup has
// failed has no answer, and waits for the next sweep.
func (r *statusReader) read(ctx context.Context, page []*Handover, answers map[uuid.UUID]adapter.Result) (n int, err error) {
	refs := make([]*adapter.Ref, len(page))
	for i, h := range page {
		refs[i] = new(h.adapterRef(h.Attempted, r.store.Now()))
	}
	var bulk map[uuid.UUID]adapter.Result
	if len(page) > 0 && adapter.Can(r.adapter, adapter.ReadInBulk) {
		if err := r.request(ctx, "", func(ctx context.Context) (err error) {
			bulk, err = r.adapter.(adapter.StatusReader).Statuses(ctx, refs)
			return err
		}); err != nil {
			return 0, fmt.Errorf("read statuses: %w", err)
		}
	}
	lookups, start := 0, time.Now()
	for i, h := range page {
		result, answered := bulk[h.Ref.ID]
		// Only a lookup finds the entry that may have taken the place of a cancelled one.
		if answered && (result.Entry.Status != documents.Refused || h.State == Withdrawn) {
			answers[h.Document] = result
			continue
		}
		if lookups == maxLookups || lookups > 0 && time.Since(start) > pageTime {
			return i, nil
		}
		lookups++
		switch err := r.request(ctx, h.Document.String(), func(ctx context.Context) (err error) {
			result, err = r.adapter.Lookup(ctx, refs[i])
			if err == nil && h.State != Withdrawn {
				result, err = r.store.withOtherEntry(ctx, r.destination, h.Document, refs[i], result)
			}
			return err
		}); {
		case err == nil:
			answers[h.Document] = result
		case errors.Is(err, errNoTurn):
			return i, err
		default:
			if cause, _ := healthCause(err); cause != "" || ctx.Err() != nil { // otherwise its import may be pending
				return i + 1, fmt.Errorf("read the status of document %s: %w", h.Document, err)
			}
		}
	}
	return len(page), nil
}

// request makes one call of the adapter if the destination's health permits it, and reports the result to that.
func (r *statusReader) request(ctx context.Context, subject string, call func(context.Context) error) error {
	permit, err := r.store.admit(ctx, r.destination, jobStatus)
	if err != nil {
		return err
	} else if permit == nil {
		return errNoTurn
	}
	defer permit.Release(ctx)
	projection.Extend(ctx, 0)
	failure := r.openErr
	if failure == nil {
		limited, cancel := context.WithTimeout(ctx, adapter.Timeout)
		defer cancel()
		failure = call(limited)
	}
	if failure == nil && !adapter.Can(r.adapter, adapter.Confirm) { // the ERP was not contacted
		return nil
	}
	if err := r.store.reportHealth(ctx, permit, subject, failure); err != nil {
		return err
	}
	return failure
}

// retry reads the statuses of the destination's hand-overs that are due for a retry. One that is no longer watched needs none.
func (r *statusReader) retry(ctx context.Context) error {
	for _, d := range r.guard.Due() {
		page, err := r.store.Of(ctx, d.ID)
		if err != nil {
			return err
		}
		page = slices.DeleteFunc(page, func(h *Handover) bool { return h.pollAt == nil || h.State == Withdrawing })
		if len(page) > 0 && page[0].Destination != r.destination.Name {
			continue
		}
		answers := map[uuid.UUID]adapter.Result{}
		if _, err := r.read(ctx, page, answers); err != nil {
			return err
		}
		if err := r.storeChanges(ctx, page, answers, d); err != nil {
			return err
		}
	}
	return nil
}

// storeChanges locks and updates only the hand-overs for which the answer is new. It skips those that are set aside,
// except the retried ones.
func (r *statusReader) storeChanges(ctx context.Context, page []*Handover, answers map[uuid.UUID]adapter.Result,
	retried ...projection.Document,
) error {
	now := r.store.Now()
	changed := map[uuid.UUID]*Handover{}
	docs := retried
	for _, h := range page {
		if result, ok := answers[h.Document]; ok && h.isNews(result, r.place, now) {
			changed[h.Document] = h
			if !r.guard.IsSetAside(h.Document) {
				docs = append(docs, projection.Document{Subject: projection.Received, Partner: h.Partner, ID: h.Document})
			}
		}
	}
	apply := func(c *change) error {
		asked := changed[c.Document]
		if !c.Since.Equal(asked.Since) || c.Ref.ID != asked.Ref.ID || c.observation() != asked.observation() {
			return nil // the answer may be older than that change
		}
		c.learn(answers[c.Document], r.place, c.now)
		if c.State == Withdrawn {
			return nil
		}
		return c.review(ctx)
	}
	return r.guard.Each(ctx, docs, func(ctx context.Context, docs []projection.Document) error {
		ids := slices.DeleteFunc(projection.IDs(docs), func(id uuid.UUID) bool { return changed[id] == nil })
		return r.store.updateAll(ctx, ids, apply)
	})
}
