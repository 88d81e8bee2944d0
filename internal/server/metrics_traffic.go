package server

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/edigw/edigw/internal/projection/baselines"
	"github.com/edigw/edigw/partners"
)

// trafficCollector exports silent partners and control reference gaps.
type trafficCollector struct {
	store    baselines.Store
	partners func() []*partners.Partner
	fail     func(error)
}

var (
	partnerSilent = prometheus.NewDesc("edigw_partner_silent",
		"1 if the partner has been silent for longer than usual, otherwise 0.", []string{"partner"}, nil)
	partnerExpectedBy = prometheus.NewDesc("edigw_partner_expected_by_timestamp_seconds",
		"Unix time after which the partner is considered silent if no further delivery arrives.", []string{"partner"}, nil)
	sequenceGaps = prometheus.NewDesc("edigw_sequence_gaps", "Unresolved gaps in the partner's sequence of control references.",
		[]string{"partner"}, nil)
)

// Describe implements prometheus.Collector.
func (c trafficCollector) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{partnerSilent, partnerExpectedBy, sequenceGaps} {
		to <- d
	}
}

// Collect implements prometheus.Collector. It omits the series if the query fails. A partner without a baseline is
// exported as not silent, so that alert rules have a series.
func (c trafficCollector) Collect(to chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), collectTimeout)
	defer cancel()
	standings, err := c.store.Standings(ctx)
	if err != nil {
		c.fail(err)
		return
	}
	of := map[string]baselines.Standing{}
	for _, s := range standings {
		of[s.Partner] = s
	}
	gauge := func(d *prometheus.Desc, v float64, partner string) {
		to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, partner)
	}
	for _, p := range c.partners() {
		s := of[p.ID]
		silent := 0.0
		if s.Silent {
			silent = 1
		}
		gauge(partnerSilent, silent, p.ID)
		gauge(sequenceGaps, float64(s.Gaps), p.ID)
		if s.ExpectedBy != nil {
			gauge(partnerExpectedBy, float64(s.ExpectedBy.Unix()), p.ID)
		}
	}
}
