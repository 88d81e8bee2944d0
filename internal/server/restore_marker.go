package server

import (
	"context"
	"path/filepath"

	"github.com/edigw/edigw/node"
)

// marksDir is where a gateway marks what it saw of its database: outside of it, so that a
// backup that is put in its place does not bring the mark along.
func marksDir(dataDir string) string { return filepath.Join(dataDir, "marks") }

// openMarker looks whether the database went back since a gateway of this data folder
// last saw it. From here on each connection looks before it is used, and nothing is
// answered from memory while none stands.
func (s *Server) openMarker(ctx context.Context) error {
	c, g := &s.config, s.gateway
	mark, err := node.Open(ctx, node.Options{
		Dir: marksDir(c.DataDir), Alone: s.database.Embedded != nil, Conn: s.database.Pool.Config().ConnConfig,
		Receipts: c.receiptLogDir(), Log: s.log,
		Numbers: g.Numbers.Leased, NewID: g.NewID,
		Stands: func(stands bool) {
			if stands {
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
