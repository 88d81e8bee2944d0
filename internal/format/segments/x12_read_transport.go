package segments

import (
	"slices"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
)

// fob reads FOB: 01 who pays, 02 and 03 up to where, 04 and 05 an Incoterm, 06 and 07
// where the risk passes.
func fob(s *segment) model.DeliveryTerms {
	t := model.DeliveryTerms{Payment: s.get(1, 1), Code: s.get(5, 1)}
	if t.Code != "" {
		s.code(4, 1, "01") // Incoterms
	}
	for _, e := range [...]int{2, 6} {
		if s.get(e, 1) != "" || s.get(e+1, 1) != "" {
			t.Locations = append(t.Locations, model.NamedLocation{Qualifier: s.get(e, 1), Name: model.TrimBlanks(s.get(e+1, 1))})
		}
	}
	return t
}

// equipment reads TD3: 01 what it is, 02 and 03 its number, 05 to 07 weight, 09 the seal.
func (m *reader) equipment(s *segment) model.Equipment {
	e := model.Equipment{Type: s.get(1, 1), ID: model.TrimBlanks(s.get(2, 1)) + model.TrimBlanks(s.get(3, 1)), Size: s.get(10, 1)}
	if seal := model.TrimBlanks(s.get(9, 1)); seal != "" {
		e.Seals = []string{seal}
	}
	if weight := m.real(s, 5); weight.Valid() {
		e.Measures = []model.Measure{{Purpose: "TD3", Dimension: s.get(4, 1), Value: weight, Unit: unitX12(s.get(6, 1))}}
	}
	return e
}

// cad reads CAD, who carried the goods of an invoice: 01 mode, 02 and 03 equipment, 04
// the carrier's code, 05 routing, 08 the number of the transport.
func cad(s *segment) model.Transport {
	t := model.Transport{
		Mode:      transportMode(s.get(1, 1)),
		Carrier:   model.Identifier{Value: model.TrimBlanks(s.get(4, 1))},
		Name:      model.TrimBlanks(s.get(5, 1)),
		Vehicle:   model.TrimBlanks(s.get(2, 1)) + model.TrimBlanks(s.get(3, 1)),
		Reference: model.TrimBlanks(s.get(8, 1)),
	}
	if t.Carrier.Value != "" {
		t.Carrier.Scheme, t.Carrier.Raw = carrierScheme("2")
	}
	return t
}

// ladingOfCarrier reads CAD07 and CAD08 like a REF, if they name a bill of lading.
func (m *reader) ladingOfCarrier(s *segment) {
	at := 7
	if s.peek(8, 1) == "" { // QUIRK: the empty status, CAD06, is left out
		at = 6
	}
	role, number := m.Role(roles.References, s.peek(at, 1)), model.TrimBlanks(s.peek(at+1, 1))
	if role != "bill_of_lading" || number == "" {
		return
	}
	qualifier := s.get(at, 1)
	s.get(at+1, 1) // marks it as read
	isStated := func(r model.Reference) bool { return r.Role == role && r.Number == number }
	const searched = 100 // a repeat does no harm, so a long list is not searched for every CAD
	if header := m.Doc.Detail.References; len(header) > searched || !slices.ContainsFunc(header, isStated) {
		m.AddFound(model.Reference{Role: role, Qualifier: qualifier, Number: number})
	}
}

// iss reads ISS or G31, the totals of the shipment: 01 units, 03 weight, 05 volume.
func (m *reader) iss(s *segment) {
	d := &m.Doc.Detail
	if n := m.real(s, 1); n.Valid() {
		d.Counts = append(d.Counts, model.Quantity{Role: "despatched", Qualifier: elementName(s, 1), Quantity: n, Unit: unitX12(s.get(2, 1))})
	}
	if weight := m.real(s, 3); weight.Valid() {
		d.Measures = append(d.Measures, model.Measure{Purpose: s.tag, Dimension: "G", Value: weight, Unit: unitX12(s.get(4, 1))})
	}
	if volume := m.real(s, 5); volume.Valid() {
		d.Measures = append(d.Measures, model.Measure{Purpose: s.tag, Dimension: "VOL", Value: volume, Unit: unitX12(s.get(6, 1))})
	}
}
