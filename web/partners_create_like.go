package web

import (
	"encoding/json"
	"net/http"
	"slices"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
)

// knownSupplier returns the partner that the form adds to another organisation, or nil for a new partner.
func (v *visit) knownSupplier() (*partnersView, error) {
	id := v.field("like")
	if id == "" {
		return nil, nil
	}
	detail, err := get[api.PartnerDetail](v, at("partners", id))
	if err != nil && apiserver.AsProblem(err).Status == http.StatusNotFound {
		return nil, objection(http.StatusNotFound, "partners.unknown", id)
	}
	if err != nil {
		return nil, err
	}
	known := &partnersView{PartnerDetail: detail}
	return known, json.Unmarshal(detail.Configuration, &known.Spec)
}

// transport returns the key of partnersTransports that fits the partner best.
func (p partnersView) transport() string {
	switch {
	case p.uses("as2"):
		return "as2"
	case p.uses("as4"):
		return "as4"
	case len(p.Tokens)+len(p.Spec.Certificates) > 0:
		return "http"
	}
	return "source"
}

// shownKeys returns the settings of a known supplier that the form has fields for.
func shownKeys(transport string) []string {
	return append([]string{"name", "identifiers", "preset"}, partnersTransports[transport].keys...)
}

// fillLike fills in the form with a known supplier, and proposes the organisation in the query, or else any other.
func (v *visit) fillLike(known *partnersView, organisations []api.Organisation) {
	form := v.r.PostForm
	for _, key := range shownKeys(known.transport()) {
		if value := known.Setting(key); value != partnersUnset[key] && key != "as4.to.id" {
			form.Set(key, value)
		}
	}
	form.Set("transport", known.transport())
	form.Set("send.by", "none")
	form.Set("organisation", "")
	asked := v.r.URL.Query().Get("organisation")
	fits := func(o api.Organisation) bool { return o.ID != known.Organisation && (asked == "" || o.ID == asked) }
	if i := slices.IndexFunc(organisations, fits); i >= 0 {
		form.Set("organisation", organisations[i].ID)
	}
}

// copyKnown adds the settings of the known supplier that the form has no fields for. If the form chooses another transport, it
// copies nothing about the connection.
func (d *partnersDraft) copyKnown(document map[string]any) error {
	settings, err := d.known.Spec.SupplierSettings()
	transport := d.field("transport")
	skipped := shownKeys(transport)
	if transport != d.known.transport() {
		skipped = append(skipped, "as2", "as4", "http", "certificates", "acknowledge_by", "acknowledge_url", "acknowledge_secret")
	}
	for _, other := range []string{"as2", "as4"} {
		if other != transport { // the form has no field for our own ID there
			skipped = append(skipped, other)
		}
		if d.known.Spec.AcknowledgeBy == other { // it follows from the URL in the form
			skipped = append(skipped, "acknowledge_by")
		}
	}
	for _, s := range settings {
		if !s.IsUnder(skipped...) {
			delete(document, s.Key()) // the form's default
			s.AddTo(document)
		}
	}
	return err
}
