package web

import (
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/outbound/docread"
	"github.com/edigw/edigw/internal/store/documents"
)

// A document's page shows documentRows lines with their packages, or up to maxDocumentRows on request.
const documentRows, maxDocumentRows = 500, 10_000

// maxPackageDepth is the deepest level of the package tree. Deeper packages are listed at that level.
const maxPackageDepth = 8

// documentView is a document prepared for its page.
type documentView struct {
	*documents.Stored
	Rows      []model.BreakdownLine
	Steps     []model.Step
	Tree      []*packageNode
	Truncated bool // there are rows on other pages
	Range     docread.Range
	Chain     chainView
	PDFs      []api.DocumentPDF
	Timeline  documentTimeline
	Partners  partnerNames
	Versions  []documentVersion

	Drift      *driftView      // the review of a held copy, if the page shows one
	Comparison *comparisonView // with that copy, or else with the original of a possible duplicate

	// These are empty unless payment checks apply.
	Invoice     *invoiceSummary
	Payment     *api.Payment
	PaymentForm *decisionForm
	Handovers   []handoverCard
}

// packageNode is a package with its direct contents.
type packageNode struct {
	*model.Package
	Items    []*model.Line
	Children []*packageNode
}

func newDocumentView(p docread.Page, rows docread.Range) documentView {
	view := documentView{Stored: p.Stored, Rows: p.Breakdown.Lines, Steps: p.Breakdown.Steps, Range: rows}
	if !p.HasBreakdown() {
		for i := range p.Lines {
			view.Rows = append(view.Rows, model.BreakdownLine{Line: &p.Lines[i], Figure: model.Figure{Value: p.Lines[i].NetAmount}})
		}
	}
	view.Truncated = view.Total() > 0 && (rows.Offset > 0 || view.Total() > rows.Count)
	view.Tree = packageTree(p.Packages, p.PackagePositions, p.Lines)
	return view
}

// Total returns the number of lines or of packages, whichever is greater.
func (d documentView) Total() int { return max(d.LineCount, d.PackageCount) }

// First returns the position of the page's first row, from 1.
func (d documentView) First() int { return min(d.Range.Offset+1, d.Total()) }

// Last returns the position of the page's last row, which is also the offset of the next page.
func (d documentView) Last() int { return min(d.Range.Offset+d.Range.Count, d.Total()) }

// Previous returns the offset of the previous page.
func (d documentView) Previous() int { return max(0, min(d.Range.Offset, d.Total())-d.Range.Count) }

// FitsOnePage reports whether all rows can be shown at once.
func (d documentView) FitsOnePage() bool { return d.Total() <= maxDocumentRows }

// packageTree nests packages and lines by their parents. positions has those of the packages in their document. Every
// package appears once, even if its parent is missing or the parents form a cycle.
func packageTree(packages []model.Package, positions []int, lines []model.Line) []*packageNode {
	nodes := make([]packageNode, len(packages)+1) // 0 is the root
	nodeAt := map[int]int{}
	for i, position := range positions {
		nodeAt[position] = i + 1
	}
	children := make([][]int, len(nodes))
	for i := range packages {
		parent := nodeAt[packages[i].Parent]
		children[parent] = append(children[parent], i+1)
	}
	var attach func(at int, to *packageNode, depth int)
	attach = func(at int, to *packageNode, depth int) {
		n := &nodes[at]
		if n.Package != nil {
			return
		}
		n.Package, to.Children = &packages[at-1], append(to.Children, n)
		if depth < maxPackageDepth {
			to = n
		}
		for _, child := range children[at] {
			attach(child, to, depth+1)
		}
	}
	for _, at := range children[0] {
		attach(at, &nodes[0], 1)
	}
	for i := range packages {
		attach(i+1, &nodes[0], 1)
	}
	for i := range lines {
		if at := nodeAt[lines[i].Package]; at > 0 {
			nodes[at].Items = append(nodes[at].Items, &lines[i])
		}
	}
	return nodes[0].Children
}

// Name returns the type of the package, or else its level in the hierarchy.
func (n *packageNode) Name() string {
	if text, err := textOf("documents.package." + n.Type); err == nil {
		return text
	}
	if n.Detail != nil && n.Type == "" {
		if text, err := textOf("documents.level." + n.Detail.RawLevel); err == nil {
			return text
		}
	}
	if n.Type == "" && n.SSCC == "" && n.Parent == 0 {
		return say("documents.level.S")
	}
	return strings.TrimSpace(say("documents.package") + " " + n.Type)
}

// Kind names the type of the document.
func (d documentView) Kind() string { return documentKind(d.Class, d.TypeCode) }

// Item returns the document as a list shows it.
func (d documentView) Item() api.DocumentItem { return status.DocumentOf(d.Stored) }

// Unexplained reports whether the stated totals do not follow from the other amounts.
func (d documentView) Unexplained() bool {
	return slices.ContainsFunc(d.Steps, func(s model.Step) bool { return s.Kind == model.StepUnexplained })
}

// OtherFindings returns the findings that the page does not already give as payment reasons.
func (d documentView) OtherFindings() []model.Finding {
	return slices.DeleteFunc(slices.Clone(d.Detail.Findings), func(f model.Finding) bool { return d.Chain.Stated(f.Message) })
}

// Parties returns the document's parties, including a supplier or buyer of which only the name or ID is known.
func (d documentView) Parties() (list []model.Party) {
	for _, p := range []model.Party{
		{Role: "supplier", Name: d.Supplier.Name, ID: model.Identifier{Value: d.Supplier.ID}},
		{Role: "buyer", Name: d.Buyer.Name, ID: model.Identifier{Value: d.Buyer.ID}},
	} {
		if p.Name+p.ID.Value != "" && !slices.ContainsFunc(d.Detail.Parties, func(o model.Party) bool {
			return o.Role == p.Role || o.Name == p.Name && o.ID.Value == p.ID.Value
		}) {
			list = append(list, p)
		}
	}
	return append(list, d.Detail.Parties...)
}

// Transports returns the transport stages of an invoice or despatch advice.
func (d documentView) Transports() []model.Transport {
	if d.Detail.Despatch == nil {
		return d.Detail.Transport
	}
	return slices.Concat(d.Detail.Transport, d.Detail.Despatch.Transport)
}
