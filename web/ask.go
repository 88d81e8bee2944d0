package web

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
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
		p, err := get[api.Page[T]](v, link(target, "limit", api.MaxLimit, "cursor", cursor))
		if all, cursor = append(all, p.Items...), p.Next; err != nil || cursor == "" {
			return all, err
		}
	}
}

// ask is get and post with any method, and with headers as names and values in turn. A body of
// []byte goes as it is. The answer's headers are in v.answered.
func ask[T any](v *visit, method, target string, body any, headers ...string) (value T, err error) {
	answer := &apiserver.Recorder{}
	err = v.route(answer, method, target, body, headers)
	if v.releases = append(v.releases, answer.Releases...); err != nil {
		return value, err
	}
	if v.answered = answer.Header(); answer.Value == nil {
		answer.Value = answer.Bytes()
	}
	if told, changes := answer.Value.(api.ConfigurationChanges); changes {
		v.lapses = append(v.lapses, told.Lapses...)
	}
	value, ok := answer.Value.(T)
	if !ok {
		return value, fmt.Errorf("%s %s replies with %T, not %T", method, target, answer.Value, value)
	}
	return value, nil
}

// download hands the answer of a route to the browser as it comes.
func (v *visit) download(target string) error { return v.route(v.w, http.MethodGet, target, nil, nil) }

// route runs one with all its checks but that of a token.
func (v *visit) route(w http.ResponseWriter, method, target string, body any, headers []string) (err error) {
	text, raw := body.([]byte)
	content, streamed := body.(io.Reader)
	if !raw && !streamed && body != nil {
		if text, err = json.Marshal(body); err != nil {
			return err
		}
	}
	if !streamed {
		content = bytes.NewReader(text)
	}
	r, err := http.NewRequestWithContext(v.ctx(), method, api.Prefix+target, content)
	if err != nil {
		return err
	}
	r.RemoteAddr = v.r.RemoteAddr
	r.Header.Set("Content-Type", "application/json")
	for pair := range slices.Chunk(headers, 2) {
		r.Header.Set(pair[0], pair[1])
	}
	err = v.api.Invoke(w, r, v.who)
	if errors.Is(err, apiserver.ErrNoRoute) { // a name in the path is empty
		return objection(http.StatusNotFound, "error.nowhere")
	}
	return err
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
	value, _ := apiserver.PathParameter(v.r, name) // "" names nothing
	return value
}
