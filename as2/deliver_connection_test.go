package as2

import (
	"encoding/json"
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

func TestAsynchronousMDNUsesTheConnectionSettings(t *testing.T) {
	t.Parallel()
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if user, password, _ := r.BasicAuth(); user != "north" || password != "s3cret" {
			w.WriteHeader(http.StatusUnauthorized)
		}
	}))
	defer server.Close()
	p := rules(func(p *partners.Partner) {
		p.AS2.MDNHosts, p.AS2.Send.URL = []string{server.Listener.Addr().String()}, server.URL+"/as2"
		p.AS2.Send.Connection = &partners.Connection{
			User: "north", PasswordSecret: "password",
			CA: string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})),
		}
	})
	d := &Deliverer{
		Partner: func(string) *partners.Partner { return p },
		Client: channel.WithEndpoints(&http.Client{Transport: &http.Transport{}},
			func(string) (string, error) { return "s3cret", nil }, func(string) error { return nil }),
	}
	body, err := json.Marshal(outbox.ReceiptBody{Type: "MDN", Address: server.URL + "/mdn", ContentType: "multipart/report"})
	if err != nil {
		t.Fatal(err)
	}
	if err := d.Target().Send(t.Context(), outbox.NewStep(outbox.Effect{Partner: p.ID}, outbox.Caused{Body: body}, nil)); err != nil {
		t.Error(err)
	}
}
