package structure_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"unicode"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/structure"
	"github.com/edigw/edigw/edifact"
	"github.com/edigw/edigw/x12"
)

// sender writes random interchanges with damaged values, segments and envelopes.
type sender struct {
	*rand.Rand
	rarity int // one value in this many is damaged

	unrepeatable *bool // set when the header gets a value that no valid acknowledgement can repeat
}

func (s sender) pick(list ...string) string { return list[s.IntN(len(list))] }

// value returns v, or sometimes an invalid or unusual value.
func (s sender) value(v string) string {
	if s.IntN(s.rarity) > 0 {
		return v
	}
	return s.pick("", " ", "7", "B", "ab", "a_1", v+" ", " "+v, v+"\x00", v+"\x07x", "\xc9T", "ÉTAGE", "Łódź", "\x80", "€1",
		v+"?+", v+"?'1", "A*B", "A:B", "A>B", "A^B", "A~B", "A'B", "A|B", strings.Repeat("9", 1+s.IntN(40)), strings.Repeat("X", 120))
}

// identifier returns v, or sometimes one of the unusual or invalid values, for an element that an acknowledgement has to
// repeat.
func (s sender) identifier(v string, unusual, invalid []string) string {
	switch s.IntN(3 * s.rarity) {
	case 0:
		*s.unrepeatable = true
		return s.pick(invalid...)
	case 1, 2, 3:
		return s.pick(unusual...)
	}
	return v
}

// inUNB returns a party or control reference for an element of at most limit characters.
func (s sender) inUNB(v string, limit int) string {
	return s.identifier(v, []string{"Z", "mill_1", "M\xdcHLE", "ŁÓDŹ", "\x80URO", "A>B^C", "A;B!C", strings.Repeat("9", limit)},
		[]string{strings.Repeat("9", limit+1), strings.Repeat("X", limit+4), "A\x07B"})
}

func (s sender) isaQualifier() string {
	return s.identifier("ZZ", []string{"01", "14"}, []string{"", "Z", " Z", "\xdcZ"})
}

func (s sender) isaID(id string) string {
	return s.identifier(id, []string{"Z", "mill_1", "A>B^C", "A;B!C"}, []string{"M\xdcHLE", "ŁÓDŹ", "\x80URO"})
}

// segment is a tag and its elements, each a list of components.
type segment [][]string

// segment parses a template with + and : as separators, and damages its values.
func (s sender) segment(format string, args ...any) (seg segment) {
	for i, element := range strings.Split(fmt.Sprintf(format, args...), "+") {
		components := strings.Split(element, ":")
		for k := 0; i > 0 && k < len(components); k++ {
			components[k] = s.value(components[k])
		}
		seg = append(seg, components)
	}
	return seg
}

// body returns the user segments of a message, sometimes with a damaged tag or with surplus elements or components.
func (s sender) body(templates ...string) (list []segment) {
	for _, template := range templates {
		seg := s.segment("%s", template)
		seg[0][0] = s.value(seg[0][0])
		switch s.IntN(4 * s.rarity) {
		case 0:
			seg = append(append(seg, make(segment, 100+s.IntN(2)*1000)...), []string{"\x00"})
		case 1:
			seg[1] = append(make([]string, 100+s.IntN(2)*1000), "\x00")
		}
		list = append(list, seg)
	}
	return list
}

// join writes the segments, and sometimes drops one.
func (s sender) join(list []segment, component, element, terminator string) string {
	var b strings.Builder
	for i, seg := range list {
		if i > 0 && s.IntN(8*s.rarity) == 0 {
			continue
		}
		var elements []string
		for _, e := range seg {
			elements = append(elements, strings.Join(e, component))
		}
		b.WriteString(strings.Join(elements, element) + terminator)
	}
	return b.String()
}

