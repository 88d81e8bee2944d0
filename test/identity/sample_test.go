//go:build integration

package identity_test

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/testkit/advice"
)

// A sample in testdata has one segment, or one XML path and its value, on each line:
//
//	+ order  RFF+ON:PO#
//
// The first column is "+" if only the rich document has the line, and otherwise ".". The second says what its values mean, and
// "{number:D#}" says it for one value. A meaning that starts with "@" names a party. The value "{function:9/7/5}" lists the codes of
// an original, a copy and a replacement. "#" stands for a serial number, "§" for an SSCC, and "$A" for a word of the type.

// The meanings that the tests ask about. Any other is an ordinary business value.
const (
	number   = "number"
	date     = "date" // of issue
	kind     = "kind"
	release  = "release"
	function = "function"
	order    = "order"
	goods    = "goods"
	sent     = "sent"     // it describes only the transmission
	declared = "declared" // the specification that an invoice follows, or the format of its date
	shipped  = "shipped"  // the despatch date
	label    = "label"
	issuer   = "@issuer" // a party that numbers the document, or its substitute
)

// allTypes returns the product's message types, and some that it stores without mapping them.
func allTypes() []msgtype.Type {
	return append(slices.Clone(msgtype.Types), msgtype.Type{Name: "INVRPT", Format: msgtype.EDIFACT},
		msgtype.Type{Name: "210", Format: msgtype.X12}, msgtype.Type{Name: "820", Format: msgtype.X12})
}

func nameOf(typ msgtype.Type) string { return strings.TrimSuffix(typ.Name+"-"+typ.Release, "-") }

// shared gives the sample of the types that have none of their own, and their words.
var shared = map[string][]string{
	"ORDERS": {"ORDERS", "220"}, "ORDCHG": {"ORDERS", "230"}, "ORDRSP": {"ORDERS", "231"},
	msgtype.UBLInvoice:       {"UBL-INVOICE", "Invoice", "Invoiced", "380"},
	msgtype.UBLCreditNote:    {"UBL-INVOICE", "CreditNote", "Credited", "381"},
	msgtype.UBLOrder:         {"UBL-ORDER", "QuotationDocumentReference", "@issuer", "@supplier", "other"},
	msgtype.UBLOrderChange:   {"UBL-ORDER", "OrderReference", "@issuer", "@supplier", "order"},
	msgtype.UBLOrderResponse: {"UBL-ORDER", "OrderReference", "@buyer", "@issuer", "order"},
}

type value struct {
	separator, text, meaning string
}

type line struct {
	rich    bool
	meaning string
	head    string // the tag or path
	values  []value
}

type sample struct {
	typ   msgtype.Type
	lines []line
}

var (
	segmentValue = regexp.MustCompile(`([+:*])(?:\{(\w+):([^}]*)\}|([^+:*]*))`)
	xmlValue     = regexp.MustCompile(`( )(?:\{(\w+):([^}]*)\}|(.*))`)
)

func loadSample(t *testing.T, typ msgtype.Type, rich bool) sample {
	t.Helper()
	words := shared[typ.Name]
	if words == nil {
		words = []string{typ.Name}
	}
	raw, err := os.ReadFile("testdata/" + words[0] + ".txt")
	if err != nil {
		t.Fatalf("every message type needs a sample: %v", err)
	}
	text := string(raw)
	for i, word := range words[1:] {
		text = strings.ReplaceAll(text, fmt.Sprintf("$%c", 'A'+i), word)
	}
	pattern := segmentValue
	if typ.XML != nil {
		pattern = xmlValue
	}
	s := sample{typ: typ}
	for row := range strings.Lines(text) {
		fields := strings.Fields(row)
		l := line{rich: fields[0] == "+", meaning: fields[1]}
		body := strings.Join(fields[2:], " ")
		l.head = body[:pattern.FindStringIndex(body)[0]]
		for _, m := range pattern.FindAllStringSubmatch(body, -1) {
			v := value{separator: m[1], text: m[3] + m[4], meaning: m[2]}
			if v.meaning == "" {
				v.meaning = l.meaning
			}
			l.values = append(l.values, v)
		}
		if rich || !l.rich {
			s.lines = append(s.lines, l)
		}
	}
	return s
}

