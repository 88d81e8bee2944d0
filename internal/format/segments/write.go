package segments

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
	"github.com/edigw/edigw/internal/format/draft"
)

// writers lists the message types that can be composed.
var writers = []struct {
	class, edifact, x12    string
	eancom96A, eancom01B   string // association codes (0057)
	writeEDIFACT, writeX12 func(*composer)
}{
	{model.ClassInvoice, "INVOIC", "810", "EAN008", "EAN010", (*composer).invoic, (*composer).x810},
	{model.ClassDespatch, "DESADV", "856", "EAN005", "EAN007", (*composer).desadv, (*composer).x856},
	{model.ClassOrder, "ORDERS", "850", "EAN008", "EAN010", (*composer).orders, (*composer).x850},
}

// Style holds the choices of a partner's guide that affect how a message is composed.
type Style struct {
	Roles           *roles.Set    // as the partner reads qualifiers; nil selects the profile by the message type
	Qualifiers      roles.Entries // preferred to the usual ones
	AssociationCode string        // 0057; empty selects that of EANCOM
}

// TypeFor returns the message type in which a class is composed, or "".
func TypeFor(class string, format model.Format) string {
	for _, w := range writers {
		switch {
		case w.class != class:
		case format == model.FormatX12:
			return w.x12
		case format == model.FormatEDIFACT:
			return w.edifact
		}
	}
	return ""
}

// EANCOMCode returns the association code (0057) with which a message type is composed in a release, or "".
func EANCOMCode(messageType, release string) string {
	for _, w := range writers {
		if w.edifact == messageType {
			return map[string]string{"96A": w.eancom96A, "01B": w.eancom01B}[release]
		}
	}
	return ""
}

// Compose arranges d as an EANCOM message of release 96A or 01B, or as an X12 transaction set of release 004010 or
// 005010. It returns nil if the class of d cannot be written in that format.
//
// Compose is one step of sending a document, and its result is not yet fit to send: it skips values that have no place
// in the message, and does not check lengths. The caller finds both by validating the message and reading it back.
func (s Style) Compose(d *model.Document, format model.Format, release string) *draft.Message {
	for _, w := range writers {
		if w.class != d.Class {
			continue
		}
		c := &composer{doc: d, style: s, x12: format == model.FormatX12}
		switch format {
		case model.FormatX12:
			c.Type = edi.MessageType{Type: w.x12, Release: release}
			c.guide = s.Roles.For("x12", &c.Type)
			w.writeX12(c)
		case model.FormatEDIFACT:
			c.Type = edi.MessageType{Type: w.edifact, Version: "D", Release: release, Agency: "UN",
				AssociationCode: cmp.Or(s.AssociationCode, EANCOMCode(w.edifact, release))}
			c.guide = s.Roles.For("edifact", &c.Type)
			w.writeEDIFACT(c)
		default:
			return nil
		}
		return &c.Message
	}
	return nil
}

// composer holds the state of Compose.
type composer struct {
	draft.Message
	doc   *model.Document
	x12   bool
	guide roles.Guide
	style Style
}

// composite lists the components of a composite element.
type composite []any

// add appends a segment that describes source. An element is a composite or a single value, and a value is a constant
// string, a pointer to a string or Number in the document, or a draft.Value.
func (c *composer) add(source any, tag string, elements ...any) {
	s := draft.Segment{Tag: tag, Source: source, Elements: make([][]draft.Value, len(elements))}
	for i, e := range elements {
		components, ok := e.(composite)
		if !ok {
			components = composite{e}
		}
		for _, component := range components {
			s.Elements[i] = append(s.Elements[i], draftValue(component))
		}
	}
	c.Segments = append(c.Segments, s)
}

func draftValue(v any) draft.Value {
	switch v := v.(type) {
	case string:
		return draft.Value{Text: v}
	case *string:
		return draft.Value{Text: *v, Source: v}
	case *model.Number:
		return draft.Value{Text: v.String(), Source: v}
	}
	return v.(draft.Value)
}

// derived returns text that was computed from a field of the document.
func derived(source any, text string) draft.Value { return draft.Value{Text: text, Source: source} }

// orDefault returns the value of a field, or fallback if the field is empty.
func orDefault(field *string, fallback string) draft.Value {
	if *field == "" {
		return derived(field, fallback)
	}
	return derived(field, *field)
}

// onlyIf returns v if the condition holds, and otherwise an empty value.
func onlyIf(condition bool, v any) any {
	if condition {
		return v
	}
	return ""
}

// pointers returns the entries of a list as values of a segment.
func pointers(list []string) composite {
	all := make(composite, len(list))
	for i := range list {
		all[i] = &list[i]
	}
	return all
}

func (c *composer) problem(source any, code draft.Code, format string, args ...any) {
	c.Problems = append(c.Problems, draft.Problem{Source: source, Code: code, Text: fmt.Sprintf(format, args...)})
}

