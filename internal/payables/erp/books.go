package erp

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/payables/books"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/store/outbox"
)

var booksMaxAgeField = adapter.Field{Name: "books_max_age", Label: "Maximum age of loaded books", Type: adapter.Duration,
	Help: "If you load the ERP's books regularly: new invoices stay pending while the last load is older than this, such as 26h."}

// WithLoadedBooks adds the setting books_max_age to a kind, unless its adapter reads the books itself.
func WithLoadedBooks(k adapter.Kind) adapter.Kind {
	if !k.ReadsBooks {
		k.Fields = append(slices.Clone(k.Fields), booksMaxAgeField)
	}
	return k
}

// updateBooks changes a destination's books, and passes the changes on to matching, the payment decision and the
// hand-overs, which is also the order of their locks.
func (s *Store) updateBooks(ctx context.Context, tx pgx.Tx, d *Destination, do func(*books.Update) error) error {
	return s.updateBooksWith(ctx, tx, nil, d, do)
}

// updateBooksWith is like updateBooks. comparisons is not nil if tx belongs to matching.Transact.
func (s *Store) updateBooksWith(
	ctx context.Context, tx pgx.Tx, comparisons *matching.Comparisons, d *Destination, do func(*books.Update) error,
) error {
	u, err := books.Begin(ctx, tx, d.Name, d.Organisation, s.Now())
	if err != nil {
		return err
	}
	if _, err := readDestination(ctx, tx, d.Name); err != nil { // it may have been removed before the lock was granted
		return err
	}
	wasInUse := u.InUse()
	if err := do(u); err != nil {
		return err
	}
	if u.InUse() && !wasInUse {
		if err := s.watchEarlier(ctx, tx, d); err != nil {
			return err
		}
	}
	if err := attributeChanged(ctx, tx, d, u); err != nil {
		return err
	}
	if err := u.Purchases(ctx, func(list []chain.Purchase) error {
		if comparisons == nil && u.InUse() {
			return s.matchOrPostpone(ctx, tx, d, list)
		}
		return s.Matcher().RecordPurchases(ctx, tx, comparisons, d.Organisation, list)
	}); err != nil || comparisons.Postponed() {
		return err
	}
	var partners []string
	for _, p := range s.Partners() {
		if p.Organisation == d.Organisation {
			partners = append(partners, p.ID)
		}
	}
	concerned, err := payment.BooksChanged(ctx, tx, u, partners, s.Now())
	if err != nil {
		return err
	}
	if err := s.queueReconcile(ctx, tx, concerned); err != nil {
		return err
	}
	return u.Save(ctx)
}

// matchOrPostpone records purchases in a transaction that cannot be repeated. If that needs long comparisons, it undoes its
// changes and leaves the orders to FollowBooks.
func (s *Store) matchOrPostpone(ctx context.Context, tx pgx.Tx, d *Destination, list []chain.Purchase) error {
	return pgx.BeginFunc(ctx, tx, func(savepoint pgx.Tx) error {
		var comparisons matching.Comparisons
		if err := s.Matcher().RecordPurchases(ctx, savepoint, &comparisons, d.Organisation, list); err != nil || !comparisons.Postponed() {
			return err
		}
		return books.ErrPostpone
	})
}

// FollowBooks is a projection that matches a page of each destination's backlog of orders, and then reads its books.
func (s *Store) FollowBooks(ctx context.Context) (more bool, err error) {
	return s.eachBooks(ctx, func(ctx context.Context, d *Destination) (more bool, err error) {
		if d.Books.Backlog > 0 {
			err = matching.Transact(ctx, s.Pool, func(tx pgx.Tx, comparisons *matching.Comparisons) error {
				return s.updateBooksWith(ctx, tx, comparisons, d, func(u *books.Update) error { return u.TakeBacklog(ctx, 1) })
			})
			more = err == nil
		}
		unread, failure := s.readBooksIfDue(ctx, d)
		return more || unread, errors.Join(err, failure)
	})
}

