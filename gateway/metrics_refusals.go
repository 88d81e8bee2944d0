package gateway

import (
	"cmp"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/edigw/edigw/internal/inbound/refusals"
	"github.com/edigw/edigw/internal/store/journal"
)

// TurnedAway counts the requests that this process refused for one particular reason and for which it issued no
// receipt. Most such requests are not recorded in the journal, so that unauthenticated clients cannot put load on the
// database. Operators still need to see them when setting up a partner's connection.
type TurnedAway struct {
	Transport string    `json:"transport"`
	Reason    string    `json:"reason"`
	Count     int64     `json:"count"`
	Last      time.Time `json:"last_at"`
	Remote    string    `json:"remote"` // client address of the latest request

	Diagnosis *journal.Diagnosis `json:"-"` // of the latest request; may be nil
}

// internalError is the reason of a request that failed in the gateway and that the sender must retry.
const internalError = "internal-error"

// refusalCounters holds the counters. It is bounded because its keys are configured partners and fixed reasons.
type refusalCounters struct {
	mu sync.Mutex
	by map[string][]TurnedAway // by partner ID
}

func (t *refusalCounters) note(l *Line, reason string, now time.Time) {
	diagnosis := l.diagnosis(reason)
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.by == nil {
		t.by = map[string][]TurnedAway{}
	}
	list := t.by[l.attributedPartner()]
	i := slices.IndexFunc(list, func(a TurnedAway) bool { return a.Transport == l.Transport && a.Reason == reason })
	if i < 0 {
		i, list = len(list), append(list, TurnedAway{})
	}
	list[i] = TurnedAway{l.Transport, reason, list[i].Count + 1, now.UTC(), l.Remote, diagnosis}
	t.by[l.attributedPartner()] = list
}

// store passes a request that failed for reason to m.Refusals.
func (m *Metrics) store(l *Line, reason string, now time.Time) {
	if m.Refusals == nil {
		return
	}
	r := refusals.Refusal{Transport: l.Transport, Reason: reason, Authenticated: l.Partner != UnknownPartner,
		TransportID: l.MessageID, First: now.Add(-l.Took), Last: now, Remote: l.Remote, Diagnosis: l.diagnosis(reason)}
	if partner := l.attributedPartner(); partner != UnknownPartner {
		r.Partner = partner
	}
	if paused, ok := errors.AsType[*Paused](l.Err); ok { // only an authenticated sender learns of a pause
		r.Paused = paused.Partner
		r.Authenticated = true
	}
	request := l.Request
	request.Journalled = request.Journalled || errors.As(l.Err, new(*Rejection)) // Receive has returned it
	m.Refusals.Add(r, request)
}

// diagnosis returns a bounded diagnosis of a request that failed for reason.
func (l *Line) diagnosis(reason string) *journal.Diagnosis {
	var d journal.Diagnosis
	if l.Diagnosis != nil {
		d = *l.Diagnosis
	}
	if d.Cause = cmp.Or(d.Cause, reason); d.Detail == "" && l.Err != nil {
		d.Detail = firstLine(l.Err)
	}
	return new(d.Bounded())
}

// TurnedAway returns the counts of refused requests that claimed to be from partner, with the most recent first. The
// counts cover the time since the process started. Pass UnknownPartner to select the requests that named no configured
// partner.
func (m *Metrics) TurnedAway(partner string) []TurnedAway {
	if m == nil {
		return nil
	}
	m.refusals.mu.Lock()
	defer m.refusals.mu.Unlock()
	return slices.SortedFunc(slices.Values(m.refusals.by[partner]), func(a, b TurnedAway) int { return b.Last.Compare(a.Last) })
}
