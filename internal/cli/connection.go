package cli

import (
	"net/url"

	"github.com/edigw/edigw/internal/client"
)

// connection holds the flags that select a gateway. If both are empty, the local gateway is used.
type connection struct {
	API   string `name:"api" setting:"" placeholder:"URL" help:"URL of the gateway's operations listener, such as http://127.0.0.1:8081 (default: the local gateway)."`
	Token string `setting:"" secret:"" placeholder:"TOKEN" help:"API token (default: the local gateway's token)."`
}

// client returns an API client for the given flags.
func (a *app) client(c connection) (*client.Client, error) { return client.New(a.endpoint(c)) }

func (a *app) endpoint(c connection) client.Endpoint {
	return client.Endpoint{URL: c.API, Token: c.Token, DataDir: a.grammar.DataDir}
}

// filters builds a query from name-value pairs, omitting empty values.
func filters(pairs ...string) url.Values {
	q := url.Values{}
	for i := 0; i+1 < len(pairs); i += 2 {
		if pairs[i+1] != "" {
			q.Set(pairs[i], pairs[i+1])
		}
	}
	return q
}
