package status

import (
	"context"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
)

// testFlagged warns of the live partners whose recent documents have the test indicator. Those are acknowledged, but reach no
// ERP or translator. Answers are left out, because they repeat the indicator of a test that the gateway sent.
func (s *problemSearch) testFlagged(ctx context.Context) error {
	return s.Documents.CountTestFlagged(ctx, s.now.Add(-queueWindow), answerTypes, func(partner string, count int, first time.Time) {
		s.queue(Work{QueueItem: api.QueueItem{ID: itemID("test_flagged", partner), Kind: api.QueueWarning, Cause: "test_flagged",
			Risk: "medium", Partner: partner, Since: first, Summary: locale.Count("queue.test_flagged", count),
			Page: api.WithQuery("/messages", "partner", partner), Dismissible: true}})
	})
}
