package server

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/edigw/edigw/internal/retention/purge"
)

// registerPurge registers the purge's state and this process's deletion counters.
func registerPurge(registry prometheus.Registerer, p *purge.Purger, fail func(error)) error {
	rows := prometheus.NewCounterVec(prometheus.CounterOpts{Name: "edigw_purge_rows_total",
		Help: "Rows deleted by purges in this process."}, []string{"kind"})
	bytes := prometheus.NewCounterVec(prometheus.CounterOpts{Name: "edigw_purge_bytes_total",
		Help: "Storage size, in bytes, of the rows deleted by purges in this process."}, []string{"kind"})
	for _, kind := range purge.Kinds {
		rows.WithLabelValues(kind)
		bytes.WithLabelValues(kind)
	}
	p.Gone = func(s purge.Step) {
		rows.WithLabelValues(s.Kind).Add(float64(s.Rows))
		bytes.WithLabelValues(s.Kind).Add(float64(s.Bytes))
	}
	for _, c := range []prometheus.Collector{rows, bytes, purgeCollector{p, fail}, overdueCollector{p.Pool, fail}} {
		if err := registry.Register(c); err != nil {
			return err
		}
	}
	return nil
}

// purgeCollector exports the purge state that all processes share.
type purgeCollector struct {
	purger *purge.Purger
	fail   func(error)
}

var (
	purgeRunning = prometheus.NewDesc("edigw_purge_running", "1 if any process is purging, otherwise 0.", nil, nil)
	purgePaused  = prometheus.NewDesc("edigw_purge_paused", "1 if an operator has paused purging, otherwise 0.", nil, nil)
	purgeRefused = prometheus.NewDesc("edigw_purge_refused",
		"1 if purging is blocked until an operator intervenes, otherwise 0.", nil, nil)
	purgeFailed  = prometheus.NewDesc("edigw_purge_failed", "1 if the last purge failed, otherwise 0.", nil, nil)
	purgeSuccess = prometheus.NewDesc("edigw_purge_last_success_timestamp_seconds",
		"Unix time at which the last complete purge ended, or 0 if there has been none.", nil, nil)
	purgeTook = prometheus.NewDesc("edigw_purge_last_run_seconds", "Duration of the last finished purge, in seconds.", nil, nil)
	purgeLate = prometheus.NewDesc("edigw_purge_oldest_due_seconds",
		"Seconds since the oldest expired deduplication key became due for purging, or 0 if no key is due.", nil, nil)
)

// Describe implements prometheus.Collector.
func (c purgeCollector) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{purgeRunning, purgePaused, purgeRefused, purgeFailed, purgeSuccess, purgeTook, purgeLate} {
		to <- d
	}
}

// Collect implements prometheus.Collector. It omits the series if the query fails.
func (c purgeCollector) Collect(to chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), collectTimeout)
	defer cancel()
	s, err := c.purger.Standing(ctx)
	if err != nil {
		c.fail(err)
		return
	}
	gauge := func(d *prometheus.Desc, v float64) { to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v) }
	is := func(d *prometheus.Desc, b bool) {
		if b {
			gauge(d, 1)
		} else {
			gauge(d, 0)
		}
	}
	is(purgeRunning, s.Run != nil)
	is(purgePaused, s.PausedAt != nil)
	is(purgeRefused, s.Refuses())
	is(purgeFailed, s.Last == purge.Failed)
	success := 0.0
	if !s.Success.IsZero() {
		success = float64(s.Success.UnixMilli()) / 1000
	}
	gauge(purgeSuccess, success)
	gauge(purgeTook, s.Took.Seconds())
	gauge(purgeLate, s.Late.Seconds())
}
