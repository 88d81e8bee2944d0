package erp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/payables/books"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/platform/lease"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/documents"
)

const (
	booksInterval = time.Minute     // between reads while no invoice waits for one
	booksRetry    = 5 * time.Second // the destination's health state may add to it
	booksLease    = 20 * time.Second
	// booksOverlap is how far a read goes back before the previous one. An ERP dates a change by its own clock, and at the
	// start of its transaction.
	booksOverlap = 5 * time.Minute
	// fullReadInterval limits how long a deletion, or a change that an incremental read has missed, stays unnoticed.
	fullReadInterval = 24 * time.Hour
	ordersPerReread  = 100
)

// ReadBooks is a projection that copies the changed records of each destination whose adapter can read them.
func (s *Store) ReadBooks(ctx context.Context) (more bool, err error) {
	return s.eachBooks(ctx, s.readBooksIfDue)
}

// eachBooks runs a pass of BooksJob for each destination.
func (s *Store) eachBooks(ctx context.Context, pass func(context.Context, *Destination) (bool, error)) (more bool, err error) {
	return s.runIndependently(ctx, BooksJob, func([]string) (passes, error) {
		list, err := s.Destinations(ctx)
		due := passes{}
		for _, d := range list {
			due[d.Name] = func(ctx context.Context) (bool, error) { return pass(ctx, d) }
		}
		return due, err
	})
}

func (s *Store) readBooksIfDue(ctx context.Context, d *Destination) (more bool, err error) {
	switch {
	case s.Kind(d.Kind) == nil:
	case d.Books.Source != s.booksSource(d): // an earlier release has stored the destination
		err = pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error { return s.configureBooks(ctx, tx, d, nil) })
		more = err == nil
	case s.readDue(&d.Books) && !d.Books.IdleAt.After(s.Now()):
		err = s.readBooks(ctx, d)
	}
	if errors.Is(err, lease.ErrLost) || errors.Is(err, ErrNotFound) {
		return false, nil
	}
	return more, err
}

func (s *Store) readDue(b *books.Books) bool {
	return b.Source != "" && (b.WantedAt.After(b.ReadAt) || s.Now().Sub(b.ReadAt) >= booksInterval)
}

// booksRead is one read of a destination's books. Each page is a transaction of its own, because a long one would delay
// the event feed.
type booksRead struct {
	*Store
	destination *Destination
	reader      adapter.BooksReader
	since       time.Time // zero for a full read
	failure     error     // of the adapter
	// ordersFailure is why the orders or receipts were left out. Without the three-way match, only the hand-overs that cite
	// an order have to wait for them.
	ordersFailure error

	sweeping  map[ledger.Kind]*books.Load // of a full read, which must not remove the records that catchUp adds
	catchUpAt time.Time
	caughtUp  bool // catchUp has stored a later ReadAt
}

// readBooks does nothing if the destination is paused, or another process is reading.
func (s *Store) readBooks(ctx context.Context, d *Destination) error {
	permit, err := s.admit(ctx, d, jobRegister)
	if permit == nil {
		return err
	}
	defer permit.Release(ctx)
	began := s.Now().UTC()
	r := &booksRead{Store: s, destination: d}
	if began.Sub(d.Books.FullAt) < fullReadInterval && d.Books.Format >= books.CurrentFormat {
		r.since = s.changedSince(d)
	}
	if err := r.reserve(ctx, booksLease); err != nil {
		return err
	}
	failure := r.read(ctx)
	if errors.Is(failure, lease.ErrLost) || ctx.Err() != nil {
		return failure
	}
	if failure == nil || r.failure != nil {
		// The books count as one subject, so that a missing right to read them does not stop withdrawals.
		if err := s.reportHealth(ctx, permit, "books", r.failure); err != nil {
			return err
		}
	}
	pause := min(s.Now().Sub(began), booksRetry) // leaves the ERP time for deliveries
	if err := r.update(ctx, func(u *books.Update) error {
		if failure != nil {
			u.Failure, u.FailedAt = causeOf(failure), cmp.Or(u.FailedAt, began)
			pause = min(max(booksRetry, began.Sub(u.FailedAt)/4), booksInterval)
			return nil
		}
		if u.OrdersUnread = r.ordersFailure != nil; u.OrdersUnread {
			u.Failure, u.FailedAt = causeOf(r.ordersFailure), cmp.Or(u.FailedAt, began)
		} else {
			u.Failure, u.FailedAt = "", time.Time{}
		}
		if !r.caughtUp {
			u.ReadAt = began
		}
		if r.since.IsZero() {
			u.FullAt, u.Format = began, books.CurrentFormat
		}
		return nil
	}); err != nil {
		return err
	}
	return errors.Join(failure, r.reserve(ctx, pause))
}

