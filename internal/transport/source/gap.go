package source

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Gap is a range of messages that a broker removed before the source had received them.
type Gap struct {
	Missing string    `json:"missing"` // such as "topic=edi partition=0 offsets=5-9"
	Cause   string    `json:"cause"`   // one of the Gap constants
	Found   time.Time `json:"found_at"`
}

// The values of Gap.Cause.
const (
	GapExpired       = "expired"
	GapCompacted     = "compacted"
	GapQueueDeleted  = "queue-deleted"
	GapDeliveryLimit = "delivery-limit"
)

var gapCauses = map[string]string{
	GapExpired:       "the records expired or were deleted before they were read",
	GapCompacted:     "compaction removed the records before they were read, unless they belong to an aborted transaction",
	GapQueueDeleted:  "the queue was deleted or became unavailable; a deleted queue loses its messages and any sent to it later",
	GapDeliveryLimit: "the messages were returned at the delivery limit, so the broker has dropped or dead-lettered them",
}

// String describes the gap to an operator.
func (g Gap) String() string { return g.Missing + ": " + gapCauses[g.Cause] }

// GapAttention is how long a gap counts as a problem of its source.
const GapAttention = 7 * 24 * time.Hour

// RecentGaps returns the gaps of the last seven days, newest first.
func (s *Source) RecentGaps(now time.Time) []Gap {
	return slices.DeleteFunc(slices.Clone(s.Gaps), func(g Gap) bool { return now.Sub(g.Found) > GapAttention })
}

// GapStore is the part of package store that the detection of gaps needs.
type GapStore interface {
	// AddGap records a gap, unless the same range is recorded already.
	AddGap(ctx context.Context, source string, g Gap) error
	// Positions returns the offsets that SetPositions has stored.
	Positions(ctx context.Context, source string) (map[string]int64, error)
	// SetPositions stores offsets by partition, and keeps those of other partitions.
	SetPositions(ctx context.Context, source string, offsets map[string]int64) error
}

// reportGap logs and stores a gap.
func (e *Env) reportGap(ctx context.Context, g Gap) error {
	e.report("messages are missing from a source", fmt.Errorf("messages are missing: %s", g))
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	return e.Gaps.AddGap(ctx, e.Spec.Name, g)
}

// setRisks reports the broker's settings that can lose messages, each with its remedy.
func (e *Env) setRisks(risks []string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, risk := range risks {
		if !slices.Contains(e.health.Risks, risk) {
			e.Log.Warn("a broker setting can lose messages", "risk", risk)
		}
	}
	e.health.Risks = append([]string{}, risks...)
}

// RiskError is the result of testing a connection that works, but can lose messages.
type RiskError struct{ Risks []string }

// Error lists the risks.
func (e *RiskError) Error() string {
	return "the connection works, but messages can be lost: " + strings.Join(e.Risks, ". ")
}
