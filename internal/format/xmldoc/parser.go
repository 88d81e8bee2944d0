package xmldoc

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/edigw/edigw/as4/infoset"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
)

// parser builds the tree of one document.
type parser struct {
	r             *infoset.Reader
	tree          edi.TreeBuilder
	base          int64               // payload offset of the document
	vocabulary    *msgtype.Vocabulary // of the SBDH, until the business document begins
	attributes    []edi.Attribute
	extra         int // bytes of attribute values
	foreigns      map[infoset.Name]string
	foreignStored int // bytes of foreign names in memory
	foreignBytes  int // bytes of all their occurrences, each of which is digested
	files         int
	open          []string // the names of the open elements by depth, if the vocabulary renames elements
}

var sbdhVocabulary = msgtype.Vocabulary{Namespaces: []string{sbdhSpace}}

var readers = sync.Pool{New: func() any { return infoset.NewReader(nil, limits) }}

// newParser returns a parser for length bytes of p. The caller must close it.
func newParser(p *edi.Payload, from, length int64) *parser {
	r := readers.Get().(*infoset.Reader)
	r.Reset(p.Reader(from, length))
	return &parser{r: r, base: from, vocabulary: &sbdhVocabulary}
}

func (p *parser) close() {
	p.r.Reset(nil)
	readers.Put(p.r)
}

func (p *parser) location(at infoset.Position) edi.Location {
	return edi.Location{Offset: p.base + at.Offset, Line: at.Line, Column: at.Column}
}

// fault returns an error at the most recent start tag.
func (p *parser) fault(code, format string, args ...any) *edi.Error {
	return &edi.Error{Code: code, Severity: edi.SeverityError, Text: fmt.Sprintf(format, args...),
		Location: p.location(p.r.Position())}
}

// convert turns a syntax error into an *edi.Error, and returns any other error unchanged.
func (p *parser) convert(err error) error {
	if e, ok := errors.AsType[*infoset.SyntaxError](err); ok {
		return &edi.Error{Code: CodeMalformed, Severity: edi.SeverityError, Text: "the XML cannot be read: " + e.What,
			Location: p.location(infoset.Position{Offset: e.Offset, Line: e.Line, Column: e.Column})}
	}
	return err
}

// nextTag returns the next start or end tag, or io.EOF after the document.
func (p *parser) nextTag() (infoset.Item, error) {
	for {
		item, err := p.r.Next()
		if err != nil || item.Kind == infoset.Start || item.Kind == infoset.End {
			return item, p.convert(err)
		}
	}
}

// start opens the element of a start tag in the tree, under the given name.
func (p *parser) start(name string, item *infoset.Item) {
	p.attributes = p.attributes[:0]
	for i := range item.Attributes {
		a := &item.Attributes[i]
		if _, declaration := a.Declares(); declaration || a.Space == xsiSpace {
			continue
		}
		kept := edi.Attribute{Name: a.Local, Value: strings.TrimSpace(a.Value)}
		if a.Space != "" {
			kept.Name = p.foreign(a.Space, a.Local)
		}
		p.attributes, p.extra = append(p.attributes, kept), p.extra+len(a.Value)
	}
	if rename := p.vocabulary.Rename; rename != nil {
		depth := p.tree.Depth()
		name = rename(p.open[depth], name)
		p.open = append(p.open[:depth+1], name)
	}
	p.tree.Start(name, p.attributes, p.location(p.r.Position()))
}

// name returns the name of an element in the tree; see edi.Element.Name.
func (p *parser) name(item *infoset.Item) string {
	if space := p.r.Namespace(item.Prefix); !slices.Contains(p.vocabulary.Namespaces, space) {
		return p.foreign(space, item.Local)
	}
	return item.Local
}

// foreign returns the name of an element or attribute in another namespace. Each name is stored once.
func (p *parser) foreign(space, local string) string {
	key := infoset.Name{Space: space, Local: local}
	name, ok := p.foreigns[key]
	if !ok {
		name = "{" + space + "}" + local
		if p.foreigns == nil {
			p.foreigns = map[infoset.Name]string{}
		}
		if p.foreignStored += len(name); len(p.foreigns) < maxSharedNames {
			p.foreigns[key] = name
		}
	}
	p.foreignBytes += len(name)
	return name
}

