package segments

import (
	"cmp"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
	"github.com/edigw/edigw/internal/format/mapping"
)

// place is the segment group that a mapper is in. Groups are recognised by the segments that open them, so that one
// mapper reads D.96A, D.01B and the EN 16931 binding on D.14B, and tolerates segments that are out of order.
type place int

const (
	placeOpen       place = iota // the header, the line or the summary itself
	placeReference               // RFF
	placeParty                   // NAD
	placeTax                     // TAX
	placeTerms                   // PAT, PYT
	placeAllowance               // ALC
	placePackage                 // CPS, PAC, PCI
	placeSupporting              // EFI
	placeOther                   // transport, or a group that the model has no field for
)

// partyRFF says where the last RFF of a NAD group was stored.
type partyRFF uint8

const (
	noPartyRFF partyRFF = iota
	rffOfParty          // the last of Party.References
	rffOfTaxID          // Party.TaxID
	rffOfGoods          // edifactMapping.reference, if that is not nil
)

// edifactMapping handles the segments that mean the same in every EDIFACT message type. The mapper of a type embeds it,
// handles its own segments, and passes the rest to common.
type edifactMapping struct {
	reader
	body  *edi.Body
	place place

	party       *model.Party
	partyRFF    partyRFF         // the last RFF after the NAD of party
	taxIDBy     string           // the qualifier of party.TaxID
	reference   *model.Reference // nil if the last RFF went into the columns of the line
	consignment consignment
	orderRank   uint8 // of the qualifier of Document.OrderReference

	// The sources of the current line's columns.
	quantityRank int
	quantityBy   string
	ordered      model.Quantity
	orderBy      string
	description  describing

	begun     bool // BGM was read
	lineCount int  // CNT+2, or -1 if it was not sent
	countAt   edi.Location
}

func beginEDIFACT(ic *edi.Interchange, i int, b *edi.Body, class string, by *mapping.Reading) edifactMapping {
	return edifactMapping{reader: begin(ic, i, class, by), body: b, lineCount: -1}
}

// common maps a segment that needs no knowledge of the message type. It stores unknown segments whole.
func (m *edifactMapping) common(s *segment) {
	switch s.tag {
	case "UNH", "UNT":
		s.read.exempt = true
	case "UNS":
		s.code(1, 1, "S")
	case "BGM":
		if m.begun {
			m.Report(edi.SeverityWarning, "bgm-repeated", "35", s.Location(0, 0), "BGM occurs more than once; the first is used")
			return
		}
		m.begun = true
		m.bgm(s)
	case "NAD":
		m.openParty(s)
	case "FII", "CTA", "COM":
		if m.place != placeParty || !m.under(m.party, s) {
			m.other(s)
		}
	case "FTX":
		m.addText(m.ftxOf(s))
	case "PIA", "IMD", "ALI", "QVR":
		m.item(s)
	case "TDT", "TOD", "EQD":
		m.place, m.consignment.under = placeOther, 0
		if m.Line != nil || m.PackageAt > 0 || !m.consignment.open(s) {
			m.other(s)
		}
	case "SEL", "EQN":
		m.inGroup(s)
	case "CNT":
		m.cnt(s)
	case "USH", "USA", "USC", "USR", "UST": // ISO 9735-5: they secure the whole message, and hold no business data
		d := &m.Doc.Detail
		d.Other, d.Unmapped = append(d.Other, appendSegment(nil, s.Segment)), append(d.Unmapped, m.wholeSegment(s))
		s.read.exempt = true
	default:
		m.other(s)
	}
}

// openOther stores a segment that opens a group that the model has no field for.
func (m *edifactMapping) openOther(s *segment) {
	m.place, m.consignment.under = placeOther, 0
	m.other(s)
}

// inGroup adds a segment to the current transport group, or stores it whole if it does not belong there.
func (m *edifactMapping) inGroup(s *segment) {
	if m.place != placeOther || m.Line != nil || m.PackageAt > 0 || !m.consignment.beneath(&m.reader, s) {
		m.other(s)
	}
}

