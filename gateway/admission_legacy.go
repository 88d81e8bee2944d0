package gateway

import (
	"context"
	"os"
	"time"

	"github.com/edigw/edigw/internal/admission"
)

// Former names, kept until their callers are updated.

type room = admission.Lease

const (
	lookUp          = lookupConn
	transaction     = transactionConn
	refusing        = refusalConn
	startsAgain     = maxAttempts
	defaultPatience = defaultTimeout
)

func (g *Gateway) takeOff(in *intake) (func(), bool) { return g.lockKeys(in) }
func (g *Gateway) turn(ctx context.Context, in *intake, use connUse) (func(), error) {
	return g.acquire(ctx, in, use)
}
func (g *Gateway) enterRoom(ctx context.Context, in *intake, parts []*part) error {
	return g.reserveMemory(ctx, in, parts)
}
func (g *Gateway) leaveRoom(in *intake) { g.releaseMemory(in) }
func (g *Gateway) atWork(ctx context.Context, d *Delivery, limited bool, do func() error) error {
	return g.withCPU(ctx, d, limited, do)
}
func (g *Gateway) splitInTurn(ctx context.Context, d *Delivery) (*intake, error) {
	return g.splitWithCPU(ctx, d)
}
func (g *Gateway) wrote(err error) error              { return g.recordWriteResult(err) }
func (g *Gateway) patience(d *Delivery) time.Duration { return g.timeout(d) }
func unnamed(dir string) (*os.File, error)            { return admission.TempFile(dir) }
