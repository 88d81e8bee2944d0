package apiserver

import (
	"net/http"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
)

var userRoutes = []Route{{
	Method: http.MethodGet, Path: "/users", Role: accounts.Admin, amounts: noAmounts,
	id: "listUsers", do: (*call).listUsers, Query: userFilters,
	summary:  "List users, including disabled ones, ordered by name",
	response: ok[api.Page[api.UserItem]]("A page"),
}, {
	Method: http.MethodPost, Path: "/users", Role: accounts.Admin, amounts: revealsAmounts,
	id: "addUser", do: (*call).addUser,
	summary: "Add a user",
	request: jsonBody[api.NewUser](`{"person": "vera", "role": "viewer"}`),
	response: replies[api.UserItem](http.StatusCreated, "The user").
		linked("disable", "disableUser", "person", "/person"),
}, {
	Method: http.MethodPost, Path: "/users/{person}/role", Role: accounts.Admin, amounts: revealsAmounts,
	id: "setUserRole", do: (*call).setUserRole,
	summary: "Change a user's role",
	description: "The user's existing tokens are limited to the permissions of the new role. The last " +
		"administrator cannot be demoted.",
	request:  jsonBody[api.NewRole](`{"role": "operator"}`),
	response: ok[api.UserItem]("The user"),
}, {
	Method: http.MethodPost, Path: "/users/{person}/payloads", Role: accounts.Admin, amounts: revealsAmounts,
	id: "setUserPayloads", do: (*call).setUserPayloads,
	summary:  "Grant or deny a user permission to view payloads",
	request:  jsonBody[api.NewPayloadRight](`{"payloads": "granted"}`),
	response: ok[api.UserItem]("The user"),
}, {
	Method: http.MethodPost, Path: "/users/{person}/amounts", Role: accounts.Admin, amounts: revealsAmounts,
	id: "setUserAmounts", do: (*call).setUserAmounts,
	summary: "Withhold amounts from a user, or restore access to them",
	description: "Applies at once to the user's sessions and tokens. While amounts are withheld, responses omit " +
		"them, and numbers in findings, drift summaries and other text are masked. Operations that could reveal " +
		"amounts return 403. These include reading payloads, documents and events, searching by amount, dry runs, " +
		"and changing users, tokens, sources and subscriptions. Amounts cannot be withheld from the last " +
		"administrator.",
	request:  jsonBody[api.NewAmountRight](`{"amounts": "withheld"}`),
	response: ok[api.UserItem]("The user"),
}, {
	Method: http.MethodPost, Path: "/users/{person}/unlink", Role: accounts.Admin, amounts: revealsAmounts,
	id: "unlinkUser", do: (*call).unlinkUser,
	summary: "Remove a user's single sign-on identity",
	description: "Ends the sessions that the identity started. The identity can then be linked to another user. To " +
		"deny a person access, disable the user instead.",
	response: ok[api.UserItem]("The user"),
}, {
	Method: http.MethodPost, Path: "/users/{person}/link", Role: accounts.Admin, amounts: revealsAmounts,
	id: "createUserLink", do: (*call).createUserLink,
	summary:     "Create a link for a user to set their console password",
	description: "The link expires after one day and can be used only once. It replaces any earlier link.",
	response:    replies[api.UserLink](http.StatusCreated, "The link, which is shown only once"),
}, {
	Method: http.MethodPost, Path: "/users/{person}/disable", Role: accounts.Admin, amounts: revealsAmounts,
	id: "disableUser", do: (*call).disableUser,
	summary:     "Disable a user",
	description: "Takes effect immediately and revokes the user's tokens. The last administrator cannot be disabled.",
	response:    ok[api.UserItem]("The user"),
}, {
	Method: http.MethodPost, Path: "/users/{person}/enable", Role: accounts.Admin, amounts: revealsAmounts,
	id: "enableUser", do: (*call).enableUser,
	summary:     "Enable a disabled user",
	description: "Tokens that were revoked when the user was disabled stay revoked.",
	response:    ok[api.UserItem]("The user"),
}}

