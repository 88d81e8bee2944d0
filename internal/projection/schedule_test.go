package projection_test

import (
	"context"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/edigw/edigw/internal/projection"
)

func TestProjectionOfAnUnusedFeatureDoesNotRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var used, ran atomic.Bool
		r := projection.NewRunner(slog.New(slog.DiscardHandler), projection.Projection{Name: "erp", Interval: time.Second,
			Feature: &projection.Feature{Used: func(context.Context) (bool, error) { return used.Load(), nil }},
			Pass: func(context.Context) (bool, error) {
				ran.Store(true)
				return false, nil
			}})
		go r.Run(t.Context())
		time.Sleep(time.Minute)
		if lag, _ := scrape(t, r, "erp"); ran.Load() || lag > time.Second {
			t.Errorf("unused: ran = %v, lag %v", ran.Load(), lag)
		}
		used.Store(true)
		time.Sleep(time.Second)
		synctest.Wait()
		if !ran.Load() {
			t.Error("the projection did not run once its feature was used")
		}
	})
}
