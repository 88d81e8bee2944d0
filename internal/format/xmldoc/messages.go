package xmldoc

import (
	"fmt"
	"slices"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
)

// document is a parsed file. It has one message, or one for each body (see msgtype.Vocabulary.Body).
type document struct {
	typ          *msgtype.Type
	header, root edi.Element
	bodies       []edi.Element
	shared       []edi.Element // the children of root that are part of every message
}

// whole reports whether the root element is the message as it is.
func (d *document) whole() bool { return d.typ.XML.Body == "" && len(d.typ.XML.Detached) == 0 }

// count returns the number of messages. A file without a body has one, which its reader rejects.
func (d *document) count() int { return max(len(d.bodies), 1) }

// divide finds the bodies and the shared elements.
func (d *document) divide() *edi.Error {
	if d.whole() {
		return nil
	}
	size := ownSize(d.root)
	for e := range d.root.Children() {
		switch x := d.typ.XML; {
		case e.Name() == x.Body:
			d.bodies = append(d.bodies, e)
		case !slices.Contains(x.Detached, e.Name()):
			d.shared, size = append(d.shared, e), size+ownSize(e)
			for inner := range e.Descendants() {
				size += ownSize(inner)
			}
		}
	}
	// Every message has a copy of the shared elements, so a small file could otherwise expand to gigabytes.
	if most := max(min(maxBodies, maxText/size), 1); len(d.bodies) > most {
		return &edi.Error{Code: CodeMalformed, Severity: edi.SeverityError, Location: d.bodies[most].Location(),
			Text: fmt.Sprintf("the file has %d %s elements, and the limit with a header of this size is %d; "+
				"split it into several files", len(d.bodies), d.typ.XML.Body, most)}
	}
	return nil
}

// ownSize estimates the bytes of e without its children.
func ownSize(e edi.Element) int {
	const overhead = 16
	size := overhead + len(e.Name()) + len(e.Text())
	for _, a := range e.Attributes() {
		size += overhead + len(a.Name) + len(a.Value)
	}
	return size
}

// message returns message i with its digests. Its elements keep their locations and file numbers.
func (d *document) message(i int) *edi.XML {
	x := &edi.XML{Header: d.header, Root: d.root}
	if !d.whole() {
		children := d.shared
		if len(d.bodies) > 0 {
			children = append(slices.Clip(children), d.bodies[i])
			slices.SortFunc(children, func(a, b edi.Element) int { return a.Index() - b.Index() })
		}
		var tree edi.TreeBuilder
		open(&tree, d.root)
		for _, e := range children {
			copyElement(&tree, e)
		}
		x.Root = tree.Root()
	}
	x.Content, x.Undated = digests(x.Root, d.typ.XML.Vocabulary)
	return x
}

// open starts a copy of e that has no children yet.
func open(tree *edi.TreeBuilder, e edi.Element) {
	tree.Start(e.Name(), e.Attributes(), e.Location())
	tree.Characters([]byte(e.Text()))
	if file, ok := e.Binary(); ok {
		tree.Embed(file)
	}
}

func copyElement(tree *edi.TreeBuilder, e edi.Element) {
	open(tree, e)
	for child := range e.Children() {
		copyElement(tree, child)
	}
	tree.End()
}
