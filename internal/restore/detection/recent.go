package detection

import (
	"slices"
	"sync"
	"time"

	"github.com/edigw/edigw/internal/store/receiptlog"
)

// Acknowledged records a positive response. Call it after the commit and before sending the response; repeat is true
// for a duplicate. If the database server changes before the next checkpoint, m checks that the message exists on the
// new server. The caller must not modify e after the call.
func (m *Mark) Acknowledged(e *receiptlog.Entry, repeat bool) { m.recent.add(e, repeat) }

// maxRecent limits each list of recent acknowledgements. A failover loses the end of the WAL, so the newest entries
// are enough to detect a loss.
const maxRecent = 1000

// recent holds the acknowledgements that no checkpoint covers yet. Duplicates are kept apart, so that a flood of them
// cannot displace new messages.
type recent struct {
	mu             sync.Mutex
	fresh, repeats []*receiptlog.Entry
}

func (r *recent) add(e *receiptlog.Entry, repeat bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	list := &r.fresh
	if repeat {
		list = &r.repeats
	}
	if *list = append(*list, e); len(*list) > maxRecent {
		(*list)[0] = nil
		*list = (*list)[1:]
	}
}

func (r *recent) all() []*receiptlog.Entry {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Concat(r.fresh, r.repeats)
}

func (r *recent) dropBefore(t time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	old := func(e *receiptlog.Entry) bool { return e.At.Before(t) }
	r.fresh, r.repeats = slices.DeleteFunc(r.fresh, old), slices.DeleteFunc(r.repeats, old)
}
