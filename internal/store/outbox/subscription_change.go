package outbox

import (
	"context"
	"errors"
	"fmt"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
)

// Change is an operator action. The caller runs it in the transaction that writes its audit entry.
type Change func(ctx context.Context, tx pgx.Tx) error

// All returns a Change that runs steps in order until one fails.
func All(steps ...Change) Change {
	return func(ctx context.Context, tx pgx.Tx) error {
		for _, do := range steps {
			if err := do(ctx, tx); err != nil {
				return err
			}
		}
		return nil
	}
}

// Revise increments the revision of a subscription, if it exists, so that the gateways open its destination again.
func Revise(name string) Change {
	return func(ctx context.Context, tx pgx.Tx) error {
		_, err := tx.Exec(ctx, `update subscription set revision = revision + 1, failure = '', changed_at = now() where name = $1`, name)
		if err != nil {
			return fmt.Errorf("subscription %s: %w", name, err)
		}
		return nil
	}
}

// Put returns a Change that creates or updates a subscription and sets *changed to report whether anything changed.
func Put(spec Spec, changed *bool) Change {
	return func(ctx context.Context, tx pgx.Tx) (err error) {
		*changed, err = PutTx(ctx, tx, spec)
		return err
	}
}

// On returns a Change that runs do only if the subscription is still at the given revision. Otherwise the Change fails
// with a *MovedError, or with an error that wraps ErrNoSubscription if the subscription does not exist.
func On(name string, revision int64, do Change) Change {
	return func(ctx context.Context, tx pgx.Tx) error {
		var now int64
		err := tx.QueryRow(ctx, `select revision from subscription where name = $1 for update`, name).Scan(&now)
		switch {
		case errors.Is(err, pgx.ErrNoRows):
			return ErrNoSubscription
		case err != nil:
			return fmt.Errorf("subscription %s: %w", name, err)
		case now != revision:
			return &MovedError{Name: name, On: revision, Now: now}
		}
		return do(ctx, tx)
	}
}

// MovedError reports that a subscription has changed since it was read.
type MovedError struct {
	Name    string
	On, Now int64 // expected and current revision
}

func (e *MovedError) Error() string {
	return fmt.Sprintf("subscription %s is at revision %d, not %d", e.Name, e.Now, e.On)
}

// Delete deletes a subscription.
func Delete(name string) Change {
	return func(ctx context.Context, tx pgx.Tx) error { return DeleteTx(ctx, tx, name) }
}

// Pause pauses a subscription. If partner is not empty, only the delivery of that partner's events is paused.
func Pause(name, partner, by, reason string) Change {
	return func(ctx context.Context, tx pgx.Tx) error { return PauseTx(ctx, tx, name, partner, by, reason) }
}

// Resume undoes Pause.
func Resume(name, partner string) Change {
	return func(ctx context.Context, tx pgx.Tx) error { return ResumeTx(ctx, tx, name, partner) }
}

// Resend schedules a resend of one event.
func Resend(name, partner string, event uuid.UUID) Change {
	return func(ctx context.Context, tx pgx.Tx) error { return ResendTx(ctx, tx, name, partner, event) }
}

// ResendAll schedules a resend of all parked events and stores the number of events in *n.
func ResendAll(name, partner string, n *int64) Change {
	return func(ctx context.Context, tx pgx.Tx) (err error) {
		*n, err = ResendAllTx(ctx, tx, name, partner)
		return err
	}
}

// Dismiss discards a parked event.
func Dismiss(name, partner string, event uuid.UUID) Change {
	return func(ctx context.Context, tx pgx.Tx) error { return DismissTx(ctx, tx, name, partner, event) }
}
