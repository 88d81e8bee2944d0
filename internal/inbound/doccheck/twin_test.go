package doccheck

import (
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/store/documents"
)

// At documents.MaxTwins candidates, every invoice with the fingerprint is flagged without a comparison.
func TestTwinsThatSeveralBatchesFindCountOnce(t *testing.T) {
	const fingerprint = 7
	stored := []documents.Twin{{Partner: "acme", ID: uuid.UUID{1}, Number: "1"}, {Partner: "acme", ID: uuid.UUID{2}, Number: "2"}}
	s := newScreening()
	for range documents.MaxTwins {
		for _, found := range stored {
			s.addTwin(fingerprint, twin{Twin: found})
		}
	}
	if got := len(s.twins[fingerprint]); got != len(stored) || s.twinCount != len(stored) {
		t.Errorf("%d candidates, counted as %d; want %d", got, s.twinCount, len(stored))
	}
}
