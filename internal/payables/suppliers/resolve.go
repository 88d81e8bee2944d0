package suppliers

import (
	"context"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/partners"
)

// An alias is a value by which documents name a supplier, after one of these prefixes. Evidence is stored under a
// document's own aliases, which never change, and looked up under all aliases of the supplier, which follow the
// register. Aliases are stored, so their spelling must not change. They apply within one organisation.
const (
	aliasID      = "id:"
	aliasVendor  = "vendor:"
	aliasName    = "name:"
	aliasPartner = "partner:" // for a document that does not name its supplier
)

// VendorAlias returns the alias for a vendor number.
func VendorAlias(number string) string { return aliasVendor + VendorKey(number) }

// Aliases returns the sorted aliases of a party that a partner's document names. There is always one.
func Aliases(partner string, party identity.Claim) (aliases []string) {
	for _, id := range party.Identifiers {
		if keys := identity.IdentifierKeys(id); len(keys) > 0 {
			aliases = append(aliases, aliasID+keys[len(keys)-1]) // the country prefix is often omitted
		}
	}
	for _, number := range party.VendorNumbers {
		aliases = append(aliases, VendorAlias(number))
	}
	if name := identity.NormalName(party.Name); name != "" {
		aliases = append(aliases, aliasName+name)
	}
	if len(aliases) == 0 {
		return []string{aliasPartner + partner}
	}
	slices.Sort(aliases)
	return slices.Compact(aliases)
}

// PartyOf returns the supplier that a document names. It needs the document's detail, but not its lines.
func PartyOf(d *model.Document) identity.Claim {
	return identity.ClaimOf(d, "supplier", "issuer", "payee")
}

// QueryFor returns the query for the supplier of a document that was exchanged with p.
func QueryFor(p *partners.Partner, d *model.Document) Query {
	from := Sender{Partner: p.ID}
	for _, id := range p.Identifiers {
		from.Identifiers = append(from.Identifiers, id.ID)
	}
	return Query{Organisation: p.Organisation, Party: PartyOf(d), From: from}
}

// Resolved is the supplier of a document.
type Resolved struct {
	Query
	Match
	Own []string // the document's own aliases
	All []string // every alias of the supplier, sorted
}

// Resolve returns the supplier for each query, with one statement.
func Resolve(ctx context.Context, q pgrows.Querier, queries []Query) ([]Resolved, error) {
	if len(queries) == 0 {
		return nil, nil
	}
	matches, err := FindAll(ctx, q, queries)
	resolved := make([]Resolved, len(matches))
	for i, m := range matches {
		resolved[i] = queries[i].With(m)
	}
	return resolved, err
}

// With returns the supplier, given the result of looking for it in the register.
func (q Query) With(m Match) Resolved {
	partner := q.From.Partner
	r := Resolved{Query: q, Match: m, Own: Aliases(partner, q.Party)}
	r.All = append(slices.Clone(r.Own), aliasPartner+partner)
	if q.Party.Empty() {
		r.All = append(r.All, Aliases(partner, identity.Claim{Identifiers: q.From.Identifiers})...)
	}
	if s := m.Entry(); s != nil {
		entry := identity.Claim{Name: s.Name, Identifiers: s.Identifiers,
			VendorNumbers: append([]string{s.VendorNumber}, s.Lineage.Former...)}
		r.All = append(r.All, Aliases(partner, entry)...)
		for _, id := range s.Partners {
			r.All = append(r.All, aliasPartner+id)
		}
	}
	slices.Sort(r.All)
	r.All = slices.Compact(r.All)
	return r
}

// Entry returns the one entry that fits, even if the partner may not send its invoices, or nil.
func (m Match) Entry() *Supplier {
	if m.Outcome == Found || m.Outcome == NotPermitted {
		return m.Supplier
	}
	return nil
}

// Is reports whether a document with the given own aliases names this supplier. A shared identifier settles it. A shared
// name, vendor number or partner counts unless both sides have different identifiers of the same length.
func (r *Resolved) Is(own []string) bool {
	shared, contradicted := false, false
	for _, theirs := range own {
		isID := strings.HasPrefix(theirs, aliasID)
		for _, alias := range r.All {
			switch {
			case alias == theirs && isID:
				return true
			case alias == theirs:
				shared = true
			case isID && strings.HasPrefix(alias, aliasID) && len(alias) == len(theirs):
				contradicted = true
			}
		}
	}
	return shared && !contradicted
}

// Identifiers returns the supplier's aliases that are unique beyond the organisation.
func (r *Resolved) Identifiers() []string { return r.withPrefix(aliasID) }

// Names returns the aliases that are unlikely to be another supplier's too, the most reliable first. There is always one.
func (r *Resolved) Names() (aliases []string) {
	if s := r.Entry(); s != nil {
		aliases = []string{VendorAlias(s.LastingNumber())}
	}
	if aliases = slices.Concat(aliases, r.Identifiers(), r.withPrefix(aliasName)); len(aliases) == 0 {
		return r.Own
	}
	return aliases
}

func (r *Resolved) withPrefix(prefix string) []string {
	return slices.DeleteFunc(slices.Clone(r.All), func(alias string) bool { return !strings.HasPrefix(alias, prefix) })
}
