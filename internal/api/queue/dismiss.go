package queue

import (
	"context"
	"encoding/json"
	"slices"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/internal/api"
)

// Latest returns the time of the latest occurrence among items.
func Latest(items []Item) (latest time.Time) {
	for _, item := range items {
		latest = later(latest, later(item.Since, item.Last))
	}
	return latest.UTC()
}

// Until returns the items without the occurrences that follow a time.
func Until(items []Item, until time.Time) (seen []Item) {
	for _, item := range items {
		if item.occurrences != nil {
			item.occurrences = slices.DeleteFunc(slices.Clone(item.occurrences), func(o occurrence) bool { return o.at.After(until) })
			item.Count = 0
			item.Last = time.Time{}
			for _, o := range item.occurrences {
				item.Count += o.count
				item.Last = later(item.Last, o.at)
			}
		}
		if item.Count > 0 && !later(item.Since, item.Last).After(until) {
			seen = append(seen, item)
		}
	}
	return seen
}

// coveredUntil returns the time of the last occurrence that a dismissal covers.
func coveredUntil(dismissal accounts.Entry) time.Time {
	var detail struct{ Until time.Time }
	if json.Unmarshal(dismissal.Detail, &detail) != nil || detail.Until.IsZero() {
		return dismissal.At
	}
	return detail.Until
}

// Dismiss removes items from the queue in one transaction. The audit entry of each is the only record of its dismissal.
func (q *Queue) Dismiss(ctx context.Context, who accounts.Identity, items []Item, note string) error {
	if len(items) == 0 {
		return nil
	}
	entry := func(item Item) (accounts.Entry, map[string]string) {
		detail := map[string]string{"cause": item.Cause, "console_path": item.Page, "note": note}
		if item.occurrences != nil {
			detail["count"] = strconv.Itoa(item.Count)
			detail["until"] = item.Last.UTC().Format(time.RFC3339Nano)
		}
		return accounts.Entry{Who: who.Person, Role: who.Role, Action: api.DismissalAction, Subject: item.ID, Partner: item.Partner}, detail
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
		return noteDismissal(ctx, tx, items)
	})
}
