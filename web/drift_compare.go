package web

import (
	"cmp"
	"fmt"
	"io"
	"iter"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/compare"
)

// What a review shows at most.
const (
	driftMaxRows  = 2000
	driftMaxBytes = 64 << 10 // of each payload
)

// driftTable is a comparison as it is shown.
type driftTable struct {
	Parts []driftPart
	Cut   bool
	rows  int
	grave map[string]int // rows beyond the bound, by driftConcern
}

// driftPart is the envelope, or one message.
type driftPart struct {
	Title, Note string
	Rows        []driftRow
}

// driftRow is a segment of both sides.
type driftRow struct {
	Kind          compare.Kind
	Name, Place   string
	Before, After driftCell
}

// driftCell is one side of it, with the elements that changed in words.
type driftCell struct {
	Pieces   []driftPiece
	Elements []string
}

type driftPiece struct {
	Text    string
	Differs bool
}

func driftTableOf(r *compare.Result, all bool) (t driftTable) {
	if r == nil {
		return t
	}
	t.grave = map[string]int{}
	for i := range r.Messages {
		m := &r.Messages[i]
		t.add(driftPart{Title: driftDocument(m), Note: m.Note}, r.AlignedMessage(m), all)
	}
	if len(r.Envelope) > 0 {
		t.add(driftPart{Title: say("drift.envelope")}, r.AlignedEnvelope(), all)
	}
	return t
}

// driftDocument names a message as people do.
func driftDocument(m *compare.MessageResult) string {
	return compare.Clean(wordOf("drift.type", m.Type) + " " + m.Number)
}

// room counts a row, and reports whether it is still shown.
func (t *driftTable) room() bool {
	t.rows++
	t.Cut = t.rows > driftMaxRows
	return !t.Cut
}

func (t *driftTable) add(p driftPart, segments iter.Seq[compare.Aligned], all bool) {
	fits := t.room()
	for a := range segments {
		if (a.Kind != "" || all) && (t.room() || t.roomFor(driftConcern(a))) {
			p.Rows = append(p.Rows, driftRowOf(a))
		}
	}
	if fits || len(p.Rows) > 0 {
		t.Parts = append(t.Parts, p)
	}
}

// roomFor gives each concern a bound of its own: no number of other changes pushes a bank
// account or a total off the page.
func (t *driftTable) roomFor(concern string) bool {
	t.grave[concern]++
	return concern != "" && t.grave[concern] <= driftMaxRows
}

// driftGraveTags tell where the comparison has too many changes to list what each is about.
var driftGraveTags = strings.Fields("BGM FII NAD CUX MOA PRI QTY TAX ALC PCD BIG BPR N1 CUR TDS AMT IT1 TXI SAC")

// driftConcern says what a row changes about money or who gets it; "" if nothing.
func driftConcern(a compare.Aligned) string {
	for _, c := range a.Changes {
		if c.Facet.Sensitive() {
			return string(c.Facet)
		}
	}
	if a.Kind != "" && len(a.Changes) == 0 && slices.Contains(driftGraveTags, a.Tag) {
		return a.Tag + a.Qualifier
	}
	return ""
}

func driftRowOf(a compare.Aligned) driftRow {
	row := driftRow{Kind: a.Kind, Name: cmp.Or(a.Name, compare.Clean(a.Tag))}
	if strings.Contains(a.Qualifier, row.Name) { // net price
		row.Name = a.Qualifier
	} else if a.Qualifier != "" {
		row.Name = say("drift.value", row.Name, a.Qualifier)
	}
	if len(a.Changes) > 0 {
		switch c := a.Changes[0]; {
		case c.Line != "" && a.Article != "":
			row.Place = say("drift.line_of", c.Line, a.Article)
		case c.Line != "":
			row.Place = say("drift.line", c.Line)
		case c.Package != "":
			row.Place = say("drift.package", c.Package)
		}
		row.Place = compare.Clean(fmt.Sprintf("%.200s", row.Place))
	}
	row.Before.Pieces, row.After.Pieces = driftPieces(a.Before, a.After, a.Kind), driftPieces(a.After, a.Before, a.Kind)
	for _, c := range a.Changes {
		evident := a.After != "" && c.ElementName == a.Name && c.BeforeText+c.AfterText == "" // the amount of an amount
		if c.Kind == compare.Changed && !evident {
			row.Before.name(c, c.Before, c.BeforeText)
			row.After.name(c, c.After, c.AfterText)
		}
	}
	return row
}

// name adds an element that changed, with its value on this side and what that stands for.
func (cell *driftCell) name(c compare.Change, value, means string) {
	name := c.ElementName
	if name == "" {
		name = say("drift.element", c.Element, c.Component)
	}
	value = compare.Clean(fmt.Sprintf("%.512s", value))
	switch {
	case c.Before == "" && c.After == "": // withheld
	case value == "":
		name = say("drift.value_none", name)
	case means != "":
		name = say("drift.value_code", name, value, means)
	default:
		name = say("drift.value", name, value)
	}
	cell.Elements = append(cell.Elements, name)
}

