package complete

import (
	"context"
	"maps"
	"slices"

	"github.com/edigw/edigw/internal/doc/convention"
	"github.com/edigw/edigw/internal/payables/buyer"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/partners"
)

// loadSettings adds the partner, organisation, supplier and mappings to each invoice.
func (s *Store) loadSettings(ctx context.Context, invoices []*invoice) error {
	var ids []string
	for _, x := range invoices {
		ids = append(ids, x.stored.Partner)
	}
	senders, err := s.senders.get(ctx, &partners.Store{Pool: s.Pool}, ids)
	if err != nil {
		return err
	}
	var queries []suppliers.Query
	for i, x := range invoices {
		convention.Reapply(x.Document, senders[i].roles) // an earlier release may have stored it
		x.Organisation = senders[i].organisation
		if len(x.Organisation.LegalEntities) > 0 {
			if e, _ := buyer.Identify(&x.Organisation, x.Document); e.ID != "" {
				x.Organisation = partners.OrganisationSpec{ID: x.Organisation.ID, Name: e.Name, Identifiers: e.Identifiers,
					VATID: e.VATID, Country: e.Country}
			}
		}
		x.Partner = senders[i].partner
		queries = append(queries, suppliers.Query{
			Organisation: x.Organisation.ID,
			Party:        suppliers.PartyOf(x.Document),
			From:         suppliers.Sender{Partner: x.Partner.ID, Identifiers: x.Partner.Identifiers},
		})
	}
	matches, err := suppliers.FindAll(ctx, s.Pool, queries)
	if err != nil {
		return err
	}
	byOrganisation := map[string][]*invoice{}
	for i, x := range invoices {
		x.HasRegister = matches[i].Outcome != suppliers.NoRegister
		// If the partner may not send its invoices, the release by an operator has confirmed the vendor.
		x.Supplier = matches[i].Entry()
		byOrganisation[queries[i].Organisation] = append(byOrganisation[queries[i].Organisation], x)
	}
	for organisation, list := range byOrganisation {
		if err := s.loadMappings(ctx, organisation, list); err != nil {
			return err
		}
	}
	return nil
}

// mappingScope is the supplier or partner to which a mapping is limited. It is zero for the whole organisation.
type mappingScope struct{ vendor, partner string }

func (x *invoice) mappingScopes() []mappingScope {
	scopes := []mappingScope{{}, {partner: x.Partner.ID}}
	if x.Supplier != nil {
		vendor := suppliers.VendorKey(x.Supplier.VendorNumber)
		scopes = append(scopes, mappingScope{vendor: vendor})
	}
	return scopes
}

// loadMappings adds the mappings to the invoices of one organisation. The lists of items can be long, so only the codes on
// the invoices are read.
func (s *Store) loadMappings(ctx context.Context, organisation string, invoices []*invoice) error {
	var vendors, senders []string
	byScope := map[mappingScope][]Mapping{}
	items := map[string]bool{}
	for _, x := range invoices {
		for _, scope := range x.mappingScopes() {
			if _, listed := byScope[scope]; !listed {
				byScope[scope] = nil
				vendors = append(vendors, scope.vendor)
				senders = append(senders, scope.partner)
			}
		}
		for i := range min(len(x.Document.Lines), MaxLines) {
			for _, code := range itemCodes(&x.Document.Lines[i]) {
				items[codeKey(Item, code)] = true
			}
		}
	}
	const inScope = ` from erp_mapping where organisation_id = $1 and vendor_key = scope.vendor and partner = scope.sender`
	list, err := pgrows.All(ctx, s.Pool, scanMapping, `
		select m.* from unnest($2::text[], $3::text[]) as scope (vendor, sender) cross join lateral (
			select `+mappingColumns+inScope+` and kind in ('tax', 'unit')
			union all
			select `+mappingColumns+inScope+` and kind = 'item' and code_key = any ($4) and exists (select`+inScope+` and kind = 'item')
			offset 0) as m
		where exists (select from erp_mapping_set where organisation_id = $1)`,
		organisation, vendors, senders, slices.Collect(maps.Keys(items)))
	if err != nil {
		return err
	}
	for _, m := range list {
		scope := mappingScope{suppliers.VendorKey(m.VendorNumber), m.Partner}
		byScope[scope] = append(byScope[scope], m)
	}
	for _, x := range invoices {
		for _, scope := range x.mappingScopes() {
			x.Mappings = append(x.Mappings, byScope[scope]...)
		}
	}
	return nil
}
