package gateway

import "github.com/prometheus/client_golang/prometheus"

func partnerDesc(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc(name, help, append([]string{"partner"}, labels...), nil)
}

var (
	partnerConnections = partnerDesc("edigw_partner_connections", "Database connections in use for deliveries from the partner.")
	partnerDeliveries  = partnerDesc("edigw_partner_deliveries", "Authenticated deliveries from the partner that are in flight in this process.")
	partnerPreAuth     = partnerDesc("edigw_partner_unproved", "Deliveries in flight that claim to be from the partner but are not yet authenticated.")
	partnerMemory      = partnerDesc("edigw_partner_memory_bytes", "Bytes of memory reserved for processing and comparing the partner's documents.")
	partnerWaiting     = partnerDesc("edigw_partner_waiting", "Deliveries from the partner that are waiting for an earlier copy of "+
		"the message (copy), a CPU slot or connection (turn), memory (memory) or a group commit (commit).", "for")
	groupSize = prometheus.NewDesc("edigw_commit_group_size", "Deliveries per group commit.", nil, nil)
)

// Describe implements prometheus.Collector.
func (g *Gateway) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{partnerConnections, partnerDeliveries, partnerPreAuth, partnerMemory, partnerWaiting, groupSize} {
		to <- d
	}
}

// Collect implements prometheus.Collector. It reports the size of commit groups, and the resources that each partner
// is using in this process.
func (g *Gateway) Collect(to chan<- prometheus.Metric) {
	l, committing := &g.limiters, g.committers.queued()
	gauge := func(d *prometheus.Desc, n int64, labels ...string) {
		to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, float64(n), labels...)
	}
	to <- prometheus.MustNewConstSummary(groupSize, g.committers.groups.Load(), float64(g.committers.members.Load()), nil)
	for key, state := range l.partners.Range {
		id := key.(string)
		conns, queued := int64(0), l.cpu.Usage(id).Waiting+l.bulkCPU.Usage(id).Waiting
		for _, account := range []string{id, refusalAccount(id)} {
			conns += l.conns.Usage(account).Held
			queued += l.conns.Usage(account).Waiting + l.transactions.Usage(account).Waiting + l.refusals.Usage(account).Waiting
		}
		gauge(partnerConnections, conns, id)
		gauge(partnerDeliveries, l.deliveries.Usage(id).Held, id)
		gauge(partnerPreAuth, l.preAuth.heldBy(id), id)
		gauge(partnerMemory, l.memory.Usage(id).Held, id)
		gauge(partnerWaiting, state.(*partnerState).keyWaiters.Load(), id, "copy")
		gauge(partnerWaiting, int64(queued), id, "turn")
		gauge(partnerWaiting, int64(committing[id]), id, "commit")
		gauge(partnerWaiting, int64(l.memory.Usage(id).Waiting), id, "memory")
	}
}
