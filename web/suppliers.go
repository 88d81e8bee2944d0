package web

import (
	"net/http"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
)

// supplierPages show and load the supplier register. The parameter "organisation" selects one of several.
var supplierPages = []Page{
	{Method: http.MethodGet, Path: "/suppliers", Role: accounts.Operator, do: (*visit).suppliers},
	{Method: http.MethodPost, Path: "/suppliers", Role: accounts.Admin, do: (*visit).loadSuppliers, again: (*visit).suppliers},
}

type suppliersView struct {
	api.Page[api.Supplier]
	Organisation  string // empty if there is none
	Organisations []api.Organisation
}

func (v *visit) suppliers() (err error) {
	view := suppliersView{Organisation: v.field("organisation")}
	if view.Organisations, err = v.checkingOrganisations(); err != nil {
		return err
	}
	if view.Organisation == "" && len(view.Organisations) > 0 {
		view.Organisation = view.Organisations[0].ID
	}
	if view.Organisation != "" {
		if view.Page, err = get[api.Page[api.Supplier]](v, v.filtered(at("organisations", view.Organisation, "suppliers"), "q")); err != nil {
			return err
		}
	}
	return v.show("suppliers", view)
}

func (v *visit) loadSuppliers() error {
	file, err := v.partnersGiven("register")
	if err != nil {
		return err
	}
	organisation := v.field("organisation")
	target := link(at("organisations", organisation, "suppliers", "import"), "replace", v.field("replace"))
	r, err := ask[api.SupplierLoadResult](v, http.MethodPost, target, file, "Content-Type", "text/csv")
	if err != nil {
		return err
	}
	notice := say("suppliers.loaded", r.Added, r.Changed, r.Removed, len(r.Accounts))
	if len(r.UnusedColumns) > 0 {
		const shown = 200 // characters; the notice travels in a cookie
		columns := []rune(strings.Join(r.UnusedColumns, ", "))
		notice += caution + say("suppliers.unused", string(columns[:min(shown, len(columns))]))
	}
	return v.done(link("/suppliers", "organisation", organisation), notice)
}
