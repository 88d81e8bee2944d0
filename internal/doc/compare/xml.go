package compare

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
)

// An XML document is compared as a list of segments, one for each element that has a value. The tag is the element's
// path from the root or from its line. Element 1 is the text, and the repetitions of element 2 are the attributes.
// Each line begins with a segment that holds its number and item. A repeated group begins with a segment without
// values, so that different documents never give the same list.

const sbdhTag = "SBDH"

// newXMLDialect returns a dialect that treats the lines of every XML message type as blocks, because the two sides may
// have different types. Paths are unique enough to need no groups or qualifiers.
func newXMLDialect() *dialect {
	d := &dialect{
		xml: true, level: map[string]int{}, lineNumber: map[string]int{}, control: tags(sbdhTag),
		vocabulary: &noVocabulary,
	}
	for _, t := range msgtype.Types {
		if t.XML != nil && t.XML.Line != "" {
			d.level[t.XML.Line], d.lineNumber[t.XML.Line] = 2, 1
		}
	}
	return d
}

var noVocabulary msgtype.Vocabulary

// use selects the vocabulary of a message type. It does not modify the EDIFACT and X12 dialects, which are shared.
func (d *dialect) use(messageType string) {
	if !d.xml {
		return
	}
	d.vocabulary = &noVocabulary
	if t := msgtype.Lookup(messageType); t != nil && t.XML != nil {
		d.vocabulary = t.XML.Vocabulary
	}
}

// flattener turns elements into segments.
type flattener struct {
	level    map[string]int // of the dialect
	segments []Segment
	budget   int         // bytes that remain
	lines    edi.Element // the parent of the lines
	omitted  edi.Element // the line number, which is in the segment that opens the line
}

// flattenXML returns the segments of a document, the header first, and the bytes that remain of the budget. The
// segments are incomplete if that is negative.
func flattenXML(root edi.Element, budget int) ([]Segment, int) {
	f := flattener{level: newXMLDialect().level, budget: budget, lines: root}
	var lineNumber msgtype.Path
	if t := msgtype.OfRoot(root.Name()); t != nil {
		f.lines, lineNumber = cmp.Or(msgtype.Find(root, t.XML.LineParent), root), t.XML.LineNumber
	}
	f.add("/", root, false)
	f.children("", root)
	for e := range f.lines.Children() {
		if !f.isLine(e) || f.budget < 0 {
			continue
		}
		f.omitted = msgtype.Find(e, lineNumber)
		s := Segment{Tag: e.Name(), Location: e.Location()}
		if number := f.omitted.Token(); number != "" {
			s.Values = []Value{{1, 1, 1, number}}
		}
		if len(f.omitted.Attributes()) > 0 || f.omitted.Size() > 1 {
			f.omitted = edi.Element{}
		}
		f.segments, f.budget = append(f.segments, s), f.budget-segmentCost
		f.add(".", e, false)
		f.children("", e)
	}
	return f.segments, f.budget
}

// isLine reports whether e is a line in its proper place.
func (f *flattener) isLine(e edi.Element) bool {
	return e.Parent() == f.lines && f.level[e.Name()] > 0
}

func (f *flattener) children(path string, parent edi.Element) {
	var seen map[string]bool
	for e := range parent.Children() {
		if f.budget < 0 {
			return
		}
		if e == f.omitted || f.isLine(e) {
			continue
		}
		tag := path + e.Name()
		if f.level[tag] > 0 { // it must not open a block
			tag = "./" + tag
		}
		if e.Size() == 1 {
			f.add(tag, e, true)
			continue
		}
		f.add(tag, e, seen[tag])
		if seen == nil {
			seen = map[string]bool{}
		}
		if seen[tag] = true; e == f.lines {
			f.children("", e)
		} else {
			f.children(tag+"/", e)
		}
	}
}

// add appends the segment of e if it has a value or is required.
func (f *flattener) add(tag string, e edi.Element, required bool) {
	s := Segment{Tag: tag, Location: e.Location()}
	if text := e.Token(); text != "" {
		s.Values = append(s.Values, Value{1, 1, 1, text})
	}
	for i, a := range e.Attributes() {
		s.Values = append(s.Values, Value{2, uint16(min(i+1, math.MaxUint16)), 1, a.Name + "=" + strconv.Quote(a.Value)})
	}
	if s.Values == nil && !required {
		return
	}
	f.budget -= segmentCost + len(tag)
	for i := range s.Values {
		f.budget -= valueCost + len(s.Values[i].Text)
	}
	f.segments = append(f.segments, s)
}