// UserOf converts a user to its API form.
func UserOf(u accounts.User) api.UserItem {
	return api.UserItem{Person: u.Person, Role: u.Role, Created: u.Created, Disabled: u.Disabled, Tokens: u.Tokens,
		Payloads: u.Payloads, Password: u.Password != "",
		AmountsWithheld: u.AmountsWithheld, Issuer: u.Issuer, Subject: u.Subject, SignsIn: u.CanSignIn()}
}

// Roles lists the roles of users and tokens.
var Roles = []string{string(accounts.Viewer), string(accounts.Consumer), string(accounts.Operator), string(accounts.Approver), string(accounts.Admin)}

var userFilters = append([]Parameter{
	{"role", Text, Roles, ""},
	{"state", Text, []string{"active", "disabled"}, ""},
}, paging...)

// listUsers gives people, by name.
func (c *call) listUsers() error {
	list, err := c.api.Accounts.Users(c.ctx())
	if err != nil {
		return err
	}
	var items []api.UserItem
	for _, u := range list {
		role, state := c.text["role"], c.text["state"]
		if (role == "" || role == string(u.Role)) && (state == "" || (state == "disabled") == (u.Disabled != nil)) {
			items = append(items, UserOf(u))
		}
	}
	return c.reply(http.StatusOK, pageByName(&c.query, items, func(u api.UserItem) string { return u.Person }))
}

func (c *call) addUser() error {
	var asked api.NewUser
	if err := c.decode(&asked); err != nil {
		return err
	}
	u, err := c.api.Accounts.AddUser(c.ctx(), c.who, asked.Person, asked.Role)
	if err != nil {
		return err
	}
	return c.reply(http.StatusCreated, UserOf(u))
}

func (c *call) setUserRole() error {
	var asked api.NewRole
	if err := c.decode(&asked); err != nil {
		return err
	}
	return c.changeUser(func(person string) (accounts.User, error) {
		return c.api.Accounts.SetRole(c.ctx(), c.who, person, asked.Role)
	})
}

func (c *call) setUserPayloads() error {
	var asked api.NewPayloadRight
	if err := c.decode(&asked); err != nil {
		return err
	}
	return c.changeUser(func(person string) (accounts.User, error) {
		return c.api.Accounts.SetPayloads(c.ctx(), c.who, person, asked.Payloads)
	})
}

func (c *call) setUserAmounts() error {
	var asked api.NewAmountRight
	if err := c.decode(&asked); err != nil {
		return err
	}
	return c.changeUser(func(person string) (accounts.User, error) {
		return c.api.Accounts.WithholdAmounts(c.ctx(), c.who, person, asked.Amounts == accounts.Withheld)
	})
}

func (c *call) unlinkUser() error {
	return c.changeUser(func(person string) (accounts.User, error) {
		return c.api.Accounts.UnlinkIdentity(c.ctx(), c.who, person)
	})
}

// LinkURL returns the console URL at which a user opens the given account link.
func LinkURL(console string, l accounts.Link) string {
	return console + api.WithQuery("/welcome", "link", l.Secret)
}

func (c *call) createUserLink() error {
	person, err := c.path("person")
	if err != nil {
		return err
	}
	l, err := c.api.Accounts.NewLink(c.ctx(), c.who, person)
	if err != nil {
		return err
	}
	return c.reply(http.StatusCreated, api.UserLink{Person: l.Person, URL: LinkURL(c.api.ConsoleURL(), l), Expires: l.Expires})
}

func (c *call) disableUser() error {
	return c.changeUser(func(person string) (accounts.User, error) { return c.api.Accounts.Disable(c.ctx(), c.who, person) })
}

func (c *call) enableUser() error {
	return c.changeUser(func(person string) (accounts.User, error) { return c.api.Accounts.Enable(c.ctx(), c.who, person) })
}

// changeUser changes the person that the path names.
func (c *call) changeUser(change func(person string) (accounts.User, error)) error {
	person, err := c.path("person")
	if err != nil {
		return err
	}
	u, err := change(person)
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, UserOf(u))
}
