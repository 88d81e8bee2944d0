package server

import (
	"cmp"
	"context"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/edigw/edigw/internal/api/backend"
	"github.com/edigw/edigw/internal/payables/complete"
	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/platform/groupfile"
	"github.com/edigw/edigw/internal/store/outbox"
)

// newERP creates the store of the ERP destinations and the dispatcher for their jobs.
func (s *Server) newERP() {
	c, pool := s.connections(), s.database.Pool
	store := &erp.Store{Pool: pool, Partners: s.Admin.directory.Partners, Accounts: s.Admin.accounts, Now: s.clock.Now,
		NewID: s.clock.NewID, Completion: &complete.Store{Pool: pool, Budget: s.gateway, Patient: true, Archive: s.archive}, Kinds: erpKinds()}
	store.Organisation = s.Admin.directory.Organisation
	store.Matcher = s.newMatcher
	store.Env = func(d *erp.Destination, entered map[string]string) adapter.Env {
		secret := c.secrets(backend.Secrets{Owner: erp.SecretOwner(d.Name), Uses: store.Secrets(d), Values: entered})
		if c.ownExport && d.Kind == "folder" {
			_ = groupfile.MkdirAll(groupfile.Host{}, c.exportDir) // the adapter reports a missing directory
		}
		return adapter.Env{Destination: d.Name, Organisation: d.Organisation, Guard: c.guard, ExportDir: c.exportDir,
			Secret: func(field string) (string, error) {
				if d.Settings[field] == "" {
					return "", nil
				}
				return secret(d.Settings[field])
			}}
	}
	dispatcher := erp.NewDispatcher(store, s.config.WorkLease, s.log)
	store.Wake = dispatcher.Wake
	former := &outbox.Relay{Pool: pool, Target: store.FormerTasks(), NewID: s.clock.NewID, Log: s.log}
	advices := erp.NewDispatcher(store.Advices(), s.config.WorkLease, s.log)
	dispatcher.Changes = s.changes
	advices.Changes = s.changes
	s.workers = append(s.workers, dispatcher, advices)
	s.addWorkers(former.Source(), 1)
	s.Admin.erp = store
}

// erpCollector exports the unfinished hand-overs, which all processes share.
type erpCollector struct {
	store *erp.Store
	fail  func(error)
}

var (
	erpInProgress = prometheus.NewDesc("edigw_erp_in_progress",
		"Invoices and despatch advices that are on their way to an ERP destination, or are being withdrawn from it.", nil, nil)
	erpAttention = prometheus.NewDesc("edigw_erp_attention",
		"Invoices and despatch advices whose hand-over to an ERP destination is in the work queue.", []string{"problem"}, nil)
	erpOldestAttention = prometheus.NewDesc("edigw_erp_attention_oldest_seconds",
		"Age in seconds of the oldest hand-over in edigw_erp_attention, or 0 if there is none.", nil, nil)
)

// Describe implements prometheus.Collector.
func (c erpCollector) Describe(to chan<- *prometheus.Desc) {
	to <- erpInProgress
	to <- erpAttention
	to <- erpOldestAttention
}

// Collect implements prometheus.Collector. It omits the series if the query fails.
func (c erpCollector) Collect(to chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), collectTimeout)
	defer cancel()
	counts, err := c.store.Open(ctx)
	advices, errAdvices := c.store.Advices().Open(ctx)
	if err := cmp.Or(err, errAdvices); err != nil {
		c.fail(err)
		return
	}
	sums, oldest := map[erp.Problem]int{}, 0.0
	for _, n := range slices.Concat(counts, advices) {
		if sums[n.Problem] += n.Count; slices.Contains(erp.Problems, n.Problem) {
			oldest = max(oldest, c.store.Now().Sub(n.Oldest).Seconds())
		}
	}
	to <- prometheus.MustNewConstMetric(erpInProgress, prometheus.GaugeValue, float64(sums[""]))
	to <- prometheus.MustNewConstMetric(erpOldestAttention, prometheus.GaugeValue, oldest)
	for _, p := range erp.Problems {
		to <- prometheus.MustNewConstMetric(erpAttention, prometheus.GaugeValue, float64(sums[p]), string(p))
	}
}
