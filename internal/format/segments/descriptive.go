package segments

import (
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
	"github.com/edigw/edigw/internal/format/mapping"
)

// The segments in this file describe the goods or their delivery, and mean the same in every message type and group.
// They are mapped if the mapper of the type has no better place for them. None of them rejects a message or changes its
// identity, amounts or billed quantities.

// describe maps such a segment to the current line, package or document, and reports whether it did.
func (m *reader) describe(s *segment) bool {
	list := descriptiveEDIFACT
	if m.Interchange.Syntax == "x12" {
		list = descriptiveX12
	}
	read := list[s.tag]
	if read == nil || m.needsIndexing(s) {
		return false
	}
	s.unreadAll()
	return read(m, s)
}

var descriptiveEDIFACT = map[string]func(*reader, *segment) bool{
	"LOC": func(m *reader, s *segment) bool { return m.addLocation(loc(s)) },
	"HAN": func(m *reader, s *segment) bool { return m.addCoded("HAN", s.get(1, 1), s.get(1, 4)) },
	"PCI": func(m *reader, s *segment) bool { return m.addCoded("PCI", s.get(1, 1), join(s, 2, 1, 10)) },
	"PAC": func(m *reader, s *segment) bool {
		counted := m.addCount("packages", "PAC.1", s, 1, s.peek(3, 1))
		return m.addCoded("PAC", s.get(3, 1), s.get(3, 4)) || counted
	},
	"IMD": func(m *reader, s *segment) bool {
		return m.addCoded(strings.TrimSpace("IMD "+s.get(2, 1)), s.get(3, 1), join(s, 3, 4, 5))
	},
	"DOC": func(m *reader, s *segment) bool {
		return m.addCoded("DOC", s.get(1, 1), strings.TrimSpace(s.get(1, 4)+" "+s.get(2, 1)))
	},
	"PAI": func(m *reader, s *segment) bool { // its means of payment has a field
		conditions := m.addCoded("PAI conditions", s.get(1, 1), "")
		guarantee := m.addCoded("PAI guarantee", s.get(1, 2), "")
		s.getIf(m.Doc.Detail.Invoice != nil, 1, 3)
		return m.addCoded("PAI channel", s.get(1, 6), "") || conditions || guarantee
	},
	"TDT": func(m *reader, s *segment) bool { return m.addCarriage(s, s.get(3, 1), s.get(5, 1), s.get(5, 4)) },
	"TOD": func(m *reader, s *segment) bool { return m.addCoded("TOD", s.get(3, 1), join(s, 3, 4, 5)) },
}

