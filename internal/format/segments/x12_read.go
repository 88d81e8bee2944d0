package segments

import (
	"fmt"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
)

// numberX12 sets the document's number from element e of the segment that opens it.
func (m *reader) numberX12(s *segment, e int) {
	m.Doc.Number = model.TrimBlanks(s.get(e, 1))
	switch n := len([]rune(m.Doc.Number)); {
	case n == 0:
		m.Report(edi.SeverityError, "document-number-missing", "13", s.Location(e, 1), s.tag+" has no document number")
	case n > 35:
		m.Report(edi.SeverityError, "document-number-too-long", "39", s.Location(e, 1), fmt.Sprintf("the document number has %d characters; the limit is 35", n))
	}
}

// headAt is where the segment that numbers a transaction set should stand.
func (m *reader) headAt(tag string) edi.Location {
	at := m.At
	at.Segment, at.Tag = 2, tag
	return at
}

// functionX12 sets the document's function from element e, X12's 353.
func (m *reader) functionX12(s *segment, e int) {
	d := m.Doc
	d.Function = msgtype.FunctionOfX12(s.get(e, 1))
	hasRole := m.ApplyFunctionRole(s.get(e, 1))
	// A confirmation is an original, and so is an advance notification of anything but an invoice. The content digest
	// still tells them from purpose 00, as it did when earlier releases stored it.
	if purpose := s.peek(e, 1); !hasRole && (purpose == "06" || purpose == "14" && d.Class != model.ClassInvoice) {
		d.Function = msgtype.FunctionOfX12("00")
		s.unread(e, 1)
	}
	if d.Revision() == model.RevisionPartial {
		m.Warn("partial-function", s.Location(e, 1), "purpose code %s indicates a partial document, which is stored as a separate document", s.get(e, 1))
	}
	m.CheckFunction(s.Location(e, 1))
}

// schemeX12 gives the ISO 6523 code for a qualifier of 66 where there is one.
func schemeX12(qualifier string) (neutral, raw string) {
	switch qualifier {
	case "UL":
		return "0088", "UL" // GLN
	case "1":
		return "0060", "1" // DUNS
	}
	return qualifier, ""
}

// n1 reads N1.
func (m *reader) n1(s *segment) model.Party {
	p := model.Party{Qualifier: s.get(1, 1), Name: model.TrimBlanks(s.get(2, 1))}
	p.Role = m.Role(roles.Parties, p.Qualifier)
	if p.ID.Value = model.TrimBlanks(s.get(4, 1)); p.ID.Value != "" {
		p.ID.Scheme, p.ID.Raw = schemeX12(s.get(3, 1))
	}
	return p
}

// underN1 puts a segment of the loop N1 into its party; false if it is none of those.
func (m *reader) underN1(p *model.Party, s *segment) bool {
	add := func(list *[]string, from, to int) {
		for e := from; e <= to; e++ {
			if v := model.TrimBlanks(s.get(e, 1)); v != "" {
				*list = append(*list, v)
			}
		}
	}
	switch s.tag {
	case "N2":
		add(&p.MoreNames, 1, 2)
	case "N3":
		add(&p.Street, 1, 2)
	case "N4":
		if p.City != "" || p.Region != "" || p.Postcode != "" || p.Country != "" {
			m.other(s)
			break
		}
		p.City, p.Region, p.Postcode, p.Country = model.TrimBlanks(s.get(1, 1)), s.get(2, 1), s.get(3, 1), countryCode(s, 4)
		if number := model.TrimBlanks(s.get(6, 1)); number != "" { // 309 and 310: a location by its code
			p.References = append(p.References, model.Reference{Qualifier: s.get(5, 1), Number: number})
		}
	case "REF":
		r := m.refX12(s)
		if r.Role == "tax_id" && p.TaxID == "" {
			p.TaxID = r.Number
			onlyNumberRead(s)
			return true
		}
		p.References = append(p.References, r)
	case "PER":
		p.Contacts = append(p.Contacts, per(s))
	default:
		return false
	}
	return true
}

