package web

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/store/outbox"
)

// newERPDestination takes the place of the name in the path of the form that adds a destination.
const newERPDestination = "_new"

type erpDestinationView struct {
	api.ERPDestination
	Adapter       api.ERPKind
	Organisations []api.Organisation
	Picker        picker // of the partners
	Action        string // of the form
	Test          *api.ERPTest
}

// MatchesReceipts reports whether three-way matching is on, as it is for a new destination.
func (view erpDestinationView) MatchesReceipts() bool { return view.ThreeWay == nil || *view.ThreeWay }

func (v *visit) loadERPDestination() (view erpDestinationView, err error) {
	name := v.param("destination")
	view.Action, view.Kind = at("erp", "destinations", name), v.field("kind")
	if name != newERPDestination {
		if view.ERPDestination, err = get[api.ERPDestination](v, view.Action); err != nil {
			return view, err
		}
	}
	kinds, err := get[api.Page[api.ERPKind]](v, "/erp/kinds")
	if err != nil {
		return view, err
	}
	i := slices.IndexFunc(kinds.Items, func(k api.ERPKind) bool { return k.Name == view.Kind })
	if i < 0 {
		return view, objection(http.StatusNotFound, "error.nowhere")
	}
	view.Adapter = kinds.Items[i]
	all, err := getAll[api.PartnerItem](v, "/partners")
	if err != nil {
		return view, err
	}
	all = v.checkedPartners(all)
	selected := view.Partners
	if v.r.Method == http.MethodPost {
		selected = v.picked("partners")
	}
	view.Organisations, err = v.checkingOrganisations()
	for _, o := range view.Organisations {
		for _, e := range o.Configuration.LegalEntities {
			all = append(all, api.PartnerItem{ID: erp.EntityPrefix + e.ID, Name: say("payments.legal_entity", e.Name), Organisation: o.ID})
		}
	}
	view.Picker = newPicker("partners", say("erp.partners"), say("erp.partners_hint"), partnerNames(all).In(view.Organisation).Choices(selected...))
	return view, err
}

func (v *visit) erpDestination() error {
	view, err := v.loadERPDestination()
	if err != nil {
		return err
	}
	return v.show("erp_destination", view)
}

// erpSpec reads the form. An empty secret keeps the stored one, unless its box for removal is ticked.
func (v *visit) erpSpec(view *erpDestinationView) api.ERPDestinationSpec {
	spec := api.ERPDestinationSpec{SecretValues: map[string]string{}, ERPSettings: api.ERPSettings{
		Kind: view.Kind, Organisation: view.Organisation, Settings: map[string]string{}, KeepRegister: v.postedField("keep_register") != "",
		Partners: v.picked("partners"), ThreeWay: new(v.postedField("three_way_match") != "")}}
	if view.Name == "" {
		spec.Organisation = v.postedField("organisation")
		if len(view.Organisations) == 1 { // the form does not ask
			spec.Organisation = cmp.Or(spec.Organisation, view.Organisations[0].ID)
		}
	}
	for _, f := range view.Adapter.Fields {
		field := "settings." + f.Name
		switch entered := v.r.PostForm.Get(field); {
		case f.Type != "secret":
			spec.Settings[f.Name] = entered
		case entered != "":
			spec.Settings[f.Name] = outbox.StoredPrefix + f.Name
			spec.SecretValues[outbox.StoredPrefix+f.Name] = entered
		case v.postedField("remove."+f.Name) == "":
			spec.Settings[f.Name] = view.Settings[f.Name]
		}
	}
	return spec
}

// saveERPDestination tests the settings first, unless the user has chosen to save them regardless.
func (v *visit) saveERPDestination() error {
	view, err := v.loadERPDestination()
	if err != nil {
		return err
	}
	name, spec := view.Name, v.erpSpec(&view)
	if name == "" {
		all, err := getAll[api.ERPDestination](v, "/erp/destinations")
		if err != nil {
			return err
		}
		if name = v.postedField("name"); name == "" || slices.ContainsFunc(all, func(d api.ERPDestination) bool { return d.Name == name }) {
			return objection(http.StatusUnprocessableEntity, "erp.name_taken").About("name")
		}
	}
	path, notice := at("erp", "destinations", name), say("erp.saved")
	if action := v.postedField("action"); action != "save" {
		test, err := post[api.ERPTest](v, path+"/test", spec)
		if err != nil {
			return err
		}
		if view.Test = &test; !test.OK || action == "test" {
			return v.show("erp_destination", view)
		}
		notice = say("erp.tested_and_saved", test.Found)
	}
	if _, err := ask[api.ERPDestination](v, http.MethodPut, path, spec); err != nil {
		return err
	}
	return v.done("/erp", notice)
}

func (v *visit) actOnERPDestination() error {
	path, r := at("erp", "destinations", v.param("destination")), api.ERPDestinationRequest{Action: v.field("action")}
	switch r.Action {
	case "delete":
		if _, err := ask[any](v, http.MethodDelete, path, nil); err != nil {
			return err
		}
		return v.done("/erp", say("erp.deleted"))
	case "backfill":
		since, err := time.Parse(time.DateOnly, v.field("since"))
		if err != nil {
			return objection(http.StatusUnprocessableEntity, "error.form")
		}
		r.Since = &since
	}
	result, err := post[api.ERPDestinationResult](v, path+"/actions", r)
	if err != nil {
		return err
	}
	if r.Since != nil {
		return v.done("/erp", say("erp.backfilled", result.Queued))
	}
	return v.done("/erp", wordOf("erp.acted", r.Action))
}