var descriptiveX12 = map[string]func(*reader, *segment) bool{
	"MTX": func(m *reader, s *segment) bool { return m.addCoded("MTX", s.get(1, 1), s.get(2, 1)+s.get(3, 1)) },
	"CTB": func(m *reader, s *segment) bool { return m.addCoded("CTB", s.get(1, 1), s.get(2, 1)) },
	"PWK": func(m *reader, s *segment) bool { return m.addCoded("PWK", s.get(1, 1), s.get(7, 1)) },
	"MAN": func(m *reader, s *segment) bool { return m.addCoded("MAN", s.get(1, 1), s.get(2, 1)) },
	"FOB": func(m *reader, s *segment) bool { return m.addCoded("FOB", s.get(1, 1), s.get(3, 1)) },
	"YNQ": func(m *reader, s *segment) bool { // a statement, such as one of compliance, and whether it holds
		found := m.addCoded(strings.TrimSpace("YNQ "+s.get(2, 1)), s.get(1, 1), s.get(5, 1)+s.get(6, 1)+s.get(7, 1))
		return m.addCoded(strings.TrimSpace("YNQ "+s.get(2, 1)), s.get(9, 1), s.get(10, 1)) || found
	},
	"IT8": func(m *reader, s *segment) bool { // conditions of sale: back orders, and substitutes
		required := m.addCoded("IT801", s.get(1, 1), "")
		return m.addCoded("IT807", s.get(7, 1), "") || required
	},
	"PID": (*reader).addCharacteristic,
	"PKG": (*reader).addCharacteristic,
	"TD4": func(m *reader, s *segment) bool {
		handling := m.addCoded("TD401", s.get(1, 1), "")
		return m.addCoded(strings.TrimSpace("TD4 "+s.get(2, 1)), s.get(3, 1), s.get(4, 1)) || handling
	},
	"TD5": func(m *reader, s *segment) bool {
		return m.addCarriage(s, transportMode(s.get(4, 1)), s.get(3, 1), s.get(5, 1))
	},
	"TD1": func(m *reader, s *segment) bool {
		counted := m.addCount("packages", "TD102", s, 2, packageTypeOf(s.peek(1, 1)))
		weight := m.measures(nil, s, measureAt{s.getIf(m.optionalReal(s, 7).Valid(), 6, 1), 7, 8}, measureAt{"VOL", 9, 10})
		return m.addMeasures(weight) || counted || s.peek(1, 1) != "" // TD101 is among the descriptiveValues
	},
	"LDT": func(m *reader, s *segment) bool { // a lead time
		return m.addMeasures(m.measures(nil, s, measureAt{s.get(1, 1), 2, 3}))
	},
	"TAX": func(m *reader, s *segment) bool { // a tax exemption certificate, and where it applies
		exempt := m.addReference(model.Reference{Qualifier: "TAX01", Number: s.get(1, 1)})
		if s.peek(3, 1) != "" {
			exempt = m.addReference(model.Reference{Qualifier: "TAX " + s.get(2, 1), Number: s.get(3, 1)}) || exempt
		}
		return m.addCoded("TAX12", s.get(12, 1), "") || exempt
	},
	"FA2": func(m *reader, s *segment) bool {
		return m.addReference(model.Reference{Role: "buyer_accounting", Qualifier: "FA2 " + s.get(1, 1), Number: s.get(2, 1)})
	},
	"SI": func(m *reader, s *segment) (found bool) { // service characteristics
		for e := 2; e <= 20; e += 2 {
			if s.peek(e+1, 1) != "" {
				found = m.addReference(model.Reference{Qualifier: "SI " + s.get(e, 1), Number: s.get(e+1, 1)}) || found
			}
		}
		return found
	},
	"N9": func(m *reader, s *segment) bool { // a role could change which documents count as the same
		return m.Role(roles.References, s.peek(1, 1)) == "" &&
			m.addReference(model.Reference{Qualifier: s.get(1, 1), Number: s.get(2, 1), Text: s.get(3, 1)})
	},
	"SDQ": func(m *reader, s *segment) (found bool) {
		for e := 3; e <= 21 && m.Line != nil; e += 2 {
			if location := model.TrimBlanks(s.get(e, 1)); location != "" {
				part := model.Schedule{Quantity: m.optionalReal(s, e+1), Unit: unitX12(s.get(1, 1)), Location: model.Identifier{Value: location}}
				part.Location.Scheme, part.Location.Raw = schemeX12(s.get(2, 1))
				mapping.AddSchedule(m.Line, part)
				found = true
			}
		}
		return found
	},
}

// descriptiveValues lists the single values that become texts if no field takes them. True marks a code.
var descriptiveValues = map[string]bool{
	"BGM.1.4":  false, // the name of the document
	"BGM.4.1":  true,  // the response that is requested
	"BEG.7.1":  true,  // the same in X12
	"TD1.1.1":  true,  // the packaging, with its material
	"TD1.5.1":  false, // the description of the lading
	"CAD.9.1":  true,  // the service level
	"TDT.2.1":  false, // the journey
	"TDT.8.4":  false, // the vehicle
	"TD5.8.1":  false, // a place on the route
	"SCH.4.1":  false, // the destination of a part of the quantity
	"BIG.10.1": false, // a further invoice number
	"TXI.10.1": false, // an identifier of the tax
}

