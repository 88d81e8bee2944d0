package outbox

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// ErrUncertain is returned by Sink.Delivered if only an operator can find out whether the destination has an event.
var ErrUncertain = errors.New("it may have been delivered before the database was restored")

// UncertainEvents counts the events of one stream that ErrUncertain has parked.
type UncertainEvents struct {
	Subscription, Partner string
	Count                 int
	Since                 time.Time
}

// Uncertain lists the streams that have such events, oldest first.
func (s Subscriptions) Uncertain(ctx context.Context) ([]UncertainEvents, error) {
	list, err := pgrows.All(ctx, s.Pool, pgx.RowToStructByPos[UncertainEvents], `
		select subscription, partner_id, count(*), min(since) from subscription_event
		where state = 2 and uncertain group by 1, 2 order by 4, 1, 2`)
	if err != nil {
		return nil, fmt.Errorf("count the events that may have been delivered before a restore: %w", err)
	}
	return list, nil
}

// DecideUncertain returns a Change that sends or discards all events that ErrUncertain has parked. It passes their number
// to check, which may reject the change.
func DecideUncertain(send bool, check func(events int) error) Change {
	sql := `delete from subscription_event`
	if send {
		sql = `update subscription_event set state = 1, attempts = 0, failure = '', due_at = now()`
	}
	return func(ctx context.Context, tx pgx.Tx) error {
		tag, err := tx.Exec(ctx, sql+` where state = 2 and uncertain`)
		if err != nil {
			return fmt.Errorf("decide the events that may have been delivered before a restore: %w", err)
		}
		return check(int(tag.RowsAffected()))
	}
}
