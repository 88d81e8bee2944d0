package partners

import (
	"regexp"
	"slices"

	"github.com/goccy/go-yaml/ast"
)

// LegalEntity is a further company of an organisation. It shares the organisation's partners and suppliers, and has its
// own books.
type LegalEntity struct {
	ID          string       `yaml:"id" json:"id"`
	Name        string       `yaml:"name" json:"name"`
	Identifiers []Identifier `yaml:"identifiers,omitempty" json:"identifiers,omitempty"`
	VATID       string       `yaml:"vat_id,omitempty" json:"vat_id,omitempty"`
	Country     string       `yaml:"country,omitempty" json:"country,omitempty"`
}

var approvalLimit = regexp.MustCompile(`^\d{1,15}(\.\d{1,3})? [A-Z]{3}$`)

func (d *document) legalEntities(into *[]LegalEntity) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		d.sequence(n, path, maxItems, func(item ast.Node, path string) {
			var e LegalEntity
			before := len(d.faults)
			d.mapping(item, path,
				field{"id", d.shortName(&e.ID)},
				field{"name", d.text(&e.Name, 200)},
				field{"identifiers", d.identifiers(&e.Identifiers)},
				field{"vat_id", d.vatID(&e.VATID)},
				field{"country", d.country(&e.Country)},
			)
			switch {
			case len(d.faults) > before:
			case e.ID == "" || e.Name == "":
				d.fault(item.GetToken(), path, "needs an id and a name, like `{id: logistics, name: North Logistics GmbH}`")
			case slices.ContainsFunc(*into, func(other LegalEntity) bool { return other.ID == e.ID }):
				d.fault(item.GetToken(), path, "%s is listed twice", e.ID)
			default:
				sortIdentifiers(&e.Identifiers)
				*into = append(*into, e)
			}
		})
	}
}

// recipients returns the addresses at which the organisation receives documents, or nil if it accepts any.
func (s *OrganisationSpec) recipients() []Identifier {
	if len(s.Identifiers) == 0 {
		return nil
	}
	return s.addresses()
}
