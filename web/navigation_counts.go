package web

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
)

const (
	countsWait    = 100 * time.Millisecond // the longest time that a page waits for the counts
	countsTimeout = 30 * time.Second
	countsMaxAge  = time.Minute // older counts are not shown
)

// queueCounts supplies the counts in the navigation, which are the same for all users. They are loaded in the
// background, by one query at a time, so that a slow or failing query cannot stall or break a page.
type queueCounts struct {
	mu       sync.Mutex
	last     api.QueueSummary
	loadedAt time.Time
	loading  context.Context // nil if no load is running; done when pages should stop waiting for it
}

// get returns fresh counts if load finishes within countsWait of its start, and otherwise the previous counts. The
// counts are zero if the last load failed.
func (q *queueCounts) get(load func(context.Context) (api.QueueSummary, error)) api.QueueSummary {
	q.mu.Lock()
	if q.loading == nil {
		var finished context.CancelFunc
		q.loading, finished = context.WithTimeout(context.Background(), countsWait)
		go func() {
			defer finished()
			q.refresh(load)
		}()
	}
	loading := q.loading
	q.mu.Unlock()

	<-loading.Done()
	q.mu.Lock()
	defer q.mu.Unlock()
	if time.Since(q.loadedAt) > countsMaxAge {
		return api.QueueSummary{}
	}
	return q.last
}

func (q *queueCounts) refresh(load func(context.Context) (api.QueueSummary, error)) {
	ctx, cancel := context.WithTimeout(context.Background(), countsTimeout)
	defer cancel()
	summary, err := load(ctx)
	if err != nil {
		summary = api.QueueSummary{}
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	q.last, q.loadedAt, q.loading = summary, time.Now(), nil
}

// navigationCounts returns the queue's summary for the navigation.
func (v *visit) navigationCounts() api.QueueSummary {
	server, who := v.api, v.who // the load may outlive the visit
	return v.counts.get(func(ctx context.Context) (summary api.QueueSummary, err error) {
		defer func() {
			if p := recover(); p != nil { // no HTTP server recovers this goroutine
				err = fmt.Errorf("panic: %v", p)
				server.Log.Error("cannot load the navigation's counts", "err", err)
			}
		}()
		r, err := http.NewRequestWithContext(ctx, http.MethodGet, api.Prefix+"/queue/summary", http.NoBody)
		if err != nil {
			return summary, err
		}
		var answer apiserver.Recorder
		err = server.Invoke(&answer, r, who) // the queue's own page reports an error
		summary, _ = answer.Value.(api.QueueSummary)
		return summary.OfRows(), err
	})
}
