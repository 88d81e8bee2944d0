package lease_test

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/edigw/edigw/internal/platform/lease"
)

func TestSlowPollsDelayAJobOnlyBriefly(t *testing.T) {
	const slow = 4 * time.Second
	for name, c := range map[string]struct {
		slowPolls    int
		term, within time.Duration
	}{
		"one slow poll causes no pause":        {1, 30 * time.Second, time.Second},
		"several pause for less than the term": {3, 3 * time.Second, 3 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &shop{pieces: map[string]int{}}
				source, polls, recovered := s.source(), 0, make(chan struct{})
				source.Due = func(ctx context.Context) ([]string, error) {
					due, err := s.due(ctx)
					if polls++; polls > 1 && polls <= 1+c.slowPolls {
						time.Sleep(slow)
					}
					if polls == 1+c.slowPolls {
						close(recovered)
					}
					return due, err
				}
				w := &lease.Workers{Source: source, Count: 1, Term: c.term, Log: slog.New(slog.DiscardHandler)}
				w.Start()
				<-recovered
				s.mu.Lock()
				s.pieces["acme"] = 1
				s.mu.Unlock()
				time.Sleep(c.within)
				synctest.Wait()
				w.Stop(t.Context())
				if len(s.done) != 1 {
					t.Errorf("the job has not begun within %v", c.within)
				}
			})
		})
	}
}
