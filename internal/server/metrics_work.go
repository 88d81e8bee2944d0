package server

import (
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/edigw/edigw/as2"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/store/outbox"
)

// workCollector exports the queues that all processes share.
type workCollector struct {
	pool *pgxpool.Pool
	fail func(error)
}

var (
	deferredWaiting = prometheus.NewDesc("edigw_deferred_waiting",
		"Payloads awaiting deferred processing, across all processes.", nil, nil)
	deferredFailed = prometheus.NewDesc("edigw_deferred_failed",
		"Payloads awaiting deferred processing after a failed attempt, across all processes.", nil, nil)
	deferredOldest = prometheus.NewDesc("edigw_deferred_oldest_seconds",
		"Age in seconds of the oldest payload awaiting deferred processing, or 0 if there is none.", nil, nil)
	effectsWaiting = prometheus.NewDesc("edigw_effects_waiting", "Pending outbound delivery tasks, across all processes.",
		[]string{"target"}, nil)
	effectsStuck = prometheus.NewDesc("edigw_effects_stuck", "Outbound delivery tasks that need an operator's attention.",
		[]string{"target"}, nil)
	effectsOldest = prometheus.NewDesc("edigw_effects_oldest_seconds",
		"Age in seconds of the oldest pending outbound delivery task, or 0 if there is none.", []string{"target"}, nil)

	driftOpen = prometheus.NewDesc("edigw_drift_open", "Drift alerts awaiting a decision, across all processes.",
		[]string{"class", "severity"}, nil)
	driftRecent = prometheus.NewDesc("edigw_drift_recent",
		"Payloads of the open drift alerts that were opened in the last day, across all processes.", []string{"partner"}, nil)
	driftOldest = prometheus.NewDesc("edigw_drift_oldest_seconds",
		"Age in seconds of the oldest drift alert awaiting a decision, or 0 if there is none.", nil, nil)
	deadLetters = prometheus.NewDesc("edigw_dead_letters", "Message IDs with at least one message that could not be processed (a dead letter), across all processes.", nil, nil)
	setAside    = prometheus.NewDesc("edigw_projection_set_aside", "Documents that a background job has set aside, across all processes.",
		[]string{"projection", "partner"}, nil)

	acknowledgementsWaiting = prometheus.NewDesc("edigw_acknowledgements_waiting",
		"Functional acknowledgements awaiting delivery, across all processes.", []string{"by"}, nil)
	acknowledgementsStuck = prometheus.NewDesc("edigw_acknowledgements_stuck",
		"Functional acknowledgements that were abandoned or whose delivery status is unknown.", []string{"by"}, nil)
	acknowledgementsOldest = prometheus.NewDesc("edigw_acknowledgements_oldest_seconds",
		"Age in seconds of the oldest functional acknowledgement awaiting delivery, or 0 if there is none.", []string{"by"}, nil)
)

// collectTimeout bounds a collector's database queries.
const collectTimeout = 3 * time.Second

// Describe implements prometheus.Collector.
func (c workCollector) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{deferredWaiting, deferredFailed, deferredOldest, effectsWaiting, effectsStuck, effectsOldest,
		driftOpen, driftRecent, driftOldest, deadLetters, setAside, acknowledgementsWaiting, acknowledgementsStuck, acknowledgementsOldest} {
		to <- d
	}
}

// Collect implements prometheus.Collector. It omits only the series whose query fails.
func (c workCollector) Collect(to chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), collectTimeout)
	defer cancel()
	gauge := func(d *prometheus.Desc, v float64) { to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v) }
	of := func(d *prometheus.Desc, label string, v float64) {
		to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, label)
	}
	waiting, err := dedup.Jobs{Pool: c.pool}.Waiting(ctx)
	if err == nil {
		jobs, failed, oldest := 0, 0, time.Duration(0)
		for _, w := range waiting {
			jobs, failed, oldest = jobs+w.Jobs, failed+w.Failed, max(oldest, w.Oldest)
		}
		gauge(deferredWaiting, float64(jobs))
		gauge(deferredFailed, float64(failed))
		gauge(deferredOldest, oldest.Seconds())
	}
	open, err2 := outbox.Effects{Pool: c.pool}.Open(ctx)
	if err2 == nil {
		stats := taskStatsByTarget(open)
		for target, t := range stats {
			of(effectsWaiting, target, float64(t.waiting))
			of(effectsStuck, target, float64(t.stuck))
			of(effectsOldest, target, t.oldest.Seconds())
		}
		for by, target := range outbox.AcknowledgementTargets {
			of(acknowledgementsWaiting, by, float64(stats[target].waiting))
			of(acknowledgementsStuck, by, float64(stats[target].stuck))
			of(acknowledgementsOldest, by, stats[target].oldest.Seconds())
		}
	}
	drift, err3 := dedup.Alerts{Pool: c.pool}.Undecided(ctx)
	if err3 == nil {
		oldest := time.Duration(0)
		for _, d := range drift {
			to <- prometheus.MustNewConstMetric(driftOpen, prometheus.GaugeValue, float64(d.Count), d.Class, d.Severity)
			oldest = max(oldest, d.Oldest)
		}
		gauge(driftOldest, oldest.Seconds())
	}
	recent, errRecent := dedup.Alerts{Pool: c.pool}.RecentByPartner(ctx)
	for partner, n := range recent {
		to <- prometheus.MustNewConstMetric(driftRecent, prometheus.GaugeValue, float64(n), partner)
	}
	dead, err4 := dedup.DeadKeys(ctx, c.pool)
	if err4 == nil {
		gauge(deadLetters, float64(dead))
	}
	aside, err5 := payment.OpenSetAside(ctx, c.pool)
	counts := map[[2]string]int{}
	for _, d := range aside {
		counts[[2]string{d.Job, d.Partner}]++
	}
	for labels, n := range counts {
		to <- prometheus.MustNewConstMetric(setAside, prometheus.GaugeValue, float64(n), labels[:]...)
	}
	if err := errors.Join(err, err2, err3, errRecent, err4, err5); err != nil {
		c.fail(err)
	}
}

// taskStats summarises the outbound tasks of one target.
type taskStats struct {
	waiting, stuck int
	oldest         time.Duration // of the waiting tasks
}

// taskStatsByTarget summarises open tasks by target. Idle targets are included, so that alerts resolve.
func taskStatsByTarget(open []outbox.Standing) map[string]taskStats {
	by := map[string]taskStats{targets.FolderName: {}, as2.MDNTarget: {}}
	for _, target := range outbox.AcknowledgementTargets {
		by[target] = taskStats{}
	}
	for _, x := range open {
		t := by[x.Target]
		if x.State == outbox.Pending || x.State == outbox.Started {
			t.waiting, t.oldest = t.waiting+x.Count, max(t.oldest, x.Oldest)
		} else {
			t.stuck += x.Count
		}
		by[x.Target] = t
	}
	return by
}
