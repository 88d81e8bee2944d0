package lease_test

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/edigw/edigw/internal/platform/lease"
)

type panicking struct{ lease.Piece }

func (panicking) Do(context.Context) error { panic("planted") }

func TestAPanicEndsOnlyItsJob(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &shop{lasts: time.Second, pieces: map[string]int{"acme": 3}}
		source := s.source()
		source.Take = func(ctx context.Context, partner string, term time.Duration) (lease.Piece, error) {
			p, err := s.take(ctx, partner, term)
			if p != nil && len(s.done) == 1 {
				p = panicking{p}
			}
			return p, err
		}
		w := &lease.Workers{Source: source, Count: 1, Log: slog.New(slog.DiscardHandler)}
		w.Start()
		time.Sleep(5 * time.Second)
		w.Stop(t.Context())
		if len(s.done) != 3 || s.returned != 0 {
			t.Errorf("%d jobs ran and %d were returned, want 3 and 0", len(s.done), s.returned)
		}
	})
}
