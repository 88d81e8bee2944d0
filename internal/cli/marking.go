package cli

import (
	"context"
	"path/filepath"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/node"
)

// marksDir is where a gateway marks what it saw of its database: outside of it, so that a
// backup that is put in its place does not bring the mark along.
func marksDir(dataDir string) string { return filepath.Join(dataDir, "marks") }

// prepareMark looks whether the database went back since a gateway of this data folder
// last saw it. From here on each connection looks before it is used, and nothing is
// answered from memory while none stands.
func (s *started) prepareMark(ctx context.Context, dataDir, receipts string, g *gateway.Gateway) error {
	mark, err := node.Open(ctx, node.Options{
		Dir: marksDir(dataDir), Alone: s.database.server != nil, Conn: s.database.pool.Config().ConnConfig, Log: s.log, Receipts: receipts,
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
	watched, cancel := context.WithCancel(context.WithoutCancel(ctx))
	ended := make(chan struct{})
	s.unmark = func(ctx context.Context) error {
		cancel()
		<-ended
		return mark.Close(ctx)
	}
	go func() {
		defer close(ended)
		mark.Run(watched)
	}()
	return nil
}

// endMark sets the last mark; nothing is committed any more by this process.
func (s *started) endMark(ctx context.Context) error {
	if s.unmark == nil {
		return nil
	}
	return s.unmark(ctx)
}