// sbdhSegment writes the envelope as a segment. The values of an SBDH that have no field of their own share element 6.
func sbdhSegment(ic *edi.Interchange, sbdh edi.Element) *Segment {
	var rest []string
	for e := range sbdh.Descendants() {
		switch name, parent := e.Name(), e.Parent().Name(); {
		case e.Text() == "", name == "Identifier" && (parent == "Sender" || parent == "Receiver"):
		case parent == "DocumentIdentification" && (name == "InstanceIdentifier" || name == "CreationDateAndTime"):
		default:
			rest = append(rest, e.Token())
		}
	}
	s := header(sbdhTag, ic.Offset, "1", ic.Sender.ID, "1.2", ic.Sender.Qualifier, "2", ic.Recipient.ID,
		"2.2", ic.Recipient.Qualifier, "3", ic.ControlReference,
		"4", sbdh.Child("DocumentIdentification", "CreationDateAndTime").Token(), "6", strings.Join(rest, " "))
	s.Location = sbdh.Location()
	return s
}

// xmlElementName names an element of a flattened segment. The values of an SBDH are named with those of other envelopes.
func (d *dialect) xmlElementName(tag string, element int) string {
	switch {
	case tag == sbdhTag:
		return ""
	case element == 2:
		return "attribute"
	case d.level[tag] > 0:
		return "line number"
	}
	return "value"
}

// writeXML formats a segment of an XML document, as in Price/PriceAmount currencyID="EUR": 9.50.
func (s *Segment) writeXML() string {
	text, values := s.Tag, ""
	for i := range s.Values {
		if v := &s.Values[i]; v.Element == 2 && s.Tag != sbdhTag {
			text += " " + v.Text
		} else {
			values += " " + v.Text
		}
	}
	if values != "" {
		text += ":" + values
	}
	if len(text) > maxText {
		return strings.ToValidUTF8(text[:maxText], "") + "…"
	}
	return text
}

// xmlFacet returns the facet of the first rule with a word that occurs in the path of s.
func (d *dialect) xmlFacet(s *Segment, element int) Facet {
	if number := d.vocabulary.Number; len(number) == 1 && s.Tag == number[0] { // too short to be a word
		return Reference
	}
	for _, rule := range d.vocabulary.Comparison.Facets {
		for _, word := range rule.Words {
			switch {
			case !strings.Contains(s.Tag, word):
			case element == 2 && strings.HasSuffix(s.Tag, "Amount"): // its attribute is currencyID
				return Currency
			default:
				return Facet(rule.Facet)
			}
		}
	}
	return Other
}

// xmlItem identifies the item of a line.
func (d *dialect) xmlItem(own []Segment) string {
	for _, suffix := range d.vocabulary.Comparison.Items {
		for i := range own {
			if strings.HasSuffix(own[i].Tag, suffix) {
				return own[i].value(1, 1)
			}
		}
	}
	return ""
}

// xmlCurrency returns the invoice currency.
func (d *dialect) xmlCurrency(segments []Segment) string {
	for i := range segments {
		for _, ending := range d.vocabulary.Comparison.Currencies {
			if rest, ok := strings.CutSuffix(segments[i].Tag, ending); ok && (rest == "" || rest[len(rest)-1] == '/') {
				return segments[i].value(1, 1)
			}
		}
	}
	return ""
}

// xmlDetail is tally.detail for XML.
func (t *tally) xmlDetail(f Facet, a, b *Segment) {
	text := func(s *Segment) string {
		if s == nil {
			return ""
		}
		return s.value(1, 1)
	}
	change, tag := textChange{text(a), text(b)}, cmp.Or(a, b).Tag
	amount := func(s string) string {
		if s == "" {
			return ""
		}
		return money(s, 0)
	}
	switch sum := (moneyChange{1, amount(change.before), amount(change.after), t.currencyA, t.currencyB}); f {
	case Total:
		t.total = sum
	case Due:
		t.due = sum
	case Payee:
		ends := func(ending string) bool { return strings.HasSuffix(tag, ending) }
		if slices.ContainsFunc(t.dialect.vocabulary.Comparison.PayeeNames, ends) {
			t.payee = change
		}
	case Document:
		t.document = change
	case Function:
		t.function = change
	case Currency:
		t.currency = textChange{t.currencyA, t.currencyB}
	}
}
