package web

import (
	"context"
	"crypto/rand"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// rig serves the console and the API on a database of its own.
type rig struct{ *webtest.Rig }

func serve(r *webtest.Rig) *rig {
	r.Handler = Handler(apiserver.New(r.Services))
	return &rig{r}
}

func newRig(t *testing.T) *rig { return serve(webtest.New(t)) }

func filled(t *testing.T) *rig { return serve(webtest.Filled(t)) }

// sessionOf gives a session of the rig's person of a role, begun and last used so long ago.
func (r *rig) sessionOf(role accounts.Role, age, idle time.Duration) string {
	r.T.Helper()
	session := rand.Text()
	sum := webtest.SHA256(session)
	if _, err := r.Pool.Exec(r.T.Context(), `insert into account_session (sha256, person, created_at, last_used_at) values ($1, $2, $3, $4)`,
		sum[:], "p. "+string(role), time.Now().Add(-age), time.Now().Add(-idle)); err != nil {
		r.T.Fatal(err)
	}
	return session
}

// browse asks for a page, or sends a form.
func (r *rig) browse(session, method, path string, form url.Values, headers ...string) webtest.Response {
	r.T.Helper()
	ctx, cancel := context.WithTimeout(r.T.Context(), wait.Stall)
	defer cancel()
	req := httptest.NewRequestWithContext(ctx, method, path, strings.NewReader(form.Encode()))
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	if session != "" {
		req.AddCookie(&http.Cookie{Name: sessionCookie, Value: session})
	}
	for pair := range slices.Chunk(headers, 2) {
		req.Header.Set(pair[0], pair[1])
	}
	w := httptest.NewRecorder()
	r.Handler.ServeHTTP(w, req)
	if ctx.Err() != nil {
		r.T.Errorf("%s %s did not end", method, path)
	}
	return webtest.Response{Status: w.Code, Header: w.Header(), Body: w.Body.String()}
}
