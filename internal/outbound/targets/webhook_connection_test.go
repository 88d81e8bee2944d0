package targets

import (
	"context"
	"crypto/tls"
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/platform/httppool"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// serverWithADeadConnection stops answering on its first HTTP/2 connection but accepts new ones, as after the failover of a
// load balancer. The context ends when the first request has arrived, in place of a timeout.
func serverWithADeadConnection(t *testing.T) (context.Context, *httptest.Server) {
	var first sync.Once
	var dead string
	ctx, timeOut := context.WithCancel(t.Context())
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		first.Do(func() {
			dead = r.RemoteAddr
			timeOut()
			<-r.Context().Done()
		})
		if r.RemoteAddr == dead {
			panic(http.ErrAbortHandler)
		}
	}))
	s.EnableHTTP2 = true
	s.StartTLS()
	t.Cleanup(s.Close)
	return ctx, s
}

func TestWebhookDeliversAfterItsConnectionHasTimedOut(t *testing.T) {
	t.Parallel()
	ctx, s := serverWithADeadConnection(t)
	guard, err := NewGuard([]string{"127.0.0.1"})
	if err != nil {
		t.Fatal(err)
	}
	secret := NewWebhookSecret()
	sink, err := (&Webhook{
		URL: s.URL, Names: []string{"erp"}, Secret: func(string) (string, error) { return secret, nil }, Guard: guard, Now: time.Now,
		CA: string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw})),
	}).Open()
	if err != nil {
		t.Fatal(err)
	}
	defer sink.Close()
	batch := []*outbox.Record{record()}
	if sent, _, err := sink.Send(ctx, batch); sent != 0 || err == nil {
		t.Fatalf("the first attempt sent %d events: %v", sent, err)
	}
	if sent, _, err := sink.Send(t.Context(), batch); sent != 1 || err != nil {
		t.Errorf("the next attempt sent %d events: %v", sent, err)
	}
}

func TestClientsLeaveAConnectionThatHasTimedOut(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"the guard's client", "a partner's client", "a partner's client with connection settings"} {
		ctx, s := serverWithADeadConnection(t)
		guard, err := NewGuard([]string{"127.0.0.1"})
		if err != nil {
			t.Fatal(err)
		}
		client := guard.client(0, &tls.Config{RootCAs: httppool.Settings(s.Client().Transport).TLSClientConfig.RootCAs})
		endpoint := channel.Endpoint{Partner: "acme", URL: s.URL}
		switch name {
		case "a partner's client with connection settings":
			ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw})
			endpoint.Connection = &partners.Connection{CA: string(ca)}
			fallthrough
		case "a partner's client":
			client = channel.WithEndpoints(client, nil, nil)
		}
		attempt := func(ctx context.Context) (*http.Response, error) {
			c, err := endpoint.Client(client, s.URL)
			if err != nil {
				t.Fatal(err)
			}
			r, _ := http.NewRequestWithContext(ctx, http.MethodPost, s.URL, nil) // the URL is valid
			return c.Do(r)
		}
		if _, err := attempt(ctx); err == nil {
			t.Fatalf("%s: the first attempt succeeded", name)
		}
		resp, err := attempt(t.Context())
		if err != nil || resp.ProtoMajor != 2 {
			t.Fatalf("%s: the next attempt got %v, %v", name, resp, err)
		}
		resp.Body.Close()
	}
}
