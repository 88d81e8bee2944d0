package server

import (
	"time"

	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/projection/arrivals"
	"github.com/edigw/edigw/internal/projection/conversion"
	"github.com/edigw/edigw/internal/projection/indexes"
)

// conversions returns the projections that bring the rows of earlier releases up to date.
func (s *Server) conversions() []projection.Projection {
	list := &conversion.List{Pool: s.database.Pool, Now: time.Now}
	// The checkpoints of release 0.6 look like this release's own. Its last process ends when one of this release starts.
	started := time.Now()
	return list.Projections(append(s.payables.Conversions(),
		conversion.Conversion{Projection: projection.Projection{
			Name: indexes.ShipmentsJob, Interval: 5 * time.Second, Pass: s.indexer().Shipments},
			Reopened: func() time.Time { return started }},
		conversion.Conversion{Projection: projection.Projection{
			Name: arrivals.Job, Interval: 10 * time.Second, Timeout: 2 * time.Minute,
			Pass: (&arrivals.Backfill{Pool: s.database.Pool}).Pass}},
	)...)
}
