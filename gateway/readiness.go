package gateway

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/postgres/pgtx"
)

// unreadyFor is how long a write failure keeps this process unready. It must expire, because a load balancer sends an
// unready process no delivery that could show that it has recovered.
const unreadyFor = time.Minute

// writeFailure is a database failure that read-only health checks cannot detect, such as a full disk.
type writeFailure struct {
	err error
	at  time.Time
}

// updateReadiness updates readiness from the result of a write and returns err unchanged. SQLSTATE classes 53
// (insufficient resources), 58 (system error) and XX (internal error) mark the gateway unready.
func (g *Gateway) updateReadiness(err error) error {
	switch state := pgtx.SQLState(err); {
	case err == nil:
		g.lastFailure.Store(nil)
	case strings.HasPrefix(state, "53"), strings.HasPrefix(state, "58"), strings.HasPrefix(state, "XX"):
		g.lastFailure.Store(&writeFailure{err, time.Now()})
	}
	return err
}

// Failing is a readiness check. If the database fails to store a delivery, Failing returns the database error for one
// minute or until the next successful write, whichever comes first.
func (g *Gateway) Failing(context.Context) error {
	if f := g.lastFailure.Load(); f != nil && time.Since(f.at) <= unreadyFor {
		return fmt.Errorf("the last delivery could not be stored: %w", f.err)
	}
	return nil
}