func (m *edifactMapping) openParty(s *segment) {
	m.place, m.partyRFF = placeParty, noPartyRFF
	list := &m.Doc.Detail.Parties
	if m.Line != nil {
		list = &model.EnsureLineDetail(m.Line).Parties
	}
	*list = append(*list, m.nad(s))
	m.party = &(*list)[len(*list)-1]
}

// beginLine reads LIN. The caller has ended the previous line.
func (m *edifactMapping) beginLine(s *segment) {
	m.place, m.Line = placeOpen, model.AddLine(m.Doc)
	m.OpenedLine()
	m.quantityRank, m.ordered.Unit, m.orderBy, m.description = 0, "", "", describing{}
	lin(m.Line, s)
}

// endLine completes the current line, which must exist.
func (m *edifactMapping) endLine() {
	l := m.Line
	if m.ordered.Unit != "" && m.ordered.Unit != l.Unit { // the column has no unit of its own
		model.EnsureLineDetail(l).Quantities = append(model.EnsureLineDetail(l).Quantities, m.ordered)
	}
	settleBatches(l)
	m.Line = nil
}

// item reads a segment that describes the item of the current line.
func (m *edifactMapping) item(s *segment) {
	switch l := m.Line; {
	case l == nil:
		m.other(s)
	case s.tag == "PIA":
		pia(l, s)
	case s.tag == "IMD":
		imd(l, s, &m.description)
	case s.tag == "QVR":
		model.EnsureLineDetail(l).Variances = append(model.EnsureLineDetail(l).Variances,
			model.Variance{Quantity: m.number(s, 1, 1), Qualifier: s.get(1, 2), Discrepancy: s.get(2, 1), Reason: s.get(3, 1)})
	case s.peek(1, 1) != "" && model.EnsureLineDetail(l).Origin == "": // ALI
		l.Detail.Origin = countryCode(s, 1)
	default:
		m.other(s)
	}
}

// quantityOf reads QTY or CNT. It returns false, and consumes nothing, if the segment has no quantity.
func (m *edifactMapping) quantityOf(s *segment) (model.Quantity, bool) {
	n := m.number(s, 1, 2)
	if !n.Valid() {
		return model.Quantity{}, false
	}
	q := model.Quantity{Qualifier: s.get(1, 1), Quantity: n, Unit: s.get(1, 3)}
	q.Role = m.Role(roles.Quantities, q.Qualifier)
	return q, true
}

// lineQuantity adds q to the current line. The line's own quantity is the one whose role is last in preferred.
func (m *edifactMapping) lineQuantity(q model.Quantity, preferred *[3]string) {
	l, rank := m.Line, len(preferred)
	for rank > 0 && preferred[rank-1] != q.Role {
		rank--
	}
	switch {
	case q.Role == "ordered" && !l.Ordered.Valid():
		l.Ordered, m.ordered = q.Quantity, q
	case rank <= m.quantityRank:
		model.EnsureLineDetail(l).Quantities = append(model.EnsureLineDetail(l).Quantities, q)
	default:
		if m.quantityRank > 0 {
			model.EnsureLineDetail(l).Quantities = append(model.EnsureLineDetail(l).Quantities,
				model.Quantity{Role: preferred[m.quantityRank-1], Qualifier: m.quantityBy, Quantity: l.Quantity, Unit: l.Unit})
		}
		l.Quantity, l.Unit, m.quantityRank, m.quantityBy = q.Quantity, q.Unit, rank, q.Qualifier
	}
}

// rff adds a reference to the current party, line, package or document.
func (m *edifactMapping) rff(s *segment) {
	switch {
	case m.place != placeParty:
		m.ownReference(s)
	case m.IdentifiesGoods(s.peek(1, 1)):
		m.reference = nil
		m.ownReference(s)
		m.place, m.partyRFF = placeParty, rffOfGoods // the party's own references may follow
	default:
		listed := len(m.party.References)
		if m.under(m.party, s); len(m.party.References) > listed {
			m.partyRFF = rffOfParty
		} else {
			m.partyRFF, m.taxIDBy = rffOfTaxID, s.peek(1, 1)
		}
	}
}