// per reads PER: function, name, and up to three numbers with their channel.
func per(s *segment) model.Contact {
	c := model.Contact{Function: s.get(1, 1), Name: model.TrimBlanks(s.get(2, 1))}
	for e := 3; e <= 7; e += 2 {
		number := s.get(e+1, 1)
		addChannel(&c, number, s.getIf(number != "", e, 1))
	}
	return c
}

// refX12 reads REF. Where REF02 is empty REF03 says it in words.
func (m *reader) refX12(s *segment) model.Reference {
	r := model.Reference{Qualifier: s.get(1, 1), Number: model.TrimBlanks(s.get(2, 1)), Text: model.TrimBlanks(s.get(3, 1))}
	if r.Number == "" {
		r.Number, r.Text = r.Text, ""
	}
	for c := 1; c <= 5; c += 2 { // C040
		if number := model.TrimBlanks(s.get(4, c+1)); number != "" {
			r.Also = append(r.Also, model.Identifier{Value: number, Scheme: s.get(4, c)})
		}
	}
	r.Role = m.Role(roles.References, r.Qualifier)
	return r
}

// onlyNumberRead leaves the values of a REF unread that are lost if only its number is stored.
func onlyNumberRead(s *segment) {
	if model.TrimBlanks(s.peek(2, 1)) != "" {
		s.unread(3, 1)
	}
	s.unread(4, 1, 2, 3, 4, 5, 6)
}

// lineReference adds a REF to a line: to its order or batch, or else to its references.
func lineReference(l *model.Line, r model.Reference, s *segment) {
	switch {
	case r.Role == "order" && r.Number != "" && l.OrderReference == "":
		l.OrderReference = r.Number
	case r.Role == "batch" && r.Number != "":
		addBatch(l, r.Number)
	default:
		model.EnsureLineDetail(l).References = append(model.EnsureLineDetail(l).References, r)
		return
	}
	onlyNumberRead(s)
}

// isLotX12 reports whether a qualifier of element 235 denotes a lot or batch number.
func isLotX12(kind string) bool { return kind == "LT" || kind == "B8" }

// ctt reads CTT with the total weight and volume. It returns CTT01, the number of lines, or -1 if that is absent.
func (m *reader) ctt(s *segment) (lines int, at edi.Location) {
	m.Doc.Detail.Measures = m.measures(m.Doc.Detail.Measures, s, measureAt{"G", 3, 4}, measureAt{"VOL", 5, 6})
	n := m.real(s, 1)
	if !n.Valid() {
		return -1, s.Location(1, 1)
	}
	role := "lines"
	if m.Doc.Class == model.ClassDespatch {
		role = "levels"
	}
	m.Doc.Detail.Counts = append(m.Doc.Detail.Counts, model.Quantity{Role: role, Qualifier: "CTT01", Quantity: n})
	if hash := m.real(s, 2); hash.Valid() {
		m.Doc.Detail.Counts = append(m.Doc.Detail.Counts, model.Quantity{Qualifier: "CTT02", Quantity: hash})
	}
	return int(n.Decimal().IntPart()), s.Location(1, 1)
}

// noteX12 reads NTE or MSG.
func (m *reader) noteX12(s *segment) model.Text {
	if s.tag == "MSG" {
		return model.Text{Text: s.get(1, 1)}
	}
	return model.Text{Role: m.Role(roles.Texts, s.get(1, 1)), Subject: s.get(1, 1), Text: s.get(2, 1)}
}

// meaX12 reads MEA.
func (m *reader) meaX12(s *segment) model.Measure {
	return model.Measure{Purpose: s.get(1, 1), Dimension: s.get(2, 1), Value: m.real(s, 3), Unit: unitX12(s.get(4, 1)), Min: m.real(s, 5), Max: m.real(s, 6)}
}