// qualifier returns the qualifier of an entry, or else the usual one for its role. It returns false if there is neither.
func (c *composer) qualifier(kind roles.Kind, role string, stated *string) (draft.Value, bool) {
	if *stated != "" {
		return derived(stated, *stated), true
	}
	q := c.usualQualifier(kind, role)
	return derived(stated, q), q != ""
}

// preferred returns the style's first qualifier for a role, or else fallback.
func (c *composer) preferred(kind roles.Kind, role, fallback string) string {
	if i := slices.IndexFunc(c.style.Qualifiers[kind], func(e roles.Entry) bool { return e.Role == role }); i >= 0 {
		return c.style.Qualifiers[kind][i].Qualifier
	}
	return fallback
}

// usualQualifier returns the style's qualifier for a role, or else the first one of the highest rank, or "".
func (c *composer) usualQualifier(kind roles.Kind, role string) string {
	entries := roles.BaseEDIFACT[kind]
	if c.x12 {
		entries = roles.BaseX12[kind]
	}
	for _, p := range roles.Profiles {
		if p.Name == c.guide.Profile && !c.x12 {
			entries = slices.Concat(entries, p.EDIFACT[kind])
		} else if p.Name == c.guide.Profile {
			entries = slices.Concat(entries, p.X12[kind])
		}
	}
	var best roles.Entry
	for _, e := range entries {
		if e.Role == role && e.Rank > best.Rank && (c.style.Roles == nil || c.guide.Is(kind, e.Qualifier, role)) {
			best = e
		}
	}
	return c.preferred(kind, role, best.Qualifier)
}

// hasDay reports whether the list has a date of the role on the day.
func hasDay(list []model.Date, role, day string) bool {
	return slices.ContainsFunc(list, func(d model.Date) bool { return d.Role == role && d.Day() == day })
}

// digitsOfDate removes the punctuation from an ISO 8601 date or time.
var digitsOfDate = strings.NewReplacer("-", "", ":", "", "T", "")

// compactDay returns a CCYY-MM-DD field as CCYYMMDD.
func compactDay(day *string) draft.Value { return derived(day, digitsOfDate.Replace(*day)) }

// lineNumber returns the number of line i, which defaults to its position.
func (c *composer) lineNumber(i int) draft.Value {
	return orDefault(&c.doc.Lines[i].No, strconv.Itoa(i+1))
}

// packageDetailOf is LineDetailOf for a package.
func packageDetailOf(p *model.Package) *model.PackageDetail {
	if p.Detail == nil {
		return &model.PackageDetail{}
	}
	return p.Detail
}

// batchNumbers returns the lot numbers of a line.
func batchNumbers(l *model.Line) (numbers composite) {
	batches := model.LineDetailOf(l).Batches
	if l.Batch != "" && !slices.ContainsFunc(batches, func(b model.Batch) bool { return b.Number == l.Batch }) {
		numbers = append(numbers, &l.Batch)
	}
	for i := range batches {
		if batches[i].Number != "" {
			numbers = append(numbers, &batches[i].Number)
		}
	}
	return numbers
}

// commonTaxType returns the type of the document's taxes for those that state none, such as the tax of a line. It
// returns fallback unless all stated types agree.
func commonTaxType(fallback string, lists ...[]model.Tax) string {
	found := ""
	for _, t := range slices.Concat(lists...) {
		switch {
		case t.Type == "" || t.Type == found:
		case found != "":
			return fallback
		default:
			found = t.Type
		}
	}
	if found == "" {
		return fallback
	}
	return found
}

// sameAmount reports whether both numbers are present and have the same value.
func sameAmount(a, b model.Number) bool {
	return a.Valid() && b.Valid() && model.Near(a, b, model.Number{})
}

// packageTree holds the contents of each package by its position from 1. Position 0 holds what is in no package.
type packageTree struct {
	packages, lines [][]int // indexes in the document
}

// packageTree arranges the packages and lines. It returns false if they do not form a tree.
func (c *composer) packageTree() (packageTree, bool) {
	d, before := c.doc, len(c.Problems)
	n := len(d.Packages)
	tree := packageTree{make([][]int, n+1), make([][]int, n+1)}
	put := func(lists [][]int, position *int, i int) {
		if *position < 0 || *position > n {
			c.problem(position, draft.Invalid, "there is no package %d; give a position in \"packages\", counted from 1", *position)
			return
		}
		lists[*position] = append(lists[*position], i)
	}
	for i := range d.Packages {
		put(tree.packages, &d.Packages[i].Parent, i)
	}
	for i := range d.Lines {
		put(tree.lines, &d.Lines[i].Package, i)
	}
	if len(c.Problems) > before {
		return tree, false
	}
	for i := range d.Packages {
		for at, depth := i+1, 0; at > 0; at, depth = d.Packages[at-1].Parent, depth+1 {
			if depth == maxPackageDepth {
				c.problem(&d.Packages[i].Parent, draft.Invalid, "the parents form a cycle or are nested more than %d "+
					"levels deep; omit the parent of an outermost package", maxPackageDepth)
				return tree, false
			}
		}
	}
	c.Lines, c.Packages = []int{}, []int{}
	return tree, true
}

const maxPackageDepth = 20
