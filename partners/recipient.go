package partners

import (
	"maps"
	"slices"
	"strings"

	"github.com/edigw/edigw/edi"
)

// ownAddresses indexes the addresses of the organisations and their legal entities. An address has several owners only if
// it is the VAT identifier of a tax group, or if an earlier release accepted it twice.
type ownAddresses struct {
	exact owners[Identifier] // by caseless form
	byID  owners[string]     // by bareID, including VAT identifiers
}

func indexOwnAddresses(organisations map[string]*OrganisationSpec) ownAddresses {
	x := ownAddresses{owners[Identifier]{}, owners[string]{}}
	for id, o := range sorted(organisations) {
		for _, address := range o.addresses() {
			folded, _ := address.caseless()
			x.exact.addOnce(folded, id)
			x.byID.addOnce(bareID(address.ID), id)
		}
		for _, vatID := range o.vatIDs() {
			x.byID.addOnce(bareID(vatID), id)
		}
	}
	return x
}

// bareID returns the form in which two addresses are taken for one company, whatever their qualifiers.
func bareID(id string) string { return strings.ToUpper(strings.ReplaceAll(id, " ", "")) }

// addresses returns the identifiers of the organisation and of its legal entities.
func (s *OrganisationSpec) addresses() []Identifier {
	all := slices.Clone(s.Identifiers)
	for _, e := range s.LegalEntities {
		all = append(all, e.Identifiers...)
	}
	return all
}

func (s *OrganisationSpec) vatIDs() []string {
	all := []string{s.VATID}
	for _, e := range s.LegalEntities {
		all = append(all, e.VATID)
	}
	return slices.DeleteFunc(all, func(id string) bool { return id == "" })
}

// OrganisationIDs returns the IDs of all organisations, in order.
func (d *Directory) OrganisationIDs() []string {
	if v := d.current.Load(); v != nil {
		return slices.Sorted(maps.Keys(v.specs))
	}
	return nil
}

// IsGroup reports whether there are several organisations.
func (d *Directory) IsGroup() bool {
	v := d.current.Load()
	return v != nil && len(v.specs) > 1
}

// Addressed returns the IDs of the organisations that own an address, which is given in one or more equivalent forms.
// The caller must not change the result. If no organisation lists any of the forms, the same ID under another qualifier
// or as a VAT identifier counts, because the address then cannot be meant for any other organisation.
func (d *Directory) Addressed(forms ...edi.Party) []string {
	v := d.current.Load()
	if v == nil || len(forms) == 0 {
		return nil
	}
	for _, p := range forms {
		folded, _ := Identifier{Qualifier: p.Qualifier, ID: p.ID}.caseless()
		if ids := v.own.exact[folded]; ids != nil {
			return ids
		}
	}
	return v.own.byID[bareID(forms[0].ID)]
}

// Counterparts returns p, and the partners of other organisations that are the same company: those that have one of its
// addresses or, if p has none, its name and no address either.
func (d *Directory) Counterparts(p *Partner) []*Partner {
	if v := d.current.Load(); v != nil {
		return v.counterparts(p)
	}
	return []*Partner{p}
}

func (v *view) counterparts(p *Partner) []*Partner {
	all := []*Partner{p}
	var others []*Partner
	for _, id := range p.Identifiers {
		folded, _ := id.caseless()
		others = append(others, v.bySender[folded]...)
	}
	if len(p.Identifiers) == 0 {
		others = v.unaddressed[p.Name]
	}
	for _, other := range others {
		all = addForOrganisation(all, other)
	}
	return all
}

// checkOwnAddresses refuses an address that an organisation gains while another has it, because the organisation would
// then post the other's documents. An address that two organisations already share does not block other changes.
func (c *configuration) checkOwnAddresses(before *configuration, specs []Spec) (faults Faults) {
	now, earlier := indexOwnAddresses(c.organisations), indexOwnAddresses(before.organisations)
	for _, spec := range specs {
		o := spec.Organisation
		if o == nil {
			continue
		}
		for _, address := range o.addresses() {
			id := bareID(address.ID)
			if other, taken := now.byID.other(id, o.ID); taken && !slices.Contains(earlier.byID[id], o.ID) {
				faults = append(faults, spec.fault("identifiers", "%s is an address of organisation %s, whose documents %s must not "+
					"receive; to accept a supplier's documents for %s, add the supplier as a partner of %s", address, other, o.ID, other, other))
			}
		}
	}
	return faults
}
