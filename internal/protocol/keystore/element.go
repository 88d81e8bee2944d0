package keystore

import (
	"encoding/asn1"
	"errors"
	"slices"

	"github.com/edigw/edigw/internal/protocol/cms"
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

var errSyntax = errors.New("invalid ASN.1")

// element is an ASN.1 value. A constructed one has children instead of content.
type element struct {
	tag      byte
	content  []byte
	children []element
}

// parse decodes one value in BER. Bouncy Castle writes indefinite lengths and segmented strings, which encoding/asn1
// does not read.
func parse(ber []byte) (element, error) {
	der, err := cms.ToDER(ber)
	if err != nil {
		return element{}, errSyntax
	}
	e, _, err := parseDER(der) // ToDER returns exactly one value, of limited depth
	return e, err
}

func parseDER(der []byte) (e element, rest []byte, err error) {
	var value asn1.RawValue
	if rest, err = asn1.Unmarshal(der, &value); err != nil {
		return e, nil, errSyntax
	}
	e.tag = der[0]
	if !value.IsCompound {
		e.content = value.Bytes
		return e, rest, nil
	}
	for content := value.Bytes; len(content) > 0; {
		var child element
		if child, content, err = parseDER(content); err != nil {
			return e, nil, err
		}
		e.children = append(e.children, child)
	}
	return e, rest, nil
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
