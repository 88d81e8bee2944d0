package gateway

import (
	"fmt"
	"slices"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/partners"
)

// checkSelfBilling returns d, the document of message i, as it is stored. If its type says that it is the organisation's
// own sale but its parties show a purchase, the result is a copy with a warning that makes its effect unknown. The
// partner does not see the warning, and no setting removes it, because the invoice would vanish from the payables.
func (g *Gateway) checkSelfBilling(p *part, i int, d *model.Document) *model.Document {
	if !model.IsSelfBilled(d) || g.namesOrganisation(p, d, "supplier") {
		return d
	}
	var evidence string
	switch {
	case g.namesOrganisation(p, d, "buyer", "invoicee"):
		evidence = "the receiving organisation is its buyer"
	case namesPartner(p.owner, d, "supplier"):
		evidence = "the partner that sent it is its seller"
	default:
		return d
	}
	stored := *d
	stored.Detail.Findings = slices.DeleteFunc(slices.Clone(d.Detail.Findings), func(f model.Finding) bool {
		return f.Code == model.CodeSelfBilled
	})
	return withFindings(&stored, []*edi.Error{{Code: model.CodeSelfBilled, Severity: edi.SeverityWarning,
		Text:     fmt.Sprintf("Type %s means a self-billed sale, but %s, so it may be a bill to pay.", d.TypeCode, evidence),
		Location: edi.Location{Offset: p.ic.Messages[i].Offset, Segment: 1}}})
}

// namesOrganisation reports whether a party with one of the roles has an address of the receiving organisation.
func (g *Gateway) namesOrganisation(p *part, d *model.Document, roles ...string) bool {
	isOurs := func(a edi.Party) bool { return g.IsOurs(p.owner.Organisation, a) }
	return slices.ContainsFunc(identifiersOf(d, roles), func(id edi.Party) bool {
		return slices.ContainsFunc(AddressesOf(id), isOurs) || sameID(id.ID, p.ic.Recipient.ID) &&
			slices.ContainsFunc(AddressesOf(p.ic.Recipient), isOurs)
	})
}

// namesPartner reports whether the party with the role has the partner's name or one of its identifiers.
func namesPartner(partner *partners.Partner, d *model.Document, role string) bool {
	return identity.ClaimOf(d, role).HasName(partner.Name) ||
		slices.ContainsFunc(identifiersOf(d, []string{role}), func(id edi.Party) bool {
			return slices.ContainsFunc(partner.Identifiers, func(own partners.Identifier) bool { return sameID(id.ID, own.ID) })
		})
}

// identifiersOf returns the identifiers, electronic addresses and VAT identifiers of the parties with the roles.
func identifiersOf(d *model.Document, roles []string) (ids []edi.Party) {
	for i := range d.Detail.Parties {
		if p := &d.Detail.Parties[i]; slices.Contains(roles, p.Role) {
			ids = append(ids, edi.Party{ID: p.ID.Value, Qualifier: p.ID.Scheme},
				edi.Party{ID: p.Endpoint.Value, Qualifier: p.Endpoint.Scheme}, edi.Party{ID: p.TaxID})
		}
	}
	return ids
}

func sameID(a, b string) bool {
	return a != "" && strings.EqualFold(a, b) || identity.SameIdentifier(a, b)
}
