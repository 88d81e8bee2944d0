package console

import (
	"strconv"
	"strings"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/partners"
)

// causeView is a partner's drifts with one cause: either the preview of the recommended action, or its progress.
type causeView struct {
	Owner  api.PartnerDetail
	Cause  string
	Group  *api.DriftCause // nil if no drift has the cause, and while the action runs
	Result api.Resolution  // of the preview, or of the steps so far
	Total  int             // the number of held interchanges at the start
	Trail  string          // the workTrail by which the page was opened, if any
}

// InFile reports whether the partner is managed in a file, and so cannot be changed in the console.
func (c causeView) InFile() bool { return c.Owner.ManagedBy == partners.ByFile }

// Means explains the recommended setting.
func (c causeView) Means() string { return locale.SettingEffect(c.Result.Setting) }

func (v *visit) newCauseView() (c causeView, err error) {
	c.Cause = v.field("cause")
	c.Trail = v.field(trailParameter)
	c.Owner, err = get[api.PartnerDetail](v, at("partners", v.field("partner")))
	return c, err
}

func (v *visit) driftCause() error {
	if v.field("partner") == "" || v.field("cause") == "" {
		return v.done("/queue", "")
	}
	c, err := v.newCauseView()
	if err != nil {
		return err
	}
	groups, err := get[api.Page[api.DriftCause]](v, link("/drift/causes", "partner", c.Owner.ID, "cause", c.Cause))
	if err != nil {
		return err
	}
	if len(groups.Items) > 0 {
		c.Group = &groups.Items[0]
		c.Total = c.Group.Payloads
	}
	if c.Group != nil && v.who.Role.AtLeast(accounts.Operator) {
		c.Result, err = post[api.Resolution](v, "/drift/causes/resolve", api.NewResolution{Partner: c.Owner.ID, Cause: c.Cause, DryRun: true})
		if err != nil {
			return err
		}
	}
	return v.show("drift_cause", c)
}

// resolveDriftCause takes one step of the action. If drifts remain, it shows the progress in a form that submits itself.
func (v *visit) resolveDriftCause() error {
	c, err := v.newCauseView()
	if err != nil {
		return err
	}
	c.Result, err = post[api.Resolution](v, "/drift/causes/resolve",
		api.NewResolution{Partner: c.Owner.ID, Cause: c.Cause, Setting: v.field("setting"), Cursor: v.field("after")})
	if err != nil {
		return err
	}
	count := func(name string) int {
		n, _ := strconv.Atoi(v.field(name)) // the first step has none
		return n
	}
	c.Result.Add(api.Resolution{Examined: count("examined"), Accepted: count("accepted"), Posted: count("posted"), Held: count("held")})
	if c.Result.Next == "" {
		trail, _ := parseTrail(c.Trail) // without one, the whole queue
		return v.done(trail.List(), strings.Join(c.Result.Effects(), " "))
	}
	c.Total = max(count("total"), c.Result.Examined)
	return v.show("drift_cause", c)
}
