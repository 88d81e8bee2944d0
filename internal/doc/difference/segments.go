package difference

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/doc/iban"
)

// maxFields bounds the fields that are stored with an alert. The digest covers all of them.
const maxFields = 12

// Field describes one change for a summary. Every role can read a summary, and it is emailed, so a field has values only
// where a comparison's headline has them too.
type Field struct {
	Kind    compare.Kind  `json:"kind"`
	Facet   compare.Facet `json:"facet"`
	Segment string        `json:"segment"`         // the tag and qualifier, as in DTM+17, or the path of an XML element
	Group   string        `json:"group,omitempty"` // the segment that opens its group, as in NAD+DP
	Line    string        `json:"line,omitempty"`
	Before  string        `json:"before,omitempty"`
	After   string        `json:"after,omitempty"`

	Number bool `json:"number,omitempty"` // the value is the document's number
	Zeros  bool `json:"zeros,omitempty"`  // Kind says what happened to the leading zeros of that number
}

// withoutValues returns the part of f that is the same wherever its field changes.
func (f Field) withoutValues() Field {
	f.Line, f.Before, f.After = "", "", ""
	return f
}

// commonWith omits the line and the values unless other has the same.
func (f Field) commonWith(other Field) Field {
	if f.Line != other.Line {
		f.Line = ""
	}
	if f.Before != other.Before || f.After != other.After {
		f.Before, f.After = "", ""
	}
	return f
}

// changesTotals reports whether the sums and counts of a document follow from the field.
func (f Field) changesTotals() bool {
	return slices.Contains([]compare.Facet{compare.Price, compare.Quantity, compare.Tax, compare.Allowance, compare.Line,
		compare.Package}, f.Facet)
}

// setsAmount reports whether a change of the field can by itself account for another amount owed.
func (f Field) setsAmount() bool {
	return f.changesTotals() && f.Facet != compare.Package ||
		slices.Contains([]compare.Facet{compare.Currency, compare.Document, WholeDocument, Unlisted}, f.Facet)
}

// mayAffectAmount also covers the stated amounts that are not calculated from others, such as a prepayment.
func (f Field) mayAffectAmount() bool {
	return f.setsAmount() || f.Facet == compare.Amount && !f.isTotal()
}

// derivedSegments hold line amounts, tax amounts and sums. Any other amount, such as a cash discount, is a term of its own.
var derivedSegments = []string{
	"MOA+203", "MOA+66", "MOA+38", "MOA+128", "AMT*1", // of a line
	"MOA+124", "MOA+150", "MOA+161", "MOA+369", "MOA+176", "MOA+2", "MOA+125", // tax and its basis
	"MOA+79", "MOA+131", "MOA+259", "MOA+260", "MOA+389", "MOA+139", "MOA+129", "AMT*TT", "TDS", // sums
}

// derivedElements are the endings of the XML elements that correspond to derivedSegments.
var derivedElements = []string{
	"LineExtensionAmount", "TaxAmount", "TaxableAmount", "TaxExclusiveAmount", "TaxInclusiveAmount", // UBL
	"TotalAmount", "CalculatedAmount", "BasisAmount", // CII
	"PrezzoTotale", "ImponibileImporto", "Imposta", // FatturaPA
}

// isTotal reports whether the field is calculated from others.
func (f Field) isTotal() bool {
	endsWith := func(ending string) bool { return strings.HasSuffix(f.Segment, ending) }
	switch f.Facet {
	case compare.Total, compare.Count:
		return true
	case compare.Due:
		return !endsWith("ImportoRitenuta") && !endsWith("EsigibilitaIVA") // these say who pays the tax
	case compare.Amount:
		return slices.Contains(derivedSegments, f.Segment) || slices.ContainsFunc(derivedElements, endsWith)
	}
	return false
}

