package web

import (
	"cmp"
	"encoding/json"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/projection/archive"
	"github.com/edigw/edigw/internal/projection/baselines"
	"github.com/edigw/edigw/partners"
)

// retentionView is a partner's windows beside what its deliveries show.
type retentionView struct {
	api.PartnerRetention
	api.PartnerItem
	Tab     string // among the partner's
	Windows []retentionWindow
	Habits  *baselines.Report
}

// Only returns the view with either the limit and the two periods that most sites change, or all others.
func (r retentionView) Only(main bool) retentionView {
	r.Windows = slices.DeleteFunc(slices.Clone(r.Windows), func(w retentionWindow) bool {
		return main != (w.Key == "at_most" || w.Key == "dedup_window" || w.Key == "payloads")
	})
	return r
}

// FromDay returns the day on which the configured periods take full effect, or "" if they have.
func (r retentionView) FromDay() string {
	day, _, _ := strings.Cut(r.From, "T")
	return day
}

// HasWarning reports whether the partner's deliveries show that one of the view's periods is too short.
func (r retentionView) HasWarning() bool {
	for _, warning := range r.Habits.Warnings {
		if slices.ContainsFunc(r.Windows, func(w retentionWindow) bool { return w.Key == warning.Setting }) {
			return true
		}
	}
	return false
}

type retentionWindow struct {
	Key, Origin  string
	Set, InForce partners.Days
	Own          string // as its field has it; "" is inherited
	Seen         string
}

// retentionWindows returns the periods that result from the settings.
func retentionWindows(s partners.RetentionSpec) []retentionWindow {
	return []retentionWindow{
		{Key: "at_most", Set: s.AtMost},
		{Key: "dedup_window", Set: s.DedupWindow}, {Key: "retry_window", Set: s.RetryWindow}, {Key: "reuse_after", Set: s.ReuseAfter},
		{Key: "payloads", Set: s.Payloads}, {Key: "acknowledgements", Set: s.Acknowledgements}, {Key: "quarantine", Set: s.Quarantine},
		{Key: "deliveries", Set: s.Deliveries}, {Key: "originals", Set: archive.OriginalsPeriod(s)},
		{Key: "documents.invoice", Set: s.Documents.Invoice},
		{Key: "documents.despatch", Set: s.Documents.Despatch}, {Key: "documents.other", Set: s.Documents.Other},
		{Key: "records", Set: s.Records}, {Key: "grace", Set: s.Grace},
	}
}

// inYears reports whether a period is whole years, as one is that was entered as "11y".
func inYears(d partners.Days) bool { return d > 0 && d%partners.Year == 0 }

// Words formats d, a value of this retention setting, for display.
func (w retentionWindow) Words(d partners.Days) string {
	switch {
	case inYears(d):
		return sayCount("retention.years", int(d/partners.Year))
	case d > 0:
		return sayCount("retention.days", int(d))
	case w.Key == "at_most":
		return say("retention.no_limit")
	case w.Key == "reuse_after":
		return say("never")
	}
	return say("retention.for_good")
}

func (v *visit) readRetention() (r retentionView, err error) {
	route := at("partners", v.param("partner"))
	p, err := get[api.PartnerDetail](v, route) // first: what changes after it is not of its revision
	if err != nil {
		return r, err
	}
	if r.PartnerRetention, err = get[api.PartnerRetention](v, route+"/retention"); err != nil {
		return r, err
	}
	if r.Habits, err = get[*baselines.Report](v, route+"/habits"); err != nil {
		return r, err
	}
	// Nothing is purged by reuse_after, so it is told with the partner's settings alone.
	var spec struct{ Retention partners.RetentionSpec }
	if err := json.Unmarshal(p.Configuration, &spec); err != nil {
		return r, err
	}
	if reuse := spec.Retention.ReuseAfter; reuse > 0 {
		r.Set.ReuseAfter, r.InForce.ReuseAfter, r.Origin["reuse_after"] = reuse, reuse, "partner"
	}
	r.PartnerItem, r.Tab, r.Windows = p.PartnerItem, "retention", retentionWindows(r.Set.Limited())
	configured := retentionWindows(r.Set)
	for i, inForce := range retentionWindows(r.InForce) {
		w := &r.Windows[i]
		origin, class, _ := strings.Cut(cmp.Or(r.Origin[w.Key], "default"), " ")
		w.InForce, w.Origin, w.Seen = inForce.Set, say("retention.origin."+origin, class), retentionSeen(w.Key, r.Habits)
		own := configured[i].Set
		if w.Key == "originals" {
			if own = r.Set.OriginalsDays(); own != w.Set {
				w.Origin = say("retention.same_as_payloads")
			}
		}
		if w.Set == r.Set.AtMost && own != w.Set {
			w.Origin = say("retention.window.at_most")
		}
		if origin == "partner" && inYears(own) {
			w.Own = strconv.Itoa(int(own/partners.Year)) + "y"
		} else if origin == "partner" {
			w.Own = strings.TrimSuffix(own.String(), "d")
		}
	}
	return r, nil
}

