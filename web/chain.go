package web

import (
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/model"
)

// chainItems is the number of an order's items that a page lists.
const chainItems = 200

// chainView is the data of the template "chain".
type chainView struct {
	api.Chain
	Current uuid.UUID // the document or outbound message that the page shows
	Class   string    // of its documents
	Details bool      // the user may see quantities and findings

	Reasons []api.PaymentReason // those that the page states above the chain, if they are about the order
}

// chain reads the chain of the resource at path, whose ID is current.
func (v *visit) chain(path string, current uuid.UUID, class string) (chainView, error) {
	c, err := get[api.Chain](v, path+"/chain")
	return chainView{Chain: c, Current: current, Class: class, Details: api.SeesDocuments(v.who)}, err
}

// Unlinked reports whether the page shows an invoice that cites no order, although the partner has orders.
func (c chainView) Unlinked() bool {
	return c.Active && c.Class == model.ClassInvoice && len(c.Orders)+len(c.MissingOrders) == 0
}

// IsCurrent reports whether d is what the page shows.
func (c chainView) IsCurrent(d api.ChainDocument) bool {
	return d.ID == c.Current || d.Outbound != nil && *d.Outbound == c.Current
}

// Stated reports whether the page already gives a finding as a payment reason.
func (c chainView) Stated(finding string) bool {
	return slices.ContainsFunc(c.Reasons, func(r api.PaymentReason) bool {
		return strings.Contains(strings.ToLower(r.Text), strings.ToLower(finding))
	})
}

// Kind names the type of d.
func (chainView) Kind(d api.ChainDocument) string { return documentKind(d.Class, d.TypeCode) }

// Result summarises the findings of d as the last part of a text key, or returns "" if d was not compared.
func (chainView) Result(d api.ChainDocument) string {
	switch {
	case d.Result == "mismatch":
		return "differs"
	case d.Result == "" && len(d.Findings) > 0:
		return "partly"
	case d.Result == "" || d.State != "live":
		return ""
	case d.Result == "matched":
		return "matches"
	case d.Result == "awaiting_goods":
		return d.Result
	}
	return "not_compared"
}

// Items returns the items of o that the page lists.
func (chainView) Items(o api.ChainOrder) []api.ChainItem {
	return o.Items[:min(len(o.Items), chainItems)]
}
