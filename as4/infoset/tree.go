package infoset

import (
	"bytes"
	"fmt"
	"io"
	"strings"

	"github.com/beevik/etree"
)

// XMLNamespace is the namespace that is bound to the prefix xml (Namespaces in XML 1.0 §3).
const XMLNamespace = "http://www.w3.org/XML/1998/namespace"

// Name is an expanded name (Namespaces in XML 1.0 §2.1).
type Name struct{ Space, Local string }

func (n Name) String() string {
	if n.Space == "" {
		return n.Local
	}
	return "{" + n.Space + "}" + n.Local
}

// NameOf returns the expanded name of e.
func NameOf(e *etree.Element) Name { return Name{Namespace(e, e.Space), e.Tag} }

// Is reports whether e has the given expanded name.
func Is(e *etree.Element, name Name) bool {
	return e.Tag == name.Local && Namespace(e, e.Space) == name.Space
}

// Namespace returns the namespace bound to prefix in the scope of e, or "" if there is none. An empty prefix selects
// the default namespace.
func Namespace(e *etree.Element, prefix string) string {
	if prefix == "xml" {
		return XMLNamespace
	}
	for ; e != nil; e = e.Parent() {
		for i := range e.Attr {
			if bound, ok := declares(&e.Attr[i]); ok && bound == prefix {
				return e.Attr[i].Value
			}
		}
	}
	return ""
}

// declares returns the prefix that a binds, or false if a is not a namespace declaration.
func declares(a *etree.Attr) (prefix string, ok bool) {
	switch {
	case a.Space == "xmlns":
		return a.Key, true
	case a.Space == "" && a.Key == "xmlns":
		return "", true
	}
	return "", false
}

// Children returns the child elements of e that have the given expanded name. e may be nil.
func Children(e *etree.Element, name Name) (found []*etree.Element) {
	if e == nil {
		return nil
	}
	for _, t := range e.Child {
		if c, ok := t.(*etree.Element); ok && Is(c, name) {
			found = append(found, c)
		}
	}
	return found
}

// Child returns the child element of e that has the given expanded name. It returns nil if there is no such child, and
// an error if there are several.
func Child(e *etree.Element, name Name) (*etree.Element, error) {
	switch found := Children(e, name); len(found) {
	case 0:
		return nil, nil
	case 1:
		return found[0], nil
	default:
		return nil, fmt.Errorf("%s contains %d %s elements; only one is allowed", e.FullTag(), len(found), name)
	}
}

// Only returns the child element of e that has the given expanded name. It returns an error unless there is exactly one
// such child.
func Only(e *etree.Element, name Name) (*etree.Element, error) {
	c, err := Child(e, name)
	if err == nil && c == nil {
		err = fmt.Errorf("%s contains no element %s", e.FullTag(), name)
	}
	return c, err
}

// Attr returns the value of the attribute with the given expanded name. An attribute without a namespace has an empty
// Space.
func Attr(e *etree.Element, name Name) (value string, ok bool) {
	for i := range e.Attr {
		a := &e.Attr[i]
		if _, declaration := declares(a); declaration || a.Key != name.Local {
			continue
		}
		space := ""
		if a.Space != "" { // an attribute without prefix has no namespace: §6.2
			space = Namespace(e, a.Space)
		}
		if space == name.Space {
			return a.Value, true
		}
	}
	return "", false
}

// Text returns all the text of e, ignoring comments. It returns an error if e has a child element. The Text method of
// package etree stops at the first comment, which would let an inserted comment change a signed value.
func Text(e *etree.Element) (string, error) {
	if len(e.Child) == 1 {
		if c, ok := e.Child[0].(*etree.CharData); ok {
			return c.Data, nil
		}
	}
	var b strings.Builder
	for _, t := range e.Child {
		switch t := t.(type) {
		case *etree.CharData:
			b.WriteString(t.Data)
		case *etree.Element:
			return "", fmt.Errorf("%s contains the element %s where text is expected", e.FullTag(), t.FullTag())
		}
	}
	return b.String(), nil
}

// Parse parses a document of bounded size into a tree. Every error is a *SyntaxError.
func Parse(text []byte, limits Limits) (*etree.Document, error) {
	r := NewReader(bytes.NewReader(text), limits)
	doc := etree.NewDocument()
	doc.WriteSettings = etree.WriteSettings{CanonicalText: true, CanonicalAttrVal: true}
	at := &doc.Element
	for {
		item, err := r.Next()
		if err == io.EOF {
			return doc, nil
		}
		if err != nil {
			return nil, err
		}
		at = grow(at, item)
	}
}

// grow adds an item to the tree and returns the innermost element that is then open.
func grow(at *etree.Element, item Item) *etree.Element {
	switch item.Kind {
	case Start:
		e := etree.NewElement(item.Local)
		e.Space = item.Prefix
		e.Attr = make([]etree.Attr, 0, len(item.Attributes))
		for _, a := range item.Attributes {
			key := a.Local
			if a.Prefix != "" {
				key = a.Prefix + ":" + a.Local
			}
			e.CreateAttr(key, a.Value)
		}
		at.AddChild(e)
		return e
	case End:
		return at.Parent()
	case Characters:
		if at.Parent() == nil {
			return at // white space outside the root is not an information item (Infoset §2.1)
		}
		at.CreateText(string(item.Text))
	case Comment:
		at.CreateComment(string(item.Text))
	case Instruction:
		at.CreateProcInst(item.Local, string(item.Text))
	}
	return at
}