// WithoutDerivedTotals omits the totals that follow from other fields of d.
func (d Difference) WithoutDerivedTotals() Difference {
	if slices.ContainsFunc(d.Fields, Field.changesTotals) {
		d.Fields = slices.DeleteFunc(slices.Clone(d.Fields), Field.isTotal)
	}
	return d
}

// OfSegments returns the difference of a comparison. It is known if the same fields differ in every differing message,
// and the comparison lists all changes.
func OfSegments(r *compare.Result) Difference {
	if r.Class != compare.Business && r.Class != compare.DifferentDocument || r.Formats != nil {
		return Difference{}
	}
	if len(r.Messages) == 1 {
		return ofMessage(&r.Messages[0], r.Counts.ChangesLeftOut == 0)
	}
	var table Table
	for i := range r.Messages {
		table.Add(r.Messages[i].Number, ofMessage(&r.Messages[i], r.Counts.ChangesLeftOut == 0))
	}
	return table.Difference()
}

// OfResend returns the difference of two interchanges under one control reference. r is their comparison, which says
// whether they are related.
func OfResend(r *compare.Result, before, after *compare.Interchange) Difference {
	if r.Class != compare.Business {
		return Difference{}
	}
	if r.Counts.ChangesLeftOut == 0 {
		return OfSegments(r)
	}
	var table Table
	compare.EachMessage(before, after, func(_, _ int, one *compare.Result) { table.Add(one.Messages[0].Number, OfSegments(one)) })
	return table.Difference()
}

// ofMessage returns the difference of one message. complete is false if the comparison may have omitted changes.
func ofMessage(m *compare.MessageResult, complete bool) (d Difference) {
	d.Documents = 1
	if class := msgtype.ClassOfType(m.Type); class != nil {
		d.Class = class.Name
	}
	d = d.WithType(typeCodeOf(m))
	if m.Kind != compare.Changed {
		d.changes = []change{{field: Field{Kind: m.Kind, Facet: WholeDocument}, id: string(m.Kind)}}
		return d
	}
	listed := complete
	later, removed := map[edi.Location]*compare.Segment{}, map[edi.Location]*compare.Segment{}
	for _, row := range m.Rows {
		if row.Kind != "" && row.B != nil {
			later[row.B.Location] = row.B
		} else if row.Kind != "" {
			removed[row.A.Location] = row.A
		}
	}
	var changes []lineChange
	for _, c := range m.Changes {
		if c.Facet == compare.Control {
			continue
		}
		var s *compare.Segment // nil for a line that has moved
		if c.AfterSegment != nil {
			s = later[c.AfterSegment.Location]
		} else if c.BeforeSegment != nil {
			s = removed[c.BeforeSegment.Location]
		}
		f := fieldOf(m, &c, s)
		content, whole := contentOf(&c)
		complete = complete && whole
		own := change{field: f, value: valueOf(&c, content), id: fmt.Sprintf("%q %v",
			[]string{m.Type, string(f.Kind), f.Segment, secondQualifier(s), c.Group, fmt.Sprint(f.Zeros, c.Line != "")},
			[]int{c.Element, c.Repetition, c.Component})}
		if f.Zeros || c.Facet == compare.Count && c.Kind != compare.Changed { // each document has its own number and counts
			content = nil
		}
		changes = append(changes, lineChange{own, fmt.Sprintf("%s %q %q", own.id, c.Item, content), c.Package, c.Line})
	}
	var values []string
	for _, c := range mergeEveryLine(m, changes) {
		values = append(values, fmt.Sprintf("%s %q %q", c.content, c.pack, c.line))
		d.changes = append(d.changes, c.change)
		d.add(c.field)
	}
	if values == nil || !listed {
		d.changes = append(d.changes, unlisted)
	}
	if shape := shapeOf(d.changes); values != nil && complete {
		slices.Sort(values)
		d.Digest = digest([]string{fmt.Sprintf("%q", values)}) // as one value, so that a repeated change counts
		d.Shape = shape
	}
	d.finish()
	return d
}

