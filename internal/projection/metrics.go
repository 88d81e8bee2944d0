package projection

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

var (
	lagMetric = prometheus.NewDesc("edigw_projection_lag_seconds",
		"Seconds since this process last found the projection up to date.", []string{"projection"}, nil)
	failuresMetric = prometheus.NewDesc("edigw_projection_failures_total",
		"Passes of the projection that failed in this process.", []string{"projection"}, nil)
)

// Describe implements prometheus.Collector.
func (r *Runner) Describe(to chan<- *prometheus.Desc) {
	to <- lagMetric
	to <- failuresMetric
}

// Collect implements prometheus.Collector. The lag is computed here and not by the passes, so it also grows while a
// pass hangs or none runs.
func (r *Runner) Collect(to chan<- prometheus.Metric) {
	for _, j := range r.jobs {
		to <- prometheus.MustNewConstMetric(lagMetric, prometheus.GaugeValue, time.Since(j.upToDateAt()).Seconds(), j.Name)
		to <- prometheus.MustNewConstMetric(failuresMetric, prometheus.CounterValue, float64(j.failures.Load()), j.Name)
	}
}
