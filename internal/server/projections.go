package server

import (
	"context"
	"time"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/habits"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/projection/reporting"
)

// listProjections returns the projections that this process runs. docs/reference/metrics.md lists their names.
func (s *Server) listProjections() []projection.Projection {
	list := []projection.Projection{
		{Name: "recovery", Interval: 2 * time.Second, Pass: s.keeper.Pass},
		{Name: "number_index", Interval: 10 * time.Second, Pass: s.indexNumbers},
		{Name: "seller_index", Interval: 5 * time.Second, Pass: s.indexSellers},
		{Name: "search_index", Interval: time.Minute, Pass: s.indexForSearch},
		s.archiveProjection(),
	}
	list = append(list, s.payables.Jobs(s.keeper)...)
	list = append(list, s.conversions()...)
	if s.config.NoStatistics {
		return list
	}
	return append(list,
		projection.Projection{Name: reporting.Job, Interval: 2 * time.Second, Settle: reporting.CommitLag, Pass: s.newAggregator().Pass},
		projection.Projection{Name: "baselines", Interval: time.Minute, Pass: s.baselinePass()},
	)
}

func (s *Server) startProjections() {
	s.projections = projection.NewRunner(s.log, s.listProjections()...)
	s.projections.Changes = s.changes
	s.registry.MustRegister(s.projections)
	s.jobs.Go(s.projections.Run)
}

func (s *Server) newAggregator() *reporting.Aggregator {
	return &reporting.Aggregator{Gateway: s.gateway, Partners: s.Admin.directory.Partners}
}

func (s *Server) baselinePass() func(context.Context) (bool, error) {
	w := &habits.Watcher{Pool: s.database.Pool, Partners: s.Admin.directory.Partners, Now: s.clock.Now,
		NewID: s.clock.NewID, Log: s.log}
	return func(ctx context.Context) (bool, error) { return false, w.Pass(ctx) }
}

// indexNumbers makes rejected and held interchanges searchable by their document numbers. It works off any backlog,
// such as the rows of an earlier release; a message search indexes the latest rows itself.
func (s *Server) indexNumbers(ctx context.Context) (more bool, err error) {
	const batch = 100
	n, err := s.gateway.IndexNumbers(ctx, batch)
	return n == batch, err
}

// indexLatestShipments indexes the despatch advices of an earlier release for a few seconds, because new advices
// wait for a large backlog. The shipment_index projection does the rest, and reports any failure.
func (s *Server) indexLatestShipments(ctx context.Context) {
	store := documents.Store{Pool: s.database.Pool}
	for began := time.Now(); time.Since(began) < 5*time.Second; {
		if more, err := store.IndexShipments(ctx); err != nil || !more {
			return
		}
	}
}

// indexSellers makes documents searchable by the name of their seller, where that is not the partner's name.
func (s *Server) indexSellers(ctx context.Context) (more bool, err error) {
	const batch = 2000
	names := map[string]string{}
	for _, p := range s.Admin.directory.Partners() {
		names[p.ID] = p.Name
	}
	return documents.Store{Pool: s.database.Pool}.IndexSellers(ctx, names, s.clock.Now(), batch)
}

// indexForSearch indexes documents by the parts of their number and by amount. A search reads the latest ones directly.
func (s *Server) indexForSearch(ctx context.Context) (more bool, err error) {
	const batch = 2000
	return documents.Store{Pool: s.database.Pool}.IndexForSearch(ctx, s.clock.Now(), batch)
}
