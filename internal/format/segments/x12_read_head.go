package segments

import (
	"strconv"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
)

// This file reads the dates and references that the headers of X12 invoices and orders share.

// headOrder reads the number of the document's order and the date of that order.
func (m *x810) headOrder(s *segment, number, date int) {
	r := model.Reference{Role: "order", Qualifier: elementName(s, number), Number: model.TrimBlanks(s.get(number, 1))}
	if r.Number == "" {
		return
	}
	if value, ok := m.dateX12(s, date, 0); ok {
		r.Dates = []model.Date{{Role: "reference", Qualifier: elementName(s, date), Value: value, Raw: s.get(date, 1)}}
	}
	m.Doc.OrderReference, m.Doc.Detail.References = r.Number, append(m.Doc.Detail.References, r)
}

// elementName returns a name such as BIG04.
func elementName(s *segment, e int) string {
	if e < 10 {
		return s.tag + "0" + strconv.Itoa(e)
	}
	return s.tag + strconv.Itoa(e)
}

func (m *x810) headReference(s *segment, e int, role string) {
	if number := model.TrimBlanks(s.get(e, 1)); number != "" {
		m.Doc.Detail.References = append(m.Doc.Detail.References, model.Reference{Role: role, Qualifier: elementName(s, e), Number: number})
	}
}

func (m *x810) issueDate(s *segment, e int) {
	m.bigAt = s.Location(e, 1)
	if value, ok := m.dateX12(s, e, 0); ok {
		m.Doc.IssueDate = value
		m.Doc.Detail.Dates = append(m.Doc.Detail.Dates, model.Date{Role: "issue", Qualifier: elementName(s, e), Value: value, Raw: s.get(e, 1)})
	}
}

// n9 reads N9, a reference with an optional date. The MSG segments that follow it are notes of the line or document.
func (m *x810) n9(s *segment) {
	m.place = placeOpen
	r := model.Reference{Qualifier: s.get(1, 1), Number: model.TrimBlanks(s.get(2, 1)), Text: model.TrimBlanks(s.get(3, 1))}
	r.Role = m.Role(roles.References, r.Qualifier)
	if value, ok := m.dateX12(s, 4, 0); ok {
		r.Dates = []model.Date{{Role: "reference", Qualifier: "N904", Value: value, Raw: s.get(4, 1)}}
	}
	list := &m.Doc.Detail.References
	if m.Line != nil {
		list = &model.EnsureLineDetail(m.Line).References
	}
	*list = append(*list, r)
}
