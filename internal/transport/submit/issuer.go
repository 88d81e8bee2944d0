package submit

import (
	"fmt"
	"slices"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/doc/model"
)

// checkIssuer returns an error if a document would leave for one organisation in the name of another, be that in its SBDH or
// in its content. For a finished EDIFACT or X12 interchange, selectPartner checks the envelope instead.
func (j *job) checkIssuer(ic *edi.Interchange, d *model.Document, b *edi.Body) []*edi.Error {
	if ic.Syntax != edi.SyntaxXML && j.locate == nil {
		return nil
	}
	p := j.recipient()
	sender, owner := j.otherOwner(p.Organisation, issuerAddresses(d)...)
	if owner == "" && ic.Syntax == edi.SyntaxXML {
		sender, owner = j.otherOwner(p.Organisation, ic.Sender)
	}
	if owner == "" {
		return nil
	}
	return []*edi.Error{{Code: "other-organisation", Severity: edi.SeverityError, Location: b.Start(),
		Text: fmt.Sprintf("the sender %s is an address of organisation %s, but partner %s belongs to %s; correct the document, "+
			"or submit it for a partner of %[2]s", address(sender), owner, p.ID, p.Organisation)}}
}

// otherOwner returns the address by which a party is another organisation than the given one, and that organisation's ID.
// The first address that an organisation has decides, unless it is shared, as in a tax group.
func (j *job) otherOwner(organisation string, addresses ...edi.Party) (edi.Party, string) {
	for _, a := range addresses {
		owners := j.Directory.Addressed(gateway.AddressesOf(a)...)
		if len(owners) > 0 && !slices.Contains(owners, organisation) {
			return a, owners[0]
		}
		if len(owners) == 1 {
			break
		}
	}
	return edi.Party{}, ""
}

// issuerAddresses returns the addresses of the party that issues d, the most reliable first.
func issuerAddresses(d *model.Document) []edi.Party {
	roles := msgtype.ClassOf(d.Class).Issuers
	if model.IsSelfBilled(d) {
		roles = []string{"buyer"}
	}
	for _, role := range roles {
		if i := slices.IndexFunc(d.Detail.Parties, func(p model.Party) bool { return p.Role == role }); i >= 0 {
			p := &d.Detail.Parties[i]
			return []edi.Party{{ID: p.Endpoint.Value, Qualifier: p.Endpoint.Scheme}, {ID: p.ID.Value, Qualifier: p.ID.Scheme}, {ID: p.TaxID}}
		}
	}
	return nil
}
