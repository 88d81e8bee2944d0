package web

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edigw/edigw/documents"
)

// maxDocumentRows is the number of lines, and of packages, that a document's page shows unless all are requested.
const maxDocumentRows = 500

// maxPackageDepth is the deepest level of the package tree. Deeper packages are listed at that level.
const maxPackageDepth = 8

// documentView is a document prepared for its page.
type documentView struct {
	*documents.Stored
	Rows      []documents.BreakdownLine
	Steps     []documents.Step
	Tree      []*packageNode
	Truncated bool
}

// packageNode is a package with its direct contents.
type packageNode struct {
	*documents.Package
	Items    []*documents.Line
	Children []*packageNode
}

func newDocumentView(d *documents.Stored, all bool) documentView {
	view, limit := documentView{Stored: d}, maxDocumentRows
	if all {
		limit = max(len(d.Lines), len(d.Packages))
	}
	if d.Class == documents.ClassInvoice {
		b := d.Breakdown()
		view.Rows, view.Steps = b.Lines, b.Steps
	} else {
		for i := range d.Lines {
			view.Rows = append(view.Rows, documents.BreakdownLine{Line: &d.Lines[i]})
		}
	}
	view.Truncated = len(d.Lines) > limit || len(d.Packages) > limit
	view.Rows = view.Rows[:min(len(view.Rows), limit)]
	view.Tree = packageTree(d.Packages[:min(len(d.Packages), limit)], d.Lines[:len(view.Rows)])
	return view
}

// packageTree nests packages and lines by their parents. Every package appears once, even if its parent is missing or
// the parents form a cycle.
func packageTree(packages []documents.Package, lines []documents.Line) []*packageNode {
	nodes := make([]packageNode, len(packages)+1) // by position; 0 is the root
	children := make([][]int, len(nodes))
	for i := range packages {
		parent := packages[i].Parent
		if parent < 0 || parent >= len(nodes) {
			parent = 0
		}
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
		if at := lines[i].Package; at > 0 && at < len(nodes) {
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

// Unexplained reports whether the stated totals do not follow from the other amounts.
func (d documentView) Unexplained() bool {
	return slices.ContainsFunc(d.Steps, func(s documents.Step) bool { return s.Kind == documents.StepUnexplained })
}

// Parties returns the document's parties, including a supplier or buyer of which only the name or ID is known.
func (d documentView) Parties() (list []documents.Party) {
	for _, p := range []documents.Party{
		{Role: "supplier", Name: d.Supplier.Name, ID: documents.Identifier{Value: d.Supplier.ID}},
		{Role: "buyer", Name: d.Buyer.Name, ID: documents.Identifier{Value: d.Buyer.ID}},
	} {
		if p.Name+p.ID.Value != "" && !slices.ContainsFunc(d.Detail.Parties, func(o documents.Party) bool {
			return o.Role == p.Role || o.Name == p.Name && o.ID.Value == p.ID.Value
		}) {
			list = append(list, p)
		}
	}
	return append(list, d.Detail.Parties...)
}

// Transports returns the transport stages of an invoice or despatch advice.
func (d documentView) Transports() []documents.Transport {
	if d.Detail.Despatch == nil {
		return d.Detail.Transport
	}
	return slices.Concat(d.Detail.Transport, d.Detail.Despatch.Transport)
}

// roleLabel names a party, date, reference or amount by its role or, if it has none, by its qualifier.
func roleLabel(kind, role, qualifier string) string {
	if role == "" {
		return strings.TrimSpace(say("documents.other."+kind) + " " + qualifier)
	}
	return wordOf("documents."+kind, role)
}

// adjustmentLabel names an allowance or charge by the sender's text or by its code.
func adjustmentLabel(a *documents.AllowanceCharge) string {
	kind := "allowance"
	if a.Charge {
		kind = "charge"
	}
	if text, err := textOf("documents." + kind + "." + a.Code); err == nil {
		return cmp.Or(a.Reason, text)
	}
	return cmp.Or(a.Reason, strings.TrimSpace(wordOf("documents.step", kind)+" "+a.Code))
}
