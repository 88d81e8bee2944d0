package gateway

import (
	"context"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/partners"
)

// allowAcceptedDuplicates lifts the rejection of an interchange whose sender the partner may no longer use, if exactly
// these bytes were accepted while it could. The repeat then gets its stored response, instead of "rejected" for
// something that was posted. It sends no statement unless an interchange was rejected for its sender.
func (g *Gateway) allowAcceptedDuplicates(ctx context.Context, in *deliveryState) error {
	type claim struct {
		p     *part
		owner *partners.Partner
		key   dedup.Ref
	}
	var claims []claim
	var refs []dedup.Ref
	for _, p := range in.parts {
		if p.reject == nil || p.reject.Answer != ToldSenderNotAllowed {
			continue
		}
		owners := []*partners.Partner{in.Partner}
		for _, id := range in.Partner.SpeaksFor {
			if g.Partner != nil && len(claims) < maxFormerSenderKeys {
				owners = append(owners, g.Partner(id))
			}
		}
		for _, owner := range owners {
			if owner != nil {
				key := dedup.Ref{Partner: owner.ID, ID: dedup.InterchangeKey(p.ic, keyShape(owner.Policy))}
				claims, refs = append(claims, claim{p, owner, key}), append(refs, key)
			}
		}
	}
	if len(claims) == 0 {
		return nil
	}
	keys, err := dedup.LoadFor(ctx, g.Pool, dedup.SortRefs(refs), nil)
	if err != nil {
		return err
	}
	for _, c := range claims {
		if k := keys[c.key]; k != nil && c.p.reject != nil {
			if v := k.Find(c.p.ic.PayloadSHA256); v != nil && (v.State == dedup.Accepted || v.State == dedup.Superseded) {
				c.p.reject = nil
				g.assignOwner(in, c.p, c.owner)
			}
		}
	}
	return nil
}

// maxFormerSenderKeys bounds the keys that are tried under the partners that a VAN speaks for.
const maxFormerSenderKeys = 10_000
