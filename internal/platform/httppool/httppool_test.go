package httppool

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"
)

// get returns the client's address, as the server saw it.
func get(ctx context.Context, c *http.Client, url string) (string, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return "", err
	}
	resp, err := c.Do(r)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	return string(body), err
}

func TestRequestAfterATimeoutUsesANewConnection(t *testing.T) {
	t.Parallel()
	const short = 50 * time.Millisecond
	timeouts := map[string]func(c *http.Client, url string) error{
		"client": func(c *http.Client, url string) error {
			_, err := get(t.Context(), &http.Client{Transport: c.Transport, Timeout: short}, url)
			return err
		},
		"context": func(c *http.Client, url string) error {
			ctx, cancel := context.WithTimeout(t.Context(), short)
			defer cancel()
			_, err := get(ctx, c, url)
			return err
		},
		"cancellation": func(c *http.Client, url string) error {
			ctx, cancel := context.WithCancel(t.Context())
			time.AfterFunc(short, cancel)
			_, err := get(ctx, c, url)
			return err
		},
	}
	for _, http2 := range []bool{true, false} {
		waiting, release := make(chan string), make(chan struct{})
		s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch r.URL.Path {
			case "/no-body":
				w.(http.Flusher).Flush()
				<-r.Context().Done()
				panic(http.ErrAbortHandler)
			case "/no-headers":
				<-r.Context().Done()
				panic(http.ErrAbortHandler)
			case "/slow":
				waiting <- r.RemoteAddr
				<-release
			}
			_, _ = io.WriteString(w, r.RemoteAddr) // the client reports a failure
		}))
		s.EnableHTTP2 = http2
		s.StartTLS()
		t.Cleanup(s.Close)
		for name, timeOut := range timeouts {
			for _, path := range []string{"/no-headers", "/no-body"} {
				c := &http.Client{Transport: New(Settings(s.Client().Transport))}
				slow := make(chan error)
				go func() {
					_, err := get(t.Context(), c, s.URL+"/slow")
					slow <- err
				}()
				busy := <-waiting
				before, _ := get(t.Context(), c, s.URL)
				if again, err := get(t.Context(), c, s.URL); err != nil || again != before {
					t.Errorf("HTTP/2 %t: a healthy connection was not reused: %s, then %s, %v", http2, before, again, err)
				}
				if timeOut(c, s.URL+path) == nil {
					t.Errorf("HTTP/2 %t, %s, %s: no timeout", http2, name, path)
				}
				release <- struct{}{}
				if err := <-slow; err != nil {
					t.Errorf("HTTP/2 %t, %s, %s: a request in progress failed: %v", http2, name, path, err)
				}
				if after, err := get(t.Context(), c, s.URL); err != nil || after == before || after == busy {
					t.Errorf("HTTP/2 %t, %s, %s: used %s, %v after %s and %s", http2, name, path, after, err, before, busy)
				}
				c.CloseIdleConnections()
			}
		}
	}
}
