package reporting

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/journal"
)

// Job is the name of the projection.
const Job = "reporting"

// examiner runs the examination of one delivery or decision, whose ID starts with its time.
type examiner func(partner string, id uuid.UUID, examine func(context.Context) error) error

// decisionID returns the ID of an alert, with the time of its decision.
func decisionID(alert *dedup.Alert) uuid.UUID {
	const timeBytes = 6
	id := alert.ID
	if alert.Decided != nil {
		at := journal.IDAt(alert.Decided.At)
		copy(id[:timeBytes], at[:])
	}
	return id
}

// guarded returns an examiner that sets a failing delivery aside, and fails only if the environment does.
func (a *Aggregator) guarded(ctx context.Context) examiner {
	var guard *projection.Guard
	return func(partner string, id uuid.UUID, examine func(context.Context) error) (err error) {
		if guard == nil {
			if guard, err = projection.NewGuard(ctx, a.Gateway.Pool, Job); err != nil {
				return err
			}
		}
		delivery := projection.Document{Subject: projection.Delivery, Partner: partner, ID: id}
		return a.try(ctx, guard, delivery, func(ctx context.Context) error { return markCrowded(examine(ctx)) })
	}
}

// try does work for d unless it is set aside, and sets it aside if the work fails. It fails only if the environment does.
func (a *Aggregator) try(ctx context.Context, guard *projection.Guard, d projection.Document, work func(context.Context) error) error {
	if guard.IsSetAside(d.ID) {
		return nil
	}
	err := guard.Each(ctx, []projection.Document{d}, func(ctx context.Context, _ []projection.Document) error { return work(ctx) })
	if _, isSetAside := errors.AsType[*projection.SetAsideError](err); isSetAside {
		a.setAside = errors.Join(a.setAside, err)
		return nil
	}
	return err
}

// markCrowded keeps a lack of memory for reading a payload from setting the delivery aside.
func markCrowded(err error) error {
	if errors.Is(err, gateway.ErrCrowded) {
		return projection.Environmental(err)
	}
	return err
}

// retry tries the deliveries and invoices that are due for it. A success is counted by a recount of its hour.
func (a *Aggregator) retry(ctx context.Context, now time.Time) error {
	guard, err := projection.NewGuard(ctx, a.Gateway.Pool, Job)
	if err != nil {
		return err
	}
	return guard.Each(ctx, guard.Due(), func(ctx context.Context, docs []projection.Document) error {
		wanted := docs[0].ID // retries are made one at a time
		from := journal.TimeOf(wanted)
		_, err := a.detectWith(ctx, from, from.Add(time.Millisecond),
			func(_ string, id uuid.UUID, examine func(context.Context) error) error {
				if id != wanted {
					return nil
				}
				return markCrowded(examine(ctx))
			})
		if err != nil {
			return err
		}
		if err := a.tryStoringOne(ctx, wanted); err != nil {
			return err
		}
		return projection.Environmental(scheduleMissing(ctx, a.Gateway.Pool, from, now))
	})
}

// markIncomplete makes [Store.Complete] report false for the hour of a time until it has been recounted.
func markIncomplete(ctx context.Context, pool *pgxpool.Pool, at, now time.Time) error {
	if _, err := pool.Exec(ctx, `
		insert into report_recount as r (hour, stage, due_at, not_before, backlog) values ($1, 0, $2, $2, true)
		on conflict (hour) do update set backlog = true, due_at = least(r.due_at, $2) where not r.backlog`,
		at.Truncate(time.Hour), now); err != nil {
		return fmt.Errorf("mark the figures of an hour as incomplete: %w", err)
	}
	return nil
}