// describeValue stores one of the descriptiveValues, and reports whether path is one.
func (m *reader) describeValue(path, value string) bool {
	coded, ok := descriptiveValues[path]
	switch {
	case !ok:
		return false
	case coded:
		return m.addCoded(path, value, "")
	}
	return m.addCoded(path, "", value)
}

// needsIndexing reports whether s may hold a batch number, SSCC or order reference. Such a segment is stored whole,
// which indexes or reports the value.
func (m *reader) needsIndexing(s *segment) bool {
	n := 0
	for v := range s.Values() {
		if n++; n > maxTracked || m.identifies(s, v) {
			return true
		}
	}
	return false
}

func (m *reader) identifies(s *segment, v edi.Value) bool {
	kind, _ := m.kindOf(s, position{v.Element, v.Repetition, v.Component}, strings.TrimSpace(v.Text))
	return kind == mapping.BatchValue || kind == mapping.LabelValue || kind == mapping.OrderValue
}

// addCharacteristic reads PID or PKG: 02 the subject, 04 a code, 05 the words.
func (m *reader) addCharacteristic(s *segment) bool {
	s.code(1, 1, "F", "S", "X") // free-form, coded or both
	return m.addCoded(strings.TrimSpace(s.tag+" "+s.get(2, 1)), s.get(4, 1), s.get(5, 1))
}

// addCarriage records the mode of transport and the carrier of a single line or package.
func (m *reader) addCarriage(s *segment, mode, id, name string) bool {
	found := m.addCoded(s.tag+" mode", mode, "")
	return m.addCoded(s.tag+" carrier", id, name) || found
}

func (m *reader) addCoded(subject, code, text string) bool {
	if code+model.TrimBlanks(text) == "" {
		return false
	}
	m.addText(model.Text{Subject: subject, Code: code, Text: model.TrimBlanks(text)})
	return true
}

// addCount adds the number in element e, if it is one, to the quantities of the line or the counts of the document.
func (m *reader) addCount(role, qualifier string, s *segment, e int, unit string) bool {
	if m.inPackage() {
		return false
	}
	n := m.optionalReal(s, e)
	if !n.Valid() {
		return false
	}
	list := &m.Doc.Detail.Counts
	if m.Line != nil {
		list = &model.EnsureLineDetail(m.Line).Quantities
	}
	*list = append(*list, model.Quantity{Role: role, Qualifier: qualifier, Quantity: n, Unit: unit})
	return true
}

// inPackage reports whether a package is being read, rather than a line in it.
func (m *reader) inPackage() bool { return m.Line == nil && m.PackageAt > 0 }

func (m *reader) addLocation(l model.NamedLocation) bool {
	if m.inPackage() || l.ID.Value+l.Name == "" {
		return false
	}
	list := &m.Doc.Detail.Locations
	if m.Line != nil {
		list = &model.EnsureLineDetail(m.Line).Locations
	}
	*list = append(*list, l)
	return true
}

func (m *reader) addMeasures(more []model.Measure) bool {
	if len(more) == 0 {
		return false
	}
	list := &m.Doc.Detail.Measures
	switch {
	case m.Line != nil:
		list = &model.EnsureLineDetail(m.Line).Measures
	case m.PackageAt > 0:
		list = &model.EnsurePackageDetail(m.CurrentPackage()).Measures
	}
	*list = append(*list, more...)
	return true
}

func (m *reader) addReference(r model.Reference) bool {
	if r.Number = model.TrimBlanks(r.Number); r.Number+r.Text == "" {
		return false
	}
	list := &m.Doc.Detail.References
	switch {
	case m.Line != nil:
		list = &model.EnsureLineDetail(m.Line).References
	case m.PackageAt > 0:
		list = &model.EnsurePackageDetail(m.CurrentPackage()).References
	}
	*list = append(*list, r)
	return true
}
