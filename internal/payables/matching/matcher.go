// Package matching links orders with their responses, despatch advices and invoices, sent or received, and reports the
// invoices that differ from their orders. Package chain does the comparison.
//
// A [Matcher] follows the event feed of each partner whose organisation has an order (scope.go). The documents of one
// supplier are compared whichever partner they came through, also with the ERP's orders (books.go). One
// transaction handles a page of events, of any number of partners:
//
//  1. It stores a summary of each new or changed document (index.go, sent.go).
//  2. It compares every order that those documents affect, from all of the order's summaries (orders.go,
//     gather.go, evaluate.go).
//  3. It writes the changed links, findings and events, and moves the cursor (report.go).
//
// A long comparison runs between two attempts of that transaction (transaction.go).
//
// An event only says which document to look at, and only released invoices keep an earlier result (terms.go).
// Reading an event again
// therefore changes nothing, and the recovery from a restore is to read the feed from its beginning.
package matching

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// Matcher keeps the links and findings up to date. Every gateway runs one; a lock lets only one work on an organisation.
// Calls of Pass and Follow must not overlap.
type Matcher struct {
	Pool     *pgxpool.Pool
	Recent   *documents.Recent                 // may be nil
	Partner  func(id string) *partners.Partner // nil if the partner is unknown
	Partners func() []*partners.Partner
	Now      func() time.Time
	NewID    func() uuid.UUID
	Log      *slog.Logger

	Outbound *outbound.Store
	// ReadSent maps the documents of an outbound message; see submit.Service.Read.
	ReadSent func(ctx context.Context, m *outbound.Message, each func(index int, d *model.Document) error) error

	Decisions DecisionReader
	// Organisation, if not nil, provides the legal entities.
	Organisation func(id string) *partners.OrganisationSpec

	follower projection.Follower
	matched  map[string]bool // whether each organisation was in scope when it was last visited
	indexed  map[string]bool // the partners that are known to have no backlog

	switched   map[string]time.Time // by partner, the last switching on of payment checks that has been noticed
	catchingUp bool                 // see CatchUp
}

// DecisionReader returns the payment decisions about received invoices; see payment.Decisions.
type DecisionReader func(ctx context.Context, q pgrows.Querier, invoices documents.Refs) (chain.Decisions, error)

// Pass handles one page of events for each partner, and reports whether more are waiting. An error for one partner does
// not stop the others.
func (m *Matcher) Pass(ctx context.Context) (more bool, err error) {
	if more, err = m.Follow(ctx); errors.Is(err, projection.ErrWaiting) {
		return false, nil
	}
	return more, err
}

// Follow is like Pass, but returns projection.ErrWaiting if an open transaction holds back all unread events.
func (m *Matcher) Follow(ctx context.Context) (more bool, err error) {
	m.wakeSwitchedOn()
	if err := m.wakePurchasing(ctx); err != nil {
		return false, err
	}
	guard, err := projection.NewGuard(ctx, m.Pool, Job)
	if err != nil {
		return false, err
	}
	more, err = m.follower.Pass(ctx, guard, wakingTypes, func(id string) bool { return m.Partner(id) != nil }, m.step)
	if failure := m.followRejections(ctx, guard); failure != nil {
		return more, failure
	}
	return more, err
}

