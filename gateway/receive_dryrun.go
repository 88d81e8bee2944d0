package gateway

import (
	"context"

	"github.com/edigw/edigw/internal/inbound/admission"
)

// Foresee is a dry run of Receive: it returns the receipt that d would get now, and stores nothing. It runs the
// transaction up to the point where Receive would start writing, and then rolls it back. It therefore also detects
// drift and documents that are already stored. A *Rejection has the same meaning as for Receive, but is not recorded
// in the journal.
//
// Like a failed delivery, a dry run consumes an acknowledgement control number.
func (g *Gateway) Foresee(ctx context.Context, d *Delivery) (*Receipt, error) {
	ctx, cancel := context.WithTimeout(ctx, g.timeout(d))
	defer cancel()
	if d.Fault != nil {
		return nil, d.Fault
	}
	defer admission.CollectFor(d.Payload.Size())()
	in, err := g.splitPayload(ctx, d, modeDryRun)
	if err != nil {
		return nil, err
	}
	defer in.close()
	return restartOnConflict(func() (*Receipt, error) {
		if err := g.allowAcceptedDuplicates(ctx, in); err != nil {
			return nil, err
		}
		if err := g.lookUp(ctx, in); err != nil {
			return nil, err
		}
		if err := g.prepareInterchanges(ctx, in); err != nil {
			return nil, err
		}
		return g.commitAlone(ctx, in)
	})
}
