package docwrite

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
	"github.com/edigw/edigw/internal/doc/rule"
	"github.com/edigw/edigw/internal/format/draft"
	"github.com/edigw/edigw/internal/format/guide"
	"github.com/edigw/edigw/internal/format/segments"
)

// selectGuide finds the partner's guide for the document, and adopts its version.
func (j *job) selectGuide(to Target) {
	j.version = j.release
	g := guide.For(to.Guides, segments.TypeFor(j.doc.Class, j.standard))
	if g == nil {
		return
	}
	j.guide, j.style = g, segments.Style{Roles: g.Roles, Qualifiers: g.Qualifiers}
	switch t := g.Type(); {
	case g.Version == "":
	case j.standard == model.FormatX12 && t.Release >= "004010":
		if j.title, j.version, j.release = "X12 "+t.Release, g.Version, "004010"; t.Release >= "005010" {
			j.release = "005010"
		}
	case t.Version == "D" && (t.Release == "96A" || t.Release == "01B"):
		j.title, j.release, j.style.AssociationCode = "EANCOM D."+t.Release, t.Release, t.AssociationCode
	default:
		j.report(nil, draft.NoPlace, "the partner's guide requires version %s, which cannot be written from JSON; send the document as EDI", g.Version)
	}
}

// shipToRole returns the role in which the partner reads a party that is given as delivery or ship_to.
func (j *job) shipToRole(p *model.Party) string {
	if p.Qualifier == "" && slices.ContainsFunc(j.style.Qualifiers[roles.Parties], func(e roles.Entry) bool { return e.Role == p.Role }) {
		return p.Role
	}
	if read := j.style.Roles.For("x12", nil); read.Is(roles.Parties, "ST", "delivery") {
		return "delivery"
	}
	return "ship_to"
}

// complete writes the guide's values into a message that has been verified, and reads it back again. The guide may add
// to what the partner reads, but every value of the input must be as it was.
func (j *job) complete(composed *draft.Message, before *model.Document) (*Message, error) {
	tables, name, err := j.tables(true)
	if err != nil {
		return nil, err
	}
	syntax := "edifact"
	if j.standard == model.FormatX12 {
		syntax = "x12"
	}
	j.guide.Complete(composed, before, tables.Items(syntax, &composed.Type, name))
	j.completed = true
	m, err := j.encodeAndVerify(composed)
	if m != nil && len(j.problems) == 0 && (m.Document.Revision() != before.Revision() || m.Document.Effect() != before.Effect()) {
		j.report(nil, draft.Changed, "a value that the guide sets changes the type or function of the document; correct the guide")
	}
	for i := range j.problems {
		if p := &j.problems[i]; p.Code == draft.Changed || p.Code == draft.NoPlace {
			p.Text = "with the values that the partner's guide sets, " + p.Text
		}
	}
	return m, err
}

// fieldsByTag names the field that a segment is written from, for each kind of part that can lack the segment.
var fieldsByTag = map[string]struct{ document, line, pack, party string }{
	"REF": {"detail.references", "detail.references", "detail.references", "references"},
	"RFF": {"detail.references", "detail.references", "detail.references", "references"},
	"DTM": {"detail.dates", "detail.dates", "detail.dates", ""},
	"N1":  {"detail.parties", "detail.parties", "detail.parties", ""},
	"NAD": {"detail.parties", "detail.parties", "", ""},
	"N3":  {party: "street"}, "N4": {party: "city"}, "PER": {party: "contacts"}, "CTA": {party: "contacts"}, "FII": {party: "accounts"},
	"NTE": {document: "detail.texts"}, "FTX": {document: "detail.texts", line: "detail.texts"},
	"ITD": {document: "detail.invoice.terms"}, "PAT": {document: "detail.invoice.terms"},
	"CUR": {document: "currency"}, "CUX": {document: "currency"},
	"FOB": {document: "detail.delivery_terms"}, "TOD": {document: "detail.delivery_terms"},
	"TD5": {document: "detail.despatch.transport"}, "TD1": {document: "detail.counts", pack: "type"}, "ISS": {document: "detail.counts"},
	"TAX": {document: "detail.invoice.taxes", line: "tax_rate"}, "TXI": {document: "detail.invoice.taxes", line: "tax_rate"},
	"PID": {line: "description"}, "IMD": {line: "description"}, "PRI": {line: "price"}, "MOA": {line: "net_amount"},
	"PO4": {line: "detail.quantities", pack: "detail.quantities"}, "QTY": {line: "detail.quantities"},
	"MAN": {pack: "sscc"}, "GIN": {pack: "sscc"},
}

// Fields returns the JSON field that each violation of the guide concerns, or "" for the document as a whole.
func (m *Message) Fields(findings []guide.Finding) []string {
	sources, suffixes := make([]any, len(findings)), make([]string, len(findings))
	for i, f := range findings {
		sources[i], suffixes[i] = m.sourceOf(f)
	}
	fields := m.job.paths(sources)
	for i := range fields {
		fields[i] = strings.Trim(fields[i]+"."+suffixes[i], ".")
	}
	return fields
}

// sourceOf returns the part of the input that a finding is about, and the path of the field below it.
func (m *Message) sourceOf(f guide.Finding) (source any, below string) {
	d, composed := m.job.doc, cmp.Or(m.composed, &draft.Message{})
	inInput := func(order []int) int {
		if f.Index < len(order) {
			return order[f.Index]
		}
		return f.Index
	}
	switch at := f.Segment - 2; { // counted from 1 at UNH or ST
	case f.Code == guide.CodeRule && f.Scope == rule.Line:
		return nil, fmt.Sprintf("lines[%d].%s", inInput(composed.Lines), f.Field)
	case f.Code == guide.CodeRule && f.Scope == rule.Package && inInput(composed.Packages) == draft.Added:
		return &d.Packages, ""
	case f.Code == guide.CodeRule && f.Scope == rule.Package:
		return nil, fmt.Sprintf("packages[%d].%s", inInput(composed.Packages), f.Field)
	case f.Code == guide.CodeRule:
		return nil, f.Field
	case f.Missing == "" || at < 0 || at >= len(composed.Segments):
		return composed.Source(f.Location), ""
	default:
		source = composed.Segments[at].Source
	}
	switch field := fieldsByTag[f.Missing]; source.(type) {
	case *model.Line:
		return source, field.line
	case *model.Package:
		return source, field.pack
	case *model.Party:
		return source, field.party
	default:
		return nil, field.document
	}
}

// delimiters returns the X12 delimiters that the guide prescribes.
func (j *job) delimiters() edi.Delimiters {
	if j.guide == nil {
		return edi.Delimiters{}
	}
	return j.guide.Envelope.Delimiters
}