// step handles the next page of events of each partner that is in scope.
func (m *Matcher) step(ctx context.Context, ids []string, attempt *projection.Attempt) (o projection.Outcome, err error) {
	all := len(ids)
	if ids = slices.DeleteFunc(slices.Clone(ids), m.isOff); len(ids) == 0 {
		return projection.Outcome{Advanced: true}, nil
	}
	ordering, err := m.inScope(ctx, ids)
	if err != nil {
		return o, err
	}
	var indexed map[string]bool
	var catchingUp bool
	if err := attempt.Exclusive(func() { indexed, catchingUp = maps.Clone(m.indexed), m.catchingUp }); err != nil {
		return o, err
	}
	if indexed == nil {
		indexed = map[string]bool{}
	}
	defer func() {
		if err != nil {
			return
		}
		err = attempt.Exclusive(func() {
			m.indexed = indexed
			woken := m.noteScope(ids, ordering) // a cursor now shows that the other partners are in scope
			m.follower.Add(woken...)
			o.More = o.More || len(woken) > 0
		})
	}()
	ready, err := m.indexBacklog(ctx, ordering, indexed, &o)
	if err != nil {
		return o, err
	}
	pages, err := cursors.ReadPages(ctx, m.Pool, ready, eventTypes, outbox.Place{})
	if err != nil {
		return o, err
	}
	attempt.Narrow(pages)
	maps.DeleteFunc(pages, func(id string, page *projection.Page) bool {
		return page.Next == page.From && attempt.Retry == nil && !catchingUp
	})
	o.Advanced = o.Advanced || len(pages) > 0 || len(ordering) < all
	if len(pages) == 0 {
		return o, nil
	}
	unread := slices.Sorted(maps.Keys(pages))
	var events []*outbox.Record
	for _, id := range unread {
		events = append(events, pages[id].Events...)
	}
	if err := m.handle(ctx, pages, events, attempt.Retry); err != nil {
		return o, err
	}
	for _, id := range unread {
		page, handled := pages[id]
		if !handled || page.More {
			o.Unfinished = append(o.Unfinished, id)
			o.More = o.More || handled
		}
	}
	return o, nil
}

// handle matches the events of the pages. It removes the pages that another gateway is handling.
func (m *Matcher) handle(ctx context.Context, pages map[string]*projection.Page, events []*outbox.Record,
	retry *projection.Document,
) error {
	received, err := receivedIn(events)
	if err != nil {
		return err
	}
	messages, err := m.sentIn(ctx, events)
	if err != nil {
		return err
	}
	storeSent := func(b *batch, docs []summary) error {
		return b.store(ctx, slices.DeleteFunc(docs, func(d summary) bool { return pages[d.partner] == nil }))
	}
	sent, err := m.summariseSent(ctx, messages, func(docs []summary) error {
		return m.inBatch(ctx, pages, func(b *batch) error { return storeSent(b, docs) })
	})
	if err != nil {
		return err
	}
	return m.inBatch(ctx, pages, func(b *batch) error {
		if err := storeSent(b, sent); err != nil {
			return err
		}
		messages = slices.DeleteFunc(messages, func(s *sentMessage) bool { return pages[s.Partner] == nil })
		if err := b.updateSent(ctx, messages); err != nil {
			return err
		}
		if err := b.touchInvoicesOfHeld(ctx, events); err != nil {
			return err
		}
		if err := b.resolve(ctx, retry); err != nil {
			return err
		}
		for id, page := range pages {
			b.next[id] = page.Next
		}
		return b.indexReceived(ctx, slices.DeleteFunc(received, func(r documents.Ref) bool { return pages[r.Partner] == nil }))
	})
}

// inBatch removes the pages that it cannot claim, calls index in the same transaction, and then compares the orders that
// it affected. index must not use the pool, which may have no other connection, and may be called again.
func (m *Matcher) inBatch(ctx context.Context, pages map[string]*projection.Page, index func(*batch) error) error {
	return m.transact(ctx, func(b *batch) error {
		claimed, err := cursors.Claim(ctx, b.tx, pages, outbox.Place{}, lockSpace, func(partner string) string { return partner })
		if err != nil {
			return err
		}
		var organisations []string
		for _, id := range claimed {
			b.partners[id] = m.Partner(id)
			organisations = append(organisations, b.dir.organisation(id))
		}
		if err := b.lock(ctx, organisations...); err != nil {
			return err
		}
		maps.DeleteFunc(pages, func(id string, _ *projection.Page) bool { return b.partners[id] == nil })
		if err := index(b); err != nil {
			return err
		}
		if err := b.compare(ctx); err != nil {
			return err
		}
		var writes pgx.Batch
		queueCursors(&writes, b.next)
		m.queueBacklog(&writes, b.backlog)
		if err := b.send(ctx, &writes); err != nil {
			return fmt.Errorf("move the matching cursors: %w", err)
		}
		return nil
	})
}

// lockKey identifies the advisory lock on the rows of the partner in $1.
const (
	lockSpace = "edigw matching"
	lockKey   = `hashtext('` + lockSpace + `'), hashtext($1)`

	// purgeLock is shared by all batches, and exclusive to the purge, which does not know whose orders it affects. It
	// precedes the locks of partners, and those precede the locks of organisations.
	purgeLock = `hashtext('` + lockSpace + ` purge'), 0`
)

