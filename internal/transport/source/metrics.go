package source

import "github.com/prometheus/client_golang/prometheus"

// Counters counts the work of the sources in one process. A nil *Counters counts nothing.
type Counters struct {
	records, deadLetters, errors *prometheus.CounterVec
}

// NewCounters registers the counters with r.
func NewCounters(r prometheus.Registerer) *Counters {
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		c := prometheus.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, labels)
		r.MustRegister(c)
		return c
	}
	return &Counters{
		records: counter("edigw_source_records_total",
			"Records and files that this process received from a source, by result.", "source", "result"),
		deadLetters: counter("edigw_source_dead_letters_total",
			"Records that this process copied to a dead-letter topic or queue.", "source", "reason"),
		errors: counter("edigw_source_errors_total", "Source errors that caused this process to retry.", "source"),
	}
}

// The values of the result label.
const (
	resultAccepted  = "accepted"
	resultDuplicate = "duplicate"
	resultRejected  = "rejected"
)

// add creates the series of a source, so that its first increase is visible.
func (c *Counters) add(source string) {
	if c != nil {
		for _, result := range []string{resultAccepted, resultDuplicate, resultRejected} {
			c.records.WithLabelValues(source, result)
		}
		c.errors.WithLabelValues(source)
	}
}

func (c *Counters) record(source, result string) {
	if c != nil {
		c.records.WithLabelValues(source, result).Inc()
	}
}

func (c *Counters) deadLetter(source, reason string) {
	if c != nil {
		c.deadLetters.WithLabelValues(source, reason).Inc()
	}
}

func (c *Counters) failure(source string) {
	if c != nil {
		c.errors.WithLabelValues(source).Inc()
	}
}
