package server

import (
	"context"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/edigw/edigw/internal/retention/inventory"
)

// overdueCollector exports the data that the latest purge kept beyond its period.
type overdueCollector struct {
	pool *pgxpool.Pool
	fail func(error)
}

var (
	overdueItems = prometheus.NewDesc("edigw_retention_overdue_items",
		"Items that open work or a legal hold keeps beyond their period. \"edigw retention status\" gives the remedy.",
		[]string{"kind", "reason"}, nil)
	overdueOldest = prometheus.NewDesc("edigw_retention_overdue_oldest_timestamp_seconds",
		"Unix time at which the oldest overdue item was stored.", []string{"kind", "reason"}, nil)
)

// Describe implements prometheus.Collector.
func (c overdueCollector) Describe(to chan<- *prometheus.Desc) {
	to <- overdueItems
	to <- overdueOldest
}

// Collect implements prometheus.Collector. It omits the series if the query fails.
func (c overdueCollector) Collect(to chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), collectTimeout)
	defer cancel()
	list, err := inventory.RecordedOverdue(ctx, c.pool, "")
	if err != nil {
		c.fail(err)
		return
	}
	for _, d := range list {
		to <- prometheus.MustNewConstMetric(overdueItems, prometheus.GaugeValue, float64(d.Count), d.Kind, d.Reason)
		to <- prometheus.MustNewConstMetric(overdueOldest, prometheus.GaugeValue, float64(d.Oldest.Unix()), d.Kind, d.Reason)
	}
}
