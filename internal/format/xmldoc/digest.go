package xmldoc

import (
	"crypto/sha256"
	"encoding/binary"
	"sync"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
)

// digestVersion is hashed first. It changes whenever the canonical form does.
const digestVersion = "edigw xml 1\n"

var digestBuffers = sync.Pool{New: func() any { return new([32 << 10]byte) }}

// digests returns edi.XML.Content and edi.XML.Undated.
func digests(root edi.Element, v *msgtype.Vocabulary) (content, undated [32]byte) {
	omitted := make([]edi.Element, 0, 8)
	for _, paths := range [...][]msgtype.Path{v.Identifying, v.Ignored} {
		for _, p := range paths {
			omitted = append(omitted, msgtype.Find(root, p))
		}
	}
	undated = digest(root, omitted...)
	text := append(make([]byte, 0, 512), undated[:]...)
	var names nameTable
	for _, e := range omitted[:len(v.Identifying)] {
		text = names.appendElement(text, e, 0)
		for d := range e.Descendants() {
			text = names.appendElement(text, d, 1)
		}
	}
	return sha256.Sum256(text), undated
}

// digest hashes the subtree of root without the omitted subtrees.
func digest(root edi.Element, omitted ...edi.Element) (sum [32]byte) {
	buffer := digestBuffers.Get().(*[32 << 10]byte)
	defer digestBuffers.Put(buffer)
	h, text := sha256.New(), append(buffer[:0], digestVersion...)
	last := 0 // the highest index of an omitted element
	for _, e := range omitted {
		last = max(last, e.Index())
	}
	var names nameTable
	var walk func(e edi.Element, depth int)
	walk = func(e edi.Element, depth int) {
		for i := 0; i < len(omitted) && e.Index() <= last; i++ {
			if omitted[i] == e {
				return
			}
		}
		if text = names.appendElement(text, e, depth); len(text) > len(buffer)/2 {
			h.Write(text)
			text = text[:0]
		}
		for c := range e.Children() {
			walk(c, depth+1)
		}
	}
	walk(root, 0)
	h.Write(text)
	h.Sum(sum[:0])
	return sum
}

// appendElement appends the canonical form of e without its children. Every string has a length prefix, so no value
// can imitate structure.
func (t *nameTable) appendElement(text []byte, e edi.Element, depth int) []byte {
	attributes := e.Attributes()
	text = appendString(t.appendName(append(text, byte(depth), byte(len(attributes))), e.Name()), e.Token())
	for _, a := range attributes {
		text = appendString(t.appendName(text, a.Name), a.Value)
	}
	return text
}

// nameTable abbreviates repeated names, which would otherwise be most of the hashed bytes.
type nameTable [127]string

// appendName appends the slot of name if the slot holds it. Otherwise it appends a marker and the name, and fills the
// slot. The text therefore still determines every name.
func (t *nameTable) appendName(text []byte, name string) []byte {
	slot := 0
	if n := len(name); n > 0 {
		slot = (n*31 + int(name[0])*7 + int(name[n/2])*3 + int(name[n-1])) % len(t)
	}
	if t[slot] == name {
		return append(text, byte(slot))
	}
	t[slot] = name
	return appendString(append(text, byte(len(t))), name)
}

func appendString(text []byte, s string) []byte {
	return append(binary.AppendUvarint(text, uint64(len(s))), s...)
}
