package web

import (
	"errors"
	"net/http"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
)

// mappingPages show and change the mappings of units, tax codes and items. The parameter "organisation" selects one of
// several, and "kind", "code", "vendor_number" and "partner" fill in the form for a new mapping.
var mappingPages = []Page{
	{Method: http.MethodGet, Path: "/mappings", Role: accounts.Operator, do: (*visit).mappings},
	{Method: http.MethodPost, Path: "/mappings", Role: accounts.Admin, do: (*visit).setMapping, again: (*visit).mappings},
	{Method: http.MethodPost, Path: "/mappings/remove", Role: accounts.Admin, do: (*visit).removeMapping},
	{Method: http.MethodPost, Path: "/mappings/import", Role: accounts.Admin, do: (*visit).importMappings, again: (*visit).mappings},
}

type mappingsView struct {
	api.Page[api.Mapping]
	Organisation  string // empty if there is none
	Organisations []api.Organisation
	Partners      partnerNames
	Form          api.Mapping
}

func (v *visit) mappingInForm() api.Mapping {
	return api.Mapping{Target: v.field("target"),
		MappingKey: api.MappingKey{Kind: v.field("kind"), VendorNumber: v.field("vendor_number"), Partner: v.field("partner"), Code: v.field("code")}}
}

func (v *visit) mappings() (err error) {
	view := mappingsView{Organisation: v.field("organisation"), Form: v.mappingInForm()}
	if view.Organisations, err = v.checkingOrganisations(); err != nil {
		return err
	}
	if view.Organisation == "" && len(view.Organisations) > 0 {
		view.Organisation = view.Organisations[0].ID
	}
	if view.Organisation != "" {
		if view.Page, err = get[api.Page[api.Mapping]](v, v.filtered(at("organisations", view.Organisation, "mappings"), "q")); err != nil {
			return err
		}
	}
	if view.Partners, err = getAll[api.PartnerItem](v, "/partners"); err != nil {
		return err
	}
	return v.show("mappings", view)
}

func (v *visit) setMapping() error {
	err := v.changeMappings("", api.MappingLoad{Mappings: []api.Mapping{v.mappingInForm()}})
	if p, ok := errors.AsType[*api.Problem](err); ok && len(p.Faults) > 0 { // name the form's field, not the position in the load
		p.Detail, p.Fields, p.Faults = p.Faults[0].Detail, []string{strings.TrimPrefix(p.Faults[0].Key, "mappings[0].")}, nil
	}
	return err
}

func (v *visit) removeMapping() error {
	return v.changeMappings("", api.MappingLoad{Remove: []api.MappingKey{v.mappingInForm().MappingKey}})
}

func (v *visit) importMappings() error {
	file, err := v.partnersGiven("mappings")
	if err != nil {
		return err
	}
	return v.changeMappings(link("/import", "replace", v.field("replace")), file, "Content-Type", "text/csv")
}

func (v *visit) changeMappings(suffix string, body any, header ...string) error {
	organisation := v.field("organisation")
	r, err := ask[api.MappingLoadResult](v, http.MethodPost, at("organisations", organisation, "mappings")+suffix, body, header...)
	if err != nil {
		return err
	}
	return v.done(link("/mappings", "organisation", organisation), say("mappings.changed", r.Added, r.Changed, r.Removed))
}
