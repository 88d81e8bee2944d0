package apiserver

import (
	"net/http"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/internal/api"
)

func UserOf(u accounts.User) api.UserItem {
	return api.UserItem{Person: u.Person, Role: u.Role, Created: u.Created, Disabled: u.Disabled, Tokens: u.Tokens, Payloads: u.Payloads, Password: u.Password != "",
		AmountsWithheld: u.AmountsWithheld, Issuer: u.Issuer, Subject: u.Subject, SignsIn: u.CanSignIn()}
}

// Roles are those of people and of their tokens.
var Roles = []string{string(accounts.Viewer), string(accounts.Consumer), string(accounts.Operator), string(accounts.Approver), string(accounts.Admin)}

var userFilters = append([]Parameter{
	{"role", Text, Roles},
	{"state", Text, []string{"active", "disabled"}},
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
