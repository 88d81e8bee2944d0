package queue

import (
	"context"
	"encoding/json"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/internal/api"
)

// Dismiss removes items from the queue in one transaction. The audit entry of each is the only record of its dismissal.
func (q *Queue) Dismiss(ctx context.Context, who accounts.Identity, items []Item, note string) error {
	if len(items) == 0 {
		return nil
	}
	entry := func(item Item) (accounts.Entry, map[string]string) {
		return accounts.Entry{Who: who.Person, Role: who.Role, Action: api.DismissalAction, Subject: item.ID, Partner: item.Partner},
			map[string]string{"cause": item.Cause, "console_path": item.Page, "note": note}
	}
	first, detail := entry(items[0]) // Change writes this one
	return q.services.Change(ctx, who, first, detail, func(ctx context.Context, tx pgx.Tx) (err error) {
		for _, item := range items[1:] {
			e, detail := entry(item)
			if e.Detail, err = json.Marshal(detail); err != nil {
				return err
			}
			if err := q.services.Accounts.Audit(ctx, tx, e); err != nil {
				return err
			}
		}
		return nil
	})
}
