package web

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/store/accounts"
)

// A form is overtaken if somebody deals with its subject between the opening of its page and its submission. The response then
// says who did what, according to the audit log. This covers the audit actions that have a text "did.ACTION".

// maxOvertaking limits the audit entries that are examined.
const maxOvertaking = 1000

// fixedSubjects has the forms that name no subject. They concern all actions whose names start with the given word.
var fixedSubjects = map[string]string{"/sent": "outbound.", "/outbox/hold": "outgoing.", "/outbox/confirm": "outgoing.",
	"/retention/pause": "retention.", "/retention/resume": "retention.", "/retention/purge": "retention.", "/retention/confirm-clock": "retention."}

// auditedDetail holds the keys of an audit entry's detail that name its subject or explain it.
type auditedDetail struct {
	Problem                       string `json:"problem_id"`
	Event                         string `json:"event_id"`
	Changes                       []struct{ ID string }
	Label, Decision, Note, Reason string
}

// overtaking describes the latest action on the form's subject since its page was opened, or returns "". The user's own
// actions count only if the form has had no effect.
func (v *visit) overtaking(noEffect bool) string {
	opened, known := v.pageOpened()
	mayAct := v.who.Role.AtLeast(accounts.Operator) && v.page.Role != "" && v.who.Role.AtLeast(v.page.Role)
	if !known || !mayAct {
		return ""
	}
	entries, err := v.api.Accounts.ListAudit(v.ctx(), accounts.AuditFilter{Since: opened, Limit: maxOvertaking})
	if err != nil {
		v.api.Log.WarnContext(v.ctx(), "cannot tell who has overtaken a form", "err", err)
	}
	subjects := v.formSubjects()
	for _, e := range entries {
		var d auditedDetail
		_ = json.Unmarshal(e.Detail, &d) // a key with another type is skipped
		did := locale.Optional("did." + e.Action)
		concerned := slices.ContainsFunc(auditedSubjects(e, d), func(s string) bool { return s != "" && subjects[s] })
		if did == "" || !concerned || !v.mayLearnOf(e) || e.Who == v.who.Person && !noEffect {
			continue
		}
		if d.Decision != "" {
			did += " (" + wordOf("drift.decision", d.Decision) + ")"
		}
		text := say("form.overtaken", e.Who, did, e.At.Format(time.DateTime))
		note := d.Note
		if reason := locale.Optional("drift.reason." + d.Reason); reason != "" {
			text += " " + say("form.overtaken.reason", reason)
		} else { // some actions take their reason as free text
			note = cmp.Or(d.Note, d.Reason)
		}
		if note != "" && v.who.SeesAmounts() { // a note may state an amount
			text += " " + say("form.overtaken.note", note)
		}
		return text
	}
	return ""
}

// mayLearnOf reports whether the user can see the result of an action elsewhere. Only administrators see users and API tokens.
func (v *visit) mayLearnOf(e accounts.Entry) bool {
	return v.who.Role.AtLeast(accounts.Admin) || !strings.HasPrefix(e.Action, "user.") && !strings.HasPrefix(e.Action, "token.")
}

// formSubjects returns the names and IDs in the form's path and fields.
func (v *visit) formSubjects() map[string]bool {
	subjects := map[string]bool{fixedSubjects[v.page.Path]: true}
	for part := range strings.SplitSeq(v.page.Path, "/") {
		if name, isParameter := strings.CutPrefix(part, "{"); isParameter {
			subjects[v.param(strings.TrimSuffix(name, "}"))] = true
		}
	}
	for _, field := range []string{"item", "problem", "first", "proposal", "letter", "invoice", "event", "gap", "key", "message_id",
		"revoke", "label", "id", "name", "organisation"} {
		for _, value := range v.r.Form[field] {
			subjects[value] = true
			for _, part := range strings.FieldsFunc(value, func(r rune) bool { return r == ' ' || r == '@' }) {
				subjects[part] = true
			}
		}
	}
	if v.page.Path == "/users" {
		subjects[v.field("person")] = true
	}
	return subjects
}

// auditedSubjects returns the names and IDs under which a form can refer to the subject of an audit entry.
func auditedSubjects(e accounts.Entry, d auditedDetail) []string {
	noun, _, _ := strings.Cut(e.Action, ".")
	subjects := []string{strings.TrimPrefix(e.Subject, "source-record:"), noun + ".", d.Problem, d.Event, d.Label}
	switch {
	case e.Subject == "configuration":
		subjects = append(subjects, e.Partner, api.GoLiveID(e.Partner).String())
	case noun == "organisation":
		subjects = append(subjects, api.SwitchID(e.Subject).String())
	}
	for _, c := range d.Changes {
		subjects = append(subjects, c.ID, api.GoLiveID(c.ID).String(), api.SwitchID(c.ID).String())
	}
	return subjects
}
