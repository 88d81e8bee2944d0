package server

import (
	"context"
	"path/filepath"

	"github.com/edigw/edigw/internal/restore/detection"
)

// marksDir returns the directory of the restore markers. It is outside the database, so that restoring a backup does
// not restore the markers.
func marksDir(dataDir string) string { return filepath.Join(dataDir, "marks") }

// openMarker checks whether the database was restored since a gateway with this data directory last saw it. From then
// on, every new connection repeats the check, and the response cache is disabled while the database is unreachable.
func (s *Server) openMarker(ctx context.Context) error {
	c, g := &s.config, s.gateway
	s.keeper.LogHeartbeat(detection.LastUnlogged(marksDir(c.DataDir)))
	mark, err := detection.Open(ctx, detection.Options{
		Dir: marksDir(c.DataDir), Alone: s.database.Embedded != nil, Conn: s.database.Pool.Config().ConnConfig,
		BeforeConnect: s.database.Pool.Config().BeforeConnect,
		Receipts:      c.receiptLogDir(), Lost: s.keeper.AnyLost, Log: s.log,
		Numbers: g.Numbers.Leased, NewID: g.NewID, LowSpace: s.lowSpace,
		Stands: func(reachable bool) {
			if reachable {
				g.Trust()
			} else {
				g.Doubt()
			}
		},
	})
	if err != nil {
		return err
	}
	s.database.mark.Store(mark)
	s.markerJob.Go(mark.Run)
	return nil
}

// responseCacheSize returns the size of the response cache. The cache is valid only while the marker's connection proves
// that the server has not been replaced. A connection to a pooler outlives the server, so there the cache is off.
func (s *Server) responseCacheSize() int64 {
	if s.database.Pooled {
		return 0
	}
	return responseCacheBytes
}

// closeMarker writes the final marker. The process must not commit anything afterwards.
func (s *Server) closeMarker(ctx context.Context) error {
	s.markerJob.Stop()
	if mark := s.database.mark.Load(); mark != nil {
		return mark.Close(ctx)
	}
	return nil
}
