package notation

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"hash"
	"slices"
	"sync"
	"unicode/utf8"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/msgtype"
)

// Digest returns a digest of the values of a message, which is the same in every notation. Event IDs are derived from it: if
// its result changes, documents from before the upgrade return under new IDs after a restore.
func Digest(messageType string, b *edi.Body) [32]byte {
	d := digesters.Get().(*digester)
	d.hash.Reset()
	if b.XML != nil {
		d.addElement(b.XML.Root, omittedElements(messageType, b.XML.Root))
	} else {
		d.addSegments(messageType, b.Segments)
	}
	d.flush(0)
	sum := [32]byte(d.hash.Sum(d.text))
	if cap(d.text) <= 16*blockSize {
		digesters.Put(d)
	}
	return sum
}

// blockSize is the number of bytes that are hashed at a time.
const blockSize = 4 << 10

// digester writes every string with its length, so that no value can imitate structure.
type digester struct {
	hash         hash.Hash
	text, number []byte
}

var digesters = sync.Pool{New: func() any { return &digester{hash: sha256.New()} }}

func (d *digester) flush(atLeast int) {
	if len(d.text) >= atLeast {
		d.hash.Write(d.text)
		d.text = d.text[:0]
	}
}

func appendInt(b []byte, n int) []byte { return binary.AppendUvarint(b, uint64(n)) }

func appendString[T string | []byte](b []byte, s T) []byte { return append(appendInt(b, len(s)), s...) }

func (d *digester) shortest(number string) []byte {
	d.number = AppendShortest(d.number[:0], number)
	return d.number
}

func (d *digester) addSegments(messageType string, segments []edi.Segment) {
	h := headerOf(messageType, segments)
	x12 := len(segments) > 0 && segments[0].Is("ST")
	for i := range segments {
		s := &segments[i]
		tag := string(s.RawTag())
		if tag == "UNT" || tag == "SE" {
			continue
		}
		numbers := NumbersOf(tag, x12)
		encoded := s.Released() || !isASCII(s.Raw())
		text := appendString(d.text, tag)
		p := s.Pieces()
		for p.Next() {
			value := p.Raw()
			if encoded {
				value = []byte(p.Text())
			}
			if len(value) > 0 && value[len(value)-1] == ' ' {
				value = bytes.TrimRight(value, " ")
			}
			if i < h.length {
				value = h.content(s, tag, p.Element, p.Component, value)
			}
			if len(value) == 0 {
				continue
			}
			if numbers.at(p.Element, p.Component) && numbers.Has(p.Element, p.Component, string(value)) { // at avoids the copy
				value = d.shortest(string(value))
			}
			text = appendString(appendInt(appendInt(appendInt(text, p.Element), p.Repetition), p.Component), value)
		}
		d.text = append(text, 0)
		d.flush(blockSize)
	}
}

func isASCII(text []byte) bool {
	var bits byte
	for _, c := range text {
		bits |= c
	}
	return bits < utf8.RuneSelf
}

// omittedElements returns the elements that describe only the transmission.
func omittedElements(messageType string, root edi.Element) (omitted []edi.Element) {
	if t := msgtype.OfRoot(root.Name()); t != nil {
		for _, path := range t.XML.Vocabulary.Ignored {
			omitted = append(omitted, msgtype.Find(root, path))
		}
	}
	if DatedByDay(messageType) {
		omitted = append(omitted, root.Child("IssueTime"))
	}
	return omitted
}

func (d *digester) addElement(e edi.Element, omitted []edi.Element) {
	if slices.Contains(omitted, e) {
		return
	}
	name, value, attributes := e.Name(), e.Token(), e.Attributes()
	d.text = appendString(d.text, name)
	if value != "" && IsXMLNumber(name, value) {
		d.text = appendString(d.text, d.shortest(value))
	} else {
		d.text = appendString(d.text, value)
	}
	d.text = appendInt(d.text, len(attributes))
	for _, a := range attributes {
		d.text = appendString(appendString(d.text, a.Name), a.Value)
	}
	d.flush(blockSize)
	for child := range e.Children() {
		d.addElement(child, omitted)
	}
	d.text = append(d.text, 0)
}
