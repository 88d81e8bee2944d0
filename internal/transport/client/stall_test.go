package client

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestStallTransport(t *testing.T) {
	t.Parallel()
	release := make(chan struct{})
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/full":
			<-release
		case "/halt":
			_, _ = io.WriteString(w, "half of ") // the client's end shows it
			_ = http.NewResponseController(w).Flush()
			<-release
		}
	}))
	defer s.Close()
	defer close(release)
	client := func(still time.Duration) *http.Client {
		return &http.Client{Transport: stallTransport{http.DefaultTransport, still}}
	}
	stalled := func(t *testing.T, err error) {
		t.Helper()
		if e := (*stallError)(nil); !errors.As(err, &e) {
			t.Errorf("%v", err)
		}
	}
	t.Run("an upload that the other side takes no more of is broken off", func(t *testing.T) {
		_, err := client(200*time.Millisecond).Post(s.URL+"/full", "text/plain", bottomless{})
		stalled(t, err)
	})
	t.Run("an answer that stands still is broken off", func(t *testing.T) {
		resp, err := client(100 * time.Millisecond).Get(s.URL + "/halt")
		if err == nil { // on a busy machine, the header is already too late
			_, err = io.ReadAll(resp.Body)
			err = errors.Join(err, resp.Body.Close())
		}
		stalled(t, err)
	})
	t.Run("a slow body goes through, however long it takes in all", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			body, more := io.Pipe()
			go func() {
				for range 10 {
					time.Sleep(time.Second)
					if _, err := io.WriteString(more, "x"); err != nil {
						break // the test sees that no answer came
					}
				}
				_ = more.Close() // it never fails
			}()
			slow := &http.Client{Transport: stallTransport{echoTransport{}, 2 * time.Second}}
			resp, err := slow.Post(s.URL, "text/plain", body)
			if err != nil {
				t.Fatal(err)
			}
			if text, err := io.ReadAll(resp.Body); err != nil || string(text) != "xxxxxxxxxx" {
				t.Errorf("%q, %v", text, err)
			}
			if err := resp.Body.Close(); err != nil {
				t.Error(err)
			}
		})
	})
	t.Run("a gateway that is not there is told as such", func(t *testing.T) {
		gone := httptest.NewServer(nil)
		gone.Close()
		_, err := client(time.Minute).Get(gone.URL)
		if e := (*stallError)(nil); err == nil || errors.As(err, &e) {
			t.Errorf("%v", err)
		}
	})
}

// bottomless is a body that fills every buffer on the way.
type bottomless struct{}

func (bottomless) Read(p []byte) (int, error) { return len(p), nil }

// echoTransport responds with the request's body, unless the request is cancelled while that is read.
type echoTransport struct{}

func (echoTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	body, err := io.ReadAll(r.Body)
	if err := errors.Join(err, r.Body.Close(), r.Context().Err()); err != nil {
		return nil, err
	}
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(string(body)))}, nil
}