// retentionSeen is the evidence that bears on a window.
func retentionSeen(key string, h *baselines.Report) string {
	repeats, longest := max(h.Transport.Count, h.Interchange.Count), max(h.Transport.Longest, h.Interchange.Longest)
	switch {
	case key == "reuse_after" && h.Reused.Later > 0:
		return say("retention.seen.reuse", retentionSpan(h.Reused.Shortest))
	case key == "reuse_after":
		return say("retention.seen.no_reuse")
	case key != "dedup_window" && key != "retry_window":
		return ""
	case repeats == 0:
		return say("retention.seen.no_repeat")
	}
	return say("retention.seen.repeat", retentionSpan(longest))
}

func retentionSpan(seconds int64) string {
	switch minutes := (seconds + 59) / 60; {
	case minutes >= 48*60:
		return sayCount("retention.days", (minutes+12*60)/(24*60))
	case minutes >= 120:
		return sayCount("retention.hours", (minutes+30)/60)
	default:
		return sayCount("retention.minutes", minutes)
	}
}

func (v *visit) retention() error {
	r, err := v.readRetention()
	if err != nil {
		return err
	}
	return v.show("retention", r)
}

// typedPeriod matches a period as the pages print it, or as a number of days.
var typedPeriod = regexp.MustCompile(`^(\d+|\d{1,2},\d{3})\s*(?:d|days?|(y)(?:ears?)?)?$`)

// shortPeriod returns a typed period in the syntax of the configuration, such as 30d for "30 days". It leaves other text
// for the parser to refuse.
func shortPeriod(typed string) string {
	typed = strings.ToLower(typed)
	if m := typedPeriod.FindStringSubmatch(typed); m != nil {
		return strings.ReplaceAll(m[1], ",", "") + cmp.Or(m[2], "d")
	}
	for _, key := range []string{"retention.for_good", "retention.no_limit", "never"} {
		if strings.EqualFold(typed, say(key)) {
			return "off"
		}
	}
	return typed
}

// retentionPatch is the merge patch of what the form changes, and the windows that it names, of
// which nil is one that is to be inherited.
func (v *visit) retentionPatch(r retentionView) (patch map[string]any, named map[string]*partners.Days, err error) {
	patch, named = map[string]any{}, map[string]*partners.Days{}
	documents := map[string]any{}
	for _, w := range r.Windows {
		typed := shortPeriod(v.field(w.Key))
		if !v.r.Form.Has(w.Key) || typed == shortPeriod(w.Own) {
			continue
		}
		var days *partners.Days
		if typed != "" {
			days = new(partners.Days)
			if days.UnmarshalText([]byte(typed)) != nil {
				return nil, nil, objection(http.StatusUnprocessableEntity, "retention.bad_days", wordOf("retention.window", w.Key), v.field(w.Key)).About(w.Key)
			}
		}
		named[w.Key] = days
		if class, ok := strings.CutPrefix(w.Key, "documents."); ok {
			documents[class], patch["documents"] = days, documents
		} else {
			patch[w.Key] = days
		}
	}
	if class := v.field("class"); v.r.Form.Has("class") && class != r.Class {
		if patch["class"] = class; class == "" {
			patch["class"] = nil
		}
	}
	if hold, err := strconv.ParseBool(v.field("legal_hold")); err == nil && hold != r.Set.LegalHold {
		if hold && v.field("legal_hold_reason") == "" {
			return nil, nil, objection(http.StatusUnprocessableEntity, "retention.hold_needs_reason").About("legal_hold_reason")
		}
		patch["legal_hold"] = hold
	}
	if len(patch) == 0 {
		return nil, nil, objection(http.StatusUnprocessableEntity, "retention.unchanged")
	}
	return patch, named, nil
}

// retentionProposal is a change that waits to be confirmed.
type retentionProposal struct {
	retentionView
	Preview  api.RetentionPreview
	Changes  []retentionDifference
	Fields   []string // those that the form changes; Changes also lists the periods that follow from them
	Delay    int      // days of grace, where anything gets shorter
	Warnings []string
}

type retentionDifference struct{ Key, Before, After string }

// dropUntouched forgets the fields that came back as the form showed them, so that a form that
// was open for long does not undo what somebody else has changed since.
func (v *visit) dropUntouched() {
	for name, typed := range v.r.PostForm {
		if slices.Equal(typed, v.r.PostForm["was."+name]) {
			v.r.PostForm.Del(name)
			v.r.Form.Del(name)
		}
	}
}

