// Package matching links orders with their responses, despatch advices and invoices, sent or received, and reports the
// invoices that differ from their orders. Package chain does the comparison.
//
// A [Matcher] follows the event feed of each partner that has an order; it reads nothing for other partners. One
// transaction handles a page of events, of any number of partners:
//
//  1. It stores a summary of each new or changed document (index.go, sent.go).
//  2. It compares every order that those documents affect, from all of the order's summaries (evaluate.go).
//  3. It writes the changed links, findings and events, and moves the cursor (report.go).
//
// An event only says which document to look at, and a comparison never builds on an earlier one. Reading an event again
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

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/projection/matching/chain"
	"github.com/edigw/edigw/outbox"
	"github.com/edigw/edigw/partners"
)

// Matcher keeps the links and findings up to date. Every gateway runs one; a lock lets only one work on a partner.
// Calls of Pass and Follow must not overlap.
type Matcher struct {
	Pool    *pgxpool.Pool
	Partner func(id string) *partners.Partner // nil if the partner is unknown
	Now     func() time.Time
	NewID   func() uuid.UUID
	Log     *slog.Logger

	Outbound *outbound.Store
	// ReadSent maps the documents of an outbound message; see submit.Service.Read.
	ReadSent func(ctx context.Context, m *outbound.Message, each func(index int, d *documents.Document) error) error

	follower projection.Follower
}

const cursors projection.Cursors = "match_cursor"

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
	return m.follower.Pass(ctx, m.Pool, wakingTypes, func(id string) bool { return m.Partner(id) != nil }, m.step)
}

// withOrders returns those of the partners that have sent or been sent an order.
func (m *Matcher) withOrders(ctx context.Context, ids []string) ([]string, error) {
	received, err := documents.HaveOrders(ctx, m.Pool, ids)
	if err != nil || len(received) == len(ids) {
		return received, err
	}
	sent, err := m.Outbound.HaveOrders(ctx, ids)
	return slices.Compact(slices.Sorted(slices.Values(append(received, sent...)))), err
}

// step handles the next page of events of each partner that has orders.
func (m *Matcher) step(ctx context.Context, ids []string) (o projection.Outcome, err error) {
	ordering, err := m.withOrders(ctx, ids)
	if err != nil {
		return o, err
	}
	pages, err := cursors.ReadPages(ctx, m.Pool, ordering, eventTypes, outbox.Place{})
	if err != nil {
		return o, err
	}
	maps.DeleteFunc(pages, func(_ string, page *projection.Page) bool { return page.Next == page.From })
	o.Advanced = len(pages) > 0 || len(ordering) < len(ids)
	if len(pages) == 0 {
		return o, nil
	}
	unread := slices.Sorted(maps.Keys(pages))
	var events []*outbox.Record
	for _, id := range unread {
		events = append(events, pages[id].Events...)
	}
	if err := m.handle(ctx, pages, events); err != nil {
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
func (m *Matcher) handle(ctx context.Context, pages map[string]*projection.Page, events []*outbox.Record) error {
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
		for id, page := range pages {
			b.next[id] = page.Next
		}
		return b.indexReceived(ctx, slices.DeleteFunc(received, func(r documents.Ref) bool { return pages[r.Partner] == nil }))
	})
}

// inBatch removes the pages that it cannot claim, calls index in the same transaction, and then compares the orders that
// it affected. index must not use the pool, which may have no other connection.
func (m *Matcher) inBatch(ctx context.Context, pages map[string]*projection.Page, index func(*batch) error) error {
	return pgx.BeginFunc(ctx, m.Pool, func(tx pgx.Tx) error {
		claimed, err := cursors.Claim(ctx, tx, pages, outbox.Place{}, lockSpace, func(partner string) string { return partner })
		if err != nil {
			return err
		}
		b := &batch{Matcher: m, tx: tx, partners: map[string]*partners.Partner{}, next: map[string]outbox.Place{},
			touched: map[citation]bool{}}
		for _, id := range claimed {
			b.partners[id] = m.Partner(id)
		}
		maps.DeleteFunc(pages, func(id string, _ *projection.Page) bool { return b.partners[id] == nil })
		if err := index(b); err != nil {
			return err
		}
		if err := b.compare(ctx); err != nil {
			return err
		}
		var writes pgx.Batch
		cursors.QueueMove(&writes, b.next)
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

	orders  documents.Refs    // the partners and numbers of the orders that it has stored
	touched map[citation]bool // what its stored documents cite, by storedNumber
	cache   cache
	rewrite documents.Refs // received invoices whose warnings have changed
}

// citation is a reference in one of a partner's documents.
type citation struct {
	partner string
	chain.Reference
}

// compare brings the orders that the stored documents affect up to date.
func (b *batch) compare(ctx context.Context) error {
	if err := b.indexEarlier(ctx); err != nil {
		return err
	}
	orders, err := b.affectedOrders(ctx)
	if err != nil {
		return err
	}
	if err := b.evaluate(ctx, orders); err != nil {
		return err
	}
	return b.copyWarnings(ctx)
}
