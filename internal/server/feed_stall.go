package server

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/edigw/edigw/internal/platform/periodic"
	"github.com/edigw/edigw/internal/store/outbox"
)

const stallCheckInterval = 15 * time.Second

// watchFeed logs the start and end of each stall of the event feed.
func (s *Server) watchFeed(ctx context.Context) {
	stalled := false
	periodic.Follow(ctx, stallCheckInterval, s.changes, nil, func(bool) (again bool) {
		since, holder, err := outbox.Feed{Pool: s.database.Pool}.Stalled(ctx)
		switch {
		case err != nil:
			s.log.Debug("failed to check the event feed", "err", err)
			return true
		case holder != "" && !stalled:
			s.log.Error("the event feed is stalled by an open database transaction", "since", since, "holder", holder)
		case holder == "" && stalled:
			s.log.Info("the event feed has resumed")
		}
		stalled = holder != ""
		return false
	})
}

// stallCollector exports the age of a stall.
type stallCollector struct {
	feed outbox.Feed
	now  func() time.Time
	fail func(error)
}

var feedStalled = prometheus.NewDesc("edigw_feed_stalled_seconds",
	"How long an open database transaction has withheld events, or 0 if that is less than a minute.", nil, nil)

// Describe implements prometheus.Collector.
func (c stallCollector) Describe(to chan<- *prometheus.Desc) { to <- feedStalled }

// Collect implements prometheus.Collector. It omits the series if the query fails.
func (c stallCollector) Collect(to chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), collectTimeout)
	defer cancel()
	since, holder, err := c.feed.Stalled(ctx)
	if err != nil {
		c.fail(err)
		return
	}
	seconds := 0.0
	if holder != "" {
		seconds = c.now().Sub(since).Seconds()
	}
	to <- prometheus.MustNewConstMetric(feedStalled, prometheus.GaugeValue, seconds)
}
