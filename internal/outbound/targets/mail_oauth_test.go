package targets

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/edigw/edigw/internal/store/outbox"
)

func TestMailObtainsAndRenewsItsToken(t *testing.T) {
	t.Parallel()
	var issuedTokens atomic.Int32
	provider := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		id, secret, _ := r.BasicAuth()
		if id != "app" || secret != "hidden" || r.FormValue("scope") != "mail.send" || r.FormValue("grant_type") != "client_credentials" {
			http.Error(w, "", http.StatusUnauthorized)
			return
		}
		n, lifetime := issuedTokens.Add(1), 3600
		if n == 1 {
			lifetime = 5
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"access_token": "token-%d", "token_type": "Bearer", "expires_in": %d}`, n, lifetime)
	}))
	t.Cleanup(provider.Close)

	ca, _, pair := issued(t)
	l, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: []tls.Certificate{pair}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	var valid atomic.Value // the only token that the server accepts
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			go takeMail(conn, func(line, _ string) string {
				switch {
				case strings.HasPrefix(line, "EHLO"):
					return "250-mail.example\r\n250 AUTH LOGIN XOAUTH2"
				case line == xoauth2(valid.Load().(string)):
					return "235 ok"
				case strings.HasPrefix(line, "AUTH"):
					return "535 5.7.3 Authentication unsuccessful"
				}
				return "250 ok"
			})
		}
	}()
	var m *Mail
	mailTo(t, l.Addr().String(), func(configured *Mail) {
		m = configured
		m.Spec.TLS, m.Spec.CA, m.Spec.User = "tls", ca, "edi"
		m.Spec.TokenURL, m.Spec.ClientID, m.Spec.ClientSecret, m.Spec.Scope = provider.URL, "app", "oauth", "mail.send"
	})
	sink, err := m.OpenSubscription()
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		name, valid string
		sent        int
	}{
		{"the first token", "token-1", 1},
		{"a token that is about to expire is replaced", "token-2", 1},
		{"a valid token is reused", "token-2", 1},
		{"the server has revoked the token", "token-3", 0},
		{"the retry has a new token", "token-3", 1},
	} {
		valid.Store(step.valid)
		if sent, _, err := sink.Send(t.Context(), []*outbox.Record{record()}); sent != step.sent || (err == nil) != (sent == 1) {
			t.Fatalf("%s: sent %d, %v", step.name, sent, err)
		}
	}
}
