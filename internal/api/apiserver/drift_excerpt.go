package apiserver

import (
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/compare"
)

// selectsFromBatch reports whether a comparison is limited to one held message of a large batch. v may be nil.
func selectsFromBatch(v *dedup.Variant, out *api.DriftDetail) bool {
	return v != nil && gateway.IsLargeBatch(v) && out.Narrowed && len(out.Selected) == 1
}

// selectedIn returns the one selected message of v, unless its payload has been purged.
func (c *call) selectedIn(partner string, v *dedup.Variant, out *api.DriftDetail) (carried []gateway.Carried, _ error) {
	err := c.api.Gateway.CarriedBy(c.ctx(), partner, v, func(i int) bool { return i == out.Selected[0] }, func(m gateway.Carried) error {
		carried = append(carried, m)
		return nil
	})
	return carried, err
}

// compareExcerpts compares the one selected message of later with its original, without reading the other messages of either
// payload. It sets no comparison if the original is not at hand.
func (c *call) compareExcerpts(a *dedup.Alert, later *dedup.Variant, out *api.DriftDetail) error {
	selected, err := c.selectedIn(a.Partner, later, out)
	if err != nil || len(selected) != 1 {
		return err
	}
	o, err := c.originalOfHeld(a, later, func(each func(gateway.Carried)) error { each(selected[0]); return nil }, out)
	if err != nil || o.variant == nil && out.Comparison == nil {
		return err
	}
	out.With = o.reference()
	if out.Comparison != nil { // of business facts
		out.Note, out.Incomplete = o.left, o.left != ""
		return nil
	}
	if o.left != "" || o.variant.Length == 0 || o.variant.Length > maxCompared {
		return nil
	}
	before, err := c.api.Gateway.Excerpt(c.ctx(), o.key.Partner, o.variant, o.message)
	if before == nil {
		return err
	}
	after, err := c.api.Gateway.Excerpt(c.ctx(), a.Partner, later, selected[0].Index)
	if after != nil && after.Envelope.Syntax == before.Envelope.Syntax {
		out.Comparison = compare.Diff(before, after, c.api.Names(after.Envelope.Syntax))
	}
	return err
}