// changedSince returns the start of an incremental read, by the local clock.
func (s *Store) changedSince(d *Destination) time.Time {
	return time.Now().Add(d.Books.ReadAt.Sub(s.Now()) - booksOverlap)
}

func (r *booksRead) reserve(ctx context.Context, term time.Duration) error {
	reserved, err := r.destination.Books.Reserve(ctx, r.Pool, r.Now().Add(term))
	if err == nil && !reserved {
		return lease.ErrLost
	}
	return err
}

// update stores a result, unless the settings have changed or another process has taken over.
func (r *booksRead) update(ctx context.Context, do func(*books.Update) error) error {
	if err := r.reserve(ctx, booksLease); err != nil {
		return err
	}
	projection.Extend(ctx, 0)
	d := r.destination
	blocksChanged := false
	err := projection.Transact(ctx, r.Pool, func(tx pgx.Tx) error {
		return r.updateBooks(ctx, tx, d, func(u *books.Update) error {
			if u.Source != d.Books.Source || u.ThreeWay != d.Books.ThreeWay {
				return lease.ErrLost
			}
			err := do(u)
			blocksChanged = u.Changed(ledger.Blocks)
			return err
		})
	})
	if err != nil || !blocksChanged {
		return err
	}
	return r.requestRegister(ctx, d)
}

// catchUp reads the changes, if that is due, between two pages of a full read. New invoices then need not
// wait for its end. It takes at most half of the time.
func (r *booksRead) catchUp(ctx context.Context, kind ledger.Kind, load *books.Load) error {
	start := r.Now()
	if start.Before(r.catchUpAt) {
		return nil
	}
	d, err := r.Destination(ctx, r.destination.Name)
	if err != nil {
		return err
	}
	if b := &d.Books; b.FullAt.IsZero() || b.Source != r.booksSource(d) || !r.readDue(b) {
		return nil
	}
	began := r.Now().UTC()
	changes := &booksRead{Store: r.Store, destination: r.destination, since: r.changedSince(d),
		sweeping: map[ledger.Kind]*books.Load{kind: load}}
	r.destination.Books.Kinds = d.Books.Kinds
	r.destination.Books.RefreshedAt = d.Books.RefreshedAt
	if err := changes.read(ctx); err != nil {
		r.failure = changes.failure
		return err
	}
	if err := r.update(ctx, func(u *books.Update) error {
		u.ReadAt = began
		u.OrdersUnread = u.OrdersUnread || changes.ordersFailure != nil
		return nil
	}); err != nil {
		return err
	}
	r.ordersFailure = cmp.Or(r.ordersFailure, changes.ordersFailure)
	r.caughtUp = true
	r.catchUpAt = r.Now().Add(r.Now().Sub(start))
	return nil
}

// keepLease extends the lease until stop is called.
func (r *booksRead) keepLease(ctx context.Context) (stop func()) {
	done := make(chan struct{})
	var renewing sync.WaitGroup
	renewing.Go(func() {
		for {
			select {
			case <-done:
				return
			case <-time.After(booksLease / 3):
				_ = r.reserve(ctx, booksLease) // the next update notices a lost lease
			}
		}
	})
	return func() {
		close(done)
		renewing.Wait()
	}
}

// request calls the adapter, and extends the lease while it waits.
func (r *booksRead) request(ctx context.Context, call func(context.Context) error) error {
	limited, cancel := context.WithTimeout(ctx, adapter.Timeout)
	defer cancel()
	stop := r.keepLease(ctx)
	defer stop()
	err := call(limited)
	if !errors.Is(err, adapter.ErrNotKept) {
		r.failure = err
	}
	return err
}

func (r *booksRead) read(ctx context.Context) error {
	a, err := r.open(r.destination)
	if err != nil {
		r.failure = err
		return err
	}
	r.reader = a.(adapter.BooksReader)
	withOrders := r.destination.Books.ThreeWay || adapter.WritesAssignments(a)
	// Orders come last, so that a new one is not matched without its receipts.
	for _, kind := range []ledger.Kind{ledger.Blocks, ledger.Invoices, ledger.Receipts, ledger.Orders} {
		err := adapter.ErrNotKept
		if withOrders || !concernsOrders(kind) {
			err = r.readKind(ctx, kind)
		}
		if r.doesWithout(kind, err) {
			continue
		}
		if _, stored := r.destination.Books.Kinds[kind]; stored && errors.Is(err, adapter.ErrNotKept) {
			err = r.update(ctx, func(u *books.Update) error { return u.Clear(ctx, kind) })
		}
		if err != nil && !errors.Is(err, adapter.ErrNotKept) {
			return fmt.Errorf("%s: %w", kind, err)
		}
	}
	if err := r.rereadBlocked(ctx); err != nil && !r.doesWithout(ledger.Orders, err) {
		return fmt.Errorf("%s: %w", ledger.Orders, err)
	}
	return r.removeDeleted(ctx)
}