// edit returns a copy in which f has changed each value.
func (s sample) edit(f func(line, place int, v *value)) sample {
	s.lines = slices.Clone(s.lines)
	for i := range s.lines {
		l := &s.lines[i]
		l.values = slices.Clone(l.values)
		for j := range l.values {
			f(i, j, &l.values[j])
		}
	}
	return s
}

// replace edits the values that have the given meaning.
func (s sample) replace(meaning string, oldNew ...string) sample {
	return s.edit(func(_, _ int, v *value) {
		if v.meaning == meaning {
			v.text = strings.NewReplacer(oldNew...).Replace(v.text)
		}
	})
}

// without removes the values that have one of the meanings.
func (s sample) without(meanings ...string) sample {
	return s.edit(func(_, _ int, v *value) {
		if slices.Contains(meanings, v.meaning) {
			v.text = ""
		}
	})
}

// has reports whether a value with the meaning is present.
func (s sample) has(meaning string) bool {
	return slices.ContainsFunc(s.lines, func(l line) bool {
		return slices.ContainsFunc(l.values, func(v value) bool { return v.meaning == meaning && v.text != "" })
	})
}

// identifiers returns the values with a meaning, apart from qualifiers, codes and other values that are too short to identify.
func (s sample) identifiers(meaning string) (list []string) {
	for _, l := range s.lines {
		for _, v := range l.values {
			if v.meaning == meaning && len(v.text) > 4 {
				list = append(list, v.text)
			}
		}
	}
	return list
}

// The functions of a message.
const (
	original = iota
	copied
	replacement
)

// body returns the lines that have a value.
func (s sample) body(serial, as int) (rows []string) {
	fill := strings.NewReplacer("#", strconv.Itoa(serial), "§", advice.SSCC(serial))
	for _, l := range s.lines {
		row := l.head
		for _, v := range l.values {
			if v.meaning == function {
				v.text = strings.Split(v.text, "/")[as]
			}
			row += v.separator + fill.Replace(v.text)
		}
		if row = strings.TrimRight(row, "+:* "); row != l.head {
			rows = append(rows, row)
		}
	}
	return rows
}

func (s sample) text(h header, serial, as int) string { return wrap(s.typ, h, s.body(serial, as)) }

// wrap puts messages into an envelope. XML has only one.
func wrap(typ msgtype.Type, h header, messages ...[]string) string {
	switch typ.Format {
	case msgtype.EDIFACT:
		return h.edifact(typ.Name, messages...)
	case msgtype.X12:
		return h.x12(typ.Name, messages...)
	}
	return h.xml(typ.XML, elements(messages[0]))
}

// elements writes rows such as "Line.2/Quantity 5" as XML. The suffix tells repeated elements apart, and a row
// "Line.2/Quantity@unit EA" precedes its element.
func elements(rows []string) string {
	var b strings.Builder
	var open []string
	name := func(step string) string { return strings.Split(step, ".")[0] }
	closeTo := func(depth int) {
		for ; len(open) > depth; open = open[:len(open)-1] {
			fmt.Fprintf(&b, "</%s>", name(open[len(open)-1]))
		}
	}
	attributes := map[string]string{}
	for _, row := range rows {
		path, text, _ := strings.Cut(row, " ")
		if element, attribute, found := strings.Cut(path, "@"); found {
			attributes[element] += fmt.Sprintf(" %s=%q", attribute, text)
			continue
		}
		steps := strings.Split(path, "/")
		depth := 0
		for depth < len(open) && depth < len(steps)-1 && open[depth] == steps[depth] {
			depth++
		}
		closeTo(depth)
		for _, step := range steps[depth:] {
			open = append(open, step)
			fmt.Fprintf(&b, "<%s%s>", name(step), attributes[strings.Join(open, "/")])
		}
		b.WriteString(text)
	}
	closeTo(0)
	return b.String()
}
