package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/transport/client"
)

type tokensCommand struct {
	Create tokensCreate `cmd:"" help:"Create an API token for a user. The token will be shown only once."`
	List   tokensList   `cmd:"" help:"List tokens, newest first, including revoked ones."`
	Revoke tokensRevoke `cmd:"" help:"Revoke a token."`
}

// tokensCreate normally uses the API. If no gateway is available, it creates the first token in the database.
type tokensCreate struct {
	Role    string        `required:"" enum:"viewer,consumer,operator,approver,admin" help:"Role of the token: viewer, consumer, operator, approver or admin. It must not be higher than the user's role."`
	Person  string        `placeholder:"NAME" help:"User who owns the token (default: the current operating system user)."`
	Label   string        `default:"command line" help:"Name that distinguishes this token from the user's other tokens."`
	Expires time.Duration `placeholder:"DURATION" help:"Lifetime, such as 2160h (default: no expiry)."`
	Output  string        `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
	server.DatabaseConfig
}

func (c *tokensCreate) Run(a *app) error {
	if c.Person == "" {
		c.Person = currentUser()
	}
	expires, err := expiry(c.Expires)
	if err != nil {
		return err
	}
	direct, err := c.direct(a)
	if err != nil {
		return err
	}
	if direct {
		return c.first(a, expires)
	}
	send := api.NewToken{Person: c.Person, Role: accounts.Role(c.Role), Label: c.Label}
	if !expires.IsZero() {
		send.Expires = &expires
	}
	var made api.TokenItem
	body, err := a.call(c.connection, http.MethodPost, "/tokens", nil, send, &made)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(body)
	}
	_, err = fmt.Fprintln(a.stdout, made.Token)
	return err
}

// expiry returns the expiry time for a lifetime. Zero means no expiry; a negative lifetime is an error.
func expiry(holds time.Duration) (time.Time, error) {
	switch {
	case holds < 0:
		return time.Time{}, usage.Errorf("--expires must be a positive duration such as 2160h, not %s", holds)
	case holds == 0:
		return time.Time{}, nil
	}
	return time.Now().UTC().Add(holds), nil
}

// direct reports whether to create the token in the database: --api is not set, and either --database-url is set or
// there is no local gateway.
func (c *tokensCreate) direct(a *app) (bool, error) {
	if c.API != "" {
		return false, nil
	}
	if c.DatabaseURL != "" {
		return true, nil
	}
	_, err := os.Stat(client.LocalAccessFile(a.grammar.DataDir))
	if errors.Is(err, fs.ErrNotExist) {
		return true, nil
	}
	return false, err
}

func (c *tokensCreate) first(a *app, expires time.Time) (err error) {
	db, err := a.openDatabase(c.DatabaseConfig)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, db.Close(a.ctx)) }()
	if err := db.CheckSchema(a.ctx); err != nil {
		return err
	}
	store := &accounts.Store{Pool: db.Pool}
	plain, t, err := store.FirstToken(a.ctx, accounts.Identity{Person: "command line", Role: accounts.Admin}, accounts.NewToken{
		Person: c.Person, Role: accounts.Role(c.Role), Label: c.Label, Expires: expires})
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.json(api.TokenItem{ID: t.ID.String(), Person: t.Person, Role: t.Role, Label: t.Label, Created: t.Created,
			Expires: t.Expires, Token: plain})
	}
	_, err = fmt.Fprintln(a.stdout, plain)
	return err
}

type tokensList struct {
	Person string `placeholder:"NAME" help:"Filter by user."`
	Role   string `placeholder:"ROLE" help:"Filter by role."`
	State  string `placeholder:"WORD" help:"Filter by state: valid, expired or revoked. A revoked token is listed as revoked even after it expires."`
	fullListing
}

func (c *tokensList) Run(a *app) error {
	titles := []string{"TOKEN", "USER", "ROLE", "LABEL", "CREATED", "LAST USED", "EXPIRES", "REVOKED"}
	l := c.listing()
	return list(a, l, "/tokens", l.filters("person", c.Person, "role", c.Role, "state", c.State), titles, func(t api.TokenItem) []string {
		return []string{t.ID, t.Person, string(t.Role), t.Label, display.Time(t.Created), formatDate(t.LastUsed), formatDate(t.Expires),
			formatOptionalTime(t.Revoked)}
	})
}

type tokensRevoke struct {
	Token string `arg:"" help:"Token ID, as shown by \"access tokens list\"."`
	connection
}

func (c *tokensRevoke) Run(a *app) error {
	if _, err := a.call(c.connection, http.MethodDelete, "/tokens/"+url.PathEscape(c.Token), nil, nil, nil); err != nil {
		return err
	}
	a.progress("token %s is revoked", c.Token)
	return nil
}
