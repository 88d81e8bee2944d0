package matching

import (
	"context"
	"errors"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/store/documents"
)

// This file renews the summaries of the orders that an earlier release sent, which lack their discounts and charges.
// Reading a message needs the pool, so a batch that meets such an order is rolled back and repeated.

// renewal is the state that outlasts the attempts of one batch.
type renewal struct {
	orders map[uuid.UUID]*chain.Document // nil until it is read, or if it cannot be
	read   map[uuid.UUID]bool            // the orders whose messages have been read
	wanted map[uuid.UUID]bool            // messages
}

var errOutdated = errors.New("the summaries of sent orders are outdated")

// transact runs work with Transact, and again if it meets outdated orders.
func (m *Matcher) transact(ctx context.Context, work func(*batch) error) error {
	r := &renewal{orders: map[uuid.UUID]*chain.Document{}, read: map[uuid.UUID]bool{}, wanted: map[uuid.UUID]bool{}}
	for {
		err := Transact(ctx, m.Pool, func(tx pgx.Tx, comparisons *Comparisons) error {
			b, err := m.newBatch(ctx, tx)
			if err != nil {
				return err
			}
			b.renewal = r
			b.comparisons = comparisons
			if err := work(b); err != nil || len(r.wanted) == 0 {
				return err
			}
			return errOutdated
		})
		if !errors.Is(err, errOutdated) {
			return err
		}
		if err := m.readOutdated(ctx, r); err != nil {
			return err
		}
	}
}

func (m *Matcher) readOutdated(ctx context.Context, r *renewal) error {
	var messages []*sentMessage
	for id := range r.wanted {
		switch message, err := m.Outbound.Get(ctx, id); {
		case err == nil:
			messages = append(messages, &sentMessage{Message: message, isNew: true})
		case !errors.Is(err, outbound.ErrNotFound):
			return err
		}
	}
	clear(r.wanted)
	for id := range r.orders {
		r.read[id] = true
	}
	keep := func(docs []summary) error {
		for _, d := range docs {
			if r.read[d.ID] {
				r.orders[d.ID] = d.Document
			}
		}
		return nil
	}
	docs, err := m.summariseSent(ctx, messages, keep)
	if err != nil {
		return err
	}
	return keep(docs)
}

// renewSent replaces the outdated sent orders among the cached summaries, or notes that their messages have to be read.
func (b *batch) renewSent(ctx context.Context, refs documents.Refs) error {
	r := b.renewal
	if r == nil { // the batch records orders from the ERP, which replace the sent ones
		return nil
	}
	var docs []summary
	for _, ref := range refs {
		old := b.cache.docs[ref.ID]
		switch d := r.orders[ref.ID]; {
		case old == nil || !old.Sent() || old.Class != msgtype.Order || old.Version >= chain.Version:
		case !r.read[ref.ID]:
			r.orders[ref.ID] = nil
			r.wanted[old.Message] = true
		case d == nil || d.Number != old.Number: // the old summary is all that there is
			old.Version = chain.Version
			docs = append(docs, summary{ref.Partner, old})
		default:
			d.State = old.State
			b.cache.docs[d.ID] = d
			docs = append(docs, summary{ref.Partner, d})
		}
	}
	return b.store(ctx, docs)
}
