package outbox

import (
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/store/stagekey"
)

// withoutTestingStage omits the events and notices about keys of a partner's testing stage. Acknowledgements are sent
// as in production.
func withoutTestingStage(events []Event) []Event {
	omitted := func(e Event) bool {
		_, key, _ := strings.Cut(e.Subject, "/")
		return e.Kind != KindAcknowledgement && stagekey.Is(key)
	}
	if !slices.ContainsFunc(events, omitted) {
		return events
	}
	return slices.DeleteFunc(slices.Clone(events), omitted)
}
