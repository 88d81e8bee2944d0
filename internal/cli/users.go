package cli

import (
	"fmt"
	"net/http"
	"net/url"
	"strconv"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/store/accounts"
)

type usersCommand struct {
	Add      usersAdd      `cmd:"" help:"Add a user."`
	List     usersList     `cmd:"" help:"List users, including disabled ones."`
	Role     usersRole     `cmd:"" help:"Change a user's role."`
	Link     usersLink     `cmd:"" help:"Create a link for setting a console password."`
	Payloads usersPayloads `cmd:"" help:"Grant or withhold access to payloads."`
	Amounts  usersAmounts  `cmd:"" help:"Withhold amounts from a user, or restore access to them."`
	Unlink   usersUnlink   `cmd:"" help:"Remove a user's single sign-on identity."`
	Disable  usersDisable  `cmd:"" help:"Disable a user and revoke their tokens."`
	Enable   usersEnable   `cmd:"" help:"Enable a disabled user. Revoked tokens stay revoked."`
}

type usersList struct {
	Role  string `placeholder:"ROLE" help:"Filter by role."`
	State string `placeholder:"WORD" help:"Filter by state: active or disabled."`
	fullListing
}

func (c *usersList) Run(a *app) error {
	titles := []string{"USER", "ROLE", "TOKENS", "ADDED", "DISABLED"}
	l := c.listing()
	return list(a, l, "/users", l.filters("role", c.Role, "state", c.State), titles, func(u api.UserItem) []string {
		return []string{u.Person, string(u.Role), strconv.Itoa(u.Tokens), display.Time(u.Created), formatOptionalTime(u.Disabled)}
	})
}

// userRef holds the arguments of the commands that change a user.
type userRef struct {
	Person string `arg:"" help:"User name."`
	Output string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

type usersAdd struct {
	userRef
	Role string `required:"" enum:"viewer,consumer,operator,approver,admin" help:"Role: viewer, consumer, operator, approver or admin."`
}

type usersRole struct {
	userRef
	Role string `arg:"" enum:"viewer,consumer,operator,approver,admin" help:"Role: viewer, consumer, operator, approver or admin."`
}

type usersPayloads struct {
	userRef
	Right string `arg:"" enum:"by_role,granted,withheld" help:"Payload access: granted, by_role (granted to operators and higher roles), or withheld, which also hides the contents of documents."`
}

type usersAmounts struct {
	userRef
	Right string `arg:"" enum:"granted,withheld" help:"Access to amounts: granted or withheld."`
}

type usersUnlink struct{ userRef }

type usersLink struct{ userRef }

type usersDisable struct{ userRef }

type usersEnable struct{ userRef }

func (c *usersAdd) Run(a *app) error {
	return c.send(a, "/users", api.NewUser{Person: c.Person, Role: accounts.Role(c.Role)})
}

func (c *usersRole) Run(a *app) error {
	return c.send(a, c.path("role"), api.NewRole{Role: accounts.Role(c.Role)})
}

func (c *usersPayloads) Run(a *app) error {
	return c.send(a, c.path("payloads"), api.NewPayloadRight{Payloads: accounts.Right(c.Right)})
}

func (c *usersAmounts) Run(a *app) error {
	return c.send(a, c.path("amounts"), api.NewAmountRight{Amounts: accounts.Right(c.Right)})
}

func (c *usersUnlink) Run(a *app) error { return c.send(a, c.path("unlink"), nil) }

func (c *usersLink) Run(a *app) error {
	var link api.UserLink
	text, err := a.call(c.connection, http.MethodPost, c.path("link"), nil, nil, &link)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(text)
	}
	a.progress("The link can be used once and expires at %s.", display.Time(link.Expires))
	_, err = fmt.Fprintln(a.stdout, link.URL)
	return err
}

func (c *usersDisable) Run(a *app) error { return c.send(a, c.path("disable"), nil) }

func (c *usersEnable) Run(a *app) error { return c.send(a, c.path("enable"), nil) }

func (c *userRef) path(verb string) string { return "/users/" + url.PathEscape(c.Person) + "/" + verb }

// send performs an action and prints the resulting user.
func (c *userRef) send(a *app, path string, body any) error {
	var u api.UserItem
	text, err := a.call(c.connection, http.MethodPost, path, nil, body, &u)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(text)
	}
	state := ""
	if u.Disabled != nil {
		state = ", disabled"
	}
	if u.Payloads == "granted" || u.Payloads == "withheld" {
		state += ", payloads " + string(u.Payloads)
	}
	if u.AmountsWithheld {
		state += ", amounts withheld"
	}
	_, err = fmt.Fprintf(a.stdout, "%s: %s%s, %d tokens\n", display.Printable(u.Person), u.Role, state, u.Tokens)
	return err
}
