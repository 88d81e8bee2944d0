package gateway

import (
	"context"
	"errors"

	"github.com/edigw/edigw/internal/doc/model"
)

// RefersBack reports whether d gets the finding original-not-found if it is posted without a match.
func RefersBack(d *model.Document) bool {
	m := messageResult{revision: uint8(d.Revision()), corrected: model.IsCorrectedInvoice(d.TypeCode)}
	return m.refersBack()
}

// SkipLookups puts a partner in the state that a long run of new deliveries leaves it in.
func (g *Gateway) SkipLookups(partner string) {
	g.limiters.partner(partner).newInARow.Store(newKeysToTrust)
}

// CommitInOneGroup receives new deliveries as if they had arrived at the same moment and needed no lookup.
func (g *Gateway) CommitInOneGroup(ctx context.Context, deliveries []*Delivery) error {
	var members []*member
	for _, d := range deliveries {
		in, err := g.splitPayload(ctx, d, modeLive)
		if err != nil {
			return err
		}
		defer in.close()
		in.clearLookup()
		if err := g.prepareInterchanges(ctx, in); err != nil {
			return err
		}
		members = append(members, &member{in: in, err: errAlone})
	}
	g.commitGroup(members)
	var err error
	for _, m := range members {
		err = errors.Join(err, m.err)
	}
	return err
}
