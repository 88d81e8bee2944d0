package api

import (
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/outbox"
)

// SubscriptionSpec is the body that creates, updates or tests a subscription.
type SubscriptionSpec struct {
	outbox.Spec
	SecretValues map[string]string `json:"secret_values,omitempty"`
}

// ConnectionTest is the result of testing a subscription or source.
type ConnectionTest struct {
	OK      bool   `json:"ok"`
	Failure string `json:"failure,omitempty"`
}

// BackfillResult is the result of a backfill.
type BackfillResult struct {
	Queued int64 `json:"queued"`
}

// BackfillRequest selects the events of a backfill.
type BackfillRequest struct {
	Since time.Time `json:"since,omitzero"`
}

// Sums returns the totals of the subscription's streams.
func (s Subscription) Sums() (sums struct{ Sent, SetAside, Failing int64 }) {
	for _, t := range s.Streams {
		sums.Sent += t.Sent
		sums.SetAside += int64(t.SetAside)
		if t.Attempts > 0 {
			sums.Failing++
		}
	}
	return sums
}

// Subscription is who is told of events, with how far each partner's have come.
type Subscription struct {
	*outbox.Subscription
	State   string           `json:"state"` // active, paused, held: nothing leaves at all; or failing: a process cannot open its target
	Streams []*outbox.Stream `json:"streams"`
}

// asked is what a person wants of a subscription.
type SubscriptionRequest struct {
	Partner string    `json:"partner"`
	Event   uuid.UUID `json:"event_id"`
	Reason  string    `json:"reason"`
}

// ParkedEvent is an event that stands beside its stream.
type ParkedEvent struct {
	*outbox.Aside
	State string `json:"state"`
}
