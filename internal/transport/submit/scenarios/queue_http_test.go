//go:build integration

package scenarios_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/edigw/edigw/as2"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/partners"
)

// toServer is a real channel that is given the settings for a test server.
type toServer struct {
	channel.Channel
	url, mdn string
}

func (c *toServer) Send(ctx context.Context, p *partners.Partner, m *channel.Message) (channel.Receipt, error) {
	q := *p
	q.Send.HTTP = &partners.HTTPSend{URL: c.url}
	q.AS2.Send = partners.AS2Send{URL: c.url, From: "NORTH", To: "ACME", Signature: "none", Encryption: "none", MDN: c.mdn}
	return c.Channel.Send(ctx, &q, m)
}

// serve sends acme's messages to handler, by "http" or by "as2" without an MDN.
func (r *rig) serve(by string, handler http.HandlerFunc) *toServer {
	server := httptest.NewServer(handler)
	r.t.Cleanup(server.Close)
	guard, err := targets.NewGuard([]string{"127.0.0.1"})
	r.check(err)
	c := &toServer{&targets.HTTPChannel{Guard: guard, Client: guard.Client(0), Now: time.Now}, server.URL + "/edi", "none"}
	if by == "as2" {
		c.Channel = &as2.Channel{Sender: &as2.Sender{Client: server.Client(), Now: time.Now}}
	}
	r.sendTo(c)
	return c
}

func TestRetryAfterIsHonoured(t *testing.T) {
	for _, by := range []string{"http", "as2"} {
		for _, status := range []int{http.StatusTooManyRequests, http.StatusServiceUnavailable} {
			t.Run(fmt.Sprint(by, status), func(t *testing.T) {
				r := newRig(t, "in_flight: 4")
				var requests atomic.Int32
				r.serve(by, func(w http.ResponseWriter, _ *http.Request) {
					w.Header().Set("Retry-After", "600")
					w.WriteHeader([]int{http.StatusTooManyRequests, status}[requests.Add(1)%2])
				})
				m := r.queue("I1")
				r.queue("I2")
				r.check(r.take().Do(t.Context()))
				r.runFor(9 * time.Minute)
				if m, err := r.Store.Get(t.Context(), m.ID); err != nil || m.Attempts != 1 || r.queueStatus().Failures != 1 {
					t.Errorf("before the time has passed, the queue is %+v, %v", r.queueStatus(), err)
				}
				if r.runFor(10 * time.Minute); requests.Load() != 2 {
					t.Errorf("afterwards, the queue is %+v", r.queueStatus())
				}
			})
		}
	}
}

func TestBrokenEndpointKeepsTheQueue(t *testing.T) {
	for name, c := range map[string]struct {
		by, mdn        string
		status, queued int
	}{
		"maintenance page": {"as2", "unsigned", http.StatusOK, 17},
		"404 over AS2":     {"as2", "none", http.StatusNotFound, 20},
		"404 over HTTP":    {"http", "", http.StatusNotFound, 20},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, "")
			server := r.serve(c.by, func(w http.ResponseWriter, request *http.Request) {
				if request.URL.Path == "/edi" {
					w.Header().Set("Content-Type", "text/html")
					w.WriteHeader(c.status)
					fmt.Fprint(w, "<html>Back soon</html>")
				}
			})
			server.mdn = c.mdn
			for i := range 20 {
				r.queue(fmt.Sprint("I", i+1))
			}
			r.runFor(40 * time.Second)
			if queued := r.count(outbound.Filter{Status: outbound.Queued}); queued != c.queued || !r.queueStatus().Paused {
				t.Errorf("%d messages are queued, want %d; the queue is %+v", queued, c.queued, r.queueStatus())
			}
			server.url, server.mdn = server.url+"/new", "none"
			r.configure("acknowledge_within: 2h")
			r.check(r.Store.ResumeChanged(t.Context()))
			if r.runFor(0); r.queueStatus().Waiting > 0 || r.count(outbound.Filter{NeedsAttention: true}) > 20-c.queued {
				t.Errorf("after the fix, the queue is %+v", r.queueStatus())
			}
		})
	}
}

func TestMessageThatAlwaysGetsAnErrorNeedsAttention(t *testing.T) {
	for _, status := range []int{http.StatusInternalServerError, http.StatusConflict} {
		t.Run(fmt.Sprint(status), func(t *testing.T) {
			r := newRig(t, "")
			r.serve("http", func(w http.ResponseWriter, request *http.Request) {
				if body, err := io.ReadAll(request.Body); err != nil || strings.Contains(string(body), "+I1+") {
					w.WriteHeader(status)
				}
			})
			bad, next := r.queue("I1"), r.queue("I2")
			r.runFor(15 * time.Second)
			if r.is(next, outbound.Delivered); !r.is(bad, outbound.Unknown).NeedsAttention {
				t.Error("the failing message needs no attention")
			}
		})
	}
}
