package cli

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"reflect"

	"github.com/edigw/edigw/internal/transport/client"
)

// connection holds the flags that select a gateway. If both are empty, the local gateway is used.
type connection struct {
	API   string `name:"api" setting:"" placeholder:"URL" help:"URL of the gateway's operations listener, such as http://127.0.0.1:8081 (default: the local gateway)."`
	Token string `setting:"" secret:"" placeholder:"TOKEN" help:"API token (default: the local gateway's token)."`
}

// client returns an API client for the given flags.
func (a *app) client(c connection) (*client.Client, error) { return client.New(a.endpoint(c)) }

// call sends one request and decodes the response into v. Both send and v may be nil. It also returns the body.
func (a *app) call(at connection, method, path string, query url.Values, send, v any) ([]byte, error) {
	gw, err := a.client(at)
	if err != nil {
		return nil, err
	}
	body, err := gw.Call(a.ctx, method, path, query, send, v)
	allocateEmbedded(reflect.ValueOf(v))
	return body, err
}

// allocateEmbedded gives the nil embedded pointers in a decoded response a zero value. Many API types embed a pointer,
// which encoding/json leaves nil if the response has none of its fields, as when another server answers at the address.
func allocateEmbedded(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		allocateEmbedded(v.Elem())
	case reflect.Slice:
		for i := 0; i < v.Len() && v.Type().Elem().Kind() == reflect.Struct; i++ {
			allocateEmbedded(v.Index(i))
		}
	case reflect.Struct:
		for field, value := range v.Fields() {
			if field.Anonymous && value.Kind() == reflect.Pointer && value.IsNil() && value.CanSet() {
				value.Set(reflect.New(field.Type.Elem()))
			}
			if field.IsExported() {
				allocateEmbedded(value)
			}
		}
	}
}

// download copies a response body to standard output.
func (a *app) download(at connection, path string, query url.Values) (err error) {
	gw, err := a.client(at)
	if err != nil {
		return err
	}
	resp, err := gw.Do(a.ctx, http.MethodGet, path, query, "", nil)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, resp.Body.Close()) }()
	if _, err := io.Copy(a.stdout, resp.Body); err != nil {
		return fmt.Errorf("the download was interrupted: %w; try again", err)
	}
	return nil
}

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
