package difference

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/edigw/edigw/compare"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/iban"
	"github.com/edigw/edigw/internal/doc/msgtype"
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

// OfSegments returns the difference of a comparison in which every differing message has the same changes, with the same
// values in the same places. It returns the zero value for any other, and for one that does not list all its changes.
func OfSegments(r *compare.Result) (d Difference) {
	if r.Class != compare.Business && r.Class != compare.DifferentDocument || r.Formats != nil || r.Counts.ChangesLeftOut > 0 {
		return Difference{}
	}
	for i := range r.Messages {
		own := ofMessage(&r.Messages[i])
		if !own.Known() || i > 0 && own.Key() != d.Key() {
			return Difference{}
		}
		d = own
		d.Documents = i + 1
	}
	return d
}

// OfResend is like OfSegments for two interchanges under one control reference, which may be unrelated.
func OfResend(r *compare.Result) Difference {
	if r.Class != compare.Business {
		return Difference{}
	}
	return OfSegments(r)
}

func ofMessage(m *compare.MessageResult) (d Difference) {
	if m.Kind != compare.Changed {
		return Difference{}
	}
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
		content, complete := contentOf(&c)
		if !complete {
			return Difference{}
		}
		if f.Zeros || c.Facet == compare.Count && c.Kind != compare.Changed { // each document has its own number and counts
			content = nil
		}
		value := fmt.Sprintf("%q %v %q", []string{m.Type, string(f.Kind), f.Segment, secondQualifier(s), c.Group, c.Item},
			[]int{c.Element, c.Repetition, c.Component}, content)
		changes = append(changes, lineChange{f, value, c.Package, c.Line})
	}
	var values []string
	for _, c := range mergeEveryLine(m, changes) {
		values = append(values, fmt.Sprintf("%s %q %q", c.value, c.pack, c.line))
		d.add(c.field)
	}
	if values == nil {
		return Difference{}
	}
	slices.Sort(values)
	d.Digest = digest([]string{fmt.Sprintf("%q", values)}) // as one value, so that a repeated change counts
	d.finish()
	if class := msgtype.ClassOfType(m.Type); class != nil {
		d.Class = class.Name
	}
	return d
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
	case f.Facet == compare.Amount || f.Facet == compare.Count: // they follow from other changes
		return 3
	}
	return 2
}

// contentOf returns all values of a change, unless the comparison has cut or omitted some.
func contentOf(c *compare.Change) (content []string, complete bool) {
	if c.Kind == compare.Changed || c.Kind == compare.Moved {
		return []string{c.Before, c.After}, true
	}
	segments := c.Content // only a group or line has it
	if only := cmp.Or(c.AfterSegment, c.BeforeSegment); c.Segments == 1 && only != nil {
		segments = []compare.SegmentText{*only}
	}
	for _, s := range segments {
		if s.Text == "" || strings.HasSuffix(s.Text, "…") {
			return nil, false
		}
		content = append(content, s.Text)
	}
	return content, c.Segments > 0 && len(content) == c.Segments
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
