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
	var dismissed []string
	if err := s.Documents.CountTestFlagged(ctx, s.now.Add(-queueWindow), answerTypes, func(partner string, count int, first time.Time) {
		if s.isDismissed(testFlaggedID(partner)) {
			dismissed = append(dismissed, partner)
		} else {
			s.queueTestFlagged(partner, count, first)
		}
	}); err != nil {
		return err
	}
	for _, partner := range dismissed {
		if err := s.testFlaggedSinceDismissal(ctx, partner); err != nil {
			return err
		}
	}
	return nil
}

// testFlaggedSinceDismissal counts only the documents that followed the dismissal.
func (s *problemSearch) testFlaggedSinceDismissal(ctx context.Context, partner string) error {
	since := s.dismissed[testFlaggedID(partner)]
	return s.Documents.CountTestFlagged(ctx, since, answerTypes, func(sender string, count int, first time.Time) {
		if sender == partner {
			s.queueTestFlagged(partner, count, first)
		}
	})
}

func testFlaggedID(partner string) string { return itemID("test_flagged", partner) }

func (s *problemSearch) queueTestFlagged(partner string, count int, first time.Time) {
	s.queueRecurring(Work{QueueItem: api.QueueItem{ID: testFlaggedID(partner), Kind: api.QueueWarning, Cause: "test_flagged",
		Risk: "medium", Partner: partner, Since: first, Summary: locale.Count("queue.test_flagged", count),
		Page: api.WithQuery("/messages", "partner", partner), Dismissible: true}})
}
