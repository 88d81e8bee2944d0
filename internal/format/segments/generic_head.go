package segments

import (
	"slices"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
)

// maxGenericOrders bounds the orders that are listed for a generic document. Its segments hold all of them.
const maxGenericOrders = 100

// genericX12 takes the number, date, function and orders of a generic document from segment at. An invalid value is skipped.
func (m *reader) genericX12(s *segment, at int) {
	d := m.Doc
	value := func(e int) string {
		if e == 0 {
			return ""
		}
		return model.TrimBlanks(s.get(e, 1))
	}
	head, opens := msgtype.OpeningOf(s.tag)
	if at == 1 {
		m.genericPurpose(value(head.Purpose))
	} else if at == 2 && s.tag == "B2A" { // 204
		m.genericPurpose(value(1))
	}
	switch {
	case s.tag == "BGM" || s.tag == "BSN": // a generic 856 has always been stored without its number and date
	case opens && (at == 1 || head.After != "" && at <= 3 && m.Places.Body.Segments[1].Is(head.After)):
		if number := value(head.Number); d.Number == "" && len(number) <= model.MaxIndexed {
			d.Number = number
		}
		if date := value(head.Date); len(date) == len("CCYYMMDD") || len(date) == len("YYMMDD") {
			d.IssueDate, _ = model.ParseInstant(date)
		}
		if head.Order > 0 {
			m.citeOrder(elementName(s, head.Order), value(head.Order))
		}
	case s.tag == "PRF":
		m.citeOrder("PRF01", value(1))
	case (s.tag == "REF" || s.tag == "N9") && m.Role(roles.References, value(1)) == "order":
		m.citeOrder(value(1), value(2))
	}
}

// genericPurpose sets the function if the purpose code says that the message is not in force. Other codes are not interpreted,
// because the number of an unmapped message does not show which earlier message it would replace or cancel.
func (m *reader) genericPurpose(purpose string) {
	if function := msgtype.FunctionOfX12(purpose); msgtype.MayBeVoid(function) {
		m.Doc.Function = function
	}
}

// citeOrder lists an order that a generic document refers to. The first becomes its OrderReference.
func (m *reader) citeOrder(qualifier, number string) {
	d := m.Doc
	listed := d.Detail.References
	if number == "" || len(number) > model.MaxIndexed || len(listed) == maxGenericOrders ||
		slices.ContainsFunc(listed, func(r model.Reference) bool { return r.Number == number }) {
		return
	}
	d.Detail.References = append(listed, model.Reference{Role: "order", Qualifier: qualifier, Number: number})
	d.OrderReference = d.Detail.References[0].Number
}