func (s sender) edifact() string {
	version := s.pick("1", "2", "3", "3", "4", "4", "X", "9")
	syntax := []string{s.pick("UNOA", "UNOB", "UNOC", "UNOC", "UNOD", "UNOW", "UNOY", "KECA"), version}
	if s.IntN(6) == 0 {
		syntax = append(syntax, "", s.pick("1", "2", "3", "6", "7", "ZZZZ"))
	}
	reference := s.inUNB("REF1", 14)
	// A delimiter in UNB would move another value into the control reference.
	value := func(v string) string { return strings.NewReplacer("'", "", "|", "", "~", "").Replace(s.value(v)) }
	list := []segment{{{"UNB"}, syntax, {s.inUNB("MILL", 35), value("ZZZ"), value(""), value("")}, {s.inUNB("HOME", 35), value("ZZZ"), value("")},
		{value("261230"), value("0900")}, {reference}}}
	messages := func() int {
		n := 1 + s.IntN(3)
		for i := range n {
			if s.IntN(12) == 0 {
				uno := s.segment("UNO+P%d+AAA:4711+1:PDF+3", i)
				list = append(list, uno, segment{{"abcUNP"}, {"3"}, uno[1]})
				continue
			}
			unh := s.segment("UNH+%d+DESADV:D:96A:UN:EAN005", i+1)
			body := s.body("BGM+351+LS-1+9", "DTM+137:20261230:102", "CPS+1", "LIN+1++P-1:SA", "QTY+12:5")
			list = append(append(append(list, unh), body...), segment{{"UNT"}, {s.value("7")}, unh[1]})
		}
		return n
	}
	count := s.IntN(3)
	for g := range count {
		ung := s.segment("UNG+DESADV+APP:ZZ+ERP:ZZ+261230:0900+G%d+UN+D:96A", g)
		list = append(list, ung)
		n := messages()
		list = append(list, segment{{"UNE"}, {s.value(fmt.Sprint(n))}, ung[5]})
	}
	if count == 0 {
		count = messages()
	}
	list = append(list, segment{{"UNZ"}, {s.value(fmt.Sprint(count))}, {reference}})
	d := s.pick(":+'", ":+'", ">|~", "\x1f\x1d\x1c")
	return "UNA" + d[:2] + ".? " + d[2:] + s.join(list, d[:1], d[1:2], d[2:])
}

func (s sender) x12() string {
	d := s.pick(">*~^", ">*~^", ":*~^", "^|\n>", "<+'!", "\x1f\x1d\x1c\x1e", ":*\x85^", ":\xa6~^")
	control, version, _ := strings.Cut(s.pick("00401 004010", "00401 004010VICS", "00501 005010", "00501 005010X222A1", "00401 005010"), " ")
	repetition := d[3:]
	if control == "00401" {
		repetition = "U"
	}
	fixed := func(v string, n int) []string { return []string{(v + strings.Repeat(" ", n))[:n]} }
	number := fixed(s.value("000000101"), 9)
	list := []segment{{{"ISA"}, {"00"}, fixed("", 10), {"00"}, fixed("", 10),
		fixed(s.isaQualifier(), 2), fixed(s.isaID("MILL"), 15), fixed(s.isaQualifier(), 2), fixed(s.isaID("HOME"), 15),
		fixed(s.value("261230"), 6), fixed(s.value("0900"), 4), {repetition}, {control}, number, {s.pick("0", "1")}, {s.pick("P", "T")}, {d[:1]}}}
	groups := 1 + s.IntN(2)
	for g := range groups {
		gs := s.segment("GS+SH+APP+ERP+20261230+0900+%d+X+%s", g+1, version)
		if !strings.HasPrefix(gs[8][0], version) { // a valid release would select other tables
			gs[8][0] = s.pick("", "4010", version+"\x07", version+strings.Repeat("X", 12))
		}
		list = append(list, gs)
		sets := 1 + s.IntN(3)
		for i := range sets {
			st := s.segment("ST+856+%04d+", i+1)
			body := s.body("BSN+00+SH-1+20261230+0900", "HL+1++S", "N1+SU+Mill+92+MILL", "HL+2+1+I", "SN1++40+EA")
			list = append(append(append(list, st), body...), segment{{"SE"}, {s.value("7")}, st[2]})
		}
		list = append(list, segment{{"GE"}, {s.value(fmt.Sprint(sets))}, gs[6]})
	}
	list = append(list, segment{{"IEA"}, {s.value(fmt.Sprint(groups))}, number})
	return s.join(list, d[:1], d[1:2], d[2:3])
}

