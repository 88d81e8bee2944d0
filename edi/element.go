package edi

import (
	"cmp"
	"iter"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/edi/msgtype"
)

// SyntaxXML is the Interchange.Syntax of XML documents, such as UBL and CII.
const SyntaxXML = "xml"

// The message types of XML documents, as they appear in a partner's types setting.
const (
	UBLInvoice        = msgtype.UBLInvoice
	UBLCreditNote     = msgtype.UBLCreditNote
	UBLDespatchAdvice = msgtype.UBLDespatchAdvice
	UBLOrder          = msgtype.UBLOrder
	CIIInvoice        = msgtype.CIIInvoice
)

// XML is the content of a message in an XML syntax.
type XML struct {
	Root   Element // the business document
	Header Element // the StandardBusinessDocumentHeader, if there is one

	// Content is a digest of Root that ignores encoding, white space, comments, namespace prefixes, attribute order and
	// the copy indicator. Undated also ignores the document number and the issue and due dates.
	Content, Undated [32]byte
}

// Number returns the document number.
func (x *XML) Number() string {
	if t := msgtype.OfRoot(x.Root.Name()); t != nil {
		return msgtype.Find(x.Root, t.XML.Number).Token()
	}
	return x.Root.Child("ID").Token()
}

// Element is a handle to an element of a parsed XML document. The zero Element is absent: it has no name, text,
// attributes or children, so lookups can be chained without checks.
type Element struct {
	t *tree
	i int32
}

// Attribute is an attribute of an Element.
type Attribute struct{ Name, Value string }

// Binary describes the decoded content of an element that embeds a file. The tree does not hold the content itself.
type Binary struct {
	Number int // position among the embedded files of the document, from 1
	Size   int64
	SHA256 [32]byte
	Valid  bool // the text is base64
}

// tree stores the elements in document order, so the descendants of an element follow it directly.
type tree struct {
	nodes      []node
	attributes []Attribute
	text       string
	binaries   map[int32]Binary
	endsLine   map[int32]bool
}

type node struct {
	name                 string
	parent, end          int32  // end is the index after the last descendant
	textFrom, textTo     uint32 // in tree.text
	attributesTo         uint32 // in tree.attributes; they begin where those of the previous node end
	offset, line, column uint32
}

// Exists reports whether e is present.
func (e Element) Exists() bool { return e.t != nil }

// Name returns the local name of an element in one of the syntax's namespaces. The name of any other element is
// "{namespace}local", which no lookup by local name matches.
func (e Element) Name() string {
	if e.t == nil {
		return ""
	}
	return e.t.nodes[e.i].name
}

// Text returns the text directly inside e, without leading and trailing white space. It is in Unicode normalization
// form C, and no-break spaces are ordinary spaces.
func (e Element) Text() string {
	if e.t == nil {
		return ""
	}
	n := &e.t.nodes[e.i]
	return e.t.text[n.textFrom:n.textTo]
}

// EndsLine reports whether the white space that Text omits at its end includes a line break.
func (e Element) EndsLine() bool { return e.t != nil && e.t.endsLine[e.i] }

// Token returns Text with every run of white space replaced by one space.
func (e Element) Token() string {
	text := e.Text()
	for i := range len(text) {
		if text[i] < ' ' || text[i] == ' ' && text[i+1] == ' ' { // Text never ends with a space
			return strings.Join(strings.FieldsFunc(text, func(r rune) bool { return r <= ' ' }), " ")
		}
	}
	return text
}

// Attributes returns the attributes of e, sorted by name. The caller must not modify them.
func (e Element) Attributes() []Attribute {
	if e.t == nil {
		return nil
	}
	from := uint32(0)
	if e.i > 0 {
		from = e.t.nodes[e.i-1].attributesTo
	}
	return e.t.attributes[from:e.t.nodes[e.i].attributesTo]
}

// Attr returns the value of an attribute, or "".
func (e Element) Attr(name string) string {
	for _, a := range e.Attributes() {
		if a.Name == name {
			return a.Value
		}
	}
	return ""
}

// Binary returns the description of the file that e embeds, and false if e does not embed one.
func (e Element) Binary() (Binary, bool) {
	if e.t == nil {
		return Binary{}, false
	}
	b, ok := e.t.binaries[e.i]
	return b, ok
}

// Index returns the position of e in document order, from 0.
func (e Element) Index() int { return int(e.i) }

// Size returns the number of elements in the subtree of e, including e.
func (e Element) Size() int {
	if e.t == nil {
		return 0
	}
	return int(e.t.nodes[e.i].end - e.i)
}

// Parent returns the element that contains e.
func (e Element) Parent() Element {
	if e.t == nil || e.i == 0 {
		return Element{}
	}
	return Element{e.t, e.t.nodes[e.i].parent}
}

// Child follows a path of names, taking the first child with the name at each step.
func (e Element) Child(path ...string) Element {
	for _, name := range path {
		if e.t == nil {
			break
		}
		e = e.t.find(e.i+1, e.t.nodes[e.i].end, name)
	}
	return e
}

// Next returns the next sibling of e that has the same name.
func (e Element) Next() Element {
	if e.t == nil || e.i == 0 {
		return Element{}
	}
	n := &e.t.nodes[e.i]
	return e.t.find(n.end, e.t.nodes[n.parent].end, n.name)
}

// find returns the first of the siblings in [from, to) that has the name.
func (t *tree) find(from, to int32, name string) Element {
	for i := from; i < to; i = t.nodes[i].end {
		if t.nodes[i].name == name {
			return Element{t, i}
		}
	}
	return Element{}
}

// All iterates over the children of e that have the name.
func (e Element) All(name string) iter.Seq[Element] {
	return func(yield func(Element) bool) {
		for c := e.Child(name); c.t != nil && yield(c); {
			c = c.Next()
		}
	}
}

// Children iterates over the children of e.
func (e Element) Children() iter.Seq[Element] {
	return func(yield func(Element) bool) {
		for i, end := e.i+1, e.i+int32(e.Size()); i < end && yield(Element{e.t, i}); {
			i = e.t.nodes[i].end
		}
	}
}

// Descendants iterates over the elements inside e, in document order.
func (e Element) Descendants() iter.Seq[Element] {
	return func(yield func(Element) bool) {
		for i, end := e.i+1, e.i+int32(e.Size()); i < end && yield(Element{e.t, i}); {
			i++
		}
	}
}

// Location returns the position of the start tag of e, without its Path. It takes constant time.
func (e Element) Location() Location {
	if e.t == nil {
		return Location{}
	}
	n := &e.t.nodes[e.i]
	return Location{Offset: int64(n.offset), Tag: n.name, Line: int(n.line), Column: int(n.column)}
}

// At returns the element of the same document whose start tag is at the payload offset.
func (e Element) At(offset int64) Element {
	if e.t == nil {
		return Element{}
	}
	i, found := slices.BinarySearchFunc(e.t.nodes, offset, func(n node, offset int64) int {
		return cmp.Compare(int64(n.offset), offset)
	})
	if !found {
		return Element{}
	}
	return Element{e.t, int32(i)}
}

// Path returns the names from the root to e, such as /Invoice/InvoiceLine[2]/ID. A name has an index if a sibling
// shares it. Path takes time proportional to the number of siblings.
func (e Element) Path() string {
	if e.t == nil {
		return ""
	}
	position, count := 0, 0
	for sibling := range e.Parent().All(e.Name()) {
		if count++; sibling == e {
			position = count
		}
	}
	path := e.Parent().Path() + "/" + e.Name()
	if count > 1 {
		path += "[" + strconv.Itoa(position) + "]"
	}
	return path
}
