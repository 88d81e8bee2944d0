package segments

import (
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
	"github.com/edigw/edigw/internal/format/mapping"
)

// x850 maps the X12 purchase order, 850, its change, 860, and its acknowledgement, 855. It passes the segments that
// they share with the 810 to that mapper.
type x850 struct {
	x810
	order    *model.Order
	opener   string          // BEG, BCH or BAK
	schedule *model.Schedule // of the ACK that a DTM belongs to, or nil
}

func mapX850(ic *edi.Interchange, i int, b *edi.Body, by *mapping.Reading) (*model.Document, []*edi.Error) {
	return readX850(ic, i, b, model.ClassOrder, "BEG", by)
}

func mapX855(ic *edi.Interchange, i int, b *edi.Body, by *mapping.Reading) (*model.Document, []*edi.Error) {
	return readX850(ic, i, b, model.ClassOrderResponse, "BAK", by)
}

func readX850(ic *edi.Interchange, i int, b *edi.Body, class, opener string, by *mapping.Reading) (*model.Document, []*edi.Error) {
	m := x850{x810: x810{reader: begin(ic, i, class, by), invoice: &model.Invoice{}, lines: -1}, order: &model.Order{}, opener: opener}
	m.Doc.Detail.Invoice = m.invoice
	if !m.Reserve(countSegments(b, "PO1")+countSegments(b, "POC")+countSegments(b, "SLN"), 0) || !m.read(b, m.segment) {
		return m.End()
	}
	if !m.begun {
		m.Report(edi.SeverityError, "document-number-missing", "13", m.headAt(opener),
			fmt.Sprintf("the transaction set has no %s segment and therefore no order number", opener))
	}
	model.SetDigests(m.Doc, m.Doc.GuardContent(), undatedOrder(b))
	m.finish()
	return m.End()
}

func (m *x850) segment(s *segment, at int) {
	m.leaveSubLine(s.tag)
	if s.tag != "DTM" {
		m.schedule = nil
	}
	switch l := m.Line; {
	case s.tag == m.opener && !m.begun:
		m.open(s)
	case s.tag == "PO1":
		m.openLine(s)
	case s.tag == "POC" && m.IsChange():
		m.poc(s)
	case s.tag == "N9":
		m.n9(s)
	case s.tag == "MTX" && s.peek(2, 1) != "":
		m.addText(model.Text{Role: m.Role(roles.Texts, s.get(1, 1)), Subject: s.get(1, 1), Text: s.get(2, 1) + s.get(3, 1)})
	case s.tag == "CSH" && s.peek(1, 1)+s.peek(4, 1) != "":
		if code := s.get(1, 1); code != "" { // a sales requirement, such as "no back order"
			m.addText(model.Text{Subject: "CSH", Code: code})
		}
		m.headReference(s, 4, "buyer_accounting")
	case s.tag == "TD5" && l == nil:
		m.Doc.Detail.Transport = append(m.Doc.Detail.Transport, td5(s))
	case s.tag == "SDQ" && l != nil:
		m.sdq(s)
	case s.tag == "SCH" && l != nil:
		m.sch(s)
	case s.tag == "ACK" && l != nil && m.IsResponse():
		m.ack(s)
	case s.tag == "DTM" && m.schedule != nil:
		if date, ok := m.dtmX12(s); ok {
			m.schedule.Dates = append(m.schedule.Dates, date)
		}
	case s.tag == "TXI":
		m.tax(s)
	case s.tag == "AMT" && l == nil && m.setTotal(s):
	case s.tag == "BIG", s.tag == "IT1", s.tag == "TDS", s.tag == "FOB" && l != nil:
		m.other(s)
	default:
		m.x810.segment(s, at)
	}
}

