package segments

import (
	"encoding/json"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
	"github.com/edigw/edigw/internal/format/mapping"
)

// Generic maps a message that has no handler to a document. The document holds the message's segments, each as an
// array of its tag and elements, and the number, date and orders where the standard fixes their place. Generic rejects
// a message only if the text is not valid in the declared character set.
func Generic(ic *edi.Interchange, i int, b *edi.Body) (*model.Document, []*edi.Error) {
	return mapGeneric(ic, i, b, false)
}

// CheckGeneric is like Generic with the effect of Reading.CheckOnly.
func CheckGeneric(ic *edi.Interchange, i int, b *edi.Body) (*model.Document, []*edi.Error) {
	return mapGeneric(ic, i, b, true)
}

func mapGeneric(ic *edi.Interchange, i int, b *edi.Body, checkOnly bool) (*model.Document, []*edi.Error) {
	m := begin(ic, i, model.ClassGeneric, &mapping.Reading{CheckOnly: checkOnly})
	d := m.Doc
	if i >= 0 && i < len(ic.Messages) && ic.Messages[i].Type != nil {
		d.TypeCode = ic.Messages[i].Type.Type
	}
	if b.XML != nil {
		d.Segments, d.Issuer = elementTexts(b.XML.Root), mapping.SenderOf(ic)
		model.SetDigests(d, b.XML.Content, b.XML.Content)
		return m.End()
	}
	var segments []byte
	if !checkOnly {
		segments = append(make([]byte, 0, segmentsSize(b)), '[')
	}
	begun := false
	m.read(b, func(s *segment, at int) {
		s.read.exempt = true // Segments holds everything
		if s.tag == "BGM" && !begun {
			begun = true
			if d.Number = model.TrimBlanks(s.get(2, 1)); len(d.Number) > model.MaxIndexed {
				m.Warn("document-number-too-long", s.Location(2, 1), "the document number is %d bytes long, which is too long to "+
					"index; it is stored only in the segments", len(d.Number))
				d.Number = ""
			}
			if d.Function = s.get(3, 1); d.TypeCode == "ORDERS" {
				m.citeOrder("BGM", d.Number)
			}
			if code := s.get(1, 1); code != "" {
				d.TypeCode += " " + code
			}
		}
		if at < 20 && s.tag == "DTM" && s.get(1, 1) == "137" {
			date, _ := model.ParseDate(s.get(1, 2), s.get(1, 3))
			model.SetIssueDate(m.Doc, date)
		}
		if ic.Syntax == "x12" {
			m.genericX12(s, at)
		} else if s.tag == "RFF" && m.Role(roles.References, s.get(1, 1)) == "order" {
			m.citeOrder(s.get(1, 1), model.TrimBlanks(s.get(1, 2)))
		}
		if checkOnly {
			return
		}
		if at > 0 {
			segments = append(segments, ',')
		}
		segments = appendSegment(segments, s.Segment)
	})
	if !checkOnly {
		d.Segments = append(segments, ']')
	}
	d.Issuer = mapping.SenderOf(ic)
	return m.End()
}

// elementTexts returns the elements that contain text in the form of Document.Segments, with their paths as tags.
func elementTexts(root edi.Element) []byte {
	list := [][2]string{}
	for e := range root.Descendants() {
		if e.Token() != "" {
			list = append(list, [2]string{e.Path(), e.Text()})
		}
	}
	text, _ := json.Marshal(list) // strings cannot fail
	return text
}
