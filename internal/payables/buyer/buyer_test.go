package buyer

import (
	"testing"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/partners"
)

func TestIdentify(t *testing.T) {
	const own, store, sister, stranger = "9520002000019", "9520002000026", "9520002001016", "4000001000005"
	single := &partners.OrganisationSpec{Name: "North AG", VATID: "DE833000444", Identifiers: []partners.Identifier{{ID: own}, {ID: "ATU12345678"}}}
	group := new(*single)
	group.LegalEntities = []partners.LegalEntity{
		{ID: "logistics", Name: "North Logistics GmbH", VATID: "DE833000555", Identifiers: []partners.Identifier{{ID: sister}}},
		{ID: "estates", Name: "North Estates GmbH", VATID: single.VATID},
	}
	for name, c := range map[string]struct {
		organisation   *partners.OrganisationSpec
		gln, vat, name string
		entity         string
		want           Outcome
	}{
		"store":                        {single, store, "", "Store 7", "", Found},
		"store named with its company": {single, store, "", "Store 7, North AG", "", Found},
		"store named with its state":   {single, store, "", "Denver, CO", "", Found},
		"unlisted sister":              {single, sister, "", "North Logistics GmbH", "", Foreign},
		"legal form spelt out":         {group, "", "", "NORTH Aktiengesellschaft", "", Found},
		"VAT identifier, no prefix":    {single, "", "833 000 444", "", "", Found},
		"listed registration abroad":   {single, "", "ATU12345678", "", "", Found},
		"own GLN, another VAT":         {single, own, "DE822999111", "", "", Foreign},
		"another GLN":                  {single, stranger, "", "North AG", "", Foreign},
		"only a name":                  {single, "", "", "Anyone", "", Unstated},
		"sister at the parent's GLN":   {single, own, "", "North Logistics GmbH", "", OtherName},
		"sister with only a name":      {single, "", "", "North Logistics GmbH", "", OtherName},
		"former name with the VAT":     {single, own, single.VATID, "Boreal GmbH", "", Found},
		"name is only a label":         {&partners.OrganisationSpec{Name: "Buyer"}, "", "", "North AG", "", Unstated},
		"parent by GLN":                {group, own, "", "", "", Found},
		"entity by GLN":                {group, sister, "", "", "logistics", Found},
		"entity's VAT, parent's GLN":   {group, own, "DE833000555", "", "logistics", Found},
		"entity by name":               {group, "", "", "NORTH LOGISTICS", "logistics", Found},
		"member of a VAT group":        {group, "", single.VATID, "North Estates", "estates", Found},
		"member at the parent's GLN":   {group, own, single.VATID, "North Estates", "", Unclear},
		"store with a shared prefix":   {group, store, "", "Store 7", "", Unclear},
		"no buyer among several":       {group, "", "", "", "", Unclear},
		"entity's name, another's VAT": {group, "", "DE822999111", "North Logistics", "", Foreign},
	} {
		var d model.Document
		d.Detail.Parties = []model.Party{{Role: "buyer", ID: model.Identifier{Value: c.gln}, TaxID: c.vat, Name: c.name}}
		if entity, outcome := Identify(c.organisation, &d); entity.ID != c.entity || outcome != c.want {
			t.Errorf("%s: %q with outcome %d, want %q with %d", name, entity.ID, outcome, c.entity, c.want)
		}
	}
}
