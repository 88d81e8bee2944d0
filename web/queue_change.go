package web

import (
	"net/http"
	"slices"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/api/ruling"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
)

// changesView is the table of many changed documents, of one file or of a row.
type changesView struct {
	*api.ChangeTable
	HasAmounts bool // some document asks for another amount than its original

	link func(api.ChangedDocument) string
}

// newChanges returns nil if table is nil. link returns the address of a document's own review, or "".
func newChanges(table *api.ChangeTable, link func(api.ChangedDocument) string) *changesView {
	if table == nil {
		return nil
	}
	return &changesView{table, len(table.Differences) > 0 || slices.ContainsFunc(table.Groups, func(g api.ChangeGroup) bool {
		return slices.ContainsFunc(g.Rows, func(r api.ChangeRow) bool { return len(r.Differences) > 0 })
	}), link}
}

// Link returns the address of a document's own review, or "".
func (c *changesView) Link(d api.ChangedDocument) string { return c.link(d) }

// Signed formats a difference with its sign.
func (*changesView) Signed(m model.Money) string { return ruling.Difference(m) }

// sharedChange describes the drifts of a row.
type sharedChange struct {
	Changes        *changesView // nil if the originals may be other suppliers'
	PaymentDetails string
	Confirmation   string // of the proposal

	choices []decisionChoice // on the page of one of the drifts
}

// sharedChangeOf reads the changes of a row, together with one of its members.
func (v *visit) sharedChangeOf(member workRow) (*sharedChange, error) {
	detail, err := ask[api.DriftDetail](v, http.MethodGet, at("drift", member.ID), nil, apiserver.WholeRowHeader, member.ProblemID)
	if err != nil {
		return nil, err
	}
	c := &sharedChange{PaymentDetails: detail.PaymentDetails, Confirmation: detail.Confirmation,
		choices: driftFormOf(detail.AlertItem).Choices}
	ofOtherSupplier := func(s dedup.Suspicion) bool {
		return s.Code == string(identity.SharedNumber) || s.Earlier != nil && s.Earlier.Partner != detail.Partner
	}
	if !slices.ContainsFunc(detail.Suspicions, ofOtherSupplier) {
		c.Changes = newChanges(detail.Table, func(d api.ChangedDocument) string { return at("drift", d.Alert) })
	}
	return c, nil
}
