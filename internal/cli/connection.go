package cli

import (
	"net/url"

	"github.com/edigw/edigw/internal/client"
)

// connection says how to reach the gateway's API. Both empty: as the gateway on
// this machine wrote it down.
type connection struct {
	API   string `name:"api" setting:"" placeholder:"URL" help:"Address of the gateway's operations listener, like http://127.0.0.1:8081."`
	Token string `setting:"" secret:"" placeholder:"TOKEN" help:"API token."`
}

// client returns an API client for the given flags.
func (a *app) client(c connection) (*client.Client, error) { return client.New(a.endpoint(c)) }

func (a *app) endpoint(c connection) client.Endpoint {
	return client.Endpoint{URL: c.API, Token: c.Token, DataDir: a.grammar.DataDir}
}

// filters gives those that are not empty.
func filters(pairs ...string) url.Values {
	q := url.Values{}
	for i := 0; i+1 < len(pairs); i += 2 {
		if pairs[i+1] != "" {
			q.Set(pairs[i], pairs[i+1])
		}
	}
	return q
}
