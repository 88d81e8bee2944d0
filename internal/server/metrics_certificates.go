package server

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/partners/keys"
)

// certificateCollector exports when each partner runs out of certificates for a purpose. A successor that follows
// without a gap extends that time.
type certificateCollector struct {
	partners func() []*partners.Partner
	now      func() time.Time
}

var certificateExpiry = prometheus.NewDesc("edigw_certificate_expiry_timestamp_seconds",
	"Unix time after which the partner has no valid certificate for the given purpose.", []string{"partner", "purpose"}, nil)

// Describe implements prometheus.Collector.
func (c certificateCollector) Describe(to chan<- *prometheus.Desc) { to <- certificateExpiry }

// Collect implements prometheus.Collector.
func (c certificateCollector) Collect(to chan<- prometheus.Metric) {
	now := c.now()
	for _, p := range c.partners() {
		if !p.CanDeliver() {
			continue
		}
		for _, e := range p.Ends(now) {
			to <- prometheus.MustNewConstMetric(certificateExpiry, prometheus.GaugeValue, float64(e.At.Unix()), p.ID, e.Purpose)
		}
	}
}

// keyCollector exports the same for the gateway's keys. After that time, MDNs and receipts cannot be signed and
// partners cannot encrypt. It reports the earliest of the expiries that raise events.
type keyCollector struct {
	keys     func(context.Context) ([]*keys.Key, error)
	partners func() []*partners.Partner
	now      func() time.Time
	fail     func(error)
}

var keyExpiry = prometheus.NewDesc("edigw_key_expiry_timestamp_seconds",
	"Unix time after which the organisation has no key with a valid certificate for the given purpose that its active partners "+
		"can use, or a key in a partner's route.key stops signing.", []string{"organisation", "purpose"}, nil)

// Describe implements prometheus.Collector.
func (c keyCollector) Describe(to chan<- *prometheus.Desc) { to <- keyExpiry }

// Collect implements prometheus.Collector. It omits the series if the query fails.
func (c keyCollector) Collect(to chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), collectTimeout)
	defer cancel()
	list, err := c.keys(ctx)
	if err != nil {
		c.fail(err)
		return
	}
	type series struct{ organisation, purpose string }
	earliest := map[series]time.Time{}
	for _, e := range ourExpiries(list, c.partners(), c.now()) {
		for _, purpose := range e.Purposes {
			s := series{e.Whose, purpose}
			if known, ok := earliest[s]; !ok || e.At.Before(known) {
				earliest[s] = e.At
			}
		}
	}
	for s, at := range earliest {
		to <- prometheus.MustNewConstMetric(keyExpiry, prometheus.GaugeValue, float64(at.Unix()), s.organisation, s.purpose)
	}
}
