package server

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/edigw/edigw/habits"
	"github.com/edigw/edigw/partners"
)

// trafficCollector tells who is silent and whose numbers are missing, in the words of all
// processes.
type trafficCollector struct {
	store    habits.Store
	partners func() []*partners.Partner
	fail     func(error)
}

var (
	partnerSilent     = prometheus.NewDesc("edigw_partner_silent", "1 while the partner is silent for longer than is usual.", []string{"partner"}, nil)
	partnerExpectedBy = prometheus.NewDesc("edigw_partner_expected_by_timestamp_seconds", "By when the partner is to be heard so as not to be silent, Unix time.", []string{"partner"}, nil)
	sequenceGaps      = prometheus.NewDesc("edigw_sequence_gaps", "Gaps in the partner's control references that are open.", []string{"partner"}, nil)
)

// Describe implements prometheus.Collector.
func (c trafficCollector) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{partnerSilent, partnerExpectedBy, sequenceGaps} {
		to <- d
	}
}

// Collect implements prometheus.Collector. Where the database does not answer the series are
// missing. Who is not known yet is not silent, so that an alarm has something to compare.
func (c trafficCollector) Collect(to chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), collectTimeout)
	defer cancel()
	standings, err := c.store.Standings(ctx)
	if err != nil {
		c.fail(err)
		return
	}
	of := map[string]habits.Standing{}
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
