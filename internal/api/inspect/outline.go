package inspect

import (
	"bytes"
	"cmp"
	"slices"
	"unicode/utf8"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/structure"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/partners"
)

// Limits of one outline page.
const (
	outlineRows     = 300
	outlineRowBytes = 2048 // a longer segment is split into rows of plain text
	outlineFindings = 100
	outlineInvoices = 20
)

// outliner is the reporter that collects one page of a payload.
type outliner struct {
	text     []byte
	from     int64
	tables   *structure.Tables
	guide    string
	known    map[int64]api.OutlineSegment // message segments, by offset
	envelope []*edi.Interchange

	validations []api.OutlineValidation
}

// Outliner returns the implementation of backend.Services.Outline.
func Outliner(tables *structure.Tables) func(*partners.Partner, []byte, int64) (*api.Outline, error) {
	return func(p *partners.Partner, text []byte, from int64) (*api.Outline, error) {
		o := &outliner{text: text, from: from, tables: tables, known: map[int64]api.OutlineSegment{}}
		if p == nil {
			return &api.Outline{Segments: o.rows(nil)}, nil
		}
		in := newInspector(edi.Bytes(text),
			codec.Reading{Tolerance: p.Policy.Reading, Guides: p.Policy.Guides,
				UnreliableMessageReferences: p.Policy.MessageReference == "unreliable", Undigested: true}, o)
		in.policy, in.roles, in.body, o.guide = p.Policy.Checks, p.Policy.Roles, o.body, in.reading.Guide
		if err := in.finish(gateway.Walk(in.p, formats.All(tables), in.reading, in.interchange)); err != nil {
			return nil, err
		}
		out := &api.Outline{Invoices: o.validations}
		var placed []gateway.Finding
		for _, f := range in.found {
			f.Message = display.Printable(f.Message)
			out.Findings, _ = edi.Keep(out.Findings, f.Finding, outlineFindings, gateway.Finding.Refuses) // counted below
			if f.Location != nil {
				placed = append(placed, f.Finding)
			}
		}
		slices.SortStableFunc(placed, func(a, b gateway.Finding) int { return cmp.Compare(a.Location.Offset, b.Location.Offset) })
		out.Segments, out.FindingsOmitted = o.rows(placed), in.omitted+len(in.found)-len(out.Findings)
		return out, nil
	}
}

func (o *outliner) interchange(ic *edi.Interchange, _ string) error {
	if ic.Offset+ic.Length > o.from && ic.Offset < o.from+apiserver.OutlineBytes {
		o.envelope = append(o.envelope, ic)
	}
	return nil
}

func (o *outliner) message(m Message) error {
	if m.Validation != nil && len(o.validations) < outlineInvoices {
		o.validations = append(o.validations, api.OutlineValidation{Number: m.DocumentNumber, Validation: *m.Validation})
	}
	return nil
}

func (*outliner) answer(edi.Answer) error            { return nil }
func (*outliner) end(*edi.Interchange) error         { return nil }
func (*outliner) findings([]Finding, int, int) error { return nil }

// body records the segments of a message that are on the page, with their depth.
func (o *outliner) body(ic *edi.Interchange, i int, b *edi.Body) {
	if m := ic.Messages[i]; b.XML != nil || m.Offset+m.Length <= o.from || len(o.known) >= outlineRows {
		return
	}
	var shown edi.Body
	var places []structure.Place
	all, ends := o.tables.Outline(ic, i, b, o.guide), map[int64]int64{}
	for n, s := range b.Segments {
		if s.End() > o.from && s.End()-s.Offset() <= outlineRowBytes && shown.Len() < outlineRows {
			shown.Segments, ends[s.Offset()], o.from = append(shown.Segments, s), s.End(), min(o.from, s.Offset())
			if all != nil {
				places = append(places, all[n])
			}
		}
	}
	var walk func([]*segment, int)
	walk = func(list []*segment, depth int) {
		for _, s := range list {
			row := outlined(s)
			row.Length, row.Number, row.Depth = ends[s.Offset]-s.Offset, s.Number, depth
			o.known[s.Offset] = row
			walk(s.Children, depth+1)
		}
	}
	walk(treeOf(segmentsOf(ic.Syntax, &shown, places)), 1)
}

