package apiserver

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"github.com/go-chi/chi/v5"
	"github.com/go-chi/chi/v5/middleware"
	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/backend"
)

// methods are the HTTP methods that routes can have (RFC 9110 §9, RFC 5789).
var methods = []string{http.MethodGet, http.MethodHead, http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete}

// Router returns the router of the operations listener, with the API, the health checks and the metrics. If unknownPage
// is not nil, it responds to a browser that requests a page with no route.
func (a *Server) Router(unknownPage http.HandlerFunc) *chi.Mux {
	mux := chi.NewRouter()
	if observe := backend.TestObserver.Load(); observe != nil {
		mux.Use(func(next http.Handler) http.Handler { return (*observe)(openAPIText, next) })
	}
	mux.Use(a.paced, headers, middleware.GetHead)
	mux.NotFound(func(w http.ResponseWriter, r *http.Request) {
		if unknownPage != nil && isForPeople(r) {
			unknownPage(w, r)
			return
		}
		a.Render(w, r, &api.Problem{Status: http.StatusNotFound, Type: "not-found",
			Detail: "no route for " + r.URL.Path + "; /api/v1/openapi.json lists the routes"})
	})
	mux.MethodNotAllowed(func(w http.ResponseWriter, r *http.Request) {
		if unknownPage != nil && isForPeople(r) { // the address of a form that was sent, opened again
			unknownPage(w, r)
			return
		}
		offered := offered(mux, r)
		w.Header().Set("Allow", strings.Join(offered, ", ")) // RFC 9110 §15.5.6
		if r.Method == http.MethodOptions {                  // §9.3.7: nothing but what the document says
			w.WriteHeader(http.StatusNoContent)
			return
		}
		a.Render(w, r, &api.Problem{Status: http.StatusMethodNotAllowed, Type: "method-not-allowed",
			Detail: r.Method + " is not allowed here; use " + strings.Join(offered, ", ") + "; /api/v1/openapi.json lists the routes"})
	})
	mux.Get("/livez", a.livez)
	mux.Get("/readyz", a.readyz)
	mux.Get("/metrics", a.metrics)
	if a.Profiling {
		mux.Get(profileRoute.Path, a.handle(&profileRoute))
	}
	for i := range Routes {
		mux.MethodFunc(Routes[i].Method, api.Prefix+Routes[i].Path, a.handle(&Routes[i]))
	}
	return mux
}

// offered lists the methods that are allowed on the request's path.
func offered(mux *chi.Mux, r *http.Request) []string {
	path := r.URL.RawPath
	if path == "" {
		path = r.URL.Path
	}
	var list []string
	for _, m := range methods {
		if mux.Match(chi.NewRouteContext(), m, path) || m == http.MethodHead && slices.Contains(list, http.MethodGet) {
			list = append(list, m)
		}
	}
	return append(list, http.MethodOptions)
}

// requestIDKey is the context key of the request ID.
type requestIDKey struct{}

// headers is middleware that assigns a request ID and sets the headers that prevent caching, framing and type sniffing.
func headers(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		id := uuid.NewString()
		h := w.Header()
		h.Set("X-Request-Id", id)
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Cache-Control", "no-store")
		h.Set("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'")
		h.Set("Referrer-Policy", "no-referrer")
		next.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), requestIDKey{}, id)))
	})
}

// RequestID returns the ID that identifies a request in its response and in the log.
func RequestID(r *http.Request) string {
	id, _ := r.Context().Value(requestIDKey{}).(string) // headers put it there
	return id
}

// handle returns the handler of a route. It admits the request, runs the route and renders any error.
func (a *Server) handle(rt *Route) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		c := &call{api: a, route: rt, w: w, r: r}
		err := c.admit()
		if err == nil {
			err = c.run()
		}
		if err != nil {
			a.Render(w, r, err)
		}
	}
}

// isForPeople reports whether a browser requests a console page.
func isForPeople(r *http.Request) bool {
	return r.Method == http.MethodGet && !strings.HasPrefix(r.URL.Path, "/api/") && strings.Contains(r.Header.Get("Accept"), "text/html")
}
