package facts

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edigw/edigw/documents"
)

// minIdentifier is the length from which equal identifiers show that two parties are the same, whatever their
// schemes. Shorter ones, such as vendor number 1, are not unique.
const minIdentifier = 7

// party holds everything that identifies a party. Formats favour different identifiers: a GLN in EANCOM, a DUNS
// number in X12, and a VAT identifier or electronic address in EN 16931.
type party struct {
	name, vat string
	id        documents.Identifier // zero if the document gives none
	ids       []string             // all identifiers, sorted
}

// partyOf merges the parties of d that have one of the roles.
func partyOf(d *documents.Document, name string, roles ...string) party {
	s := party{name: name}
	add := func(id string) {
		if id = strings.TrimLeft(compact(id), "0"); len(id) >= minIdentifier {
			s.ids = append(s.ids, id)
		}
	}
	for i := range d.Detail.Parties {
		p := &d.Detail.Parties[i]
		if !slices.Contains(roles, p.Role) {
			continue
		}
		s.vat, s.id = cmp.Or(s.vat, compact(p.TaxID)), cmp.Or(s.id, p.ID)
		add(p.ID.Value)
		add(p.TaxID)
		add(p.Endpoint.Value)
		for _, r := range p.References {
			add(r.Number)
		}
	}
	s.ids = set(s.ids)
	return s
}

func (s *party) String() string {
	return strings.Join(strings.Fields(s.name+" "+s.vat+" "+s.id.Value), " ")
}

// relation says whether two parties are the same.
type relation uint8

const (
	different relation = iota // their VAT identifiers or GLNs differ
	doubtful                  // only their names can be compared, and differ; one may be a trading name
	unknown
	same
)

func (s *party) relationTo(o *party) relation {
	sameName, named := documents.SameName(s.name, o.name)
	const gln = "0088"
	glns := s.id.Scheme == gln && o.id.Scheme == gln
	switch {
	case glns && s.id.Value == o.id.Value:
		return same
	case s.vat != "" && o.vat != "":
		if sameVAT(s.vat, o.vat) {
			return same
		}
		return different
	case overlap(s.ids, o.ids), sameName:
		return same
	case glns:
		return different
	case named:
		return doubtful
	}
	return unknown
}

// sameVAT allows one identifier to lack the country prefix, which EN 16931 requires and EDIFACT guides often omit. The
// prefix has three letters in Austria (ATU) and Switzerland (CHE).
func sameVAT(a, b string) bool {
	if a, b = withoutRegister(a), withoutRegister(b); len(a) < len(b) {
		a, b = b, a
	}
	prefix, found := strings.CutSuffix(a, b)
	letters := len(prefix) == 2 && prefix[0] >= 'A' && prefix[1] >= 'A'
	return found && (prefix == "" || letters || prefix == "ATU" || prefix == "CHE")
}

// withoutRegister removes the name of the VAT register, which may follow a Norwegian or Swiss identifier.
func withoutRegister(vat string) string {
	for _, suffix := range [...]string{"MVA", "MWST", "TVA", "IVA"} {
		vat = strings.TrimSuffix(vat, suffix)
	}
	return vat
}

// Related reports whether two documents of one class and number may be the same document, so that the second must not
// be posted unless an operator agrees.
func Related(a, b *Facts) bool {
	supplier := a.supplier.relationTo(&b.supplier)
	sameDay := a.date == b.date || a.date == "" || b.date == ""
	switch {
	case supplier == different:
		return false
	case a.typeCode == b.typeCode || a.typeCode == "" || b.typeCode == "":
		return sameDay || supplier == same && a.date[:4] == b.date[:4]
	case documents.IsCreditNote(a.typeCode) == documents.IsCreditNote(b.typeCode):
		return sameDay
	}
	// A credit note is not a version of an invoice, but one format may send it as an invoice with negative amounts.
	x, y := a.totals.Payable, b.totals.Payable
	return sameDay && x.Sign()*y.Sign() < 0
}
