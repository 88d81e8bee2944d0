package web

import (
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/store/accounts"
)

var peoplePages = []Page{
	{Method: http.MethodGet, Path: "/users", Role: accounts.Admin, do: (*visit).users},
	{Method: http.MethodPost, Path: "/users", Role: accounts.Admin, do: (*visit).addUser, again: (*visit).users},
	{Method: http.MethodGet, Path: "/users/{person}", Role: accounts.Admin, do: (*visit).user},
	{Method: http.MethodPost, Path: "/users/{person}", Role: accounts.Admin, do: (*visit).changeUser, again: (*visit).user},
	{Method: http.MethodGet, Path: "/tokens", Role: accounts.Admin, do: (*visit).tokens},
	{Method: http.MethodPost, Path: "/tokens", Role: accounts.Admin, do: (*visit).createToken, again: (*visit).tokens},
	{Method: http.MethodPost, Path: "/tokens/{token_id}/revoke", Role: accounts.Admin, do: (*visit).revokeToken, again: (*visit).tokens},
	{Method: http.MethodGet, Path: "/audit", Role: accounts.Admin, do: (*visit).audit, again: (*visit).auditForm},
}

type usersView struct {
	Users []api.UserItem
	Roles []string
}

// FourEyes reports whether dual approval is possible: a proposer and a different approver can both sign in.
func (u usersView) FourEyes() bool {
	deciders, approves := 0, false
	for _, x := range u.Users {
		if x.SignsIn && x.Role.AtLeast(accounts.Operator) {
			deciders, approves = deciders+1, approves || x.Role.AtLeast(accounts.Approver)
		}
	}
	return deciders > 1 && approves
}

func (v *visit) users() error {
	users, err := getAll[api.UserItem](v, "/users")
	if err != nil {
		return err
	}
	return v.show("users", usersView{users, apiserver.Roles})
}

func (v *visit) addUser() error {
	u, err := post[api.UserItem](v, "/users", map[string]any{"person": v.field("person"), "role": v.field("role")})
	if err != nil {
		return err
	}
	return v.inviteUser(u.Person)
}

// inviteUser shows the link in the answer to the form: it stands in no address and no cookie.
func (v *visit) inviteUser(person string) error {
	l, err := post[api.UserLink](v, at("users", person, "link"), nil)
	if err != nil {
		return err
	}
	return v.show("user_link", l)
}

func (v *visit) user() error {
	users, err := getAll[api.UserItem](v, "/users")
	if err != nil {
		return err
	}
	i := slices.IndexFunc(users, func(u api.UserItem) bool { return u.Person == v.param("person") })
	if i < 0 {
		return objection(http.StatusNotFound, "users.unknown", v.param("person"))
	}
	return v.show("user", struct {
		User                 api.UserItem
		Roles                []string
		Rights, AmountRights []accounts.Right
	}{users[i], apiserver.Roles, accounts.Rights, []accounts.Right{accounts.Granted, accounts.Withheld}})
}

func (v *visit) changeUser() error {
	person, act := v.param("person"), v.field("act")
	switch act {
	case "link":
		return v.inviteUser(person)
	case "rights":
		return v.saveRights(person)
	case "disable", "enable", "unlink":
		u, err := post[api.UserItem](v, at("users", person, act), nil)
		if err != nil {
			return err
		}
		return v.done(at("users", u.Person), say("users.changed", u.Person))
	}
	return objection(http.StatusBadRequest, "error.form")
}

// saveRights applies the rights that were changed on the page, so that it does not undo a colleague's change of another. The role
// comes last, because an administrator may lower their own.
func (v *visit) saveRights(person string) (err error) {
	changed := func(right string) bool { return v.r.PostForm.Has(right) && v.field(right) != v.field("was."+right) }
	u := api.UserItem{}
	for _, right := range []string{"amounts", "payloads", "role"} {
		if changed(right) {
			if u, err = post[api.UserItem](v, at("users", person, right), map[string]any{right: v.field(right)}); err != nil {
				return err
			}
		}
	}
	to := at("users", person)
	switch {
	case u.Person == "":
		return v.done(to, say("users.unchanged"))
	case u.Person == v.who.Person && u.Role != accounts.Admin:
		to = "/account"
	case changed("payloads") && u.AmountsWithheld:
		return v.done(to, say("users.saved_without_effect"))
	}
	return v.done(to, say("users.changed", u.Person))
}

