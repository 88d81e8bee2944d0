package server

import (
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/prometheus/client_golang/prometheus"
)

// poolCollector exports the connection pool's statistics.
type poolCollector struct {
	pool *pgxpool.Pool
}

var (
	poolConnections = prometheus.NewDesc("edigw_database_connections", "Database connections, by state.",
		[]string{"state"}, nil)
	poolLimit = prometheus.NewDesc("edigw_database_connections_max", "Maximum number of database connections.", nil, nil)
	poolWaits = prometheus.NewDesc("edigw_database_waits_total",
		"Number of times a request waited for a database connection.", nil, nil)
	poolWaited = prometheus.NewDesc("edigw_database_wait_seconds_total",
		"Total time spent waiting for a database connection, in seconds.", nil, nil)
)

// Describe implements prometheus.Collector.
func (c poolCollector) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{poolConnections, poolLimit, poolWaits, poolWaited} {
		to <- d
	}
}

// Collect implements prometheus.Collector.
func (c poolCollector) Collect(to chan<- prometheus.Metric) {
	s := c.pool.Stat()
	to <- prometheus.MustNewConstMetric(poolConnections, prometheus.GaugeValue, float64(s.AcquiredConns()), "in_use")
	to <- prometheus.MustNewConstMetric(poolConnections, prometheus.GaugeValue, float64(s.IdleConns()), "idle")
	to <- prometheus.MustNewConstMetric(poolLimit, prometheus.GaugeValue, float64(s.MaxConns()))
	to <- prometheus.MustNewConstMetric(poolWaits, prometheus.CounterValue, float64(s.EmptyAcquireCount()))
	to <- prometheus.MustNewConstMetric(poolWaited, prometheus.CounterValue, s.EmptyAcquireWaitTime().Seconds())
}
