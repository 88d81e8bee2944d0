package gateway

import (
	"slices"
	"sync"
	"time"
)

// MaxUnknownSenders is the number of entries that Metrics.UnknownSenders keeps.
const MaxUnknownSenders = 100

// UnknownSender counts the requests with one pair of AS2 or AS4 IDs that matches no active partner. The IDs are
// unauthenticated, so they are kept only in memory.
type UnknownSender struct {
	TurnedAway
	From, To string
}

// unknownSenders is a bounded list of unknown senders, most recent last.
type unknownSenders struct {
	mu   sync.Mutex
	list []UnknownSender
}

func (u *unknownSenders) note(l *Line, reason string, now time.Time) {
	d := l.Diagnosis.Bounded()
	u.mu.Lock()
	defer u.mu.Unlock()
	s := UnknownSender{TurnedAway{Transport: l.Transport, Reason: reason, Count: 1, Last: now.UTC(), Remote: l.Remote}, d.From, d.To}
	i := slices.IndexFunc(u.list, func(x UnknownSender) bool { return x.Transport == s.Transport && x.From == s.From && x.To == s.To })
	if i >= 0 {
		s.Count += u.list[i].Count
	} else if len(u.list) == MaxUnknownSenders {
		i = u.victim()
	}
	if i >= 0 {
		u.list = slices.Delete(u.list, i, i+1)
	}
	u.list = append(u.list, s)
}

// victim returns the oldest entry of the address that has the most entries, so that one client that makes up IDs
// cannot displace the others.
func (u *unknownSenders) victim() (index int) {
	entries := make(map[string]int, len(u.list))
	for _, s := range u.list {
		entries[s.Remote]++
	}
	for i, s := range u.list {
		if entries[s.Remote] > entries[u.list[index].Remote] {
			index = i
		}
	}
	return index
}

// UnknownSenders returns the unknown senders that this process has seen, most recent first.
func (m *Metrics) UnknownSenders() []UnknownSender {
	if m == nil {
		return nil
	}
	m.senders.mu.Lock()
	defer m.senders.mu.Unlock()
	list := slices.Clone(m.senders.list)
	slices.Reverse(list)
	return list
}