// open reads BEG, BCH or BAK. Each begins with the purpose, a type and the number of the order. An 855 or 860 has no
// number of its own.
func (m *x850) open(s *segment) {
	d := m.Doc
	m.begun = true
	m.functionX12(s, 1)
	m.numberX12(s, 3)
	if m.IsChange() {
		m.bch(s)
		return
	}
	if !m.IsResponse() {
		m.order.RawType = s.get(2, 1)
		d.TypeCode = orderType(m.order.RawType)
		m.headReference(s, 4, "order_release")
		m.issueDate(s, 5)
		m.headReference(s, 6, "contract")
		return
	}
	d.TypeCode = mapping.TypeOrderResponse
	m.order.RawStatus = s.get(2, 1)
	m.order.Status = acknowledgementStatus(m.order.RawStatus)
	m.headOrder(s, 3, 4)
	m.headReference(s, 5, "order_release")
	m.headReference(s, 6, "")
	m.headReference(s, 7, "contract")
	m.headReference(s, 8, "supplier_order")
	m.issueDate(s, 9)
}

// orderType returns the code of UNTDID 1001 for one of X12 element 92.
func orderType(code string) string {
	switch code {
	case "BK", "BE":
		return "221" // blanket order
	case "RO":
		return "224" // rush order
	case "RL":
		return "226" // call-off order
	case "CN":
		return "227" // consignment order
	}
	return mapping.TypeOrder
}

// acknowledgementStatus interprets BAK02 (element 587).
func acknowledgementStatus(code string) string {
	switch code {
	case "AD", "AK", "AT":
		return model.StatusAccepted
	case "AC", "AE":
		return model.StatusChanged
	case "RD", "RF", "RJ", "RO":
		return model.StatusRejected
	case "AH":
		return model.StatusReceived
	}
	return ""
}

// tax reads TXI. Unlike in an 810, it is not part of the SAC loop, and the tax of the whole order is in the header.
func (m *x850) tax(s *segment) {
	if m.place == placeAllowance {
		m.place = placeOpen
	}
	section := m.section
	if m.Line == nil && s.peek(2, 1) != "" {
		m.section = sectionSummary
	}
	m.txi(s)
	m.section = section
}

// setTotal reads an AMT outside the lines, and reports whether it is the first statement of a total.
func (m *x850) setTotal(s *segment) bool {
	t := &m.Doc.Totals
	field := map[string]*model.Number{"TT": &t.Payable, "1": &t.Lines}[s.peek(1, 1)]
	if field == nil || field.Valid() || model.TrimBlanks(s.peek(2, 1)) == "" {
		return false
	}
	s.get(1, 1)
	*field = m.real(s, 2)
	return true
}

// sdq reads SDQ: a unit, the scheme of the locations, and up to ten pairs of a location and its quantity.
func (m *x850) sdq(s *segment) {
	for e := 3; e <= 21; e += 2 {
		if location := model.TrimBlanks(s.get(e, 1)); location != "" {
			part := model.Schedule{Quantity: m.real(s, e+1), Unit: unitX12(s.get(1, 1)), Location: model.Identifier{Value: location}}
			part.Location.Scheme, part.Location.Raw = schemeX12(s.get(2, 1))
			mapping.AddSchedule(m.Line, part)
		}
	}
}

// sch reads SCH: a quantity with up to two dates.
func (m *x850) sch(s *segment) {
	part := mapping.AddSchedule(m.Line, model.Schedule{Quantity: m.real(s, 1), Unit: unitX12(s.get(2, 1))})
	m.scheduleDate(part, s, 5, 7)
	m.scheduleDate(part, s, 8, 10)
}

// scheduleDate reads the qualifier in element e, the date after it, and the time in element clock unless that is 0.
func (m *x850) scheduleDate(part *model.Schedule, s *segment, e, clock int) {
	value, ok := m.dateX12(s, e+1, clock)
	if !ok {
		return
	}
	date := model.Date{Qualifier: s.get(e, 1), Value: value, Raw: s.get(e+1, 1)}
	if date.Role = m.Role(roles.Dates, date.Qualifier); clock > 0 {
		date.Raw = strings.TrimSpace(date.Raw + " " + s.get(clock, 1))
	}
	part.Dates = append(part.Dates, date)
}