var driftValues = regexp.MustCompile(`[+:*>^]|[^+:*>^]+`)

// driftPieces cuts a segment at its delimiters and marks what differs from the other side:
// value by value where both have as many, else all between their common ends.
func driftPieces(text, other string, kind compare.Kind) []driftPiece {
	if text == "" {
		return nil
	}
	if kind != compare.Changed {
		return []driftPiece{{Text: compare.Clean(text)}}
	}
	a, b := driftValues.FindAllString(text, -1), driftValues.FindAllString(other, -1)
	head, tail, most := 0, 0, min(len(a), len(b))
	for head < most && a[head] == b[head] {
		head++
	}
	for head+tail < most && a[len(a)-1-tail] == b[len(b)-1-tail] {
		tail++
	}
	var pieces []driftPiece
	for i, value := range a {
		differs := i >= head && i < len(a)-tail && (len(a) != len(b) || value != b[i])
		if i == 0 || pieces[len(pieces)-1].Differs != differs {
			pieces = append(pieces, driftPiece{Differs: differs})
		}
		pieces[len(pieces)-1].Text += compare.Clean(value)
	}
	return pieces
}

// driftBytes takes the beginning of a payload in the place of a client, and then hangs up.
type driftBytes struct {
	only *api.ByteRange // nil: all of it
	at   int64
	head []byte
	Cut  bool
}

func (*driftBytes) Header() http.Header { return http.Header{} }

func (*driftBytes) WriteHeader(int) {}

func (b *driftBytes) Write(p []byte) (int, error) {
	size, wanted := int64(len(p)), p
	if r := b.only; r != nil {
		wanted = p[min(max(r.Offset-b.at, 0), size):min(max(r.Offset+r.Length-b.at, 0), size)]
	}
	b.at += size
	n := min(len(wanted), driftMaxBytes-len(b.head))
	if b.head, b.Cut = append(b.head, wanted[:n]...), n < len(wanted); b.Cut {
		return n, io.ErrShortWrite
	}
	return len(p), nil
}

// Text returns the bytes with line ends, invalid UTF-8 and non-printable characters escaped.
func (b *driftBytes) Text() string {
	var out strings.Builder
	for rest := b.head; len(rest) > 0; {
		r, n := utf8.DecodeRune(rest)
		switch {
		case r == utf8.RuneError && n == 1:
			fmt.Fprintf(&out, `\x%02x`, rest[0])
		case r == '\n':
			out.WriteString("\\n\n")
		case r == '\\':
			out.WriteString(`\\`)
		default:
			out.WriteString(compare.Clean(string(r)))
		}
		rest = rest[n:]
	}
	return out.String()
}

// compare prepares the comparison in the view that the request asks for.
func (d *driftView) compare() error {
	detail := &d.Drift
	c := d.v.newComparison(detail.Versions)
	d.Comparison = &c
	c.URL, c.Partial, c.Withheld = d.To(), detail.VersionsPartial, detail.Withheld
	c.Changes = newChanges(detail.Table, func(changed api.ChangedDocument) string {
		if changed.Index == nil {
			return ""
		}
		return d.ToMessage(*changed.Index)
	})
	if c.Changes != nil && d.v.field("view") == "" {
		c.View = viewDocuments
	}
	c.Segments, c.Interchanges, c.Incomplete = detail.Comparison, detail.Interchanges, detail.Incomplete
	if detail.Note != say("compared.withheld") { // the page has its own words for that
		c.Note = detail.Note
	}
	c.namePartners(d.Sides[0].Partner, d.Sides[1].Partner)
	for i, s := range d.Sides {
		if first := s.First(); first != nil {
			c.Heads[i].Received = first.Received
		}
	}
	if c.View == viewDocuments {
		return nil
	}
	if in := c.Interchanges; in != nil { // the raw view is limited to the selected interchange
		for i, r := range []*api.ByteRange{in.Original, in.Later} {
			c.Raw[i].Bytes.only, c.Raw[i].Lacks = r, r == nil && in.Compared > 0
		}
		if c.Segments == nil && d.v.who.SeesPayloads() { // one without a counterpart has no other view
			c.View = viewRaw
		}
	}
	if c.View != viewRaw {
		c.Table = driftTableOf(c.Segments, c.All)
		return nil
	}
	for i, s := range d.Sides {
		if s.Variant == nil || c.Raw[i].Lacks {
			continue
		}
		c.Raw[i].Download = link(d.To("raw"), "side", s.Name)
		if err := d.v.route(&c.Raw[i].Bytes, http.MethodGet, s.rawPath(), nil, nil); err != nil && !isGone(err) {
			return err
		}
	}
	return nil
}

// interchangeTabs returns the numbers of the interchanges to show as tabs: the first, the last, and those near the current
// interchange.
func interchangeTabs(in *api.DriftInterchanges) (numbers []int) {
	for n := 1; n <= in.Differing; n++ {
		if n == 1 || n == in.Differing || max(n-in.Compared, in.Compared-n) <= 5 {
			numbers = append(numbers, n)
		}
	}
	return numbers
}