// typeCodeOf returns the type code (UNTDID 1001) of the later version of an invoice, or "" if the comparison does not show it.
func typeCodeOf(m *compare.MessageResult) string {
	for _, row := range m.Rows {
		s := row.B
		if s == nil || len(s.Values) == 0 {
			continue
		}
		first := s.Values[0].Text
		switch {
		case s.Tag == "BGM", strings.HasSuffix(s.Tag, "InvoiceTypeCode"), strings.HasSuffix(s.Tag, "ExchangedDocument/TypeCode"):
			return first
		case s.Tag == "BIG":
			if i := slices.IndexFunc(s.Values, func(v compare.Value) bool { return v.Element == 7 }); i >= 0 {
				return msgtype.TypeOfX12(s.Values[i].Text)
			}
		case strings.HasSuffix(s.Tag, "DatiGeneraliDocumento/TipoDocumento") && msgtype.TypeOfFatturaPA(first) == "381":
			return "381"
		}
	}
	if t := msgtype.Lookup(m.Type); t != nil {
		return t.TypeCode
	}
	return ""
}

// shapeOf marks the changes that follow from others, and returns a digest of the fields of the others.
func shapeOf(changes []change) string {
	caused := slices.ContainsFunc(changes, func(c change) bool { return c.field.changesTotals() })
	var ids []string
	for i := range changes {
		switch c := &changes[i]; {
		case !caused || !c.field.isTotal():
			ids = append(ids, c.id)
		case c.field.Facet == compare.Total || c.field.Facet == compare.Due:
			c.follows = true
			ids = append(ids, string(compare.Total)) // whichever totals they are
		default:
			c.follows = true
		}
	}
	return digest(ids)
}

// valueOf returns the values of a change for a table.
func valueOf(c *compare.Change, content []string) Value {
	v := Value{Line: c.Line, Package: c.Package, Before: c.Before, After: c.After}
	switch {
	case c.Kind == compare.Added:
		v.Before, v.After = "", strings.Join(content, " ")
	case c.Kind == compare.Removed:
		v.Before, v.After = strings.Join(content, " "), ""
	case c.Facet == compare.Date:
		v.Before, v.After = compare.ReadableDate(c.Before), compare.ReadableDate(c.After)
	case hasImpliedDecimals(c.Tag):
		v.Before, v.After = withCents(c.Before), withCents(c.After)
	}
	return v
}

// withCents writes a number with two implied decimals.
func withCents(text string) string {
	n, err := decimal.NewFromString(text)
	if err != nil || strings.ContainsAny(text, ".eE") {
		return text
	}
	return n.Shift(-2).StringFixed(2)
}

// add keeps a field, unless it is known or there are enough. A change of payment details is always kept.
func (d *Difference) add(f Field) {
	switch {
	case slices.Contains(d.Fields, f):
	case len(d.Fields) < maxFields, len(d.Fields) < 2*maxFields && urgency(f) == 0:
		d.Fields = append(d.Fields, f)
	default:
		d.More = true
	}
}

// finish puts the most serious fields first, and names them in d.Words.
func (d *Difference) finish() {
	slices.SortStableFunc(d.Fields, func(a, b Field) int { return urgency(a) - urgency(b) })
	var words []string
	for _, f := range d.Fields {
		words = append(words, f.Segment+" "+string(f.Kind))
	}
	slices.Sort(words)
	d.Words = strings.Join(slices.Compact(words), ", ")
}

func urgency(f Field) int {
	switch {
	case f.Facet == compare.Account || f.Facet == compare.Payee:
		return 0
	case f.Facet == compare.Total || f.Facet == compare.Due:
		return 1
	case f.isTotal(): // they follow from other changes
		return 3
	}
	return 2
}

