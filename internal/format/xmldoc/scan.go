package xmldoc

import (
	"bytes"
	"crypto/sha256"
	"strconv"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
)

// Scan parses the document that Split found, fills in the messages, content digest, test flag and errors of ic, and
// calls visit for each message if the document is well-formed. An error means that the payload cannot be read, or comes
// from visit.
func Scan(p *edi.Payload, ic *edi.Interchange, visit func(int, *edi.Body) error) error {
	ic.Messages, ic.Errors, ic.MessageErrors, ic.Complete = nil, nil, nil, false
	d, err := parse(p, ic)
	if fault := edi.AsError(err); fault != nil {
		ic.Errors, ic.ContentSHA256 = []*edi.Error{fault}, ic.PayloadSHA256
		return nil
	}
	if err != nil {
		return err
	}
	v := d.typ.XML.Vocabulary
	ic.Segments, ic.Complete = d.root.Size()+d.header.Size(), true
	test := msgtype.Find(d.root, v.Test).Text()
	ic.Test = test == "true" || test == "1"
	if ic.Date == "" && d.typ.Class == msgtype.Despatch { // revisions are ordered by the interchange's time
		setTime(ic, msgtype.Find(d.root, v.Date).Text(), msgtype.Find(d.root, v.Time).Text())
	}
	typ := &edi.MessageType{Type: d.typ.Name, Version: d.typ.Version, Release: d.typ.Release}
	envelope := digest(d.header, d.header.Child("DocumentIdentification", "CreationDateAndTime"))
	content := sha256.New()
	content.Write(envelope[:])
	for i := range d.count() {
		x := d.message(i)
		m := edi.Message{Type: typ, Reference: strconv.Itoa(i + 1), Offset: ic.Offset, Length: ic.Length,
			SHA256: ic.PayloadSHA256, Segments: int32(x.Root.Size()), Group: -1}
		if d.count() > 1 {
			// The message is not one range of bytes, so its digest is that of its elements. Like the digest of an
			// EDIFACT message it covers the reference, which keeps equal bodies apart.
			elements := digest(x.Root)
			m.SHA256 = sha256.Sum256(append(elements[:], m.Reference...))
			m.Offset, m.Length = d.extent(i, ic)
		}
		ic.Messages = append(ic.Messages, m)
		content.Write(x.Content[:])
		content.Sum(ic.ContentSHA256[:0])
		if visit != nil {
			if err := visit(i, &edi.Body{XML: x}); err != nil {
				return err
			}
		}
	}
	return nil
}

// extent returns the bytes from the start of body i to the next body, or to the end of the interchange.
func (d *document) extent(i int, ic *edi.Interchange) (offset, length int64) {
	end := ic.Offset + ic.Length
	if i+1 < len(d.bodies) {
		end = min(end, d.bodies[i+1].Location().Offset)
	}
	offset = min(end, d.bodies[i].Location().Offset)
	return offset, end - offset
}

// Again returns a function that reads a message of a scanned interchange a second time. The file is parsed once.
func Again(p *edi.Payload, ic *edi.Interchange) func(int) (*edi.Body, error) {
	var kept *document
	return func(i int) (_ *edi.Body, err error) {
		d := kept
		if d == nil {
			if d, err = parse(p, ic); err != nil {
				return nil, err
			}
		}
		if d.count() > 1 { // the tree of a single message is released with its body
			kept = d
		}
		return &edi.Body{XML: d.message(i)}, nil
	}
}

func parse(payload *edi.Payload, ic *edi.Interchange) (*document, error) {
	p := newParser(payload, ic.Offset, ic.Length)
	defer p.close()
	size, err := markupSize(payload, ic)
	if err != nil {
		return nil, err
	}
	p.tree.Grow(size)
	return p.parse()
}

// markupSize returns the size of a typical document with as many elements as ic. The length of a large document says
// little, because it may consist of attachments, and a tree that grows by copying allocates five times its size.
func markupSize(payload *edi.Payload, ic *edi.Interchange) (int, error) {
	const elementBytes, piece = 40, 1 << 20 // see edi.TreeBuilder.Grow
	if ic.Length <= 4*piece {
		return int(ic.Length), nil
	}
	elements, buffer := 0, make([]byte, piece)
	for at := int64(0); at < ic.Length; at += piece {
		text := buffer[:min(piece, ic.Length-at)]
		if n, err := payload.ReadAt(text, ic.Offset+at); n < len(text) {
			return 0, err
		}
		elements += bytes.Count(text, []byte("<")) - bytes.Count(text, []byte("</"))
	}
	return min(elements, maxItems) * elementBytes, nil
}