// ack reads ACK, the answer for a line or for a part of its quantity. Its item numbers may be those of a substitute.
func (m *x850) ack(s *segment) {
	l, code := m.Line, s.get(1, 1)
	m.place = placeOpen
	m.schedule = mapping.AddSchedule(l, model.Schedule{Status: itemStatus(code), RawStatus: code, Quantity: m.real(s, 2), Unit: unitX12(s.get(3, 1))})
	m.scheduleDate(m.schedule, s, 4, 0)
	if request := model.TrimBlanks(s.get(6, 1)); request != "" {
		l.Detail.References = append(l.Detail.References, model.Reference{Qualifier: "ACK06", Number: request})
	}
	for e := 7; e <= 25; e += 2 {
		switch value := model.TrimBlanks(s.get(e+1, 1)); {
		case value == "":
		case code == "IS":
			const substitutedBy = "3" // UNTDID 4347
			l.Detail.Items = append(l.Detail.Items, model.Identifier{Value: value, Scheme: s.get(e, 1), Function: substitutedBy})
		default:
			itemX12(l, value, s.get(e, 1))
		}
	}
	switch status := m.schedule.Status; {
	case status == "":
		m.Warn("status-unknown", s.Location(1, 1), "line status %q is unknown, so its quantity does not count as confirmed", model.Shorten(code))
	case l.Detail.Status == "":
		l.Detail.Status = status
	case l.Detail.Status != status:
		l.Detail.Status = model.StatusChanged
	}
}

// itemStatus interprets ACK01 or SN108 (element 668).
func itemStatus(code string) string {
	switch code {
	case "IA", "AA", "AC", "AR", "IE", "SP":
		return model.StatusAccepted
	case "IC", "IP", "IQ", "IS", "DR", "BP":
		return model.StatusChanged
	case "IB":
		return model.StatusBackordered
	case "IR", "ID", "R1", "R2", "R3", "R4", "R5", "R6", "R7", "R8":
		return model.StatusRejected
	case "IH", "IF", "IW":
		return model.StatusReceived
	}
	return ""
}

func (m *x850) finish() {
	d := m.Doc
	if d.IssueDate == "" && m.begun && d.Class == model.ClassOrder { // BAK09 and BCH11 are optional
		m.Warn("issue-date-missing", m.bigAt, "BEG05 has no document date")
	}
	for i := range d.Lines {
		if l := &d.Lines[i]; m.IsResponse() {
			l.Ordered, l.Quantity = l.Quantity, model.Number{}
			mapping.QuantityFromSchedules(l, mapping.IsConfirmed)
		} else if l.Detail != nil && len(l.Detail.Schedules) > 0 && !m.IsChange() { // SDQ and SCH may each split the whole quantity
			located := l.Detail.Schedules[0].Location.Value != ""
			mapping.QuantityFromSchedules(l, func(s *model.Schedule) bool { return (s.Location.Value != "") == located })
		}
	}
	m.adoptLineCurrency()
	d.Issuer = m.Issuer(msgtype.ClassOf(d.Class).Issuers...)
	m.FinishOrder(m.order)
	m.setTaxTotal()
	m.scaleRates()
	m.settleAdjustments(m.summarized)
	m.IndexGoods()
	if m.lines >= 0 && m.lines != m.items {
		m.Warn("line-count", m.count, "CTT01 states %d lines, but the transaction set has %d", m.lines, m.items)
	}
	m.Check()
	mapping.MoveTerms(d, m.order)
}

// undatedOrder returns Document.ContentWithoutNumberAndDate for an 850, 855 or 860. The content digest must remain that of
// a generic document, so it includes the whole opening segment. This one omits a purpose that means original or copy.
func undatedOrder(b *edi.Body) (sum [32]byte) {
	h, text := sha256.New(), make([]byte, 0, 256)
	for i := range b.Segments {
		s := &b.Segments[i]
		if s.Is("ST") || s.Is("SE") {
			continue
		}
		opens := s.Is("BEG") || s.Is("BAK") || s.Is("BCH")
		text = appendValues(append(text[:0], s.RawTag()...), s, func(v edi.Value) bool {
			return opens && v.Element == 1 && neutral(msgtype.FunctionOfX12(v.Text))
		})
		h.Write(append(text, behindSeg))
	}
	h.Sum(sum[:0])
	return sum
}
