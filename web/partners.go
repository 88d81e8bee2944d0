package web

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/partners"
)

// No partner's id begins with _, so /partners/_new hides none.
var partnersPages = append([]Page{
	{Method: http.MethodGet, Path: "/partners", Role: accounts.Viewer, do: (*visit).partnersList},
	{Method: http.MethodGet, Path: "/partners/_new", Role: accounts.Admin, do: (*visit).partnersNew},
	{Method: http.MethodPost, Path: "/partners/_new", Role: accounts.Admin, do: (*visit).partnersCreate, again: (*visit).partnersNew},
	{Method: http.MethodGet, Path: "/partners/{partner}", Role: accounts.Viewer, Live: true, do: (*visit).partnersStatus},
	{Method: http.MethodPost, Path: "/partners/{partner}/state", Role: accounts.Admin, do: (*visit).partnersSetState, again: (*visit).partnersStatus},
	{Method: http.MethodPost, Path: "/partners/{partner}/take-over", Role: accounts.Admin, do: (*visit).partnersTakeOver, again: (*visit).partnersStatus},
	{Method: http.MethodPost, Path: "/partners/{partner}/our-keys", Role: accounts.Admin, do: (*visit).partnersSupplyKeys, again: (*visit).partnersStatus},
	{Method: http.MethodGet, Path: "/partners/{partner}/settings", Role: accounts.Viewer, do: (*visit).partnersSettings},
	{Method: http.MethodPost, Path: "/partners/{partner}/settings", Role: accounts.Admin, do: (*visit).partnersSave, again: (*visit).partnersSettings},
	{Method: http.MethodGet, Path: "/partners/{partner}/certificates", Role: accounts.Viewer, do: (*visit).partnersCertificates},
	{Method: http.MethodPost, Path: "/partners/{partner}/certificates", Role: accounts.Admin, do: (*visit).partnersChangeCertificates, again: (*visit).partnersCertificates},
	{Method: http.MethodGet, Path: "/partners/{partner}/tokens", Role: accounts.Viewer, do: (*visit).partnersTokens},
	{Method: http.MethodPost, Path: "/partners/{partner}/tokens", Role: accounts.Admin, do: (*visit).partnersChangeTokens, again: (*visit).partnersTokens},
	{Method: http.MethodGet, Path: "/partners/{partner}/guides", Role: accounts.Viewer, do: (*visit).partnersGuides},
	{Method: http.MethodPost, Path: "/partners/{partner}/guides", Role: accounts.Admin, do: (*visit).partnersChangeGuide, again: (*visit).partnersGuides},
	{Method: http.MethodGet, Path: "/partners/{partner}/guide", Role: accounts.Viewer, do: (*visit).partnersDownloadGuide},
	{Method: http.MethodGet, Path: "/partners/{partner}/sheet", Role: accounts.Viewer, do: (*visit).partnersSheet},
	{Method: http.MethodGet, Path: "/partners/{partner}/sheet/download", Role: accounts.Viewer, do: (*visit).partnersDownloadSheet},
	{Method: http.MethodGet, Path: "/partners/{partner}/our-certificate", Role: accounts.Viewer, do: (*visit).partnersOurCertificate},
	{Method: http.MethodGet, Path: "/partners/{partner}/test", Role: accounts.Operator, do: (*visit).partnersTest},
	{Method: http.MethodPost, Path: "/partners/{partner}/test", Role: accounts.Operator, do: (*visit).partnersTry, again: (*visit).partnersTest},
	{Method: http.MethodGet, Path: "/partners/{partner}/yaml", Role: accounts.Admin, do: (*visit).partnersYAML},
	{Method: http.MethodPost, Path: "/partners/{partner}/yaml", Role: accounts.Admin, do: (*visit).partnersApplyYAML, again: (*visit).partnersYAML},
	{Method: http.MethodGet, Path: "/partners/{partner}/revisions", Role: accounts.Viewer, do: (*visit).partnersRevisions},
	{Method: http.MethodPost, Path: "/partners/{partner}/revisions", Role: accounts.Admin, do: (*visit).partnersRestore, again: (*visit).partnersRevisions},
}, stagePages...)

// partnersSoon is how long before its end a certificate is warned of.
const partnersSoon = 30 * 24 * time.Hour

// partnersSign is a badge.
type partnersSign struct {
	Tone, Text string
	Problem    *api.PartnerProblem // to which it leads, if any
}

var partnerTones = map[string]string{
	"paused": "warn", "blocked": "bad", "failing": "bad", "attention": "warn", "silent": "warn", "waiting": "info", "receiving": "good",
}

// partnerSigns returns the status indicators of a partner. The partner must have been loaded with its health data.
func partnerSigns(p api.PartnerItem) []partnersSign {
	h := p.Health
	first := partnersSign{Tone: partnerTones[h.Status], Text: wordOf("partners.health", h.Status)}
	if h.Status == "blocked" || h.Status == "attention" {
		first.Problem = h.Problem
	}
	signs := []partnersSign{first}
	if p.Stage == partners.StageTesting {
		signs = []partnersSign{{Tone: "warn", Text: say("partners.stage.testing")}, first}
	}
	switch left := time.Until(orZero(h.Ends)); {
	case h.Ends == nil:
	case h.Uncovered():
		signs = append(signs, partnersSign{Tone: "bad", Text: say("partners.health.no_certificate")})
	case left < partnersSoon:
		signs = append(signs, partnersSign{Tone: "warn", Text: sayCount("partners.health.ending", apiserver.DaysOf(left)+1)})
	}
	if h.Gaps > 0 {
		signs = append(signs, partnersSign{Tone: "warn", Text: sayCount("partners.health.gaps", h.Gaps)})
	}
	return signs
}

