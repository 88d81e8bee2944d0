package outbox

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
)

// A program may read payment statuses and documents in separate requests or subscriptions. publishTo cannot recognise its
// reader of documents, so an operator must be warned after a restore.

// NamesStatuses reports whether any of the types or patterns names payment statuses.
func NamesStatuses(patterns []string) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		return strings.HasPrefix(strings.TrimPrefix(pattern, TypePrefix), PaymentPrefix)
	})
}

func hasStatusesApart(types []string) bool {
	return NamesStatuses(types) && !slices.Contains(types, DocumentCreated)
}

// noteStatusReader ignores a failure, which must not stop the feed. The reader's next request tries again.
func (f Feed) noteStatusReader(ctx context.Context) {
	_, _ = f.Pool.Exec(ctx, `
		with earlier as (delete from status_reader where read_on < current_date)
		insert into status_reader values (current_date) on conflict do nothing`)
}

// StatusesReadApart reports whether a program gets payment statuses without their documents, from a subscription or,
// since the given day, from the feed.
func (f Feed) StatusesReadApart(ctx context.Context, since time.Time) (apart bool, err error) {
	if err := f.Pool.QueryRow(ctx, `select exists (select from status_reader where read_on >= $1)`, since).Scan(&apart); err != nil {
		return false, fmt.Errorf("look for readers of payment statuses: %w", err)
	}
	subscriptions, err := Subscriptions(f).List(ctx)
	return apart || slices.ContainsFunc(subscriptions, func(s *Subscription) bool {
		return s.Spec.Mail == nil && hasStatusesApart(s.Spec.Wants())
	}), err
}
