package apiserver

import (
	"net/http"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
)

var tokenRoutes = []Route{{
	Method: http.MethodGet, Path: "/tokens", Role: accounts.Admin, amounts: noAmounts,
	id: "listTokens", do: (*call).listTokens, Query: tokenFilters,
	summary:  "List API tokens, including revoked ones, newest first",
	response: ok[api.Page[api.TokenItem]]("A page"),
}, {
	Method: http.MethodPost, Path: "/tokens", Role: accounts.Admin, amounts: revealsAmounts,
	id: "createToken", do: (*call).createToken,
	summary: "Create an API token for a user",
	request: jsonBody[api.NewToken](`{"person": "dora", "role": "viewer", "label": "dashboard",
			"expires_at": "2099-12-31T00:00:00Z"}`),
	response: replies[api.TokenItem](http.StatusCreated, "The token, which is shown only once").
		linked("revoke", "revokeToken", "token_id", "/token_id"),
}, {
	Method: http.MethodDelete, Path: "/tokens/{token_id}", Role: accounts.Admin, amounts: revealsAmounts,
	id: "revokeToken", do: (*call).revokeToken,
	summary:  "Revoke an API token permanently",
	response: noContent("Revoked"),
}}

func tokenOf(t accounts.Token) api.TokenItem {
	return api.TokenItem{ID: t.ID.String(), Person: t.Person, Role: t.Role, Label: t.Label, Created: t.Created,
		Expires: t.Expires, LastUsed: t.LastUsed, Revoked: t.Revoked}
}

var tokenFilters = append([]Parameter{
	{"person", Text, nil, ""},
	{"role", Text, Roles, ""},
	{"state", Text, []string{accounts.TokenValid, accounts.TokenExpired, accounts.TokenRevoked},
		"Filter by token state. A revoked token counts as revoked even if it has also expired"},
}, paging...)

// listTokens gives tokens, the latest first.
func (c *call) listTokens() error {
	person, err := c.personFilter()
	if err != nil {
		return err
	}
	f := accounts.TokenFilter{Person: person, Role: accounts.Role(c.text["role"]), State: c.text["state"], Limit: c.limit + 1}
	if c.cursor != "" {
		at, id, _ := strings.Cut(c.cursor, "\t")
		created, err := time.Parse(time.RFC3339Nano, at)
		if err != nil {
			return badCursor()
		}
		f.Before = &accounts.Token{Created: created}
		if f.Before.ID, err = uuid.Parse(id); err != nil {
			return badCursor()
		}
	}
	list, err := c.api.Accounts.ListTokens(c.ctx(), f)
	if err != nil {
		return err
	}
	items := make([]api.TokenItem, len(list))
	for i, t := range list {
		items[i] = tokenOf(t)
	}
	return c.reply(http.StatusOK, pageOf(&c.query, items, func(t api.TokenItem) string { return t.Created.Format(time.RFC3339Nano) + "\t" + t.ID }))
}

func (c *call) createToken() error {
	var asked api.NewToken
	if err := c.decode(&asked); err != nil {
		return err
	}
	plain, t, err := c.api.Accounts.CreateToken(c.ctx(), c.who, accounts.NewToken{
		Person: asked.Person, Role: asked.Role, Label: asked.Label, Expires: orZero(asked.Expires)})
	if err != nil {
		return err
	}
	made := tokenOf(t)
	made.Token = plain
	return c.reply(http.StatusCreated, made)
}

func (c *call) revokeToken() error {
	id, err := c.pathID("token_id")
	if err != nil {
		return err
	}
	if err := c.api.Accounts.RevokeToken(c.ctx(), c.who, id); err != nil {
		return err
	}
	c.w.WriteHeader(http.StatusNoContent)
	return nil
}
