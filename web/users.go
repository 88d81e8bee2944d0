package web

import (
	"net/http"
	"time"

	"github.com/edigw/edigw/accounts"
)

// userItem is a person who may act.
type userItem struct {
	Person   string         `json:"person"`
	Role     accounts.Role  `json:"role"`
	Created  time.Time      `json:"created_at"`
	Disabled *time.Time     `json:"disabled_at,omitempty"`
	Tokens   int            `json:"tokens"` // that prove the person now
	Payloads accounts.Right `json:"payloads"`
	Password bool           `json:"has_password"`

	AmountsWithheld bool   `json:"amounts_withheld,omitempty"`
	Issuer          string `json:"oidc_issuer,omitempty"`
	Subject         string `json:"oidc_subject,omitempty"`

	signsIn bool
}

func userOf(u accounts.User) userItem {
	return userItem{Person: u.Person, Role: u.Role, Created: u.Created, Disabled: u.Disabled, Tokens: u.Tokens, Payloads: u.Payloads, Password: u.Password != "",
		AmountsWithheld: u.AmountsWithheld, Issuer: u.Issuer, Subject: u.Subject, signsIn: u.CanSignIn()}
}

// roles are those of people and of their tokens.
var roles = []string{string(accounts.Viewer), string(accounts.Consumer), string(accounts.Operator), string(accounts.Approver), string(accounts.Admin)}

var userFilters = append([]Parameter{
	{"role", Text, roles},
	{"state", Text, []string{"active", "disabled"}},
}, paging...)

// listUsers gives people, by name.
func (c *call) listUsers() error {
	list, err := c.api.Accounts.Users(c.ctx())
	if err != nil {
		return err
	}
	var items []userItem
	for _, u := range list {
		role, state := c.text["role"], c.text["state"]
		if (role == "" || role == string(u.Role)) && (state == "" || (state == "disabled") == (u.Disabled != nil)) {
			items = append(items, userOf(u))
		}
	}
	return c.reply(http.StatusOK, pageByName(&c.query, items, func(u userItem) string { return u.Person }))
}

func (c *call) addUser() error {
	var asked struct {
		Person string        `json:"person"`
		Role   accounts.Role `json:"role"`
	}
	if err := c.decode(&asked); err != nil {
		return err
	}
	u, err := c.api.Accounts.AddUser(c.ctx(), c.who, asked.Person, asked.Role)
	if err != nil {
		return err
	}
	return c.reply(http.StatusCreated, userOf(u))
}

func (c *call) setUserRole() error {
	var asked struct {
		Role accounts.Role `json:"role"`
	}
	if err := c.decode(&asked); err != nil {
		return err
	}
	return c.changeUser(func(person string) (accounts.User, error) {
		return c.api.Accounts.SetRole(c.ctx(), c.who, person, asked.Role)
	})
}

func (c *call) setUserPayloads() error {
	var asked struct {
		Payloads accounts.Right `json:"payloads"`
	}
	if err := c.decode(&asked); err != nil {
		return err
	}
	return c.changeUser(func(person string) (accounts.User, error) {
		return c.api.Accounts.SetPayloads(c.ctx(), c.who, person, asked.Payloads)
	})
}

func (c *call) setUserAmounts() error {
	var asked struct {
		Amounts accounts.Right `json:"amounts"`
	}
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

// userLink lets a person choose a password for the console, once.
type userLink struct {
	Person  string    `json:"person"`
	URL     string    `json:"url"`
	Expires time.Time `json:"expires_at"`
}

// LinkURL returns the console URL at which a user opens the given account link.
func LinkURL(console string, l accounts.Link) string {
	return console + link("/welcome", "link", l.Secret)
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
	return c.reply(http.StatusCreated, userLink{l.Person, LinkURL(c.api.ConsoleURL(), l), l.Expires})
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
	return c.reply(http.StatusOK, userOf(u))
}
