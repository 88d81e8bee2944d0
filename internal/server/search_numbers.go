package server

import (
	"context"
	"time"

	"github.com/edigw/edigw/internal/periodic"
)

// runNumberIndexing makes rejected and held interchanges searchable by their document numbers. It works off any backlog,
// such as the rows of an earlier release; a message search indexes the latest rows itself.
func (s *Server) runNumberIndexing(ctx context.Context) {
	const interval, batch = 10 * time.Second, 100
	periodic.RunDelayed(ctx, interval, func() {
		for {
			n, err := s.gateway.IndexNumbers(ctx, batch)
			if err != nil && ctx.Err() == nil {
				s.log.Warn("failed to index the numbers of rejected documents", "retry_in", interval, "err", err)
			}
			if err != nil || n < batch {
				return
			}
		}
	})
}
