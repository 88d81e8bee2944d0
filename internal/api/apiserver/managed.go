package apiserver

import (
	"encoding/json"
	"net/http"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/partners"
)

func (c *call) listOrganisations() error {
	list, err := c.api.Partners.Organisations(c.ctx())
	if err != nil {
		return err
	}
	managed, err := c.api.Partners.ManagedAmong(c.ctx())
	if err != nil {
		return err
	}
	var items []api.Organisation
	for _, o := range list {
		items = append(items, api.Organisation{ID: o.ID, ManagedBy: managed.Organisations[o.ID], Configuration: o})
	}
	return c.reply(http.StatusOK, pageByName(&c.query, items, func(o api.Organisation) string { return o.ID }))
}

// leavesFiles refuses the console, whichever page asks, a change of a partner that is kept in
// a file. A patch of its state alone passes: an emergency does not wait for a deployment.
func (c *call) leavesFiles(partner string, patch []byte) error {
	if _, console := c.w.(*Recorder); !console {
		return nil
	}
	var keys map[string]any
	if json.Unmarshal(patch, &keys) == nil && len(keys) == 1 && keys["state"] != nil {
		return nil
	}
	managed, err := c.api.Partners.ManagedAmong(c.ctx(), partner)
	if err == nil && managed.Partners[partner] == partners.ByFile {
		return KeptInFile(partner)
	}
	return err
}

// KeptInFile is the error for a console change to a partner or organisation that is managed in a file.
func KeptInFile(id string) *api.Problem {
	return &api.Problem{Status: http.StatusConflict, Detail: locale.Say("partners.read_only", id)}
}
