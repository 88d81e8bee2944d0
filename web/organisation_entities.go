package web

import (
	"regexp"
	"slices"

	"github.com/edigw/edigw/partners"
)

const entitiesPath = "/organisation/legal-entities"

// entityKeys are the keys of a legal entity, in the order of its form. The form's fields have the prefix "entity.".
var entityKeys = []string{"name", "id", "vat_id", "identifiers", "country"}

// entityPosition matches the start of a fault's key, such as "legal_entities[0].vat_id".
var entityPosition = regexp.MustCompile(`^legal_entities\[\d+\]\.`)

// legalEntityForm adds a legal entity, or changes the stored one that it holds.
type legalEntityForm struct{ partners.LegalEntity }

// Keys returns the keys that the form offers. The ID of a stored entity is fixed, because ERP destinations refer to it.
func (f legalEntityForm) Keys() []string {
	return slices.DeleteFunc(slices.Clone(entityKeys), func(key string) bool { return key == "id" && f.ID != "" })
}

// Setting returns the stored value of a key.
func (f legalEntityForm) Setting(key string) string {
	return map[string]string{"name": f.Name, "vat_id": f.VATID, "identifiers": formatIdentifiers(f.Identifiers), "country": f.Country}[key]
}

// legalEntity returns the entity with the given ID, or the zero value.
func (o organisationView) legalEntity(id string) partners.LegalEntity {
	for _, e := range o.Configuration.LegalEntities {
		if e.ID == id {
			return e
		}
	}
	return partners.LegalEntity{}
}

// saveLegalEntity changes or removes the entity that the field "entity" names. If it names none, it adds one.
func (v *visit) saveLegalEntity() error {
	o, etag, err := v.organisationAsShown()
	if err != nil {
		return err
	}
	stored := o.legalEntity(v.field("entity"))
	spec := o.Configuration
	spec.LegalEntities = slices.Clone(spec.LegalEntities)
	i := slices.IndexFunc(spec.LegalEntities, func(e partners.LegalEntity) bool { return e.ID == stored.ID })
	if i >= 0 && v.field("act") == "remove" {
		spec.LegalEntities = slices.Delete(spec.LegalEntities, i, i+1)
		return v.storeOrganisation(o, spec, etag)
	}
	typed, err := v.legalEntityInForm(o, stored)
	switch {
	case err != nil:
		return err
	case i >= 0:
		spec.LegalEntities[i] = typed
	default:
		spec.LegalEntities = append(spec.LegalEntities, typed)
	}
	return v.storeOrganisation(o, spec, etag)
}

// legalEntityInForm validates the form as a file would be validated. stored is the entity that it changes, if any.
func (v *visit) legalEntityInForm(o organisationView, stored partners.LegalEntity) (partners.LegalEntity, error) {
	d := &partnersDraft{visit: v}
	d.needs("entity.name")
	d.checkIdentifiers("entity.identifiers", stored.Identifiers)
	entity := map[string]any{"id": stored.ID}
	if stored.ID == "" {
		d.defaultID("entity.")
		d.needs("entity.id")
		if id := v.field("entity.id"); o.legalEntity(id).ID != "" {
			d.wrong("entity.id", say("partners.taken", id))
		}
	}
	if len(d.faults) > 0 {
		return stored, d.faults
	}
	for _, key := range (legalEntityForm{stored}).Keys() {
		if typed := v.field("entity." + key); typed != "" {
			partnersSet(entity, key, typed)
		}
	}
	if err := d.add(map[string]any{"kind": "Organisation", "id": o.ID, "legal_entities": []any{entity}}, ""); err != nil {
		return stored, err
	}
	for i, f := range d.faults {
		d.faults[i].Key = entityPosition.ReplaceAllString(f.Key, "entity.")
	}
	if len(d.faults) > 0 {
		return stored, d.faults
	}
	return d.specs[0].Organisation.LegalEntities[0], nil
}