// entities returns the value of books.State.Entities.
func (d *Destination) entities() (list []string) {
	if !d.hasLegalEntity() {
		return nil
	}
	for _, item := range d.Partners {
		id, isEntity := strings.CutPrefix(item, EntityPrefix)
		if !isEntity {
			id = ""
		}
		list = append(list, id)
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// booksSource returns the value of books.State.Source for a destination's settings.
func (s *Store) booksSource(d *Destination) string {
	if k := s.Kind(d.Kind); k != nil && k.ReadsBooks {
		return k.Place(d.Settings)
	}
	return ""
}

// configureBooks adapts the books to a stored destination. If threeWay is nil, that setting is kept.
func (s *Store) configureBooks(ctx context.Context, tx pgx.Tx, d *Destination, threeWay *bool) error {
	return s.updateBooks(ctx, tx, d, func(u *books.Update) error {
		next := books.State{Source: s.booksSource(d), ThreeWay: u.ThreeWay, Kinds: u.Kinds, Backlog: u.Backlog}
		next.WholeBookings = u.WholeBookings
		next.ReceiptsFrom = u.ReceiptsFrom
		if threeWay != nil {
			next.ThreeWay = *threeWay
		}
		moved := next.Source != u.Source
		if moved || next.ThreeWay != u.ThreeWay {
			u.State = next // so everything is read again
		}
		u.Entities = d.entities()
		u.Expiry = d.Settings.Duration(booksMaxAgeField.Name)
		if moved {
			if err := u.TakeBacklog(ctx, u.Backlog); err != nil {
				return err
			}
			return u.Clear(ctx, ledger.Kinds...)
		}
		return nil
	})
}

func (s *Store) removeBooks(ctx context.Context, tx pgx.Tx, name string) error {
	d, err := readDestination(ctx, tx, name)
	if err != nil {
		return err
	}
	if err := s.updateBooks(ctx, tx, d, func(u *books.Update) error {
		if err := u.TakeBacklog(ctx, u.Backlog); err != nil {
			return err
		}
		u.State = books.State{Kinds: u.Kinds}
		return u.Clear(ctx, ledger.Kinds...)
	}); err != nil {
		return err
	}
	return books.Drop(ctx, tx, name)
}

// BooksLoad is the records of one kind from the API or a file.
type BooksLoad struct {
	Kind    ledger.Kind
	Records iter.Seq2[ledger.Record, error]
	Replace bool // remove the other records of the kind
}

// LoadBooks returns the change that stores all records of the loads or none, and adds up their effect. It fails with the
// error of a load's records, a *books.Invalid or a *Refusal.
func (s *Store) LoadBooks(d *Destination, effect *books.Effect, loads ...BooksLoad) outbox.Change {
	return func(ctx context.Context, tx pgx.Tx) error {
		if s.booksSource(d) != "" {
			return refuse("", "destination %s reads its books from the ERP, so none can be loaded", d.Name)
		}
		return s.updateBooks(ctx, tx, d, func(u *books.Update) error {
			if err := u.Stage(ctx, s.Pool); err != nil {
				return err
			}
			for _, x := range loads {
				load := books.NewLoad(x.Kind)
				err := load.Put(ctx, u, s.withProgress(ctx, d, x.Records))
				if _, invalid := errors.AsType[*books.Invalid](err); invalid {
					return fmt.Errorf("%s, %w", x.Kind, err)
				} else if err != nil {
					return err
				}
				if x.Replace {
					if load.Rows == 0 && x.Kind != ledger.Blocks { // a failed export must not switch the checks off
						return refuse("", "the load has no %s, so it cannot replace the stored ones", x.Kind)
					}
					if err := load.RemoveOthers(ctx, u); err != nil {
						return err
					}
				}
				effect.Rows += load.Rows
				effect.Added += load.Added
				effect.Changed += load.Changed
				effect.Removed += load.Removed
			}
			return nil
		})
	}
}

// progressRows is the number of rows between two reports of a load's progress.
const progressRows = 10_000

func (s *Store) withProgress(ctx context.Context, d *Destination, records iter.Seq2[ledger.Record, error]) iter.Seq2[ledger.Record, error] {
	return func(yield func(ledger.Record, error) bool) {
		rows := 0
		for record, err := range records {
			if rows++; rows%progressRows == 0 {
				limited, cancel := context.WithTimeout(ctx, time.Second)
				_ = books.ReportProgress(limited, s.Pool, d.Name, d.Organisation, rows, s.Now()) // the load does not depend on it
				cancel()
			}
			if !yield(record, err) {
				return
			}
		}
	}
}
