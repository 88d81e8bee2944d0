package web

import (
	"encoding/json"
	"net/http"

	"github.com/edigw/edigw/partners"
)

// organisationItem is one of the companies we receive for.
type organisationItem struct {
	ID            string                    `json:"id"`
	ManagedBy     string                    `json:"managed_by"`
	Configuration partners.OrganisationSpec `json:"configuration"`
}

func (c *call) listOrganisations() error {
	list, err := c.api.Partners.Organisations(c.ctx())
	if err != nil {
		return err
	}
	managed, err := c.api.Partners.Managed(c.ctx())
	if err != nil {
		return err
	}
	var items []organisationItem
	for _, o := range list {
		items = append(items, organisationItem{o.ID, managed.Organisations[o.ID], o})
	}
	return c.reply(http.StatusOK, pageByName(&c.query, items, func(o organisationItem) string { return o.ID }))
}

// leavesFiles refuses the console, whichever page asks, a change of a partner that is kept in
// a file. A patch of its state alone passes: an emergency does not wait for a deployment.
func (c *call) leavesFiles(partner string, patch []byte) error {
	if _, console := c.w.(*kept); !console {
		return nil
	}
	var keys map[string]any
	if json.Unmarshal(patch, &keys) == nil && len(keys) == 1 && keys["state"] != nil {
		return nil
	}
	managed, err := c.api.Partners.Managed(c.ctx())
	if err == nil && managed.Partners[partner] == partners.ByFile {
		return keptInFile(partner)
	}
	return err
}

func keptInFile(id string) *problem { return objection(http.StatusConflict, "partners.read_only", id) }
