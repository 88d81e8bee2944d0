package gateway

import (
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/partners"
)

// SenderOf returns the configured partner that the envelope of an interchange names as its sender, or nil. It matches
// identifiers as Receive does, for channels that have no authenticated partner.
func (g *Gateway) SenderOf(ic *edi.Interchange) *partners.Partner {
	return g.interchangeOwner(&deliveryState{Delivery: &Delivery{}}, ic)
}
