package erp

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/documents"
)

// change is a locked hand-over with its evidence. A change of the payment status waits for the lock, so the invoice cannot
// be blocked between the reading of demand and the commit.
type change struct {
	*Handover
	store       *Store
	batch       *batch
	tx          pgx.Tx
	now         time.Time
	invoice     *documents.Stored // only the fields of documents.Refs.States
	payment     *payment.Payment
	destination *Destination // nil if it has been removed
	demand      demand

	before         Handover
	progressBefore []byte // as JSON
	content        []byte // to store
	reported       bool   // the caller records the ERP's status on the document

	events       []string // their types; set by applyEffects
	statusReport *documents.Report
}

// updateAll runs do on each of the hand-overs in one transaction, and stores those that have changed. It skips the
// hand-overs that have been purged.
func (s *Store) updateAll(ctx context.Context, ids []uuid.UUID, do func(*change) error) error {
	return s.updateBatch(ctx, ids, func(b *batch) error {
		for _, c := range b.changes {
			if err := do(c); err != nil {
				return err
			}
		}
		return nil
	})
}

// updateBatch is like updateAll, but passes all hand-overs at once.
func (s *Store) updateBatch(ctx context.Context, ids []uuid.UUID, do func(*batch) error) error {
	if len(ids) == 0 {
		return nil
	}
	// PostgreSQL would otherwise plan each statement again for every small batch, which takes longer than running it.
	options := pgx.TxOptions{BeginQuery: `begin; set local plan_cache_mode = force_generic_plan`}
	return projection.TransactWith(ctx, s.Pool, options, func(tx pgx.Tx) error {
		b, err := s.lock(ctx, tx, ids)
		if err != nil {
			return err
		}
		if err := do(b); err != nil {
			return err
		}
		return b.save(ctx)
	})
}

// update runs do on a hand-over in one transaction, and stores the result. The error wraps ErrNotFound if the hand-over has
// been purged.
func (s *Store) update(ctx context.Context, document uuid.UUID, do func(*change) error) error {
	return pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error { return s.updateTx(ctx, tx, document, do) })
}

// updateTx runs do on one hand-over in tx, and stores the result. The error wraps ErrNotFound if it has been purged.
func (s *Store) updateTx(ctx context.Context, tx pgx.Tx, document uuid.UUID, do func(*change) error) error {
	b, err := s.lock(ctx, tx, []uuid.UUID{document})
	if err != nil {
		return err
	}
	if len(b.changes) == 0 {
		return fmt.Errorf("ERP hand-over of document %s: %w", document, ErrNotFound)
	}
	if err := do(b.changes[0]); err != nil {
		return err
	}
	return b.save(ctx)
}

func (h *Handover) documentRef() documents.Ref {
	return documents.Ref{Partner: h.Partner, ID: h.Document}
}

func demandFor(d *documents.Stored, p *payment.Payment) demand {
	switch {
	case p.Status == payment.Rejected && d.SupersededBy != nil:
		return replaced
	case p.Status == payment.Rejected && d.Live:
		return rejected
	case p.Status == payment.Rejected:
		return cancelled
	case p.Status == payment.Blocked:
		return blocked
	case p.Status == payment.Released && d.Live && !p.Unverified:
		return released
	}
	return undecided
}

// refOf describes a stored invoice by its content d, which may have been completed.
func refOf(stored *documents.Stored, d *model.Document, id uuid.UUID) adapter.Ref {
	r := adapter.Ref{Key: stored.Key, ID: id, Partner: stored.Partner, Supplier: d.Supplier.Name, Number: stored.Number,
		Credit: stored.Balance == "credit", IssueDate: d.IssueDate, DueDate: d.DueDate, Currency: d.Currency,
		Total: d.Totals.TaxInclusive, Tax: d.Totals.Tax}
	if r.Advice = stored.Class == model.ClassDespatch; r.Advice {
		return r
	}
	if !r.Total.Valid() {
		r.Total = d.Totals.Due()
	} else if d.Totals.Rounding.Sign() != 0 {
		r.Total = model.NumberOf(r.Total.Decimal().Add(d.Totals.Rounding.Decimal()))
	}
	r.Overpaid = r.Credit && r.Total.Sign() > 0 && d.Totals.Due().Sign() < 0
	if r.Total.Sign() < 0 {
		if r.Total = model.NumberOf(r.Total.Decimal().Neg()); r.Tax.Valid() {
			r.Tax = model.NumberOf(r.Tax.Decimal().Neg())
		}
	}
	return r
}
