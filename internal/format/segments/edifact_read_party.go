package segments

import (
	"strings"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
	"github.com/edigw/edigw/internal/format/mapping"
)

// partyID reads C082.
func partyID(s *segment, e int) model.Identifier {
	id := model.Identifier{Value: model.TrimBlanks(s.get(e, 1))}
	if id.Value != "" {
		id.Scheme, id.Raw = schemeOf(s, e, 1)
	}
	return id
}

// nad reads NAD.
func (m *reader) nad(s *segment) model.Party {
	p := model.Party{
		Qualifier: s.get(1, 1),
		ID:        partyID(s, 2),
		Name:      s.get(4, 1),
		City:      s.get(6, 1),
		Region:    s.get(7, 4), // C819; 3229 alone up to D.96A
		Postcode:  s.get(8, 1),
		Country:   countryCode(s, 9),
	}
	p.Role = m.Role(roles.Parties, p.Qualifier)
	if p.Region == "" {
		p.Region = s.get(7, 1)
	}
	p.Address = values(s, 3, 1, 5)
	p.MoreNames = values(s, 4, 2, 5) // 3045, the sixth, is a format code
	p.Street = values(s, 5, 1, 4)
	return p
}

// countryCode reads the country code in element e. QUIRK: fixed-width systems pad its two letters to the three of the element.
func countryCode(s *segment, e int) string { return strings.Trim(s.get(e, 1), " ") }

// values gives the components from…to of element e that are not empty.
func values(s *segment, e, from, to int) []string {
	var list []string
	for c := from; c <= to; c++ {
		if v := s.get(e, c); v != "" {
			list = append(list, v)
		}
	}
	return list
}

// fii reads FII.
func fii(s *segment) model.Account {
	a := model.Account{
		Qualifier:   s.get(1, 1),
		Account:     s.get(2, 1),
		Holder:      join(s, 2, 2, 3),
		Currency:    s.get(2, 4),
		Institution: model.Identifier{Value: s.get(3, 1)},
		Name:        s.get(3, 7),
		Country:     countryCode(s, 4),
	}
	if a.Institution.Value != "" {
		a.Institution.Scheme = s.get(3, 2)
		if a.Institution.Scheme == "" {
			a.Institution.Scheme = s.get(3, 3)
		} else if a.Institution.Scheme == "25" {
			s.code(3, 3, "5") // ISO maintains the list of BICs
		}
	}
	if a.Branch.Value = s.get(3, 4); a.Branch.Value != "" {
		if a.Branch.Scheme = s.get(3, 5); a.Branch.Scheme == "" {
			a.Branch.Scheme = s.get(3, 6)
		}
	}
	return a
}

// under puts a segment that belongs beneath NAD into the party; false if it is
// none of those.
func (m *reader) under(p *model.Party, s *segment) bool {
	switch s.tag {
	case "RFF":
		r := m.rffOf(s)
		if r.Role == "tax_id" && p.TaxID == "" {
			p.TaxID = r.Number
			s.unread(1, 3, 4)
			return true
		}
		p.References = append(p.References, r)
	case "FII":
		p.Accounts = append(p.Accounts, fii(s))
	case "CTA":
		p.Contacts = append(p.Contacts, model.Contact{Function: s.get(1, 1), ID: s.get(2, 1), Name: s.get(2, 2)})
	case "COM":
		if len(p.Contacts) == 0 { // QUIRK: COM without CTA
			p.Contacts = append(p.Contacts, model.Contact{})
		}
		c := &p.Contacts[len(p.Contacts)-1]
		for e := 1; e <= min(s.elements(), 5); e++ {
			for r := 1; r <= 5; r++ {
				if number := s.repetition(e, r, 1); number != "" {
					addChannel(c, number, s.repetition(e, r, 2))
				}
			}
		}
	default:
		return false
	}
	return true
}

// addChannel adds a number or address under its channel, 3155.
func addChannel(c *model.Contact, number, channel string) {
	switch {
	case number == "":
	case channel == "TE" && c.Phone == "":
		c.Phone = number
	case channel == "EM" && c.Email == "":
		c.Email = number
	default:
		c.Other = append(c.Other, model.Identifier{Value: number, Scheme: channel})
	}
}

// rffOf reads RFF.
func (m *reader) rffOf(s *segment) model.Reference {
	r := model.Reference{Qualifier: s.get(1, 1), Number: model.TrimBlanks(s.get(1, 2)), Line: s.get(1, 3), Version: s.get(1, 4)}
	r.Role = m.Role(roles.References, r.Qualifier)
	return r
}

// supplierFromRemitTo makes the remit-to party the supplier and issuer of an X12 document that names no other. Many
// guides identify the vendor only in N1*RE or N1*RI. A named vendor takes precedence, because the remit-to party may
// be a bank or a factor.
func (m *reader) supplierFromRemitTo() {
	if d := m.Doc; d.Supplier == (model.Name{}) {
		if d.Supplier = m.NameOf("payee"); d.Supplier != (model.Name{}) {
			d.Issuer = m.Issuer("issuer", "supplier", "payee")
		}
	}
}

// invoiceSupplier returns the supplier of an invoice, or else its issuer. The ship-from party does not qualify,
// because it is often a warehouse.
func (m *reader) invoiceSupplier() model.Name {
	if model.IsSelfBilled(m.Doc) {
		return m.NameOf("supplier")
	}
	return m.NameOf("supplier", "issuer")
}

// addAccount assigns an account outside a NAD group to the party that its qualifier implies. VDA 4938, for example, sends the
// supplier's account under the payment terms.
func (m *reader) addAccount(a model.Account) {
	var owners []string
	switch a.Qualifier {
	case "RH", "RB", "BF": // seller's, receiving and beneficiary's bank
		owners = []string{"payee", "supplier"}
	case "PB", "BI", "OR": // paying, buyer's and ordered bank
		owners = []string{"payer", "buyer"}
	}
	parties := &m.Doc.Detail.Parties
	for _, role := range owners {
		if i := m.Leading((*parties)[:min(len(*parties), maxAccountOwners)], role, mapping.AnyParty); i >= 0 {
			(*parties)[i].Accounts = append((*parties)[i].Accounts, a)
			return
		}
	}
	*parties = append(*parties, model.Party{Accounts: []model.Account{a}})
}

// maxAccountOwners bounds the parties searched for each FII, so that the cost of a message stays linear.
const maxAccountOwners = 99

// adoptCorrespondents makes the message sender (MS, FR) the supplier and the message recipient (MR) the buyer if the
// invoice names no such party, as in the BDEW guides. A self-billed invoice is sent by the buyer.
func (m *reader) adoptCorrespondents() {
	sender, recipient := "supplier", "buyer"
	if model.IsSelfBilled(m.Doc) {
		sender, recipient = recipient, sender
	}
	m.adopt(sender, "MS")
	m.adopt(sender, "FR")
	m.adopt(recipient, "MR")
}

// adopt gives role to the first party with the qualifier, unless the role is taken or the settings name the qualifier.
func (m *reader) adopt(role, qualifier string) {
	parties, at := m.Doc.Detail.Parties, -1
	for i := range parties {
		switch p := &parties[i]; {
		case p.Role == role:
			return
		case at < 0 && p.Qualifier == qualifier:
			at = i
		}
	}
	if at < 0 {
		return
	}
	if _, rank := m.Guide.Role(roles.Parties, qualifier); rank == 0 {
		parties[at].Role = role
	}
}