// datePartyReference adds a date to the last RFF of the current NAD group, and reports whether there is one.
func (m *edifactMapping) datePartyReference(date model.Date) bool {
	p, r := m.party, m.reference
	switch m.partyRFF {
	case noPartyRFF:
		return false
	case rffOfTaxID:
		p.References, m.partyRFF = append(p.References, model.Reference{Role: "tax_id", Qualifier: m.taxIDBy, Number: p.TaxID}), rffOfParty
		fallthrough
	case rffOfParty:
		r = &p.References[len(p.References)-1]
	}
	if r != nil {
		r.Dates = append(r.Dates, date)
	}
	return r != nil
}

// ownReference adds a reference to the current line, package or document.
func (m *edifactMapping) ownReference(s *segment) {
	r, l, list := m.rffOf(s), m.Line, &m.Doc.Detail.References
	switch {
	case l != nil && r.Role == "order" && m.lineOrder(r):
		s.unread(1, 4)
		m.reference, m.place = nil, placeReference
		return
	case l != nil && r.Role == "batch" && r.Number != "" && m.Doc.Class == model.ClassDespatch:
		s.unread(1, 3, 4)
		addBatch(l, r.Number)
		return
	case l != nil:
		if list = &model.EnsureLineDetail(l).References; r.Role == "batch" {
			addBatch(l, r.Number)
		}
	case m.PackageAt > 0:
		list = &model.EnsurePackageDetail(m.CurrentPackage()).References
	case r.Role == "order" && r.Number != "":
		if _, rank := m.Guide.Role(roles.References, r.Qualifier); rank > m.orderRank {
			m.Doc.OrderReference, m.orderRank = r.Number, rank
		}
	}
	*list = append(*list, r)
	m.reference, m.place = &(*list)[len(*list)-1], placeReference
}

// lineOrder puts an order into the columns of the current line, unless they hold one that ranks at least as high.
func (m *edifactMapping) lineOrder(r model.Reference) bool {
	l := m.Line
	if l.OrderReference != "" || l.OrderLine != "" {
		_, rank := m.Guide.Role(roles.References, r.Qualifier)
		if _, held := m.Guide.Role(roles.References, m.orderBy); rank <= held {
			return false
		}
		m.listLineOrder()
	}
	l.OrderReference, l.OrderLine, m.orderBy = r.Number, r.Line, r.Qualifier
	return true
}

// listLineOrder adds the order in the columns of the current line to the line's references.
func (m *edifactMapping) listLineOrder() *model.Reference {
	l, d := m.Line, model.EnsureLineDetail(m.Line)
	d.References = append(d.References, model.Reference{Role: "order", Qualifier: m.orderBy, Number: l.OrderReference, Line: l.OrderLine})
	return &d.References[len(d.References)-1]
}

func (m *edifactMapping) cnt(s *segment) {
	q, ok := m.quantityOf(s)
	if !ok {
		return
	}
	if q.Role = countRole(q.Qualifier); q.Qualifier == "2" {
		m.lineCount, m.countAt = int(q.Quantity.Decimal().IntPart()), s.Location(1, 2)
	}
	m.Doc.Detail.Counts = append(m.Doc.Detail.Counts, q)
}

// finishHeader reports a missing BGM or date, and fills the columns that every message type has.
func (m *edifactMapping) finishHeader() {
	d := m.Doc
	if !m.begun {
		m.missingBGM()
	}
	if d.IssueDate == "" {
		m.Warn("issue-date-missing", m.At, "the message has no document date")
	}
	d.LineCount = len(d.Lines)
}

func (m *edifactMapping) checkLineCount() {
	if n := len(m.Doc.Lines); m.lineCount >= 0 && m.lineCount != n {
		m.Warn("line-count", m.countAt, "CNT states %d lines, but the message has %d", m.lineCount, n)
	}
}

// schemeOf reads the scheme of an identifier from the code list (1131) and agency (3055) that follow component c. It
// returns the ISO 6523 code if the agency implies one, with the agency as raw. EN 16931 puts that code in 1131.
func schemeOf(s *segment, e, c int) (scheme, raw string) {
	switch agency := s.get(e, c+2); agency {
	case "9":
		return "0088", "9" // GS1: GLN
	case "16":
		return "0060", "16" // DUNS
	default:
		return cmp.Or(agency, s.getIf(agency == "", e, c+1)), ""
	}
}