// wakingTypes also has the events that accompany a held order. It may be a partner's first, and from then on the partner's
// invoices wait for matching.
var wakingTypes = append([]string{outbox.MessageReceived, outbox.MessageProcessed}, eventTypes...)

var eventTypes = []string{
	outbox.DocumentCreated, outbox.DocumentSuperseded, outbox.DriftOpened,
	outbox.OutboundQueued, outbox.OutboundHeld, outbox.OutboundSent, outbox.OutboundDelivered, outbox.OutboundAccepted,
	outbox.OutboundRejected, outbox.OutboundOverdue, outbox.OutboundUnknown, outbox.OutboundFailed, outbox.OutboundCancelled,
}

// receivedIn returns the received documents that the events are about, if they can belong to a chain.
func receivedIn(events []*outbox.Record) (refs documents.Refs, err error) {
	for _, e := range events {
		if e.Type != outbox.DocumentCreated && e.Type != outbox.DocumentSuperseded {
			continue
		}
		var data struct {
			Document uuid.UUID `json:"document_id"`
			Class    string    `json:"class"` // absent in the events of early releases
			TypeCode string    `json:"type_code"`
		}
		if err := json.Unmarshal(e.Body, &data); err != nil {
			return nil, fmt.Errorf("read event %s: %w", e.ID, err)
		}
		if data.Class == "" || chain.Includes(data.Class, data.TypeCode) {
			refs = append(refs, documents.Ref{Partner: e.Partner, ID: data.Document})
		}
	}
	return refs, nil
}

// batch is the transaction that handles one page of events.
type batch struct {
	*Matcher
	tx       pgx.Tx
	partners map[string]*partners.Partner
	next     map[string]outbox.Place // the cursors that it commits
	backlog  documents.Refs          // likewise; see readBacklog

	dir           directory
	organisations map[string]bool    // that it has locked
	scope         json.RawMessage    // an object whose keys are their partners, which SQL searches faster than an array
	reviewed      map[uuid.UUID]bool // invoices with a new or overturned rejection, or a newly held despatch advice

	orders      documents.Refs    // the partners and numbers of the orders that it has stored
	touched     map[citation]bool // what its stored documents cite, by storedNumber
	cache       cache
	renewal     *renewal
	comparisons *Comparisons
	rewrite     documents.Refs // received invoices whose warnings have changed

	aside       map[uuid.UUID]bool // nil until withoutSetAside needs it
	storesOrder bool
}

func (m *Matcher) newBatch(ctx context.Context, tx pgx.Tx) (*batch, error) {
	if _, err := tx.Exec(ctx, `select pg_advisory_xact_lock_shared(`+purgeLock+`)`); err != nil {
		return nil, fmt.Errorf("wait for the purge: %w", err)
	}
	return &batch{Matcher: m, tx: tx, dir: m.Partner, partners: map[string]*partners.Partner{}, next: map[string]outbox.Place{},
		organisations: map[string]bool{}, reviewed: map[uuid.UUID]bool{}, touched: map[citation]bool{}}, nil
}

// lock waits for the locks of the organisations. It is called once.
func (b *batch) lock(ctx context.Context, organisations ...string) (err error) {
	for _, id := range organisations {
		b.organisations[id] = true
	}
	scope := map[string]bool{}
	for _, id := range b.partnersOf(b.organisations) {
		scope[id] = true
	}
	if b.scope, err = json.Marshal(scope); err != nil {
		return err
	}
	if _, err := b.tx.Exec(ctx, `
		select pg_advisory_xact_lock(hashtext('`+lockSpace+` organisation'), hashtext(id)) from unnest($1::text[]) as id`,
		slices.Sorted(maps.Keys(b.organisations))); err != nil {
		return fmt.Errorf("lock the orders of organisations: %w", err)
	}
	return nil
}

// citation is a reference in one of a partner's documents.
type citation struct {
	partner string
	chain.Reference
}

// compare brings the orders that the stored documents affect up to date.
func (b *batch) compare(ctx context.Context) error {
	b.storesOrder = len(b.orders) > 0
	if err := b.indexEarlier(ctx); err != nil {
		return err
	}
	orders, err := b.affectedOrders(ctx)
	if err != nil {
		return err
	}
	if err := b.evaluate(ctx, orders); err != nil || b.comparisons.Postponed() {
		return err
	}
	return b.copyWarnings(ctx)
}
