package gateway

import (
	"slices"
	"sync"
	"time"
)

// TurnedAway counts the requests that this process refused without a receipt for one reason.
// Most leave no row in the journal, so that a stranger costs the database nothing; yet they
// are what somebody who connects a partner has to see.
type TurnedAway struct {
	Transport string    `json:"transport"`
	Reason    string    `json:"reason"`
	Count     int64     `json:"count"`
	Last      time.Time `json:"last_at"`
	Remote    string    `json:"remote"` // of the last
}

// turnedAway is bounded as the labels of the metrics are: configured partners, and reasons
// of a fixed list. The zero value works.
type turnedAway struct {
	mu sync.Mutex
	by map[string][]TurnedAway // partner
}

func (t *turnedAway) note(l *Line, reason string, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.by == nil {
		t.by = map[string][]TurnedAway{}
	}
	list := t.by[l.named()]
	i := slices.IndexFunc(list, func(a TurnedAway) bool { return a.Transport == l.Transport && a.Reason == reason })
	if i < 0 {
		i, list = len(list), append(list, TurnedAway{})
	}
	list[i] = TurnedAway{l.Transport, reason, list[i].Count + 1, now.UTC(), l.Remote}
	t.by[l.named()] = list
}

// TurnedAway gives what was refused under a partner's name since the process started, the
// latest first; of UnknownPartner, what could be put down to nobody.
func (m *Metrics) TurnedAway(partner string) []TurnedAway {
	if m == nil {
		return nil
	}
	m.away.mu.Lock()
	defer m.away.mu.Unlock()
	return slices.SortedFunc(slices.Values(m.away.by[partner]), func(a, b TurnedAway) int { return b.Last.Compare(a.Last) })
}
