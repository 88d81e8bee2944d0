package server

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/projection/conversion"
)

// conversions returns the projections that bring the rows of earlier releases up to date.
func (s *Server) conversions() []projection.Projection {
	list := &conversion.List{Pool: s.database.Pool, Now: time.Now}
	return list.Projections(append(s.payables.Conversions(),
		conversion.Conversion{Projection: projection.Projection{
			Name: "shipment_index", Interval: 5 * time.Second, Pass: s.indexShipments}},
	)...)
}

// indexShipments brings the shipment keys of earlier releases' despatch advices up to date. New advices wait for the
// first step, but not for the second.
func (s *Server) indexShipments(ctx context.Context) (more bool, err error) {
	pool := s.database.Pool
	if more, err = (documents.Store{Pool: pool}).IndexShipments(ctx); more || err != nil {
		return more, err
	}
	if more, err = s.gateway.IndexLoads(ctx); more || err != nil {
		return more, err
	}
	// Both steps skip the advices that another transaction has locked.
	left := false
	var b pgx.Batch
	documents.QueueUnindexedShipments(&b, 1, func(*documents.Candidate) { left = true })
	if err = pool.SendBatch(ctx, &b).Close(); err == nil && !left {
		left, err = documents.HasOutdatedShipments(ctx, pool)
	}
	if left {
		return false, projection.ErrWaiting
	}
	return false, err
}
