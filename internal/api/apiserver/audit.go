package apiserver

import (
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
)

var auditRoutes = []Route{{
	Method: http.MethodGet, Path: "/audit", Role: accounts.Admin, amounts: redactsAmounts,
	id: "listAudit", do: (*call).listAudit, Query: auditFilters,
	summary:  "List audit entries, newest first",
	response: ok[api.Page[api.AuditEntry]]("A page"),
}}

var auditFilters = append([]Parameter{
	{"person", Text, nil, ""},
	{"action", Text, nil, "Filter by action, such as drift.decided"},
	{"subject", Text, nil, "Filter by the ID or name of the affected object"},
	partnerFilter,
	{"after", Time, nil, "Return only entries recorded at or after this time"},
	{"before", Time, nil, "Return only entries recorded before this time"},
}, paging...)

// listAudit gives who did what to what, the latest first.
func (c *call) listAudit() error {
	person, err := c.personFilter()
	if err != nil {
		return err
	}
	f := accounts.AuditFilter{Who: person, Action: strings.ToLower(c.text["action"]), Subject: c.text["subject"], Partner: c.text["partner"],
		Since: c.times["after"], Until: c.times["before"], Limit: c.limit + 1}
	if c.cursor != "" {
		at, id, _ := strings.Cut(c.cursor, "\t")
		f.Before = &accounts.Entry{}
		if f.Before.At, err = time.Parse(time.RFC3339Nano, at); err != nil {
			return badCursor()
		}
		if f.Before.ID, err = uuid.Parse(id); err != nil {
			return badCursor()
		}
	}
	list, err := c.api.Accounts.ListAudit(c.ctx(), f)
	if err != nil {
		return err
	}
	items := make([]api.AuditEntry, len(list))
	for i, e := range list {
		items[i] = api.AuditEntry{ID: e.ID, At: e.At, Person: e.Who, Role: e.Role, Action: e.Action,
			Subject: e.Subject, Partner: e.Partner, Detail: e.Detail}
	}
	return c.reply(http.StatusOK, pageOf(&c.query, items, func(e api.AuditEntry) string {
		return e.At.Format(time.RFC3339Nano) + "\t" + e.ID.String()
	}))
}

// personFilter returns the parameter person. A user's name is returned as it is stored, in whichever case it was typed.
func (c *call) personFilter() (string, error) {
	typed := c.text["person"]
	if typed == "" {
		return "", nil
	}
	u, err := c.api.Accounts.User(c.ctx(), typed)
	if errors.Is(err, accounts.ErrUnknown) { // such as "command line"
		return typed, nil
	}
	return u.Person, err
}
