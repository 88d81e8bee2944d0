// Package apicheck validates the API's responses in tests against the strict form of the OpenAPI document. An
// undocumented status, content type, field or value fails a test. The responses themselves pass unchanged.
//
// A test that runs a server in its own process calls [Watch] first, as webtest.New does. The binaries of package testkit
// end at a violation, which package site reports from their log.
package apicheck

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/go-chi/chi/v5"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apischema"
	"github.com/edigw/edigw/internal/api/backend"
	"github.com/edigw/edigw/internal/testkit"
)

// maxBody is the size above which only the status and the content type are checked. Decoding a larger body would distort
// the tests of peak memory.
const maxBody = 4 << 20

// unreported holds the violations of the servers in this process until a test ends.
var unreported struct {
	sync.Mutex
	list []string
}

var watchServers = sync.OnceFunc(func() {
	install(func(violation string) {
		unreported.Lock()
		defer unreported.Unlock()
		unreported.list = append(unreported.list, violation)
	})
})

// Watch validates the responses of every server that this process creates from now on. A violation fails the next
// watching test that ends, which among parallel tests need not be the one that sent the request.
func Watch(t testing.TB) {
	watchServers()
	t.Cleanup(func() {
		unreported.Lock()
		defer unreported.Unlock()
		for _, violation := range unreported.list {
			t.Errorf("%s%s (in this or a parallel test)", testkit.APIViolation, violation)
		}
		unreported.list = nil
	})
}

// WatchProgram is Watch for a binary. It writes the first violation to standard error and ends the process, so
// that a test which does not read the log fails too.
func WatchProgram() {
	install(func(violation string) {
		fmt.Fprintln(os.Stderr, testkit.APIViolation+violation)
		os.Exit(1)
	})
}

func install(report func(violation string)) {
	observer := backend.Observer((&checker{report: report}).observe)
	backend.TestObserver.Store(&observer)
}

// checker validates responses. It parses the document for the first, and compiles each schema when it is first needed.
type checker struct {
	report func(violation string)

	parse    sync.Once
	document *apischema.Document
	err      error // of parsing
}

// observe is a backend.Observer.
func (c *checker) observe(document []byte, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasPrefix(r.URL.Path, api.Prefix+"/") || r.Method == http.MethodOptions {
			next.ServeHTTP(w, r)
			return
		}
		seen := &response{ResponseWriter: w}
		next.ServeHTTP(seen, r)
		if r.Context().Err() != nil && !seen.hasWholeJSON() {
			return // the client has disconnected, and the handler has given up
		}
		seen.begin(http.StatusOK) // if the handler has written nothing
		c.parse.Do(func() { c.document, c.err = apischema.Parse(document) })
		path := strings.TrimPrefix(chi.RouteContext(r.Context()).RoutePattern(), api.Prefix)
		for _, fault := range c.faults(r.Method, path, seen) {
			c.report(fmt.Sprintf("%s %s: %d: %s", r.Method, r.URL.RequestURI(), seen.status, fault))
		}
	})
}

// response records what a handler sends.
type response struct {
	http.ResponseWriter
	status      int
	contentType string
	size        int
	body        bytes.Buffer // only of JSON
	incomplete  bool         // the body is too large, or the client did not take all of it
}

func (r *response) Unwrap() http.ResponseWriter { return r.ResponseWriter }

func (r *response) WriteHeader(status int) {
	r.begin(status)
	r.ResponseWriter.WriteHeader(status)
}

func (r *response) Write(p []byte) (int, error) {
	r.begin(http.StatusOK)
	n, err := r.ResponseWriter.Write(p)
	r.size += len(p)
	r.incomplete = r.incomplete || err != nil || r.size > maxBody
	if r.incomplete {
		r.body = bytes.Buffer{}
	} else if r.isJSON() {
		r.body.Write(p)
	}
	return n, err
}

func (r *response) begin(status int) {
	if r.status == 0 {
		r.status = status
		r.contentType = r.Header().Get("Content-Type")
	}
}

func (r *response) isJSON() bool { return strings.HasSuffix(r.contentType, "json") }

func (r *response) hasWholeJSON() bool { return json.Valid(r.body.Bytes()) }
