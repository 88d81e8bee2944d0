package as2

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

func TestAsynchronousMDNHasTheHeadersOfTheRouteButNotItsSubject(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.Header.Get("X-Route") != "MDN" || r.Header.Get("Subject") != "" || r.Header.Get("Content-Type") != "multipart/report" {
			t.Errorf("got %v", r.Header)
		}
	}))
	defer server.Close()
	p := rules(func(p *partners.Partner) {
		p.AS2.MDNHosts = []string{server.Listener.Addr().String()}
		p.Routing = &partners.RouteSpec{Subject: "Invoice", ContentType: "text/plain", Headers: map[string]string{"X-Route": "{type}"}}
	})
	d := &Deliverer{Partner: func(string) *partners.Partner { return p }, Client: server.Client()}
	body, err := json.Marshal(outbox.ReceiptBody{Type: "MDN", Address: server.URL + "/mdn", ContentType: "multipart/report"})
	if err != nil {
		t.Fatal(err)
	}
	if err := d.Target().Send(t.Context(), outbox.NewStep(outbox.Effect{Partner: p.ID}, outbox.Caused{Body: body}, nil)); err != nil {
		t.Error(err)
	}
}
