package server

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/edigw/edigw/internal/api/backend"
	"github.com/edigw/edigw/internal/inbound/missing"
	"github.com/edigw/edigw/internal/transport/source"
	"github.com/edigw/edigw/internal/transport/source/store"
)

// replyWorkers is the number of concurrent senders of replies to sources.
const replyWorkers = 8

// prepareSources creates the runner for brokers, remote directories and mailboxes, and the workers that send their replies.
func (s *Server) prepareSources(receive receiveFunc) *source.Runner {
	c, sources := &s.config, store.Store{Pool: s.database.Pool}
	connections := s.connections()
	secretsOf := func(spec *source.Spec) func(string) (string, error) {
		return connections.secrets(backend.SourceSecrets(spec, nil))
	}
	runner := &source.Runner{Store: sources, Term: c.WorkLease, Changes: s.changes, Host: &source.Host{
		Gateway: s.gateway, Receive: receive, Reject: sources.Reject, Received: sources.Received, Gaps: sources,
		Submit: s.submissions.Submit, Unsent: missing.Store{Pool: s.database.Pool}.AddSubmission, SecretsOf: secretsOf, Guard: s.egress,
		MaxBody: c.MaxBody, Metrics: s.metrics, Counters: source.NewCounters(s.registry), Log: s.log, Hook: s.hook,
	}}
	s.addAcknowledgementRelay(runner.Target(), replyWorkers)
	s.registry.MustRegister(sourceCollector{sources, s.collectFailed("sources")})
	return runner
}

// sourceCollector exports the source status that all processes share.
type sourceCollector struct {
	sources store.Store
	fail    func(error)
}

var (
	sourceLag = prometheus.NewDesc("edigw_source_lag",
		"Records or files waiting in a source. The metric is absent while no gateway can measure the backlog.", []string{"source"}, nil)
	sourceFailing = prometheus.NewDesc("edigw_source_failing",
		"1 if a gateway is retrying a source after an error.", []string{"source"}, nil)
	sourcePaused = prometheus.NewDesc("edigw_source_paused", "1 if a source is paused.", []string{"source"}, nil)
	sourceGap    = prometheus.NewDesc("edigw_source_last_gap_timestamp_seconds",
		"Unix time at which messages were last found missing from a source, or 0.", []string{"source"}, nil)
	sourceMail = prometheus.NewDesc("edigw_source_unresolved_mail",
		"Emails of a source that wait for an operator to assign or dismiss them.", []string{"source"}, nil)
)

// Describe implements prometheus.Collector.
func (c sourceCollector) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{sourceLag, sourceFailing, sourcePaused, sourceGap, sourceMail} {
		to <- d
	}
}

// Collect implements prometheus.Collector. It omits the series if the query fails.
func (c sourceCollector) Collect(to chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), collectTimeout)
	defer cancel()
	list, err := c.sources.List(ctx)
	if err != nil {
		c.fail(err)
		return
	}
	for _, s := range list {
		for d, state := range map[*prometheus.Desc]string{sourceFailing: source.StateFailing, sourcePaused: source.StatePaused} {
			value := 0.0
			if s.State == state {
				value = 1
			}
			to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, value, s.Name)
		}
		lastGap := 0.0
		if len(s.Gaps) > 0 {
			lastGap = float64(s.Gaps[0].Found.Unix())
		}
		to <- prometheus.MustNewConstMetric(sourceGap, prometheus.GaugeValue, lastGap, s.Name)
		to <- prometheus.MustNewConstMetric(sourceMail, prometheus.GaugeValue, float64(s.UnresolvedMail), s.Name)
		if s.Lag != nil {
			to <- prometheus.MustNewConstMetric(sourceLag, prometheus.GaugeValue, float64(*s.Lag), s.Name)
		}
	}
}
