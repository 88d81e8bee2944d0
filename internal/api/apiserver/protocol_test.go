package apiserver

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
)

// What clients and the libraries under them do beside the API's own words.
func TestProtocol(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	admin := r.Tokens[accounts.Admin]
	const body = `{"person":"p. viewer","role":"viewer","label":"l"}`
	t.Run("a body that is compressed is refused, and what is taken is said", func(t *testing.T) {
		var packed bytes.Buffer
		z := gzip.NewWriter(&packed)
		if _, err := z.Write([]byte(body)); err != nil {
			t.Fatal(err)
		}
		if err := z.Close(); err != nil {
			t.Fatal(err)
		}
		for _, c := range []struct{ method, path, contentType string }{
			{"POST", "/tokens", "application/json"}, {"PUT", "/partners", "application/yaml"}, {"POST", "/configuration/diff", "application/yaml"},
		} {
			a := r.Ask(admin, c.method, c.path, packed.String(), "Content-Type", c.contentType, "Content-Encoding", "gzip")
			if p := a.Problem(t); a.Status != http.StatusUnsupportedMediaType || p.Type != "bad-body" || !strings.Contains(p.Detail, "Content-Encoding: gzip") || a.Header.Get("Accept-Encoding") != "identity" {
				t.Errorf("%s: %d %v %+v", c.path, a.Status, a.Header, p)
			}
		}
		if a := r.Ask(admin, "POST", "/tokens", body, "Content-Type", "application/json", "Content-Encoding", "identity"); a.Status != http.StatusCreated {
			t.Errorf("identity: %d %s", a.Status, a.Body)
		}
	})
	t.Run("an answer is never compressed, whatever is asked for", func(t *testing.T) {
		if a := r.Ask(admin, "GET", "/partners", "", "Accept-Encoding", "gzip, br"); a.Header.Get("Content-Encoding") != "" || !strings.HasPrefix(a.Body, "{") {
			t.Errorf("%v %s", a.Header, a.Body)
		}
	})
	t.Run("who waits to be told to go on is told, or why not, before the body is sent", func(t *testing.T) {
		s := httptest.NewServer(r.Handler)
		defer s.Close()
		for token, want := range map[string]int{admin: http.StatusContinue, "edigw_t_nobody": http.StatusUnauthorized, r.Tokens[accounts.Viewer]: http.StatusForbidden} {
			conn, err := net.Dial("tcp", s.Listener.Addr().String())
			if err != nil {
				t.Fatal(err)
			}
			fmt.Fprintf(conn, "POST /api/v1/tokens HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer %s\r\nContent-Type: application/json\r\nContent-Length: %d\r\nExpect: 100-continue\r\n\r\n", token, len(body))
			in := bufio.NewReader(conn)
			status := func() int {
				resp, err := http.ReadResponse(in, nil)
				if err != nil {
					t.Fatal(err)
				}
				if _, err := io.Copy(io.Discard, resp.Body); err != nil {
					t.Fatal(err)
				}
				return resp.StatusCode
			}
			if got := status(); got != want {
				t.Errorf("%d, want %d", got, want)
			}
			if want == http.StatusContinue {
				fmt.Fprint(conn, strings.Replace(body, `"l"}`, `"m"}`, 1))
				if got := status(); got != http.StatusCreated {
					t.Errorf("behind the body: %d", got)
				}
			}
			if err := conn.Close(); err != nil {
				t.Fatal(err)
			}
		}
	})
	t.Run("a parameter that no route knows is refused by all of them", func(t *testing.T) {
		for _, rt := range Routes {
			path := strings.NewReplacer("{partner}", "acme", "{organisation}", "north", "{message_id}", "x", "{revision}", "1", "{label}", "l", "{subscription}", "s", "{person}", "p", "{name}", "n", "{section}", "s").Replace(rt.Path)
			for strings.Contains(path, "{") {
				from, to := strings.Index(path, "{"), strings.Index(path, "}")
				path = path[:from] + "00000000-0000-0000-0000-000000000001" + path[to+1:]
			}
			a := r.Ask(admin, rt.Method, path+"?nothing=1", "{}", "Content-Type", "application/json")
			if p := a.Problem(t); a.Status != http.StatusBadRequest || p.Type != "unknown-parameter" || !strings.Contains(p.Detail, `"nothing"`) {
				t.Errorf("%s (%s): %d %s", rt.id, path, a.Status, a.Body)
			}
		}
	})
}
