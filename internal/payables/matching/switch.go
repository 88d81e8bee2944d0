package matching

import (
	"context"
	"slices"
	"time"

	"github.com/edigw/edigw/internal/store/outbox"
)

// While a partner's payment checks are off, its cursor stays where it is. Once they are on, its events are read from there.
// The earliest may have been purged, so its documents also enter the backlog again.

// isOff reports whether a partner has payment checks off.
func (m *Matcher) isOff(id string) bool {
	p := m.Partner(id)
	return p != nil && p.PaymentChecksOff
}

// wakeSwitchedOn visits the partners whose checks have been switched on. No pass need have run while they were off.
func (m *Matcher) wakeSwitchedOn() {
	if m.switched == nil {
		m.switched = map[string]time.Time{}
	}
	for _, p := range m.Partners() {
		if !p.PaymentChecksOff && !p.PaymentChecksSince.Equal(m.switched[p.ID]) {
			m.switched[p.ID] = p.PaymentChecksSince
			delete(m.indexed, p.ID)
			m.follower.Add(p.ID)
		}
	}
}

// switchedOn returns when the checks of each partner were last switched on, or nil if they have never been off.
func (m *Matcher) switchedOn(ids []string) []*time.Time {
	times := make([]*time.Time, len(ids))
	for i, id := range ids {
		if p := m.Partner(id); p != nil && !p.PaymentChecksSince.IsZero() {
			times[i] = &p.PaymentChecksSince
		}
	}
	return times
}

// isBehindSwitch reports whether some of the partners have unread events from the time without checks.
func (m *Matcher) isBehindSwitch(ctx context.Context, ids []string) (bool, error) {
	ids = slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return m.Partner(id).PaymentChecksSince.IsZero() })
	pages, err := cursors.ReadPages(ctx, m.Pool, ids, eventTypes, outbox.Place{})
	for id, page := range pages {
		if len(page.Events) == 0 && page.More || len(page.Events) > 0 && page.Events[0].At.Before(m.Partner(id).PaymentChecksSince) {
			return true, nil
		}
	}
	return false, err
}
