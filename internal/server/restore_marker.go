package server

import (
	"context"
	"path/filepath"

	"github.com/edigw/edigw/node"
)

// marksDir returns the directory of the restore markers. It is outside the database, so that restoring a backup does
// not restore the markers.
func marksDir(dataDir string) string { return filepath.Join(dataDir, "marks") }

// openMarker checks whether the database was restored since a gateway with this data directory last saw it. From then
// on, every new connection repeats the check, and the response cache is disabled while the database is unreachable.
func (s *Server) openMarker(ctx context.Context) error {
	c, g := &s.config, s.gateway
	mark, err := node.Open(ctx, node.Options{
		Dir: marksDir(c.DataDir), Alone: s.database.Embedded != nil, Conn: s.database.Pool.Config().ConnConfig,
		Receipts: c.receiptLogDir(), Log: s.log,
		Numbers: g.Numbers.Leased, NewID: g.NewID,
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

// closeMarker writes the final marker. The process must not commit anything afterwards.
func (s *Server) closeMarker(ctx context.Context) error {
	s.markerJob.Stop()
	if mark := s.database.mark.Load(); mark != nil {
		return mark.Close(ctx)
	}
	return nil
}
