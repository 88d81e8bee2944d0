package server

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/api/backend"
	"github.com/edigw/edigw/partners"
)

// readyCollector exports the results of the /readyz checks.
type readyCollector struct{ checks []backend.Check }

var ready = prometheus.NewDesc("edigw_ready", "1 if the readiness check passes, otherwise 0.", []string{"check"}, nil)

// Describe implements prometheus.Collector.
func (c readyCollector) Describe(to chan<- *prometheus.Desc) { to <- ready }

// Collect implements prometheus.Collector.
func (c readyCollector) Collect(to chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), collectTimeout)
	defer cancel()
	for name, err := range apiserver.RunChecks(ctx, c.checks) {
		to <- prometheus.MustNewConstMetric(ready, prometheus.GaugeValue, oneIf(err == nil), name)
	}
}

// staleCollector exports whether a reload has failed, leaving an outdated version in use.
type staleCollector struct{ s *Server }

var stale = prometheus.NewDesc("edigw_stale",
	"1 if reloading failed and this process is using outdated partners, keys or certificates, otherwise 0.", []string{"of"}, nil)

// Describe implements prometheus.Collector.
func (c staleCollector) Describe(to chan<- *prometheus.Desc) { to <- stale }

// Collect implements prometheus.Collector.
func (c staleCollector) Collect(to chan<- prometheus.Metric) {
	export := func(of string, is bool) {
		to <- prometheus.MustNewConstMetric(stale, prometheus.GaugeValue, oneIf(is), of)
	}
	export("partners", c.s.Admin.directory.Stale())
	export("private_keys", c.s.Admin.ring.Stale())
	certificates := false
	for _, l := range []*listener{c.s.ingress, c.s.operations} {
		if l != nil && l.pair != nil && l.pair.stale() {
			certificates = true
		}
	}
	export("tls_certificates", certificates)
}

// quarantineCollector exports which partners have reached their daily quota of stored failed deliveries.
type quarantineCollector struct {
	partners func() []*partners.Partner
	full     func(partner string) bool
}

var quarantineFull = prometheus.NewDesc("edigw_partner_quarantine_full",
	"1 if this process has reached the partner's daily quota for storing deliveries that fail verification, otherwise 0.",
	[]string{"partner"}, nil)

// Describe implements prometheus.Collector.
func (c quarantineCollector) Describe(to chan<- *prometheus.Desc) { to <- quarantineFull }

// Collect implements prometheus.Collector.
func (c quarantineCollector) Collect(to chan<- prometheus.Metric) {
	for _, p := range c.partners() {
		to <- prometheus.MustNewConstMetric(quarantineFull, prometheus.GaugeValue, oneIf(c.full(p.ID)), p.ID)
	}
}

func oneIf(is bool) float64 {
	if is {
		return 1
	}
	return 0
}
