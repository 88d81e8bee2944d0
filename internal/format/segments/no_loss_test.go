//go:build integration

package segments

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/testkit/maptest"
)

// notStored lists the only values whose change may leave both the document and its findings unchanged. A tag alone
// stands for the whole segment.
var notStored = []string{
	"UNH", "UNT", "ST", "SE", // the envelope and its control counts
	"HL.1", "HL.2", // level numbers, of which the document keeps the resulting hierarchy
}

// sample is a message whose values can be edited.
type sample struct {
	name, kind string
	x12        bool
	segments   [][][]string // by segment, element and component; element 0 is the tag
}

// samples returns the EDIFACT and X12 messages of testdata.
func samples(t *testing.T) (list []sample) {
	for _, pattern := range []string{"*.edi", "alike/*", "wild/*", "mapping/*"} {
		files, _ := filepath.Glob(maptest.SamplePath(t, pattern)) // the patterns are valid
		for _, file := range files {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			p, syntax := edi.Bytes(text), maptest.SyntaxOf(text)
			ic, err := syntax.Split(p, 0)
			if err == nil {
				err = syntax.Scan(p, ic, func(i int, b *edi.Body) error {
					list = append(list, sampleOf(file, ic, i, b))
					return nil
				})
			}
			if err != nil {
				t.Fatalf("%s: %v", file, err)
			}
		}
	}
	return list
}

func sampleOf(name string, ic *edi.Interchange, i int, b *edi.Body) sample {
	m := sample{name: name, kind: ic.Messages[i].Type.Type, x12: ic.Syntax == "x12"}
	for at, s := range b.Segments {
		m.segments = append(m.segments, [][]string{{s.Tag()}})
		for v := range s.Values() {
			if v.Repetition == 1 && v.Text != "" {
				m = m.with(at, v.Element, v.Component, v.Text)
			}
		}
	}
	return m
}

// with returns a copy of m in which one value is changed or added.
func (m sample) with(at, e, c int, value string) sample {
	m.segments = slices.Clone(m.segments)
	s := append(slices.Clone(m.segments[at]), make([][]string, max(0, e+1-len(m.segments[at])))...)
	s[e] = append(slices.Clone(s[e]), make([]string, max(0, c-len(s[e])))...)
	s[e][c-1], m.segments[at] = value, s
	return m
}

func (m sample) text() []byte {
	head, tail, element, component, end := "UNB+UNOW:3+A+B+261210:0900+1'", "UNZ+1+1'", "+", ":", "'"
	release := strings.NewReplacer("?", "??", "+", "?+", ":", "?:", "'", "?'")
	if m.x12 {
		head = "ISA*00*          *00*          *ZZ*A              *ZZ*B              *261210*0900*U*00401*000000001*0*P*>~" +
			"GS*" + map[string]string{"810": "IN", "856": "SH", "850": "PO", "855": "PR"}[m.kind] + "*A*B*20261210*0900*1*X*004010~"
		tail, element, component, end, release = "GE*1*1~IEA*1*000000001~", "*", ">", "~", strings.NewReplacer()
	}
	b := []byte(head)
	for _, s := range m.with(len(m.segments)-1, 1, 1, strconv.Itoa(len(m.segments))).segments {
		for e := range s {
			if e > 0 {
				b = append(b, element...)
			}
			for c, value := range s[e] {
				if c > 0 {
					b = append(b, component...)
				}
				b = append(b, release.Replace(value)...)
			}
		}
		b = append(b, end...)
	}
	return append(b, tail...)
}

// outcome returns the stored document without its findings, and the findings that name an element of a segment.
func (m sample) outcome(t *testing.T, at, e int) string {
	_, all := read(t, m.text())
	var named []string
	for _, f := range all[0].Errs {
		if f.Segment == at+1 && f.Element == e {
			named = append(named, f.Code+" "+f.Text)
		}
	}
	if all[0].Doc == nil {
		return fmt.Sprint("rejected ", named)
	}
	all[0].Doc.Detail.Findings = nil
	text, err := json.Marshal(all[0].Doc)
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprint(string(text), named)
}

// Whichever value of a message is changed or added, the stored document changes, or a finding names the element. Some
// rounds first repeat a segment or move it from another message, which shows values that overwrite each other.
func TestNoValueIsLost(t *testing.T) {
	t.Parallel()
	const rounds = 3000
	all := samples(t)
	for seed, kind := range []string{"INVOIC", "DESADV", "810", "856", "ORDERS", "ORDRSP", "850", "855", "860", "880"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			messages := slices.DeleteFunc(slices.Clone(all), func(m sample) bool { return m.kind != kind })
			random, lost := rand.New(rand.NewPCG(37, uint64(seed))), map[string]string{}
			pick := func() (sample, int) {
				m := messages[random.IntN(len(messages))]
				return m, 1 + random.IntN(len(m.segments)-2)
			}
			for range rounds {
				m, at := pick()
				switch other, from := pick(); random.IntN(4) {
				case 0:
					m.segments = slices.Insert(slices.Clone(m.segments), at, m.segments[at])
					at += random.IntN(2)
				case 1:
					m.segments = slices.Insert(slices.Clone(m.segments), at+1, other.segments[from])
					at += random.IntN(2)
				}
				s := m.segments[at]
				e, c := 1+random.IntN(len(s)), 1
				if random.IntN(3) == 0 {
					e = 1 + random.IntN(16)
				}
				if random.IntN(2) == 0 && (!m.x12 || random.IntN(4) == 0) {
					c = 1 + random.IntN(6)
				}
				value := []string{"Q7Z", "73", "20290517", "41.37"}[random.IntN(4)]
				path := position{e, 1, c}.path(s[0][0])
				if slices.Contains(notStored, s[0][0]+"."+strconv.Itoa(e)) || slices.Contains(notStored, s[0][0]) {
					continue
				}
				changed := m.with(at, e, c, value)
				if slices.Equal(m.text(), changed.text()) {
					continue
				}
				if before := m.outcome(t, at, e); !strings.HasPrefix(before, "rejected") && before == changed.outcome(t, at, e) {
					lost[path] = fmt.Sprintf("%s: segment %d %q after %q", m.name, at+1, changed.segments[at], m.segments[at-1])
				}
			}
			for _, path := range slices.Sorted(maps.Keys(lost)) {
				t.Errorf("%s is lost in %s", path, lost[path])
			}
		})
	}
}