func concernsOrders(kind ledger.Kind) bool { return kind == ledger.Orders || kind == ledger.Receipts }

// doesWithout reports whether the read goes on after err, and then records it as ordersFailure.
func (r *booksRead) doesWithout(kind ledger.Kind, err error) bool {
	fromAdapter := r.failure != nil && errors.Is(err, r.failure)
	if !fromAdapter || !concernsOrders(kind) || r.destination.Books.ThreeWay {
		return false
	}
	r.ordersFailure = fmt.Errorf("%s: %w", kind, err)
	r.failure = nil
	return true
}

// rereadBlocked reads the orders of blocked invoices again, if an operator has asked for this read.
func (r *booksRead) rereadBlocked(ctx context.Context) error {
	b := &r.destination.Books
	if r.since.IsZero() || !b.RefreshedAt.After(b.ReadAt) {
		return nil
	}
	var owners []string
	for _, p := range r.Partners() {
		if p.Organisation == b.Organisation {
			owners = append(owners, p.ID)
		}
	}
	var blocked documents.Refs
	var ref documents.Ref
	if err := pgrows.Each(ctx, r.Pool, []any{&ref.Partner, &ref.ID}, func() { blocked = append(blocked, ref) }, `
		select partner_id, document_id from payment
		where (attention or status = 'pending') and partner_id || '' = any ($1)`, owners); err != nil {
		return fmt.Errorf("find the blocked invoices: %w", err)
	}
	numbers, err := matching.OrderNumbers(ctx, r.Pool, blocked)
	if err != nil {
		return err
	}
	for part := range slices.Chunk(numbers, ordersPerReread) {
		orders, err := b.Orders(ctx, r.Pool, part)
		if err != nil {
			return err
		}
		q := adapter.BooksQuery{Kind: ledger.Orders, Since: r.since}
		for _, o := range orders {
			q.IDs = append(q.IDs, o.ID)
		}
		if q.IDs == nil {
			continue
		}
		if err := r.readQuery(ctx, q); err != nil {
			return err
		}
	}
	return nil
}

func (r *booksRead) readKind(ctx context.Context, kind ledger.Kind) error {
	q := adapter.BooksQuery{Kind: kind}
	missed := concernsOrders(kind) && r.destination.Books.OrdersUnread
	if _, known := r.destination.Books.Kinds[kind]; known && kind != ledger.Blocks && !missed {
		q.Since = r.since
	}
	return r.readQuery(ctx, q)
}

func (r *booksRead) readQuery(ctx context.Context, q adapter.BooksQuery) error {
	kind := q.Kind
	count, known := r.destination.Books.Kinds[kind]
	load := cmp.Or(r.sweeping[kind], books.NewLoad(kind))
	for {
		var page adapter.BooksPage
		if err := r.request(ctx, func(ctx context.Context) (err error) {
			page, err = r.reader.ReadBooks(ctx, q)
			return err
		}); err != nil {
			return err
		}
		sweep := page.Next == "" && q.Since.IsZero() && count.Records > 0
		if !known || sweep || len(page.Records)+len(page.Removed) > 0 {
			if err := r.update(ctx, func(u *books.Update) error {
				if !known {
					u.FullAt = time.Time{} // if this read is interrupted, the next must not be incremental
				}
				if err := load.Put(ctx, u, books.Each(page.Records)); err != nil {
					return err
				}
				if sweep {
					return load.RemoveOthers(ctx, u)
				}
				return load.Remove(ctx, u, page.Removed)
			}); err != nil {
				return err
			}
		}
		if q.After = page.Next; q.After == "" {
			return nil
		}
		if r.since.IsZero() && kind != ledger.Blocks {
			if err := r.catchUp(ctx, kind, load); err != nil {
				return err
			}
		}
	}
}

// removeDeleted asks for the stored drafts, because a deleted record is not among the changed ones.
func (r *booksRead) removeDeleted(ctx context.Context) error {
	drafts, err := books.Drafts(ctx, r.Pool, r.destination.Name)
	if err != nil {
		return err
	}
	var deleted []string
	for ids := range slices.Chunk(drafts, 500) {
		if err := r.request(ctx, func(ctx context.Context) error {
			gone, err := r.reader.Deleted(ctx, ids)
			deleted = append(deleted, gone...)
			return err
		}); err != nil {
			return err
		}
	}
	if len(deleted) == 0 {
		return nil
	}
	return r.update(ctx, func(u *books.Update) error { return books.NewLoad(ledger.Invoices).Remove(ctx, u, deleted) })
}
