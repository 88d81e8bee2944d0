package cli

import (
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"reflect"
	"strconv"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/transport/client"
)

// listing holds the flags of a long list, which shows one page by default.
type listing struct {
	Limit  int    `default:"50" help:"Page size, from 1 to 500."`
	Cursor string `placeholder:"CURSOR" help:"Continue from the cursor that the previous page returned."`
	All    bool   `help:"Fetch all pages. In JSON format, the result is a single list without a cursor."`
	Output string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

func (l listing) filters(pairs ...string) url.Values {
	q := filters(pairs...)
	q.Set("limit", strconv.Itoa(l.Limit))
	if l.Cursor != "" {
		q.Set("cursor", l.Cursor)
	}
	return q
}

// fullListing holds the flags of a short list, which shows all items by default.
type fullListing struct {
	Limit  int    `placeholder:"N" help:"Show one page of this size, from 1 to 500 (default: all items)."`
	Cursor string `placeholder:"CURSOR" help:"Continue from the cursor that the previous page returned."`
	Output string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

// listing converts the flags. Without --limit it fetches all pages at the maximum size.
func (l fullListing) listing() listing {
	out := listing{Limit: l.Limit, Cursor: l.Cursor, All: l.Limit == 0, Output: l.Output, connection: l.connection}
	if out.All {
		out.Limit = api.MaxLimit
	}
	return out
}

// list fetches one page or all pages and prints them as JSON or as a table. If a later page fails, the JSON is left
// unterminated, so that it cannot be mistaken for a complete result.
func list[T any](a *app, l listing, path string, query url.Values, titles []string, row func(T) []string) error {
	c, err := a.client(l.connection)
	if err != nil {
		return err
	}
	if l.Output == "json" {
		return listJSON(a, c, l, path, query)
	}
	var rows [][]string
	next, err := eachPage(a, c, l, path, query, func(items []T, _ []byte) error {
		for _, item := range items {
			rows = append(rows, row(item))
		}
		return nil
	})
	if err != nil {
		return err
	}
	if err := a.table(titles, rows); err != nil {
		return err
	}
	if next != "" {
		a.progress("more results: add --cursor %s, or --all", next)
	}
	return nil
}

func listJSON(a *app, c *client.Client, l listing, path string, query url.Values) error {
	if !l.All {
		_, err := eachPage(a, c, l, path, query, func(_ []json.RawMessage, body []byte) error { return a.rawJSON(body) })
		return err
	}
	lead := `{"items":[`
	if _, err := eachPage(a, c, l, path, query, func(items []json.RawMessage, _ []byte) error {
		for _, item := range items {
			if _, err := io.WriteString(a.stdout, lead+string(item)); err != nil {
				return err
			}
			lead = ",\n"
		}
		return nil
	}); err != nil {
		return err
	}
	if lead[0] == '{' {
		_, err := io.WriteString(a.stdout, lead+"]}\n")
		return err
	}
	_, err := io.WriteString(a.stdout, "]}\n")
	return err
}

// eachPage calls do for the first page, or for every page with --all. It returns the next cursor, which is empty after
// the last page.
func eachPage[T any](a *app, c *client.Client, l listing, path string, query url.Values,
	do func(items []T, body []byte) error) (next string, err error) {
	if query == nil {
		query = l.filters()
	}
	for {
		var page api.Page[T]
		body, err := c.Call(a.ctx, http.MethodGet, path, query, nil, &page)
		if err != nil {
			return "", err
		}
		allocateEmbedded(reflect.ValueOf(&page))
		if err := do(page.Items, body); err != nil {
			return "", err
		}
		if page.Next == "" || !l.All {
			if c.Truncated.Swap(false) {
				a.progress("some matches may be missing: type more of the name or number, or add --partner")
			}
			return page.Next, nil
		}
		query.Set("cursor", page.Next)
	}
}

// allItems returns the items of all pages of a list.
func allItems[T any](a *app, c *client.Client, path string, query url.Values) ([]T, error) {
	all := []T{}
	query.Set("limit", strconv.Itoa(api.MaxLimit))
	_, err := eachPage(a, c, listing{All: true}, path, query, func(items []T, _ []byte) error {
		all = append(all, items...)
		return nil
	})
	return all, err
}
