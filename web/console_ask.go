package web

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/go-chi/chi/v5"
)

// get asks a route of the API as the person who is signed in. T is the type that the route
// replies with, []byte for one that writes its answer itself, or any where it does not matter.
func get[T any](v *visit, target string) (T, error) { return ask[T](v, http.MethodGet, target, nil) }

// post is get for a route that does something; body goes as JSON, nil is none.
func post[T any](v *visit, target string, body any) (T, error) {
	return ask[T](v, http.MethodPost, target, body)
}

// getAll is get for all pages of a list that is short by its nature, as that of partners.
func getAll[T any](v *visit, target string) (all []T, err error) {
	for cursor := ""; ; {
		p, err := get[page[T]](v, link(target, "limit", maxLimit, "cursor", cursor))
		if all, cursor = append(all, p.Items...), p.Next; err != nil || cursor == "" {
			return all, err
		}
	}
}

// ask is get and post with any method, and with headers as names and values in turn. A body of
// []byte goes as it is. The answer's headers are in v.answered.
func ask[T any](v *visit, method, target string, body any, headers ...string) (value T, err error) {
	answer := &kept{header: http.Header{}, visit: v}
	if err := v.route(answer, method, target, body, headers); err != nil {
		return value, err
	}
	if v.answered = answer.header; answer.value == nil {
		answer.value = answer.Bytes()
	}
	value, ok := answer.value.(T)
	if !ok {
		return value, fmt.Errorf("%s %s replies with %T, not %T", method, target, answer.value, value)
	}
	return value, nil
}

// download hands the answer of a route to the browser as it comes.
func (v *visit) download(target string) error { return v.route(v.w, http.MethodGet, target, nil, nil) }

// route runs one with all its checks but that of a token.
func (v *visit) route(w http.ResponseWriter, method, target string, body any, headers []string) (err error) {
	text, raw := body.([]byte)
	if !raw && body != nil {
		if text, err = json.Marshal(body); err != nil {
			return err
		}
	}
	found := chi.NewRouteContext()
	r, err := http.NewRequestWithContext(context.WithValue(v.ctx(), chi.RouteCtxKey, found), method, Prefix+target, bytes.NewReader(text))
	if err != nil {
		return err
	}
	r.RemoteAddr, r.URL.RawPath = v.r.RemoteAddr, r.URL.EscapedPath()
	r.Header.Set("Content-Type", "application/json")
	for pair := range slices.Chunk(headers, 2) {
		r.Header.Set(pair[0], pair[1])
	}
	pattern := v.routes.Find(found, method, strings.TrimPrefix(r.URL.RawPath, Prefix))
	i := slices.IndexFunc(Routes, func(rt Route) bool { return rt.Method == method && rt.Path == pattern })
	if i < 0 { // a name in the path is empty
		return objection(http.StatusNotFound, "error.nowhere")
	}
	c := &call{api: v.api, route: &Routes[i], w: w, r: r, who: v.who}
	if err := c.allowed(); err != nil {
		return err
	}
	if c.query, err = parseQuery(r.URL.RawPath, r.URL.RawQuery, c.route.Query); err != nil {
		return err
	}
	return c.run()
}

// kept takes a route's answer in the place of a client.
type kept struct {
	bytes.Buffer
	visit  *visit
	header http.Header
	value  any // that was replied, before it would be JSON
}

func (k *kept) Header() http.Header { return k.header }

func (k *kept) WriteHeader(int) {}

// at is the path of these parts, each escaped: of a page, or of a route below Prefix.
func at(parts ...any) string {
	var b strings.Builder
	for _, p := range parts {
		b.WriteString("/" + url.PathEscape(fmt.Sprint(p)))
	}
	return b.String()
}

// link sets parameters of an address, names and values in turn; an empty value takes one away.
func link(address string, pairs ...any) string {
	path, raw, _ := strings.Cut(address, "?")
	query, _ := url.ParseQuery(raw) // what cannot be read is left out
	for pair := range slices.Chunk(pairs, 2) {
		query.Set(fmt.Sprint(pair[0]), fmt.Sprint(pair[1]))
	}
	for name := range query {
		if query.Get(name) == "" {
			query.Del(name)
		}
	}
	if len(query) == 0 {
		return path
	}
	return path + "?" + query.Encode()
}

// filtered hands parameters of the page's address, and its cursor, on to a list of the API.
func (v *visit) filtered(target string, names ...string) string {
	query := v.r.URL.Query()
	for _, name := range slices.Concat(names, []string{"cursor"}) {
		if value := strings.TrimSpace(query.Get(name)); value != "" {
			target = link(target, name, value)
		}
	}
	return target
}

// field is a value of the form or of the address, without space around it.
func (v *visit) field(name string) string { return strings.TrimSpace(v.r.Form.Get(name)) }

// param is a part of the page's path, unescaped; "" where it is no text.
func (v *visit) param(name string) string {
	value, _ := (&call{r: v.r}).path(name) // "" names nothing
	return value
}
