package cli

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
)

// stubbedAPI is a loopback API for states that a real gateway reaches only after failures or weeks of traffic.
type stubbedAPI struct {
	t        *testing.T
	env      []string
	mu       sync.Mutex
	requests []string
}

// newStubbedAPI serves a JSON body for each "METHOD /path" below /api/v1. Other requests get status 404.
func newStubbedAPI(t *testing.T, bodies map[string]string) *stubbedAPI {
	t.Helper()
	s := &stubbedAPI{t: t}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		sent, err := io.ReadAll(r.Body)
		if err != nil {
			t.Error(err)
		}
		s.mu.Lock()
		s.requests = append(s.requests, words(r.Method, strings.TrimPrefix(r.RequestURI, "/api/v1"), string(sent)))
		s.mu.Unlock()
		body, ok := bodies[r.Method+" "+strings.TrimPrefix(r.URL.Path, "/api/v1")]
		if !ok {
			http.NotFound(w, r)
			return
		}
		if _, err := io.WriteString(w, body); err != nil {
			t.Error(err)
		}
	}))
	t.Cleanup(server.Close)
	s.env = []string{"EDIGW_DATA_DIR=" + t.TempDir(), "EDIGW_API=" + server.URL, "EDIGW_TOKEN=test"}
	return s
}

// run runs a command and requires the given exit code.
func (s *stubbedAPI) run(code int, args ...string) ran {
	s.t.Helper()
	return requireExitCode(s.t, code, edigw(s.t, "", s.env, args...))
}

// takeRequests returns the method, URI and body of each request since the previous call.
func (s *stubbedAPI) takeRequests() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	taken := s.requests
	s.requests = nil
	return taken
}

// requireWriteErrorsFail fails each write of a command's output in turn, and requires a failure exit code every time.
func (s *stubbedAPI) requireWriteErrorsFail(args ...string) {
	s.t.Helper()
	for n := 0; ; n++ {
		out := &nthLineFails{line: n}
		code := Run(s.t.Context(), args, nil, out, io.Discard, lookup(s.env))
		if !out.failed {
			return
		}
		if code != exitFailed {
			s.t.Errorf("%v: exit %d after a write error in line %d", args, code, n)
		}
		n = out.seen - 1
	}
}

// nthLineFails fails the write that completes the given line, counted from 0.
type nthLineFails struct {
	line, seen int
	failed     bool
}

func (w *nthLineFails) Write(p []byte) (int, error) {
	if !w.failed {
		w.seen += strings.Count(string(p), "\n")
		if w.failed = w.seen > w.line; w.failed {
			return 0, errors.New("no space left on device")
		}
	}
	return len(p), nil
}

func requireExitCode(t *testing.T, code int, r ran) ran {
	t.Helper()
	if r.code != code {
		t.Fatalf("exit %d, want %d\n%s%s", r.code, code, r.out, r.stderr)
	}
	return r
}

// requireLineWith requires one line of text to contain all the values in order, each as whole words.
func requireLineWith(t *testing.T, text string, values ...string) {
	t.Helper()
	separators := strings.NewReplacer(", ", " ", ": ", " ", ".\n", " ", "(", " ", ")", " ")
	found := slices.ContainsFunc(strings.SplitAfter(text, "\n"), func(line string) bool {
		line = " " + strings.Join(strings.Fields(separators.Replace(line)), " ") + " "
		for _, v := range values {
			_, rest, ok := strings.Cut(line, " "+v+" ")
			if !ok {
				return false
			}
			line = " " + rest
		}
		return true
	})
	if !found {
		t.Errorf("no line has %q:\n%s", values, text)
	}
}
