package apiserver

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/go-chi/chi/v5"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
)

// ErrNoRoute is the error of Invoke for a request that matches no route.
var ErrNoRoute = errors.New("no such route")

// routeFinder maps a method and path to the pattern of a route.
var routeFinder = sync.OnceValue(func() *chi.Mux {
	mux := chi.NewRouter()
	for _, rt := range Routes {
		mux.Method(rt.Method, rt.Path, http.NotFoundHandler())
	}
	return mux
})

// Invoke runs a request in this process on behalf of a user whom the caller has authenticated. It checks roles, rights
// and parameters as for a request with a token, and returns an error instead of rendering it.
func (a *Server) Invoke(w http.ResponseWriter, r *http.Request, who accounts.Identity) (err error) {
	found := chi.NewRouteContext()
	r = r.Clone(context.WithValue(r.Context(), chi.RouteCtxKey, found))
	r.URL.RawPath = r.URL.EscapedPath()
	pattern := routeFinder().Find(found, r.Method, strings.TrimPrefix(r.URL.RawPath, api.Prefix))
	i := slices.IndexFunc(Routes, func(rt Route) bool { return rt.Method == r.Method && rt.Path == pattern })
	if i < 0 {
		return ErrNoRoute
	}
	c := &call{api: a, route: &Routes[i], w: w, r: r, who: who}
	if err := c.allowed(); err != nil {
		return err
	}
	if c.query, err = parseQuery(r.URL.RawPath, r.URL.RawQuery, c.route.Query); err != nil {
		return err
	}
	return c.run()
}

// Recorder is a ResponseWriter for Invoke that receives a response as a Go value instead of JSON. The zero value is
// ready to use.
type Recorder struct {
	bytes.Buffer          // the body of a route that does not reply with JSON
	Value        any      // the value that the route replied with
	Releases     []func() // free the memory reserved for Value; the caller must run them

	header http.Header
}

// Header returns the response headers.
func (r *Recorder) Header() http.Header {
	if r.header == nil {
		r.header = http.Header{}
	}
	return r.header
}

// WriteHeader does nothing, because Invoke reports a failure as an error.
func (r *Recorder) WriteHeader(int) {}

// Flush does nothing. A download fails on a writer that cannot flush.
func (r *Recorder) Flush() {}

// recorder returns the Recorder that receives the response of this call, or nil.
func (c *call) recorder() *Recorder {
	w := c.w
	if redacting, ok := w.(*redactingWriter); ok {
		w = redacting.to
	}
	to, _ := w.(*Recorder)
	return to
}
