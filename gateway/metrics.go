package gateway

import (
	"context"
	"errors"
	"runtime"
	"runtime/debug"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/edigw/edigw/internal/inbound/refusals"
)

// UnknownPartner is the partner label of unauthenticated requests. All other values of the label are configured
// partner IDs, so a client cannot cause arbitrary time series to be created.
const UnknownPartner = "unknown"

// Metrics holds the Prometheus metrics for inbound deliveries. The methods of a nil *Metrics do nothing.
type Metrics struct {
	Inflight   *prometheus.GaugeVec // by transport
	SpoolBytes prometheus.Gauge     // for Spool.Gauge
	Refusals   *refusals.Log        // stores the requests that TurnedAway counts; may be nil

	deliveries *prometheus.CounterVec
	verdicts   *prometheus.CounterVec
	rejections *prometheus.CounterVec
	seconds    *prometheus.HistogramVec
	last       *prometheus.GaugeVec
	refusals   refusalCounters
	senders    unknownSenders
}

// NewMetrics creates the metrics and registers them with r.
func NewMetrics(r prometheus.Registerer, version string) (*Metrics, error) {
	m := &Metrics{
		Inflight: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "edigw_inflight", Help: "Deliveries currently being received.",
		}, []string{"transport"}),
		SpoolBytes: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "edigw_spool_bytes", Help: "Bytes currently in spool files.",
		}),
		deliveries: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "edigw_deliveries_total", Help: "Deliveries by outcome. No receipt is stored for the outcomes " +
				"tested, busy, crowded, refused and failed.",
		}, []string{"transport", "partner", "outcome"}),
		verdicts: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "edigw_verdicts_total", Help: "Deliveries with a receipt, by verdict (first, duplicate, drift and so on).",
		}, []string{"transport", "verdict"}),
		rejections: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "edigw_rejections_total", Help: "Rejected deliveries, by reason and partner. If authentication failed, the partner is the one named in the request.",
		}, []string{"transport", "partner", "reason"}),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "edigw_receive_seconds", Help: "Seconds between receiving the request headers and responding, for authenticated deliveries.",
			Buckets: []float64{.001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10, 30, 60, 300},
		}, []string{"transport"}),
		last: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "edigw_partner_last_delivery_timestamp_seconds", Help: "Unix time of the partner's most recent delivery for which a receipt was stored.",
		}, []string{"partner"}),
	}
	build := prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "edigw_build_info", Help: "Always 1. The labels identify the build.",
		ConstLabels: prometheus.Labels{"version": version, "commit": buildRevision(), "go": runtime.Version()},
	})
	build.Set(1)
	for _, c := range []prometheus.Collector{m.Inflight, m.SpoolBytes, m.deliveries, m.verdicts, m.rejections, m.seconds, m.last, build} {
		if err := r.Register(c); err != nil {
			return nil, err
		}
	}
	return m, nil
}

// Enter counts a delivery as in flight until leave is called.
func (m *Metrics) Enter(transport string) (leave func()) {
	if m == nil {
		return func() {}
	}
	g := m.Inflight.WithLabelValues(transport)
	g.Inc()
	return g.Dec
}

// Count records a delivery whose response was sent at the given time.
func (m *Metrics) Count(l *Line, now time.Time) {
	if m == nil {
		return
	}
	m.deliveries.WithLabelValues(l.Transport, l.Partner, l.Outcome()).Inc()
	if reason := l.reason(); reason != "" {
		m.rejections.WithLabelValues(l.Transport, l.attributedPartner(), reason).Inc()
		if l.Receipt == nil {
			m.refusals.note(l, reason, now)
			m.store(l, reason, now)
		}
		if l.Diagnosis != nil && l.Request.HasContent && l.attributedPartner() == UnknownPartner {
			m.senders.note(l, reason, now)
		}
	} else if l.Err != nil && l.Outcome() == "failed" && !errors.Is(l.Err, context.Canceled) {
		m.refusals.note(l, internalError, now)
		m.store(l, internalError, now)
	} else if outcome := l.Outcome(); outcome == "busy" || outcome == "crowded" {
		m.store(l, outcome, now)
	}
	if l.Partner == UnknownPartner {
		return // fast rejections of unauthenticated clients would distort the latency
	}
	m.seconds.WithLabelValues(l.Transport).Observe(l.Took.Seconds())
	if l.Receipt != nil {
		m.verdicts.WithLabelValues(l.Transport, string(l.Receipt.Verdict)).Inc()
		m.last.WithLabelValues(l.Partner).Set(float64(now.UnixMilli()) / 1000)
	}
}

// Reject counts a rejected request that is not a delivery, such as an unexpected MDN. The partner argument must be the
// ID of a configured partner.
func (m *Metrics) Reject(transport, partner, reason string) {
	if m != nil {
		m.rejections.WithLabelValues(transport, partner, reason).Inc()
	}
}

// attributedPartner returns the authenticated partner, or else the claimed one, so that a failed signature is reported under the
// partner that it concerns.
func (l *Line) attributedPartner() string {
	if l.Partner == UnknownPartner && l.Claimed != "" {
		return l.Claimed
	}
	return l.Partner
}

// reason returns the rejection reason, from a fixed set. It is empty for successes and internal errors.
func (l *Line) reason() string {
	if l.Receipt != nil {
		return l.Receipt.Answer.Told().Problem
	}
	if r := (*Rejection)(nil); l.Reason == "" && errors.As(l.Err, &r) {
		return r.Reason
	}
	if fast := (*TooFast)(nil); l.Reason == "" && errors.As(l.Err, &fast) {
		return "rate-exceeded"
	}
	if full := (*NoRoom)(nil); l.Reason == "" && errors.As(l.Err, &full) {
		return "disk-low"
	}
	if l.Reason == "" && errors.As(l.Err, new(*Paused)) {
		return ReasonPaused
	}
	if l.Reason == "" && errors.Is(l.Err, ErrNotDurable) {
		return "not-durable"
	}
	return l.Reason
}

func buildRevision() string {
	if b, ok := debug.ReadBuildInfo(); ok {
		for _, s := range b.Settings {
			if s.Key == "vcs.revision" {
				return s.Value
			}
		}
	}
	return "unknown"
}
