package console

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"github.com/edigw/edigw/compare"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/partners"
)

// driftRule is the partner's setting absorb as it would be with one class more (row I11).
type driftRule struct {
	Absorb []string `json:"absorb"`
	Class  string   `json:"-"`
	InFile bool     `json:"-"` // the console leaves the partner alone
}

// YAML returns the rule as a line of partner YAML.
func (r *driftRule) YAML() string { return "absorb: [" + strings.Join(r.Absorb, ", ") + "]" }

// driftRuleOf gives the rule that would spare people such a decision; nil where there can be
// none, or the partner has it.
func driftRuleOf(a api.AlertItem, decision string, p api.PartnerDetail) *driftRule {
	harmless := a.Kind == dedup.KindInterchange && (a.Class == string(compare.Formatting) || a.Class == string(compare.Envelope))
	r := &driftRule{Class: a.Class, InFile: p.ManagedBy != partners.ByConsole}
	if !harmless || decision != string(gateway.KeepOriginal) || json.Unmarshal(p.Configuration, r) != nil || slices.Contains(r.Absorb, a.Class) {
		return nil
	}
	r.Absorb = append(r.Absorb, a.Class)
	return r
}

// driftMakeRule makes it of the decision that an alert has, and says so.
func (v *visit) driftMakeRule(id string) (string, error) {
	a, err := v.driftAlert(id)
	if err != nil {
		return "", err
	}
	p, err := get[api.PartnerDetail](v, at("partners", a.Partner))
	if err != nil {
		return "", err
	}
	var r *driftRule
	if a.Decided != nil {
		r = driftRuleOf(a.AlertItem, a.Decided.Decision, p)
	}
	switch {
	case r == nil:
		return "", objection(http.StatusConflict, "drift.error.no_rule")
	case r.InFile:
		return "", objection(http.StatusConflict, "drift.error.in_file", r.YAML())
	}
	_, err = ask[any](v, http.MethodPatch, at("partners", a.Partner), r, "If-Match", apiserver.ETag(p.Revision))
	return say("drift.done.rule", wordOf("drift.class", a.Class), a.Partner), err
}

func (v *visit) driftAbsorb() error {
	said, err := v.driftMakeRule(v.param("alert_id"))
	if err != nil {
		return err
	}
	return v.done(v.driftHere(), said)
}

// driftAbsorbToo makes the rule where a decision's form asks for it. The decision stands,
// whatever comes of that.
func (v *visit) driftAbsorbToo(a driftItem) string {
	if v.field("absorb") == "" || v.field("decision") != string(gateway.KeepOriginal) {
		return ""
	}
	said, err := v.driftMakeRule(a.ID.String())
	if err != nil {
		return caution + say("drift.done.no_rule", v.explain(err).Detail)
	}
	return said
}
