package console

import (
	"slices"

	"github.com/edigw/edigw/compare"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/identity"
)

// sharedChange shows the differences that all drifts of a row have, as they appear in one of them.
type sharedChange struct {
	*comparisonView
	Example        workRow
	PaymentDetails string
	Confirmation   string // of the proposal
}

// sharedChangeOf compares the first document of a member with its original, and omits everything that is equal. It returns
// nil if the original may be another supplier's, because the members of such a row have not been compared by segment.
func (v *visit) sharedChangeOf(member workRow) (*sharedChange, error) {
	detail, err := get[api.DriftDetail](v, at("drift", member.ID))
	if err != nil {
		return nil, err
	}
	ofOtherSupplier := func(s dedup.Suspicion) bool {
		return s.Code == string(identity.SharedNumber) || s.Earlier != nil && s.Earlier.Partner != detail.Partner
	}
	if slices.ContainsFunc(detail.Suspicions, ofOtherSupplier) {
		return nil, nil
	}
	c := v.newComparison(nil)
	c.View, c.Withheld = viewSide, detail.Withheld
	number := member.Number
	if len(detail.Versions) > 0 {
		d := detail.Versions[0]
		number = d.Number
		if d.Rows = slices.DeleteFunc(d.Rows, func(r api.ComparedRow) bool { return !r.Differs }); len(d.Rows) > 0 {
			c.Documents = append(c.Documents, d)
		}
	}
	if r := detail.Comparison; r != nil && !detail.Withheld {
		i := slices.IndexFunc(r.Messages, func(m compare.MessageResult) bool {
			return m.Kind == compare.Changed && compare.Clean(m.Number) == number
		})
		if i >= 0 {
			c.Segments = &compare.Result{Class: compare.Business, Formats: r.Formats, Messages: r.Messages[i : i+1]}
			c.Table = driftTableOf(c.Segments, false)
		}
	}
	return &sharedChange{&c, member, detail.PaymentDetails, detail.Confirmation}, nil
}