// contentOf returns the values of a change. complete is false if the comparison has cut or omitted some.
func contentOf(c *compare.Change) (content []string, complete bool) {
	if c.Kind == compare.Changed || c.Kind == compare.Moved {
		return []string{c.Before, c.After}, true
	}
	segments := c.Content // only a group or line has it
	if only := cmp.Or(c.AfterSegment, c.BeforeSegment); c.Segments == 1 && only != nil {
		segments = []compare.SegmentText{*only}
	}
	complete = c.Segments > 0 && len(segments) == c.Segments
	for _, s := range segments {
		complete = complete && s.Text != "" && !strings.HasSuffix(s.Text, "…")
		content = append(content, s.Text)
	}
	return content, complete
}

var (
	qualifier    = regexp.MustCompile(`^[A-Z0-9]{1,3}$`)
	leadingZeros = regexp.MustCompile(`(^|\D)0+(\d)`)
)

// unqualified are the segments that begin with a number or reference, which can look like a qualifier.
var unqualified = []string{"UNH", "ST", "BGM", "BIG", "BSN", "BEG", "LIN", "CPS", "PAC", "HL", "IT1", "PO1", "SN1", "TDS", "CTT"}

// shownFacets are those whose values a summary may state.
var shownFacets = []compare.Facet{compare.Date, compare.Quantity, compare.Total, compare.Due, compare.Currency, compare.Document,
	compare.Function}

func fieldOf(m *compare.MessageResult, c *compare.Change, s *compare.Segment) Field {
	f := Field{Kind: c.Kind, Facet: c.Facet, Segment: c.Tag, Group: short(c.Group), Line: short(c.Line)}
	isXML := len(c.Tag) > 3 || c.Tag != strings.ToUpper(c.Tag) || c.Tag == "ID"
	if s != nil && len(s.Values) > 0 && !isXML && !slices.Contains(unqualified, c.Tag) {
		if first := s.Values[0]; first.Element == 1 && first.Component == 1 && qualifier.MatchString(first.Text) {
			f.Segment += separatorOf(m.Type) + first.Text
		}
	}
	if isCashDiscount := c.Tag == "TDS" && c.Element == 4; isCashDiscount { // the other elements are sums
		f.Segment = "TDS04"
	}
	f.Segment = compare.Clean(fmt.Sprintf("%.200s", f.Segment))
	f.Number = m.BeforeNumber != "" && c.Before == m.BeforeNumber && c.After == m.Number
	switch {
	case f.Number:
		f.Zeros = len(c.Before) != len(c.After) &&
			leadingZeros.ReplaceAllString(c.Before, "$1$2") == leadingZeros.ReplaceAllString(c.After, "$1$2")
		if f.Zeros && len(c.Before) < len(c.After) {
			f.Kind = compare.Added
		} else if f.Zeros {
			f.Kind = compare.Removed
		}
	case c.Facet == compare.Account && iban.Is(c.Before) && iban.Is(c.After):
		f.Before, f.After = masked(c.Before), masked(c.After)
	case slices.Contains(shownFacets, c.Facet) && c.Before != "" && c.After != "" && !hasImpliedDecimals(c.Tag):
		f.Before, f.After = short(c.Before), short(c.After)
	}
	return f
}

// secondQualifier returns the code that tells apart the segments that have one first qualifier, such as the gross and net weight.
func secondQualifier(s *compare.Segment) string {
	if s == nil || !slices.Contains([]string{"MEA", "TAX", "SAC"}, s.Tag) {
		return ""
	}
	if i := slices.IndexFunc(s.Values, func(v compare.Value) bool { return v.Element == 2 }); i >= 0 {
		return s.Values[i].Text
	}
	return ""
}

// separatorOf returns the element separator for a message type. Those of X12 are numbers.
func separatorOf(messageType string) string {
	if strings.Trim(messageType, "0123456789") == "" {
		return "*"
	}
	return "+"
}

func hasImpliedDecimals(tag string) bool { return tag == "TDS" || tag == "G33" }

func masked(account string) string {
	account = strings.ReplaceAll(account, " ", "")
	return account[:4] + "…" + account[len(account)-4:]
}

func short(text string) string { return compare.Clean(fmt.Sprintf("%.40s", text)) }
