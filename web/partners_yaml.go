package web

import (
	"crypto/sha256"
	"net/http"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/partners"
)

// partnersDiff says what YAML would change, and on which state of the configuration.
func (v *visit) partnersDiff(text []byte) (told api.ConfigurationChanges, on string, err error) {
	told, err = ask[api.ConfigurationChanges](v, http.MethodPost, "/configuration/diff", text, "Content-Type", "application/yaml")
	return told, v.answered.Get("ETag"), err
}

// partnersApply makes all that the text names the console's: it must name nothing of a file.
func (v *visit) partnersApply(text []byte, on string) (api.ConfigurationChanges, error) {
	return partnersRaced(ask[api.ConfigurationChanges](v, http.MethodPut, link("/partners", "managed_by", partners.ByConsole), text, "Content-Type", "application/yaml", "If-Match", on))
}

func partnersRaced(told api.ConfigurationChanges, err error) (api.ConfigurationChanges, error) {
	if err != nil && apiserver.AsProblem(err).Status == http.StatusPreconditionFailed {
		err = objection(http.StatusPreconditionFailed, "partners.raced")
	}
	return told, err
}

// partnersText is the editor.
type partnersText struct {
	Text     string
	Changes  partners.Changes
	Warnings []string
	Seen     string // names the text and the configuration that Changes are between

	Purges []api.RetentionChange
	Trials []api.GuideTrial
}

// ofRetention reports whether a change is about how long things are kept.
func (t partnersText) ofRetention() bool {
	return slices.ContainsFunc(t.Changes, func(c partners.Change) bool {
		return slices.ContainsFunc(c.Fields, func(f partners.FieldChange) bool { return strings.HasPrefix(f.Key, "retention") })
	})
}

// partnersOwnOrganisation reports whether the partner's organisation is the console's.
func (v *visit) partnersOwnOrganisation(p partnersView) (bool, error) {
	all, err := getAll[api.Organisation](v, "/organisations")
	return slices.ContainsFunc(all, func(o api.Organisation) bool { return o.ID == p.Organisation && o.ManagedBy == partners.ByConsole }), err
}

func (v *visit) partnersYAML() error {
	return v.partnersTab("yaml", func(p partnersView) (any, error) {
		export, err := get[[]byte](v, link("/configuration", "partner", p.ID))
		if err != nil {
			return nil, err
		}
		text := string(export)
		own, err := v.partnersOwnOrganisation(p)
		if !own { // it stands first
			_, text, _ = strings.Cut(text, "\n---\n")
		}
		return partnersText{Text: text}, err
	})
}

func (v *visit) partnersApplyYAML() error {
	text := strings.ReplaceAll(v.r.PostForm.Get("yaml"), "\r\n", "\n")
	if rest := withoutPrivateKeys(text); rest != text {
		v.r.PostForm.Set("yaml", rest)
		return objection(http.StatusUnprocessableEntity, "partners.yaml.private_key").About("yaml")
	}
	err := v.partnersPropose([]byte(text), "yaml", "partner_yaml", v.partnersApply)
	if err != nil && len(apiserver.AsProblem(err).Faults) > 0 {
		return apiserver.AsProblem(err).About("yaml")
	}
	return err
}

// partnersPropose shows the difference and what it would purge, and applies only the one that was shown.
func (v *visit) partnersPropose(text []byte, tab, template string, apply func(text []byte, on string) (api.ConfigurationChanges, error)) error {
	diff, on, err := v.partnersDiff(text)
	if err != nil {
		return err
	}
	if err := v.partnersMayEdit(text); err != nil {
		return err
	}
	if seen := hexOf(sha256.Sum256(append([]byte(on), text...))); v.field("seen") != seen {
		p, err := v.partnersOpen()
		if err != nil {
			return err
		}
		changes := diff.Changes
		proposed := partnersText{Changes: changes, Warnings: diff.Warnings, Seen: seen}
		if proposed.ofRetention() {
			counted, err := ask[api.RetentionChanges](v, http.MethodPost, "/retention/preview", text, "Content-Type", "application/yaml")
			if err != nil {
				return err
			}
			proposed.Purges = counted.Partners
		}
		if i := slices.IndexFunc(changes, func(c partners.Change) bool { return c.Kind == "Partner" && c.ID == p.ID }); i >= 0 {
			if proposed.Trials, err = v.tryGuides(p.ID, api.ProposedGuides(changes[i])); err != nil {
				return err
			}
		}
		p.Tab, p.Own = tab, proposed
		return v.show(template, p)
	}
	told, err := apply(text, on)
	if err != nil {
		return err
	}
	return v.done(at("partners", v.param("partner"), tab), partnersSaved(told))
}

// partnersMayEdit refuses YAML that names anything but this partner and its organisation, or
// what is kept in a file.
func (v *visit) partnersMayEdit(text []byte) error {
	p, err := v.partnersOpen()
	if err != nil {
		return err
	}
	if !p.Editable {
		return apiserver.KeptInFile(p.ID)
	}
	own, err := v.partnersOwnOrganisation(p)
	if err != nil {
		return err
	}
	specs, err := partners.Reader{}.Read("", text)
	for _, s := range specs {
		switch {
		case s.Partner != nil && s.Partner.ID != p.ID, s.Organisation != nil && s.Organisation.ID != p.Organisation:
			return objection(http.StatusUnprocessableEntity, "partners.yaml.other", p.ID, p.Organisation).About("yaml")
		case s.Organisation != nil && !own:
			return apiserver.KeptInFile(p.Organisation)
		}
	}
	return err
}

func (v *visit) partnersRevisions() error {
	return v.partnersTab("revisions", func(p partnersView) (any, error) {
		return get[api.Page[partners.Revision]](v, v.filtered(at("partners", p.ID, "revisions")))
	})
}

// partnersRestore previews an earlier revision as if it had been typed into the editor.
func (v *visit) partnersRestore() error {
	if v.field("restore") == "" {
		return objection(http.StatusBadRequest, "error.form")
	}
	text, err := get[[]byte](v, link("/configuration", "partner", v.param("partner"), "revision", v.field("restore")))
	if err != nil {
		return err
	}
	return v.partnersPropose(text, "revisions", "partner_restore", func(_ []byte, on string) (api.ConfigurationChanges, error) {
		return partnersRaced(ask[api.ConfigurationChanges](v, http.MethodPost, at("partners", v.param("partner"), "revisions", v.field("restore"), "restore"), nil, "If-Match", on))
	})
}

// partnersTakeOver makes the partner or its organisation the console's, by applying it as it is.
func (v *visit) partnersTakeOver() error {
	p, err := v.partnersOpen()
	if err != nil {
		return err
	}
	export, err := get[[]byte](v, link("/configuration", "partner", p.ID))
	if err != nil {
		return err
	}
	organisation, text, _ := strings.Cut(string(export), "\n---\n")
	id := p.ID
	switch v.field("kind") {
	case "partner":
	case "organisation":
		id, text = p.Organisation, organisation+"\n"
	default:
		return objection(http.StatusBadRequest, "error.form")
	}
	if _, err := v.partnersApply([]byte(text), v.answered.Get("ETag")); err != nil {
		return err
	}
	return v.done(at("partners", p.ID), say("partners.take_over.done", id))
}