// scan reads the first interchange of text, with structure errors refused.
func scan(tables *structure.Tables, text string) (*edi.Interchange, error) {
	check := tables.Checker(edi.Tolerance{Structure: edi.StructureRefused})
	var r interface {
		Split(*edi.Payload, int64) (*edi.Interchange, error)
		Scan(*edi.Payload, *edi.Interchange, func(int, *edi.Body) error) error
	} = edifact.Reader{Check: check}
	if strings.HasPrefix(text, "ISA") {
		r = x12.Reader{Check: check}
	}
	p := edi.Bytes([]byte(text))
	ic, err := r.Split(p, 0)
	if err != nil {
		return nil, err
	}
	return ic, r.Scan(p, ic, nil)
}

// exchange is an interchange and its acknowledgement.
type exchange struct {
	sent, kind, reply string
	action            edi.Action
	accepted          int // messages
	rejected          int

	unrepeatable bool // the header has a party or control reference that is invalid
	undecodable  bool // or one with bytes that its character set lacks
	withheld     bool // the writer reported that no valid acknowledgement exists
}

// randomExchange acknowledges a random interchange under random settings. The reply is empty if the interchange cannot
// be identified, or if no acknowledgement is due.
func randomExchange(tables *structure.Tables, seed uint64) (exchange, error) {
	s := sender{Rand: rand.New(rand.NewPCG(seed, 0)), rarity: []int{8, 25, 80}[seed%3], unrepeatable: new(bool)}
	write, acknowledge := s.edifact, edifact.Acknowledge
	if seed%2 == 1 {
		write, acknowledge = s.x12, x12.Acknowledge
	}
	x := exchange{sent: write()}
	ic, err := scan(tables, x.sent)
	if _, unidentified := err.(*edi.Error); unidentified {
		return x, nil
	} else if err != nil {
		return x, err
	}
	a := edi.Acknowledgement{Reference: s.pick("77", "1000000000"), Prepared: prepared, Action: edi.ActionAcknowledged,
		Form: s.pick("", "", "997", "999"), TA1: s.pick("", "", "always", "never")}
	a.Errors = slices.DeleteFunc(slices.Clone(ic.Errors), func(e *edi.Error) bool { return e.Severity < edi.SeverityError })
	listAccepted := s.IntN(2) == 0
	for i := range ic.Messages {
		if ic.Refused(i) {
			x.rejected++
			a.Messages = append(a.Messages, edi.MessageAnswer{Index: i, Action: edi.ActionRejected, Errors: ic.MessageErrors[i]})
		} else if x.accepted++; listAccepted {
			a.Messages = append(a.Messages, edi.MessageAnswer{Index: i, Action: edi.ActionAcknowledged})
		}
	}
	switch allOrNothing := s.IntN(3) == 0; {
	case x.accepted == 0, x.rejected > 0 && allOrNothing:
		a.Action, x.accepted, x.rejected = edi.ActionRejected, 0, len(ic.Messages)
		a.Messages = slices.DeleteFunc(a.Messages, func(m edi.MessageAnswer) bool { return m.Action != edi.ActionRejected })
	case s.IntN(10) == 0:
		a.Action, a.Messages = edi.ActionReceived, nil
	}
	kind, reply, err := acknowledge(ic, a)
	x.kind, x.reply, x.action = kind, string(reply), a.Action
	x.unrepeatable = *s.unrepeatable
	x.undecodable = strings.ContainsFunc(ic.Sender.ID+ic.Recipient.ID+ic.ControlReference, func(r rune) bool { return !unicode.IsGraphic(r) || r == '\uFFFD' })
	if e, ok := err.(*edi.Error); ok && e.Code == edi.CodeNoAcknowledgement {
		x.withheld, err = true, nil
	}
	return x, err
}