// checkSize enforces the limits that infoset does not know.
func (p *parser) checkSize() error {
	switch {
	case p.tree.TextSize()+p.extra > maxText:
		return p.fault(CodeMalformed, "the document has more than %d bytes of text outside attachments", maxText)
	case p.foreignStored > maxText || p.foreignBytes > maxBytes:
		return p.fault(CodeMalformed, "the document has too many elements and attributes outside the namespaces of its "+
			"syntax: their names, including the namespace, exceed %d bytes in total or %d bytes without repetitions; "+
			"check the namespace declarations", maxBytes, maxText)
	}
	return nil
}

// content reads the content and end tag of the element that was opened last.
func (p *parser) content() error {
	for depth := p.tree.Depth(); p.tree.Depth() >= depth; {
		item, err := p.r.Next()
		if err != nil {
			return p.convert(err)
		}
		switch item.Kind {
		case infoset.Start:
			name := p.name(&item)
			if p.start(name, &item); p.embeds(name) {
				if err := p.file(); err != nil {
					return err
				}
			}
			p.r.SkipSpace()
		case infoset.Characters:
			p.tree.Characters(item.Text)
		case infoset.End:
			p.tree.End()
			p.r.SkipSpace()
		}
		if err := p.checkSize(); err != nil {
			return err
		}
	}
	return nil
}

// head is the start of a document, up to and including the start tag of the business document.
type head struct {
	enveloped bool
	name      infoset.Name  // of the business document
	typ       *msgtype.Type // nil if it is not supported
	at        edi.Location
	header    edi.Element // set by readHead
}

// head reads the start of the document. If the business document is supported, its element is left open.
func (p *parser) head() (h head, err error) {
	item, err := p.nextTag()
	if err != nil {
		return h, err
	}
	name := func() infoset.Name { return infoset.Name{Space: p.r.Namespace(item.Prefix), Local: item.Local} }
	if h.enveloped = name() == (infoset.Name{Space: sbdhSpace, Local: "StandardBusinessDocument"}); h.enveloped {
		p.start(item.Local, &item)
		if item, err = p.nextTag(); err != nil {
			return h, err
		}
		if item.Kind == infoset.Start && name() == (infoset.Name{Space: sbdhSpace, Local: headerName}) {
			p.start(item.Local, &item)
			if err = p.content(); err != nil {
				return h, err
			}
			if item, err = p.nextTag(); err != nil {
				return h, err
			}
		}
		if item.Kind == infoset.End {
			return h, p.fault(CodeEnvelope, "the StandardBusinessDocument contains no business document")
		}
	}
	h.name, h.at = name(), p.location(p.r.Position())
	if h.typ = msgtype.Recognise(h.name.Space, h.name.Local); h.typ != nil {
		if p.vocabulary = h.typ.XML.Vocabulary; p.vocabulary.Rename != nil {
			p.open = make([]string, p.tree.Depth()+1)
		}
		p.start(item.Local, &item)
	}
	return h, nil
}

// readHead reads the start of the document at offset from.
func readHead(payload *edi.Payload, from int64) (head, error) {
	length := payload.Size() - from
	p := newParser(payload, from, min(length, maxHeader))
	defer p.close()
	p.tree.Grow(1 << 10) // a typical SBDH
	h, err := p.head()
	if fault := edi.AsError(err); fault != nil && length > maxHeader && fault.Offset-from > maxHeader-16 {
		fault.Text = fmt.Sprintf("the business document does not begin within the first %d bytes", maxHeader)
	}
	h.header = p.tree.Root().Child(headerName)
	return h, err
}

// document reads up to the end tag of the root element.
func (p *parser) document() (head, error) {
	h, err := p.head()
	if err != nil {
		return h, err
	}
	if h.typ == nil {
		return h, p.fault(edi.CodeFormat, "%s", unsupportedText(h))
	}
	if err := p.content(); err != nil || !h.enveloped {
		return h, err
	}
	item, err := p.nextTag()
	if err == nil && item.Kind == infoset.Start {
		return h, p.fault(CodeEnvelope, "the StandardBusinessDocument contains a second document, %s; "+
			"send each document in its own envelope", item.Local)
	}
	return h, err
}

// parse reads the whole input.
func (p *parser) parse() (*document, error) {
	h, err := p.document()
	if err != nil {
		return nil, err
	}
	if _, err := p.nextTag(); !errors.Is(err, io.EOF) { // the reader reports any further tag as an error
		return nil, err
	}
	d := &document{typ: h.typ, root: p.tree.Root()}
	if h.enveloped {
		d.header, d.root = d.root.Child(headerName), d.root.Child(h.typ.XML.PresentedRoot())
	}
	if fault := d.divide(); fault != nil {
		return nil, fault
	}
	return d, nil
}