func (v *visit) tokens() error { return v.showTokens("") }

// showTokens shows them, with the text of one that was just made.
func (v *visit) showTokens(made string) error {
	tokens, err := get[api.Page[api.TokenItem]](v, v.filtered("/tokens", "person", "state"))
	if err != nil {
		return err
	}
	users, err := getAll[api.UserItem](v, link("/users", "state", "active"))
	if err != nil {
		return err
	}
	return v.show("tokens", struct {
		api.Page[api.TokenItem]
		usersView
		Made string
	}{tokens, usersView{users, apiserver.Roles}, made})
}

func (v *visit) createToken() error {
	asked := map[string]any{"person": v.field("for"), "role": v.field("role"), "label": v.field("label")}
	if v.field("days") != "never" {
		days, err := strconv.ParseUint(v.field("days"), 10, 12)
		if err != nil {
			return objection(http.StatusBadRequest, "error.form")
		}
		asked["expires_at"] = time.Now().UTC().AddDate(0, 0, int(days))
	}
	made, err := post[api.TokenItem](v, "/tokens", asked)
	if err != nil {
		return err
	}
	clear(v.r.PostForm)
	return v.showTokens(made.Token)
}

func (v *visit) revokeToken() error {
	if _, err := ask[any](v, http.MethodDelete, at("tokens", v.param("token_id")), nil); err != nil {
		return err
	}
	return v.done("/tokens", say("tokens.revoked"))
}

func (v *visit) auditForm() error { return v.showAudit(api.Page[api.AuditEntry]{}) }

func (v *visit) showAudit(entries api.Page[api.AuditEntry]) error {
	partners, err := getAll[api.PartnerItem](v, "/partners")
	if err != nil {
		return err
	}
	return v.show("audit", listView[api.AuditEntry]{Page: entries, Partners: partners})
}

// maxAuditDetail is how much of an entry's details the audit page shows, in bytes. Applying many partners records megabytes.
const maxAuditDetail = 8 << 10

// auditDetail formats the details of an entry, or their beginning if they are long.
func auditDetail(detail json.RawMessage) (string, error) {
	if len(detail) <= maxAuditDetail {
		return indented(detail)
	}
	return say("audit.shortened", sizeInWords(int64(len(detail)))) + "\n\n" + strings.ToValidUTF8(string(detail[:maxAuditDetail]), "") + "…", nil
}

func (v *visit) audit() error {
	target := v.filtered("/audit", "person", "action", "subject", "partner")
	for _, end := range []struct {
		field, parameter string
		days             int
	}{{"from", "after", 0}, {"to", "before", 1}} {
		if text := v.field(end.field); text != "" {
			day, err := time.Parse(time.DateOnly, text)
			if err != nil {
				return objection(http.StatusBadRequest, "audit.bad_day", text).About(end.field)
			}
			target = link(target, end.parameter, day.AddDate(0, 0, end.days).Format(time.RFC3339))
		}
	}
	entries, err := get[api.Page[api.AuditEntry]](v, target)
	if err != nil {
		return err
	}
	return v.showAudit(entries)
}

// SeesDocuments reports whether the user may view the contents of documents.
func (s screen) SeesDocuments() bool { return api.SeesDocuments(s.Who) }

// payloadsWithheld refuses a user who may not see payloads, and names the right that they lack.
func (v *visit) payloadsWithheld() error {
	if !v.who.SeesAmounts() {
		return objection(http.StatusForbidden, "messages.withheld_amounts")
	}
	return objection(http.StatusForbidden, "messages.withheld")
}
