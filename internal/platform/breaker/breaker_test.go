package breaker_test

import (
	"slices"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/platform/breaker"
)

func TestTheDelayFollowsTheCause(t *testing.T) {
	for failure, want := range map[breaker.Failure][]float64{
		{}:                              {4, 8, 10, 10, 10, 10},
		{Proven: true}:                  {4, 8, 12, 16, 20, 24},
		{Abandoned: true}:               {4, 8, 60, 240, 960, 3600},
		{LoginRefused: true}:            {60, 120, 240, 360, 360, 360},
		{RetryAfter: 600 * time.Second}: {600, 600},
		{RetryAfter: 48 * time.Hour}:    {3600},
	} {
		var count breaker.Count
		var got []float64
		for range want {
			var delay time.Duration
			count, delay = count.After(failure, func(n int) time.Duration { return time.Duration(4*n) * time.Second })
			got = append(got, delay.Seconds())
		}
		if !slices.Equal(got, want) {
			t.Errorf("%+v: %v seconds, want %v", failure, got, want)
		}
	}
}
