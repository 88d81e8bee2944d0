package queue

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/undelivered"
)

// WaitingEvents counts the events that wait in a subscription, for those of the partners or organisations that have any.
// See undelivered.Backlog for the limit.
func (q *Queue) WaitingEvents(ctx context.Context, subscription string, owners []string) (map[string]int, error) {
	if len(owners) == 0 {
		return nil, nil
	}
	list, err := pgrows.All(ctx, q.services.Subscriptions.Pool, pgx.RowToStructByPos[backlog], undelivered.Backlog, []string{subscription}, owners)
	if err != nil {
		return nil, fmt.Errorf("count the waiting events of %s: %w", subscription, err)
	}
	waiting := map[string]int{}
	for _, b := range list {
		waiting[b.Partner] = b.Events + b.Problems
	}
	return waiting, nil
}
