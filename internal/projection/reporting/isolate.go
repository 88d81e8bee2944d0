package reporting

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/journal"
)

// storeIsolating calls store, which counts a period within one hour and stores its figures. Only if that fails does it
// look for the deliveries and invoices that fail on their own. It sets them aside, and calls store again without them.
func (a *Aggregator) storeIsolating(ctx context.Context, from, to time.Time, store func(skip []uuid.UUID) error) error {
	failure := func() (err error) {
		defer projection.Recover(&err)
		return store(nil)
	}()
	if unlessOvertaken(failure) == nil {
		return failure
	}
	guard, err := projection.NewGuard(ctx, a.Gateway.Pool, Job)
	if err == nil {
		err = a.isolate(ctx, guard, from, to)
	}
	if err == nil {
		guard, err = projection.NewGuard(ctx, a.Gateway.Pool, Job)
	}
	if err != nil {
		return errors.Join(failure, err)
	}
	return store(guard.Skipped())
}

// isolate halves a failing period down to milliseconds, and then tries their deliveries and invoices one at a time. It
// fails only if the environment does.
func (a *Aggregator) isolate(ctx context.Context, guard *projection.Guard, from, to time.Time) error {
	_, err := projection.Isolate(ctx, a.Gateway.Pool, Job, "", 0, func(ctx context.Context) (bool, error) {
		return false, a.tryStoring(ctx, from, spansOf(from, to, guard.Skipped()))
	})
	if err == nil || projection.IsEnvironmental(err) {
		return err
	}
	if half := (to.Sub(from) / 2).Truncate(time.Millisecond); half > 0 {
		if err := a.isolate(ctx, guard, from, from.Add(half)); err != nil {
			return err
		}
		return a.isolate(ctx, guard, from.Add(half), to)
	}
	suspects, err := a.countedIn(ctx, journal.IDsOf(from, to))
	if err != nil {
		return err
	}
	for _, d := range suspects {
		if err := a.try(ctx, guard, d, func(ctx context.Context) error { return a.tryStoringOne(ctx, d.ID) }); err != nil {
			return err
		}
	}
	return nil
}

// countedIn lists the deliveries and invoices in a span.
func (a *Aggregator) countedIn(ctx context.Context, span journal.IDRange) (list []projection.Document, err error) {
	b := pgbulk.AsWritten()
	span.QueueDeliveries(b, func(partner string, id uuid.UUID) {
		list = append(list, projection.Document{Subject: projection.Delivery, Partner: partner, ID: id})
	})
	documents.QueueInvoiceRefs(b, span.From, span.To, func(r documents.Ref) {
		list = append(list, projection.Document{Subject: projection.Received, Partner: r.Partner, ID: r.ID})
	})
	if err := a.Gateway.Pool.SendBatch(ctx, b).Close(); err != nil {
		return nil, fmt.Errorf("list the deliveries and invoices that cannot be counted: %w", err)
	}
	return list, nil
}

var errTrialPassed = errors.New("the trial has passed")

// tryStoring adds the figures of the spans to the hour of a time, and rolls back.
func (a *Aggregator) tryStoring(ctx context.Context, at time.Time, within spans) error {
	err := a.locked(ctx, func(tx pgx.Tx, _ cursor) error {
		counts, err := count(ctx, tx, within, nil)
		if err != nil {
			return err
		}
		if err := counts.add(ctx, tx, at.Truncate(time.Hour)); err != nil {
			return err
		}
		return errTrialPassed
	})
	switch {
	case errors.Is(err, errTrialPassed):
		return nil
	case errors.Is(err, errOvertaken):
		return projection.Environmental(err)
	}
	return err
}

// tryStoringOne is tryStoring for one delivery or invoice.
func (a *Aggregator) tryStoringOne(ctx context.Context, id uuid.UUID) error {
	return a.tryStoring(ctx, journal.TimeOf(id), spans{spanOfID(id)})
}
