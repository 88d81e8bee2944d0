package payment

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// Projection keeps the statuses up to date. Every gateway runs one; a lock lets only one work on an organisation. Calls of
// Pass must not overlap.
//
// An event, a changed verdict or a changed register only selects invoices. Their status is then decided from all the
// evidence, so reading an event again changes nothing.
type Projection struct {
	*Store
	Matcher *matching.Matcher
	// IndexHeld, if not nil, makes the numbers of held orders visible; see indexes.Indexer.HeldNumbers. It must limit its
	// own time.
	IndexHeld func(context.Context) error
	// Log, if not nil, keeps each new status outside the database.
	Log func(*Record)

	// Grace is how long a new invoice may wait for matching before it is stored as pending. One that matching reaches in
	// that time is read and written only once.
	Grace time.Duration

	follower  projection.Follower
	partners  map[string]*partners.Partner // as of the current pass
	revisions map[string]revisions         // likewise
	compared  map[uuid.UUID]bool           // see needsComparison
}

// pass is one call of Pass. Its steps may outlive it, so they read its maps and not those of the projection.
type pass struct {
	*Projection
	partners  map[string]*partners.Partner
	revisions map[string]revisions
	registers map[string]int64

	heldBefore uint64 // see indexHeld

	// The steps ask for work that must not count against their own invoices.
	needsCatchUp bool            // see awaitsVerdict
	backlogs     map[string]bool // the organisations that wait for indexBacklogs
}

// Job is the name of the projection.
const Job = "payment"

const (
	pageInvoices = 500
	pageMemory   = 8 << 20 // bytes of invoices in one transaction

	// matchingDelay is how long an invoice may wait for matching before that counts as lag.
	matchingDelay = 30 * time.Second

	cursors projection.Cursors = "payment_cursor"

	// lockKey identifies the advisory lock on the payments of the organisation in $1. Twins and accounts span its partners.
	lockKey   = `hashtext('` + lockSpace + `'), hashtext($1)`
	lockSpace = "edigw payment"
)

var eventTypes = []string{outbox.DocumentCreated, outbox.DocumentSuperseded}

// Pass handles one page of events and of due invoices for each partner that has any, and reports whether more are waiting.
// A failing invoice does not stop the others. While invoices wait for matching, or an open transaction holds back
// their events, the error is projection.ErrWaiting.
func (j *Projection) Pass(ctx context.Context) (more bool, err error) {
	changed, errChanged := matching.PartnersWithChanges(ctx, j.Pool)
	due, errDue := partnersWithDue(ctx, j.Pool, j.Now())
	registers, errRegisters := suppliers.Revisions(ctx, j.Pool)
	if err := errors.Join(errChanged, errDue, errRegisters); err != nil {
		return false, err
	}
	previous := j.revisions
	j.partners = make(map[string]*partners.Partner, len(previous))
	j.revisions = make(map[string]revisions, len(previous))
	entities := map[string]int64{}
	var switched []string
	for _, p := range j.Partners() {
		if _, known := entities[p.Organisation]; !known {
			entities[p.Organisation] = entitiesDigest(j.Organisation(p.Organisation))
		}
		j.partners[p.ID] = p
		if p.PaymentChecksOff {
			continue
		}
		configuration := int64(p.Revision) ^ entities[p.Organisation]
		if !p.PaymentChecksSince.IsZero() {
			configuration ^= digestOf(p.PaymentChecksSince.String())
		}
		j.revisions[p.ID] = revisions{configuration, registerVersion(p, registers)}
		if j.revisions[p.ID] == previous[p.ID] {
			continue
		}
		j.follower.Add(p.ID)
		if !p.PaymentChecksSince.IsZero() {
			switched = append(switched, p.ID)
		}
	}
	for _, id := range append(changed, due...) {
		if p := j.partners[id]; p == nil || !p.PaymentChecksOff {
			j.follower.Add(id)
		}
	}
	if err := j.closeGaps(ctx, switched); err != nil {
		j.revisions = previous // so that the next pass tries again
		return false, err
	}
	guard, err := projection.NewGuard(ctx, j.Pool, Job)
	if err != nil {
		return false, err
	}
	p := &pass{Projection: j, partners: j.partners, revisions: j.revisions, registers: registers, backlogs: map[string]bool{}}
	j.follower.Prepare = p.indexHeld
	more, err = j.follower.Pass(ctx, guard, eventTypes, func(id string) bool { return p.partners[id] != nil }, p.step)
	indexed, failure := p.indexBacklogs(ctx)
	if p.needsCatchUp {
		failure = errors.Join(failure, j.Matcher.CatchUp(ctx))
	}
	if (indexed || failure != nil) && errors.Is(err, projection.ErrWaiting) {
		err = nil
	}
	return more || indexed, errors.Join(err, failure)
}

