package web

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/partners"
)

// organisationPages show and edit the company that receives documents. The parameter "organisation" selects one of
// several.
var organisationPages = []Page{
	{Method: http.MethodGet, Path: "/organisation", Role: accounts.Viewer, do: (*visit).organisation},
	{Method: http.MethodPost, Path: "/organisation", Role: accounts.Admin, do: (*visit).saveOrganisation, again: (*visit).organisation},
	{Method: http.MethodPost, Path: entitiesPath, Role: accounts.Admin, do: (*visit).saveLegalEntity, again: (*visit).organisation},
	{Method: http.MethodPost, Path: "/organisation/take-over", Role: accounts.Admin, do: (*visit).takeOverOrganisation, again: (*visit).organisation},
	{Method: http.MethodGet, Path: switchPath, Role: accounts.Admin, do: (*visit).previewSwitch},
	{Method: http.MethodPost, Path: switchPath, Role: accounts.Admin, do: (*visit).switchPaymentChecks, again: (*visit).previewSwitch},
	{Method: http.MethodGet, Path: "/organisation/certificate", Role: accounts.Viewer, do: (*visit).organisationCertificate},
}

// organisationFields are the fields of organisation.html, in its order.
var organisationFields = []string{"organisation.name", "organisation.identifiers", "organisation.as2.names",
	"organisation.vat_id", "organisation.street", "organisation.postcode", "organisation.city", "organisation.country"}

type organisationView struct {
	setupView
	Editable     bool
	Certificates []api.SheetKey
	Entity       legalEntityForm
}

// Fields returns the names of the form's fields.
func (organisationView) Fields() []string { return organisationFields }

// Setting returns the stored value of one of the form's fields.
func (o organisationView) Setting(field string) string {
	switch field {
	case "organisation.identifiers":
		return formatIdentifiers(o.Configuration.Identifiers)
	case "organisation.as2.names":
		return strings.Join(o.Configuration.AS2.Names, "\n")
	}
	c := o.Configuration
	return map[string]string{"name": c.Name, "vat_id": c.VATID, "street": c.Street, "postcode": c.Postcode, "city": c.City,
		"country": c.Country}[strings.TrimPrefix(field, "organisation.")]
}

// Version identifies the stored values of the forms' fields, so that a stale form cannot undo another user's change.
func (o organisationView) Version() string {
	c := o.Configuration
	return hexOf(sha256.Sum256(fmt.Appendf(nil, "%q %q %q %q %q", c.Name, c.Identifiers, c.AS2.Names, c.LegalEntities,
		[]string{c.VATID, c.Street, c.Postcode, c.City, c.Country})))
}

func (v *visit) organisation() (err error) {
	v.sortFaults(organisationFields)
	var o organisationView
	if o.setupView, err = v.setupOpen(); err != nil {
		return err
	}
	if o.ID != "" {
		o.Editable = o.ManagedBy == partners.ByConsole && v.who.Role.AtLeast(accounts.Admin)
		list, err := get[api.OrganisationCertificates](v, at("organisations", o.ID, "certificates"))
		if err != nil {
			return err
		}
		o.Certificates = list.Items
		o.Entity = legalEntityForm{o.legalEntity(v.field("entity"))}
	}
	return v.show("organisation", o)
}

// organisationToChange reads the organisation that a form names, and the ETag of the configuration before that read.
func (v *visit) organisationToChange() (o organisationView, etag string, err error) {
	if v.field("organisation") == "" {
		return o, "", objection(http.StatusBadRequest, "error.form")
	}
	if _, etag, err = v.partnersDiff([]byte("---\n")); err != nil {
		return o, "", err
	}
	o.setupView, err = v.setupOpen()
	return o, etag, err
}

// organisationAsShown is like organisationToChange, but refuses an organisation that is managed in a file or has changed
// since the form was shown.
func (v *visit) organisationAsShown() (o organisationView, etag string, err error) {
	o, etag, err = v.organisationToChange()
	switch {
	case err != nil:
	case o.ManagedBy == partners.ByFile:
		err = apiserver.KeptInFile(o.ID)
	case v.field("version") != o.Version():
		err = objection(http.StatusPreconditionFailed, "organisation.moved")
	}
	return o, etag, err
}

func (v *visit) saveOrganisation() error {
	o, etag, err := v.organisationAsShown()
	if err != nil {
		return err
	}
	d := &partnersDraft{visit: v}
	d.needs("organisation.name")
	d.checkIdentifiers("organisation.identifiers", o.Configuration.Identifiers)
	if err := d.add(map[string]any{"kind": "Organisation", "id": o.ID}, "organisation.", "name", "identifiers", "as2.names",
		"vat_id", "street", "postcode", "city", "country"); err != nil {
		return err
	}
	if len(d.faults) > 0 {
		return d.faults
	}
	typed, spec := d.specs[0].Organisation, o.Configuration
	spec.Name, spec.Identifiers, spec.AS2.Names = typed.Name, typed.Identifiers, typed.AS2.Names
	spec.VATID, spec.Street, spec.Postcode, spec.City, spec.Country = typed.VATID, typed.Street, typed.Postcode, typed.City, typed.Country
	return v.storeOrganisation(o, spec, etag)
}

// storeOrganisation replaces the settings of o with spec, and returns to its page.
func (v *visit) storeOrganisation(o organisationView, spec partners.OrganisationSpec, etag string) error {
	told, err := v.applyOrganisation(spec, etag)
	if err != nil {
		return err
	}
	notice := partnersSaved(told)
	switch before := o.Configuration.Identifiers; {
	case len(spec.Identifiers) == 0 && len(before) > 0:
		notice += caution + say("organisation.any_recipient")
	case len(o.Partners) > 0 && slices.ContainsFunc(spec.Identifiers, func(id partners.Identifier) bool { return !slices.Contains(before, id) }):
		notice += " " + say("organisation.reevaluate")
	}
	return v.done(link("/organisation", "organisation", o.ID), notice)
}

// takeOverOrganisation switches an organisation from a file to the console, leaving its settings unchanged.
func (v *visit) takeOverOrganisation() error {
	o, etag, err := v.organisationToChange()
	if err != nil {
		return err
	}
	if _, err := v.applyOrganisation(o.Configuration, etag); err != nil {
		return err
	}
	return v.done(link("/organisation", "organisation", o.ID), say("partners.take_over.done", o.ID))
}

func (v *visit) applyOrganisation(spec partners.OrganisationSpec, etag string) (api.ConfigurationChanges, error) {
	text, err := partners.Write([]partners.Spec{{Organisation: &spec}})
	if err != nil {
		return api.ConfigurationChanges{}, err
	}
	return v.partnersApply(text, etag)
}

func (v *visit) organisationCertificate() error {
	list, err := get[api.OrganisationCertificates](v, at("organisations", v.field("organisation"), "certificates"))
	if err != nil {
		return err
	}
	return v.downloadCertificate(v.field("organisation"), list.Items)
}