func (v *visit) previewRetention() error {
	v.dropUntouched()
	r, err := v.readRetention()
	if err != nil {
		return err
	}
	patch, named, err := v.retentionPatch(r)
	if err != nil {
		return err
	}
	p := retentionProposal{retentionView: r}
	if p.Preview, err = post[api.RetentionPreview](v, at("partners", r.Partner, "retention", "preview"), patch); err != nil {
		return err
	}
	grace := int(max(r.InForce.Grace, *cmp.Or(named["grace"], &r.InForce.Grace)))
	longest := max(r.Habits.Transport.Longest, r.Habits.Interchange.Longest)
	for i, then := range retentionWindows(p.Preview.Set) {
		w := r.Windows[i]
		days, isNamed := named[w.Key]
		purges := w.Key != "grace" && w.Key != "reuse_after" // the preview tells only of those
		if !isNamed && (!purges || then.Set == w.Set) {
			continue
		}
		if !purges {
			then.Set = *cmp.Or(days, new(partners.Days))
		}
		after := w.Words(then.Set)
		if w.Key == "grace" && days == nil {
			after = say("retention.inherited")
		}
		p.Changes = append(p.Changes, retentionDifference{w.Key, w.Words(w.Set), after})
		if purges && then.Set > 0 && (w.Set == 0 || then.Set < w.Set) {
			p.Delay = grace
		}
		if slices.Contains([]string{"dedup_window", "retry_window", "reuse_after"}, w.Key) && then.Set > 0 && int64(then.Set.Duration().Seconds()) < longest {
			p.Warnings = append(p.Warnings, say("retention.too_short", wordOf("retention.window", w.Key), after, retentionSpan(longest)))
		}
	}
	if limit := p.Preview.Set.AtMost; limit > 0 {
		p.Warnings = append(p.Warnings, say("retention.limit_warning", retentionWindow{}.Words(limit)))
	}
	if d := archive.DeletionUnder(r.Partner, p.Preview.Set); d != nil {
		p.Warnings = append(p.Warnings, say("retention.deletes.originals", d.Partner, sayCount("retention.days", d.Days)))
	}
	if _, ok := patch["class"]; ok {
		p.Changes = append(p.Changes, retentionDifference{"class", cmp.Or(r.Class, "–"), cmp.Or(v.field("class"), "–")})
	}
	if hold, ok := patch["legal_hold"]; ok {
		p.Changes = append(p.Changes, retentionDifference{"legal_hold", wordOf("yes", r.Set.LegalHold), wordOf("yes", hold)})
		if r.Set.LegalHold {
			p.Delay = grace
		} else {
			p.Fields = append(p.Fields, "legal_hold_reason")
		}
	}
	for _, change := range p.Changes {
		if v.r.Form.Has(change.Key) {
			p.Fields = append(p.Fields, change.Key)
		}
	}
	return v.show("retention_preview", p)
}

// changeRetention saves what was previewed, if the partner is still as it was then.
func (v *visit) changeRetention() error {
	r, err := v.readRetention()
	switch {
	case err != nil:
		return err
	case r.ManagedBy == partners.ByFile:
		return objection(http.StatusConflict, "retention.from_file")
	case v.field("revision") != strconv.Itoa(int(r.Revision)):
		return objection(http.StatusPreconditionFailed, "retention.moved")
	}
	patch, _, err := v.retentionPatch(r)
	if err != nil {
		return err
	}
	route := at("partners", r.Partner)
	settings := map[string]any{"retention": patch}
	if patch["legal_hold"] == true {
		settings["legal_hold_reason"] = v.field("legal_hold_reason")
	}
	if _, err := ask[any](v, http.MethodPatch, route, settings, "If-Match", apiserver.ETag(r.Revision)); err != nil {
		return err
	}
	return v.done(route+"/retention", say("retention.saved"))
}

// retentionColumns are the periods in the list of partners.
var retentionColumns = []string{"at_most", "dedup_window", "payloads", "originals", "documents.invoice", "documents.despatch", "documents.other"}

func (v *visit) retentionPartners() error {
	list, err := get[api.Page[api.PartnerItem]](v, v.filtered("/partners"))
	if err != nil {
		return err
	}
	page := api.Page[retentionView]{Next: list.Next}
	for _, item := range list.Items {
		r, err := get[api.PartnerRetention](v, at("partners", item.ID, "retention"))
		if err != nil {
			return err
		}
		windows := retentionWindows(r.Set.Limited())
		for i, inForce := range retentionWindows(r.InForce) {
			windows[i].InForce = inForce.Set
		}
		windows = slices.DeleteFunc(windows, func(w retentionWindow) bool { return !slices.Contains(retentionColumns, w.Key) })
		page.Items = append(page.Items, retentionView{PartnerRetention: r, PartnerItem: item, Windows: windows})
	}
	return v.show("retention_partners", page)
}
