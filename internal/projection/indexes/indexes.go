// Package indexes has the projections that index documents and deliveries for searches and lookups.
package indexes

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/partners"
)

// The names of the projections.
const (
	NumbersJob   = "number_index"
	SellersJob   = "seller_index"
	SearchJob    = "search_index"
	ShipmentsJob = "shipment_index"
)

const (
	numbersPage     = 100
	heldNumbersPage = 1000
	documentsPage   = 2000
	shipmentsPage   = 100

	// numbersTimeout is short because payment statuses wait for HeldNumbers.
	numbersTimeout = 20 * time.Second
)

// Indexer has the passes. Concurrent calls are safe.
type Indexer struct {
	Gateway  *gateway.Gateway           // provides the pool and the clock, and reads stored payloads
	Partners func() []*partners.Partner // only for Sellers
}

func (x Indexer) store() documents.Store { return documents.Store{Pool: x.Gateway.Pool} }

// Numbers makes rejected and held interchanges searchable by their document numbers. It works off any backlog, such as
// the rows of an earlier release; a message search indexes the latest rows itself.
func (x Indexer) Numbers(ctx context.Context) (more bool, err error) {
	return x.numbers(ctx, false, numbersPage)
}

// HeldNumbers is like Numbers for the latest interchanges that were held as drift. It retries nothing.
func (x Indexer) HeldNumbers(ctx context.Context) error {
	_, err := x.numbers(ctx, true, heldNumbersPage)
	return err
}

func (x Indexer) numbers(ctx context.Context, onlyHeld bool, limit int) (more bool, err error) {
	guard, err := projection.NewGuard(ctx, x.Gateway.Pool, NumbersJob)
	if err != nil {
		return false, err
	}
	guard.Timeout = numbersTimeout
	reader := journal.Reader{Pool: x.Gateway.Pool}
	next, err := reader.WithoutNumbersExcept(ctx, guard.Skipped(), onlyHeld, limit)
	if err != nil {
		return false, err
	}
	var docs []projection.Document
	for _, d := range next {
		docs = append(docs, projection.Document{Subject: projection.Delivery, Partner: d.Partner, ID: d.ID})
	}
	if !onlyHeld {
		docs = append(docs, guard.Due()...)
	}
	err = guard.Each(ctx, docs, func(ctx context.Context, docs []projection.Document) error {
		rows, err := reader.WithoutNumbersOf(ctx, projection.IDs(docs))
		for _, d := range rows {
			if err := x.Gateway.IndexNumbersOf(ctx, d); err != nil {
				return err
			}
			projection.Extend(ctx, 0)
		}
		return err
	})
	return len(next) == limit && !projection.IsEnvironmental(err), err
}

// Sellers makes documents searchable by the name of their seller, where that is not the partner's name.
func (x Indexer) Sellers(ctx context.Context) (more bool, err error) {
	names := map[string]string{}
	for _, p := range x.Partners() {
		names[p.ID] = p.Name
	}
	return x.follow(ctx, SellersJob, x.store().AdvanceSellers, func(ctx context.Context, refs documents.Refs) error {
		return x.store().AddSellers(ctx, names, refs)
	})
}

// Search indexes documents by the parts of their number and by amount. A search reads the latest ones directly.
func (x Indexer) Search(ctx context.Context) (more bool, err error) {
	return x.follow(ctx, SearchJob, x.store().AdvanceSearch, x.store().AddToSearch)
}

// follow runs one pass of an index that follows the documents with a cursor.
func (x Indexer) follow(ctx context.Context, job string,
	advance func(context.Context, time.Time, int, func(documents.Refs) error) (bool, error),
	add func(context.Context, documents.Refs) error,
) (more bool, err error) {
	guard, err := projection.NewGuard(ctx, x.Gateway.Pool, job)
	if err != nil {
		return false, err
	}
	work := func(ctx context.Context, docs []projection.Document) error {
		refs := make(documents.Refs, len(docs))
		for i, d := range docs {
			refs[i] = documents.Ref{Partner: d.Partner, ID: d.ID}
		}
		return add(ctx, refs)
	}
	return guard.Scan(ctx, work, func(handle projection.Work) (bool, error) {
		return advance(ctx, x.Gateway.Now(), documentsPage, func(refs documents.Refs) error { return handle(ctx, received(refs)) })
	})
}

func received(refs documents.Refs) []projection.Document {
	docs := make([]projection.Document, len(refs))
	for i, r := range refs {
		docs[i] = projection.Document{Subject: projection.Received, Partner: r.Partner, ID: r.ID}
	}
	return docs
}

// Shipments brings the shipment keys of earlier releases' despatch advices up to date. It first indexes the stored
// lines of all advices, because new advices wait for that, and then reads their originals again.
func (x Indexer) Shipments(ctx context.Context) (more bool, err error) {
	guard, err := projection.NewGuard(ctx, x.Gateway.Pool, ShipmentsJob)
	if err != nil {
		return false, err
	}
	next, err := x.store().UnconvertedShipments(ctx, guard.Skipped(), shipmentsPage)
	if err != nil {
		return false, err
	}
	var advanced atomic.Bool
	err = guard.Each(ctx, append(received(next), guard.Due()...), func(ctx context.Context, docs []projection.Document) error {
		ids := projection.IDs(docs)
		indexed, err := x.store().IndexShipmentsOf(ctx, ids)
		loads := 0
		if err == nil && !indexed {
			loads, err = x.Gateway.IndexLoadsOf(ctx, ids, len(ids))
		}
		if err == nil && (indexed || loads > 0) {
			advanced.Store(true)
		}
		return err
	})
	if lockedByOthers := err == nil && len(next) > 0 && !advanced.Load(); lockedByOthers {
		return false, projection.ErrWaiting
	}
	return advanced.Load(), err
}
