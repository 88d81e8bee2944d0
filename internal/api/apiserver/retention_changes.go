package apiserver

import (
	"net/http"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/retention/purge"
	"github.com/edigw/edigw/partners"
)

// previewConfiguration counts what would go if YAML were applied, of every partner that has
// other windows by it: by its own document, or by what its class or organisation says.
// The entity tag is the configuration's that it was judged on, for who applies it.
func (c *call) previewConfiguration() error {
	text, err := c.body(partners.MaxText, "application/x-yaml", "text/yaml")
	if err != nil {
		return err
	}
	specs, err := partners.Reader{}.Read("", text)
	if err != nil {
		return err
	}
	number, err := c.api.Partners.Number(c.ctx()) // before: what comes between is seen as a change
	if err != nil {
		return err
	}
	changes, err := c.api.Partners.RetentionsWith(c.ctx(), specs)
	if err != nil {
		return err
	}
	told := api.RetentionChanges{Partners: []api.RetentionChange{}}
	set := map[string]partners.Retention{}
	for _, ch := range changes {
		set[ch.Partner] = ch.Set
	}
	if len(set) == 0 {
		all, err := c.api.Partners.Retentions(c.ctx())
		if err != nil {
			return err
		}
		told.At = all.Now.UTC()
	} else {
		now, err := c.foreseePurge(nil)
		if err != nil {
			return err
		}
		then, err := c.foreseePurge(set)
		if err != nil {
			return err
		}
		told.At = then.At.UTC()
		for _, ch := range changes {
			told.Partners = append(told.Partners, api.RetentionChange{Partner: ch.Partner, Class: ch.Class,
				Fields: ch.Fields, Set: ch.Spec, Now: stepsOf(now, ch.Partner), Then: stepsOf(then, ch.Partner)})
		}
	}
	c.w.Header().Set("ETag", ETag(number))
	return c.reply(http.StatusOK, told)
}

// stepsOf gives what is foreseen of one partner.
func stepsOf(f *purge.Foreseen, partner string) []purge.Step {
	list := []purge.Step{}
	for _, s := range f.Steps {
		if s.Partner == partner {
			list = append(list, s)
		}
	}
	return list
}