func outlined(s *segment) api.OutlineSegment {
	row := api.OutlineSegment{Offset: s.Offset, Tag: display.Printable(s.Tag), Name: s.Name}
	for _, v := range s.Values {
		v.Value = display.Printable(v.Value)
		row.Values = append(row.Values, api.OutlineValue(v))
	}
	return row
}

// rows splits the page so that every byte is in exactly one row, and attaches the findings, which must be sorted by
// offset.
func (o *outliner) rows(placed []gateway.Finding) []api.OutlineSegment {
	rows, size := []api.OutlineSegment{}, int64(len(o.text))
	for at := o.from; at < min(size, o.from+apiserver.OutlineBytes) && len(rows) < outlineRows; {
		ic := &edi.Interchange{Delimiters: edi.Delimiters{Terminator: '\n'}}
		if i := slices.IndexFunc(o.envelope,
			func(ic *edi.Interchange) bool { return ic.Offset <= at && at < ic.Offset+ic.Length }); i >= 0 &&
			o.envelope[i].Syntax != edi.SyntaxXML { // XML is shown line by line
			ic = o.envelope[i]
		}
		row, ok := o.known[at]
		if !ok {
			row = o.between(ic, at)
		}
		end := size - int64(len(bytes.TrimLeft(o.text[at+row.Length:], "\r\n")))
		raw, written := bytes.TrimRight(o.text[at:end], "\r\n"), 0
		write := func(to int, marked bool) {
			row.Text, written = append(row.Text, api.OutlineText{Text: string(visibleRunes(raw[written:to])), Marked: marked}), to
		}
		for ; len(placed) > 0 && (placed[0].Location.Offset < end || end == size); placed = placed[1:] {
			in := int(placed[0].Location.Offset - at)
			if in >= 0 {
				row.Findings = append(row.Findings, placed[0])
			}
			if placed[0].Location.Element > 0 && in >= written && in < len(raw) {
				write(in, false)
				write(max(in+1, valueEnd(raw, in, ic.Delimiters)), true)
			}
		}
		write(len(raw), false)
		row.Length = end - at
		rows, at = append(rows, row), end
	}
	return rows
}

// between returns a row for bytes outside complete messages: an envelope segment or other text.
func (o *outliner) between(ic *edi.Interchange, at int64) (row api.OutlineSegment) {
	rest := o.text[at:]
	_, n := segmentAround(rest[:min(len(rest), outlineRowBytes)], 0, ic.Delimiters)
	for n < len(rest) && n > outlineRowBytes-utf8.UTFMax && !utf8.RuneStart(rest[n]) {
		n--
	}
	for i := 1; i < n; i++ {
		if _, begins := o.known[at+int64(i)]; begins {
			n = i
		}
	}
	switch {
	case ic.Syntax == "":
	case at == ic.Offset && bytes.HasPrefix(rest, []byte("UNA")): // ISO 9735-1 annex A: UNA holds delimiters, not values
		row.Tag, row.Name = "UNA", NamesOf(ic.Syntax).Segment("UNA")
	case rest[n-1] == ic.Delimiters.Terminator:
		lexer := edi.NewLexer(ic.Delimiters, func(b []byte) string { return string(visibleRunes(b)) })
		lexer.Window(rest[:n], at)
		lexer.Lex(n)
		if list := segmentsOf(ic.Syntax, &edi.Body{Segments: lexer.Segments}, nil); len(list) == 1 && list[0].Name != "" {
			row = outlined(list[0])
		}
	}
	row.Offset, row.Length = at, int64(n)
	return row
}