// urgencyOf orders a page of partners by their states, worst first.
func urgencyOf(p api.PartnerItem) int {
	return -slices.Index([]string{"silent", "attention", "failing", "paused", "blocked"}, p.Health.Status)
}

// partnerReason says why a partner has its state. It names the partner's worst row of the queue, if that is the reason.
func partnerReason(p api.PartnerItem) partnersSign {
	h := p.Health
	reason := partnersSign{Tone: partnerTones[h.Status], Text: locale.Optional("partners.reason." + h.Status)}
	if h.Problem != nil && (h.Problem.Stops || h.Status == "failing" || h.Status == "attention") {
		reason.Text, reason.Problem = capitalised(h.Problem.Summary), h.Problem
	}
	return reason
}

func (v *visit) partnersList() error {
	list, err := get[api.Page[api.PartnerItem]](v, v.filtered("/partners?with=health", "q", "state", "identifier", "organisation"))
	if err != nil {
		return err
	}
	slices.SortStableFunc(list.Items, func(a, b api.PartnerItem) int { return urgencyOf(a) - urgencyOf(b) })
	return v.show("partners", list)
}

// partnersView is what every tab of a partner is given.
type partnersView struct {
	api.PartnerDetail
	Spec     partners.PartnerSpec
	Editable bool   // by this person, here
	Tab      string // its template is partner_<Tab>
	Own      any    // what the tab adds

	hidden []string // the settings that do not apply to the partner
}

// partnersOpen reads the partner of the address.
func (v *visit) partnersOpen() (p partnersView, err error) {
	if p.PartnerDetail, err = get[api.PartnerDetail](v, link(at("partners", v.param("partner")), "with", "health")); err != nil {
		if apiserver.AsProblem(err).Status == http.StatusNotFound {
			err = objection(http.StatusNotFound, "partners.unknown", v.param("partner"))
		}
		return p, err
	}
	p.Editable = p.ManagedBy == partners.ByConsole && v.who.Role.AtLeast(accounts.Admin)
	if !v.checksPayments() {
		p.hidden = payablesSettings
	}
	err = json.Unmarshal(p.Configuration, &p.Spec)
	return p, err
}

// partnersTab shows a tab with what own gives, unless that is nil.
func (v *visit) partnersTab(tab string, own func(partnersView) (any, error)) error {
	p, err := v.partnersOpen()
	if err == nil && own != nil {
		p.Own, err = own(p)
	}
	if err != nil {
		return err
	}
	p.Tab = tab
	return v.show("partner_"+tab, p)
}

// partnersPatch changes the partner if it is still at the revision that the form was made on.
func (v *visit) partnersPatch(patch map[string]any, tab string) error {
	id := v.param("partner")
	told, err := ask[api.ConfigurationChanges](v, http.MethodPatch, at("partners", id), patch, "If-Match", `"`+v.field("revision")+`"`)
	if err != nil && apiserver.AsProblem(err).Status == http.StatusPreconditionFailed {
		return objection(http.StatusPreconditionFailed, "partners.moved")
	}
	if err != nil {
		return err
	}
	return v.done(at("partners", id, tab), partnersSaved(told))
}

func partnersSaved(told api.ConfigurationChanges) string {
	if len(told.Changes) == 0 {
		return say("partners.unchanged")
	}
	notice := say("partners.saved")
	if s := switchIn(told.Changes); s != nil && s.NeedsApproval {
		notice = say("payment_checks.requested")
	}
	return notice + cautions(told.Warnings)
}

// cautions returns the API's warnings as the end of a notice.
func cautions(warnings []string) (text string) {
	for _, w := range warnings {
		text += caution + capitalised(strings.TrimSuffix(w, ".")) + "."
	}
	return text
}

// partnersSetState pauses or resumes, whatever else has changed since the page was loaded. It asks before it pauses.
func (v *visit) partnersSetState() error {
	p, err := v.partnersOpen()
	if err != nil {
		return err
	}
	state := v.field("state")
	if state == "paused" && v.field("confirmed") == "" {
		return v.show("partner_pause", p)
	}
	if _, err := ask[any](v, http.MethodPatch, at("partners", p.ID), map[string]any{"state": state}, "If-Match", apiserver.ETag(p.Revision)); err != nil {
		return err
	}
	return v.done(at("partners", p.ID), say("partners.now."+state, p.Name))
}

func (v *visit) partnersSheet() error {
	return v.partnersTab("sheet", func(p partnersView) (any, error) { return get[api.Sheet](v, at("partners", p.ID, "sheet")) })
}

func (v *visit) partnersSupplyKeys() error {
	here := at("partners", v.param("partner"))
	if _, err := post[any](v, here+"/our-keys", nil); err != nil {
		return err
	}
	return v.done(here+"/sheet", say("partners.key_made"))
}
