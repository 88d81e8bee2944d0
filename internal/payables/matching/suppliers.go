package matching

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/partners"
)

// directory returns a partner, or nil if it is unknown.
type directory func(id string) *partners.Partner

// organisation returns the organisation of a partner or of a booksPartner, or "".
func (dir directory) organisation(partner string) string {
	if rest, inBooks := strings.CutPrefix(partner, booksPrefix); inBooks {
		organisation, _, _ := strings.Cut(rest, ":")
		return organisation
	}
	if p := dir(partner); p != nil {
		return p.Organisation
	}
	return ""
}

// sellerOf returns the supplier of a document that was exchanged with a partner.
func (dir directory) sellerOf(partner string, d *model.Document) *chain.Seller {
	c := suppliers.PartyOf(d)
	s := &chain.Seller{Name: c.Name, VAT: c.VAT, Identifiers: c.Identifiers, VendorNumbers: c.VendorNumbers}
	if c.Empty() {
		s.Sender = dir.identifiers(partner)
	}
	return s
}

func (dir directory) identifiers(partner string) (list []string) {
	if p := dir(partner); p != nil {
		for _, id := range p.Identifiers {
			list = append(list, id.ID)
		}
	}
	return list
}

// sellerColumn selects the seller from match_document. Earlier releases stored only one identifier.
const sellerColumn = `coalesce(summary -> 'seller', jsonb_build_object('identifiers', jsonb_path_query_array(summary, '$.supplier')))`

// routeClass marks the rows of match_reference that list the suppliers of a partner's orders. The number is an alias of the
// supplier, and the document ID is uuid.Max.
const routeClass = "route"

func routesOf(d summary) (list []citation) {
	s := d.Seller
	if d.Class != model.ClassOrder || s == nil {
		return nil
	}
	claim := identity.Claim{Name: s.Name, Identifiers: slices.Concat(s.Identifiers, s.Sender), VendorNumbers: s.VendorNumbers}
	for _, alias := range suppliers.Aliases(d.partner, claim) {
		list = append(list, citation{d.partner, chain.Reference{Class: routeClass, Number: storedNumber(alias)}})
	}
	return list
}

// party is the supplier of a stored document.
type party struct {
	partner             string
	seller              chain.Seller
	*suppliers.Resolved // set by resolve
}

// resolve looks the parties up in the register, with at most one statement.
func (dir directory) resolve(ctx context.Context, q pgrows.Querier, list []*party) error {
	var queries []suppliers.Query
	positions := make([]int, len(list))
	seen := map[string]int{}
	for i, p := range list {
		key := fmt.Sprintf("%q %q", p.partner, p.seller)
		if _, found := seen[key]; !found {
			seen[key] = len(queries)
			s := &p.seller
			queries = append(queries, suppliers.Query{
				Organisation: dir.organisation(p.partner),
				Party:        identity.Claim{Name: s.Name, VAT: s.VAT, Identifiers: s.Identifiers, VendorNumbers: s.VendorNumbers},
				From:         suppliers.Sender{Partner: p.partner, Identifiers: append(dir.identifiers(p.partner), s.Sender...)},
			})
		}
		positions[i] = seen[key]
	}
	resolved, err := suppliers.Resolve(ctx, q, queries)
	if err != nil {
		return fmt.Errorf("identify the suppliers of orders: %w", err)
	}
	for i, p := range list {
		p.Resolved = &resolved[positions[i]]
	}
	return nil
}

// sameSupplier reports whether there is evidence that two documents have one supplier.
func sameSupplier(a, b *suppliers.Resolved) bool {
	if x, y := a.Entry(), b.Entry(); x != nil && y != nil && x.VendorNumber == y.VendorNumber {
		return true
	}
	return a.Is(b.Own) || b.Is(a.Own) ||
		b.Party.Empty() && a.Is(suppliers.Aliases(b.From.Partner, identity.Claim{Identifiers: b.From.Identifiers}))
}

// otherSupplier reports whether there is evidence of the opposite.
func otherSupplier(a, b *suppliers.Resolved) bool {
	return !sameSupplier(a, b) && (a.Entry() != nil && b.Entry() != nil || a.Party.Contradicts(b.Party.Identifiers))
}

// related reports whether a document bears on another: they have one supplier, or one partner and nothing against it.
func related(a, b *suppliers.Resolved) bool {
	return sameSupplier(a, b) || a.From.Partner == b.From.Partner && !otherSupplier(a, b)
}
