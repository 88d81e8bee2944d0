package gateway

import (
	"context"
	"os"

	"github.com/edigw/edigw/internal/admission"
)

// Former names, kept until their callers are updated.

const lookUp = lookupConn

func (g *Gateway) turn(ctx context.Context, in *intake, use connUse) (func(), error) {
	return g.acquire(ctx, in, use)
}
func (g *Gateway) atWork(ctx context.Context, d *Delivery, limited bool, do func() error) error {
	return g.withCPU(ctx, d, limited, do)
}
func unnamed(dir string) (*os.File, error) { return admission.TempFile(dir) }
