package web

import (
	"net/http"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/compare"
)

// The views of a comparison. All but the first are on the tab of segments.
const (
	viewDocuments = "documents"
	viewSide      = "side"
	viewUnified   = "unified"
	viewRaw       = "raw"
)

// comparisonView compares an original with a changed, respelled or renumbered copy. Each array has the original first.
type comparisonView struct {
	URL  string // of the page, to which the tabs add their view
	View string
	All  bool // equal segments are shown too

	Changes   *changesView // nil unless several documents have changed
	Documents []api.DocumentComparison
	Partial   bool // Documents does not cover everything that the decision applies to
	Heads     [2]comparisonHead
	Withheld  bool

	Segments     *compare.Result // nil if the payloads were not compared
	Table        driftTable
	Raw          [2]rawPayload
	Interchanges *api.DriftInterchanges
	Note         string // why Segments is missing or incomplete
	Incomplete   bool
}

// comparisonHead describes one side of a comparison.
type comparisonHead struct {
	Name     string // original or new
	Link     string
	Received time.Time
	Partner  string       // set only if the sides have different partners
	Invoice  *api.Invoice // nil if the side has no invoice status
}

// rawPayload is the beginning of the bytes of one side.
type rawPayload struct {
	Bytes    driftBytes
	Lacks    bool // it does not contain the selected interchange
	Download string
}

// newComparison selects the view that the request asks for, or else the first that has something to show.
func (v *visit) newComparison(documents []api.DocumentComparison) comparisonView {
	c := comparisonView{View: viewDocuments, All: v.field("show") == "all", Documents: documents,
		Heads: [2]comparisonHead{{Name: "original"}, {Name: "new"}}}
	switch asked := v.field("view"); {
	case asked == viewSide, asked == viewUnified, asked == viewRaw && v.who.SeesPayloads():
		c.View = asked
	case len(documents) == 0:
		c.View = viewSide
	}
	return c
}

func (c *comparisonView) namePartners(original, later string) {
	if original != later {
		c.Heads[0].Partner, c.Heads[1].Partner = original, later
	}
}

// duplicateOf compares a possible duplicate with its original. It returns nil if p names no original, or if that has
// been purged.
func (v *visit) duplicateOf(p *api.Payment) (*comparisonView, error) {
	if p == nil || p.Original == nil {
		return nil, nil
	}
	var documents []api.DocumentComparison
	if p.Comparison != nil {
		documents = append(documents, *p.Comparison)
	}
	c := v.newComparison(documents)
	c.URL = v.driftAlong(at("documents", p.Document))
	c.Withheld = !api.SeesDocuments(v.who) || c.View != viewDocuments && !v.who.SeesPayloads()
	for side, id := range []any{*p.Original, p.Document} {
		i, err := get[api.Invoice](v, at("invoices", id))
		if isGone(err) {
			return nil, nil
		} else if err != nil {
			return nil, err
		}
		c.Heads[side].Invoice, c.Heads[side].Received = &i, i.ReceivedAt
	}
	original := c.Heads[0].Invoice
	c.namePartners(original.Partner, c.Heads[1].Invoice.Partner)
	c.Heads[0].Link = original.Page
	if c.View == viewDocuments || !v.who.SeesPayloads() {
		return &c, v.recordLook(original.Partner, original.MessageID, "document_id", original.ID)
	}
	return &c, v.compareInvoicePayloads(&c)
}

// compareInvoicePayloads compares the interchanges that brought two invoices. If either is purged or long, it selects
// the raw view instead.
func (v *visit) compareInvoicePayloads(c *comparisonView) error {
	for side, head := range c.Heads {
		i, raw := head.Invoice, &c.Raw[side]
		err := v.route(&raw.Bytes, http.MethodGet, link(at("messages", i.Partner, i.MessageID, "raw"), "document_id", i.ID), nil, nil)
		if err != nil && !isGone(err) {
			return err
		}
		raw.Download = link(at("documents", i.ID, "download"), "format", "original")
		if raw.Bytes.Cut || len(raw.Bytes.head) == 0 {
			c.View = viewRaw
		}
	}
	if c.View != viewRaw {
		c.Segments = v.api.Compare(c.Raw[0].Bytes.head, c.Raw[1].Bytes.head)
		c.Table = driftTableOf(c.Segments, c.All)
	}
	return nil
}

// SameDocuments reports whether the payloads differ only outside their documents.
func (c *comparisonView) SameDocuments() bool {
	outsideOnly := c.Segments != nil && (c.Segments.Class == compare.Formatting || c.Segments.Class == compare.Envelope)
	return outsideOnly && c.Note == "" && !c.Partial
}
