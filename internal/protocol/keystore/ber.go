package keystore

import (
	"encoding/asn1"
	"errors"
	"slices"
)

// Identifier octets (X.690 §8.1.2).
const (
	constructed = 0x20
	octetString = 0x04
	objectID    = 0x06
	sequence    = 0x10 | constructed
	implicit0   = 0x80
	explicit0   = implicit0 | constructed
)

// maxDepth exceeds the nesting of every PKCS#12 structure.
const maxDepth = 24

var errSyntax = errors.New("invalid ASN.1")

// element is an ASN.1 value. A constructed one has children instead of content.
type element struct {
	tag      byte
	content  []byte
	children []element
}

// parse decodes one value in BER. Bouncy Castle writes indefinite lengths and segmented strings, which encoding/asn1
// does not read.
func parse(b []byte) (element, error) {
	e, rest, err := parseElement(b, maxDepth)
	if err == nil && len(rest) > 0 {
		err = errSyntax
	}
	return e, err
}

func parseElement(b []byte, depth int) (e element, rest []byte, err error) {
	const longTag, indefiniteLength = 0x1f, 0x80
	if len(b) < 2 || b[0]&longTag == longTag || depth == 0 {
		return e, nil, errSyntax
	}
	e.tag = b[0]
	indefinite := b[1] == indefiniteLength && e.tag&constructed != 0
	content := b[2:]
	if !indefinite {
		if content, rest, err = cutContent(b[1:]); err != nil {
			return e, nil, err
		}
	}
	if e.tag&constructed == 0 {
		e.content = content
		return e, rest, nil
	}
	for len(content) > 0 || indefinite {
		if indefinite && len(content) >= 2 && content[0] == 0 && content[1] == 0 {
			rest = content[2:]
			break
		}
		var child element
		if child, content, err = parseElement(content, depth-1); err != nil {
			return e, nil, err
		}
		e.children = append(e.children, child)
	}
	if e.tag == octetString|constructed {
		e = e.joined()
	}
	return e, rest, nil
}

// cutContent splits b, which starts with a definite length, into the content and the rest.
func cutContent(b []byte) (content, rest []byte, err error) {
	length, b := uint64(b[0]), b[1:]
	if length >= 0x80 {
		n := int(length - 0x80)
		if n == 0 || n > 4 || n > len(b) {
			return nil, nil, errSyntax
		}
		length = 0
		for _, c := range b[:n] {
			length = length<<8 | uint64(c)
		}
		b = b[n:]
	}
	if length > uint64(len(b)) {
		return nil, nil, errSyntax
	}
	return b[:length], b[length:], nil
}

// joined returns a string with its segments in one piece.
func (e element) joined() element {
	content := slices.Clone(e.content)
	for _, segment := range e.children {
		content = append(content, segment.content...)
	}
	return element{tag: e.tag &^ constructed, content: content}
}

// at returns the descendant with the given child indexes, or the zero element.
func (e element) at(path ...int) element {
	for _, i := range path {
		if i >= len(e.children) {
			return element{}
		}
		e = e.children[i]
	}
	return e
}

// der encodes e with definite lengths.
func (e element) der() []byte {
	content := slices.Clone(e.content)
	for _, child := range e.children {
		content = append(content, child.der()...)
	}
	b, _ := asn1.Marshal(asn1.RawValue{Class: int(e.tag >> 6), Tag: int(e.tag & 0x1f), IsCompound: e.tag&constructed != 0,
		Bytes: content}) // a raw value is always valid
	return b
}

func compose(tag byte, children ...element) element { return element{tag: tag, children: children} }

func octets(b []byte) element { return element{tag: octetString, content: b} }

func integer(n byte) element { return element{tag: 0x02, content: []byte{n}} }

func oid(encoded string) element { return element{tag: objectID, content: []byte(encoded)} }

func (e element) isOID(encoded string) bool { return e.tag == objectID && string(e.content) == encoded }
