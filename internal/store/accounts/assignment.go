package accounts

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// Assignments returns the assignees of the given items of the work queue, or of all items if none is given. The items
// about an invoice share its document ID. The assignee of a drift is stored with its alert instead.
func (s *Store) Assignments(ctx context.Context, items ...string) (map[string]string, error) {
	assignees := map[string]string{}
	var item, person string
	err := pgrows.Each(ctx, s.Pool, []any{&item, &person}, func() { assignees[item] = person }, `
		select item_id, person from queue_assignment where $1 or item_id = any ($2)`, len(items) == 0, items)
	if err != nil {
		return nil, fmt.Errorf("read the queue's assignments: %w", err)
	}
	return assignees, nil
}

// Assign returns the change that gives an item of the work queue to a user, or to nobody if person is empty. It also
// deletes the assignments of the closed items that are more than a week old.
func Assign(item, person string, closed []string) func(context.Context, pgx.Tx) error {
	return func(ctx context.Context, tx pgx.Tx) error {
		_, err := tx.Exec(ctx, `
		delete from queue_assignment
		where item_id = $1 or item_id = any ($2) and assigned_at < now() - interval '7 days'`, item, closed)
		if err == nil && person != "" {
			_, err = tx.Exec(ctx, `
			insert into queue_assignment (item_id, person) values ($1, $2)
			on conflict (item_id) do update set person = excluded.person`, item, person)
		}
		if err != nil {
			return fmt.Errorf("assign queue item %s: %w", item, err)
		}
		return nil
	}
}
