package queue

import (
	"context"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/store/stableid"
)

// findStoppedBackups reports that the scheduled backups of the embedded database have stopped. An installation that never
// had any has no row. After a dismissal, only a further attempt brings the row back, so that a schedule can be ended.
func findStoppedBackups(ctx context.Context, s *Search) error {
	if s.Backups == nil {
		return nil
	}
	state, unreadable := s.Backups()
	item := Item{QueueItem: api.QueueItem{ID: stableid.ItemID("backups stopped"), Kind: api.QueueFailure, Cause: s.kind.Name, Risk: "high",
		Page: "/", Subject: api.Subject{Supplier: locale.Say("queue.backup.subject")}}}
	switch {
	case unreadable != nil: // it must not hide the other rows; the next backup replaces the record
		item.Summary = locale.Say("queue.backup.unknown")
		item.Remedy = locale.Say("queue.backup.unknown.remedy")
		item.Detail = unreadable.Error()
		s.Add(item)
		return nil
	case !state.Overdue(s.Now):
		return nil
	}
	item.Since = state.Deadline()
	item.Last = later(item.Since, state.Attempted)
	item.Summary = locale.Say("queue.backup.stopped", state.Since.UTC().Format(time.DateTime))
	item.Remedy = locale.Say("queue.backup.stopped.remedy")
	item.Detail = strings.Join(strings.Fields(state.Failure), " ")
	dismissed, err := s.lastDismissal(ctx, item.ID)
	if err == nil && item.Last.After(dismissed) {
		s.Add(item)
	}
	return err
}
