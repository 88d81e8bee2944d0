package dropfolder

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/edigw/edigw/internal/platform/periodic"
	"github.com/edigw/edigw/internal/platform/usage"
)

// metrics are the watcher's Prometheus metrics. The watcher may run on a host without a gateway, so it exposes them
// itself, on a listener or in a file for node_exporter.
type metrics struct {
	registry *prometheus.Registry
	file     string

	files    *prometheus.CounterVec // partner, outcome
	failures *prometheus.CounterVec // partner
	waiting  *prometheus.GaugeVec   // partner
	oldest   *prometheus.GaugeVec   // partner
	lastScan *prometheus.GaugeVec   // partner
}

func newMetrics(file string) *metrics {
	opts := func(name, help string) prometheus.Opts {
		return prometheus.Opts{Name: "edigw_watch_" + name, Help: help}
	}
	m := &metrics{
		registry: prometheus.NewRegistry(), file: file,
		files: prometheus.NewCounterVec(prometheus.CounterOpts(opts("files_total",
			"Upload attempts by outcome: archived, refused, or kept for a retry.")), []string{"partner", "outcome"}),
		failures: prometheus.NewCounterVec(prometheus.CounterOpts(opts("troubled_total",
			"Failed attempts to read a file or directory.")), []string{"partner"}),
		waiting: prometheus.NewGaugeVec(prometheus.GaugeOpts(opts("waiting", "Files that are waiting or being uploaded.")),
			[]string{"partner"}),
		oldest: prometheus.NewGaugeVec(prometheus.GaugeOpts(opts("oldest_timestamp_seconds",
			"Unix time at which this run first saw the longest-waiting file, or 0 if there is none.")), []string{"partner"}),
		lastScan: prometheus.NewGaugeVec(prometheus.GaugeOpts(opts("last_look_timestamp_seconds",
			"Unix time of the last successful scan of the directory.")), []string{"partner"}),
	}
	m.registry.MustRegister(m.files, m.failures, m.waiting, m.oldest, m.lastScan)
	return m
}

// add creates a partner's counters at zero, so that their first increase is visible.
func (m *metrics) add(partner string) {
	for _, o := range []outcome{outcomeArchived, outcomeRejected, outcomeRetry} {
		m.files.WithLabelValues(partner, o.String())
	}
	m.failures.WithLabelValues(partner)
}

// scanned records the result of a scan.
func (m *metrics) scanned(f *folder, now time.Time, err error) {
	if err == nil {
		m.lastScan.WithLabelValues(f.partner).Set(float64(now.Unix()))
	}
	m.updateBacklog(f)
}

// updateBacklog records a folder's unclaimed and claimed files.
func (m *metrics) updateBacklog(f *folder) {
	unclaimed, oldest := f.scanner.Backlog()
	for _, since := range f.claimed {
		if oldest.IsZero() || since.Before(oldest) {
			oldest = since
		}
	}
	at := 0.0
	if !oldest.IsZero() {
		at = float64(oldest.Unix())
	}
	m.waiting.WithLabelValues(f.partner).Set(float64(unclaimed + len(f.claimed)))
	m.oldest.WithLabelValues(f.partner).Set(at)
}

// remove deletes a partner's gauges and keeps its counters.
func (m *metrics) remove(partner string) {
	for _, g := range []*prometheus.GaugeVec{m.waiting, m.oldest, m.lastScan} {
		g.DeleteLabelValues(partner)
	}
}

// write replaces the metrics file, if one is configured.
func (m *metrics) write() error {
	if m.file == "" {
		return nil
	}
	if err := prometheus.WriteToTextfile(m.file, m.registry); err != nil {
		return fmt.Errorf("--metrics-file: %w", err)
	}
	return nil
}

// exportMetrics rewrites the metrics file periodically until ctx is cancelled.
func (w *watcher) exportMetrics(ctx context.Context) {
	periodic.RunDelayed(ctx, metricsInterval, func() {
		if err := w.metrics.write(); err != nil {
			w.log.Error("failed to write the metrics file", "err", err)
		}
	})
}

// serve exposes /metrics on address until stop is called.
func (m *metrics) serve(address string) (at string, stop func() error, err error) {
	l, err := net.Listen("tcp", address)
	if err != nil {
		return "", nil, usage.Errorf("--metrics-listen: %w", err)
	}
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", promhttp.HandlerFor(m.registry, promhttp.HandlerOpts{}))
	s := &http.Server{Handler: mux, ReadHeaderTimeout: 5 * time.Second, ReadTimeout: 10 * time.Second,
		WriteTimeout: 30 * time.Second, MaxHeaderBytes: 16 << 10}
	ended := make(chan error, 1)
	go func() { ended <- s.Serve(l) }()
	return l.Addr().String(), func() error {
		err := s.Close()
		if served := <-ended; !errors.Is(served, http.ErrServerClosed) {
			err = errors.Join(err, served)
		}
		return err
	}, nil
}