// indexHeld makes the numbers of held orders visible. That covers every order that preceded an event whose transaction ID is
// below heldBefore.
func (p *pass) indexHeld(ctx context.Context, ids []string) error {
	p.heldBefore = math.MaxUint64
	if p.IndexHeld == nil || !slices.ContainsFunc(ids, func(id string) bool { return !p.partners[id].PaymentChecksOff }) {
		return nil
	}
	if err := p.Pool.QueryRow(ctx, `select pg_snapshot_xmin(pg_current_snapshot())`).Scan(&p.heldBefore); err != nil {
		return fmt.Errorf("read the end of the event feed: %w", err)
	}
	if err := p.IndexHeld(ctx); err != nil && ctx.Err() == nil { // one unreadable payload must not stop all payments
		p.Matcher.Log.Error("failed to read the order numbers of held interchanges", "err", err)
	}
	return nil
}

// step handles one page for some partners in one transaction.
func (p *pass) step(ctx context.Context, ids []string, attempt *projection.Attempt) (projection.Outcome, error) {
	b := &batch{pass: p, attempt: attempt}
	all := len(ids)
	ids = slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return p.partners[id].PaymentChecksOff })
	if b.Advanced = len(ids) < all; len(ids) == 0 { // the events of the others are no lag
		return b.Outcome, nil
	}
	var compared map[uuid.UUID]bool // never changed once it is published
	if err := attempt.Exclusive(func() { compared = p.compared }); err != nil {
		return b.Outcome, err
	}
	began, start, err := readStart(ctx, p.Pool)
	if err != nil {
		return b.Outcome, err
	}
	if b.pages, err = cursors.ReadPages(ctx, p.Pool, ids, eventTypes, start); err != nil {
		return b.Outcome, err
	}
	// Read after the pages, so that it covers every order that preceded an invoice in them.
	if b.matched, err = p.Matcher.Progress(ctx, ids); err != nil {
		return b.Outcome, err
	}
	for id, page := range b.pages {
		b.Advanced = b.Advanced || page.Next != page.From
		if start == (outbox.Place{}) {
			page.Events = slices.DeleteFunc(page.Events, func(e *outbox.Record) bool { return e.At.Before(began) })
		}
		tooNew := endPage(page, func(e *outbox.Record) bool { return e.Place.XID >= p.heldBefore })
		unmatched := endPage(page, func(e *outbox.Record) bool { return p.awaitsMatching(e, b.matched[id]) })
		if unread := tooNew || unmatched || page.More; unread && attempt.Retry == nil {
			b.Unfinished = append(b.Unfinished, id)
		}
	}
	initial := *b
	err = matching.Transact(ctx, p.Pool, func(tx pgx.Tx, comparisons *matching.Comparisons) error {
		*b = initial
		b.compared = map[uuid.UUID]bool{}
		maps.Copy(b.compared, compared)
		b.tx = tx
		b.comparisons = comparisons
		b.claimed, err = cursors.Claim(ctx, tx, b.pages, start, lockSpace, func(id string) string { return b.partners[id].Organisation })
		if err != nil || len(b.claimed) == 0 {
			return err
		}
		return b.run(ctx)
	})
	if err == nil {
		err = b.compareUnverified(ctx)
	}
	if err == nil {
		err = attempt.Exclusive(b.publish)
	}
	b.Waiting = b.Waiting || len(b.backlogged) > 0
	for _, id := range ids {
		if !slices.Contains(b.claimed, id) {
			b.Unfinished = append(b.Unfinished, id)
		}
	}
	return b.Outcome, err
}

// publish passes the state of a successful step on.
func (b *batch) publish() {
	b.Projection.compared = b.compared
	b.needsCatchUp = b.needsCatchUp || b.outdated
	for _, organisation := range b.backlogged {
		b.backlogs[organisation] = true
	}
}

// awaitsMatching reports whether an event announces a recent document that matching has not reached. A replacement or
// cancellation never waits.
func (j *Projection) awaitsMatching(e *outbox.Record, matched outbox.Place) bool {
	return !projection.Reached(matched, e.Place) && e.Type == outbox.DocumentCreated && j.Now().Sub(e.At).Abs() < j.Grace
}

// endPage ends a page before its last events for which waits is true, and reports whether there were any.
func endPage(page *projection.Page, waits func(*outbox.Record) bool) bool {
	n := len(page.Events)
	for n > 0 && waits(page.Events[n-1]) {
		n--
	}
	if n == len(page.Events) {
		return false
	}
	page.FeedPage = outbox.FeedPage{Events: page.Events[:n], Next: page.From}
	if n > 0 {
		page.Next = page.Events[n-1].Place
	}
	return true
}

// readStart returns the time from which invoices get a status, and its place in the feed. The place is zero after a
// restore from a dump.
func readStart(ctx context.Context, q pgrows.Querier) (began time.Time, start outbox.Place, err error) {
	if err := pgrows.Each(ctx, q, []any{&began, &start.XID}, func() {}, `
		select began_at, case when `+projection.ValidCursor+` then xid else '0' end from payment_start`); err != nil {
		return began, start, fmt.Errorf("read the start of payment statuses: %w", err)
	}
	return began, start, nil
}
