package rpc_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/tryton/rpc"
)

// loginCounter refuses and counts the logins whose password starts with "wrong".
type loginCounter struct{ refused int }

func (s *loginCounter) RoundTrip(r *http.Request) (*http.Response, error) {
	body, err := io.ReadAll(r.Body)
	status := http.StatusOK
	if strings.Contains(string(body), `"wrong`) {
		s.refused++
		status = http.StatusUnauthorized
	}
	return &http.Response{StatusCode: status, Body: io.NopCloser(strings.NewReader(`{"result": [1, "key"]}`))}, err
}

func TestNewSessionsStayBelowTheLoginLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server, logins := &loginCounter{}, &rpc.Logins{}
		try := func(password string, want error, refused int) {
			t.Helper()
			c := rpc.Client{HTTP: &http.Client{Transport: server}, URL: "http://erp.example/books", User: "edigw",
				Password: password, Session: &rpc.Session{}, Logins: logins}
			if err := c.Call(t.Context(), nil, "model.res.user.get_preferences"); !errors.Is(err, want) || server.refused != refused {
				t.Fatalf("%s: %v after %d failed logins, want %v after %d", password, err, server.refused, want, refused)
			}
		}
		for n := range 10 {
			try("wrong", adapter.ErrLoginRefused, min(n+1, 3))
		}
		try("right", nil, 3)
		for range 2 {
			time.Sleep(6 * time.Minute)
			server.refused = 0
			for n := range 10 {
				try(fmt.Sprint("wrong", n), adapter.ErrLoginRefused, min(n+1, 5))
			}
		}
		try("right", nil, 5)
	})
}
