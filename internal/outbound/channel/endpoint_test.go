package channel_test

import (
	"cmp"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/partners"
)

type identity struct {
	tls.Certificate
	pem, key string
}

// issue returns a certificate that expires after validFor. It is self-signed if issuer is nil.
func issue(t *testing.T, name string, issuer *identity, validFor time.Duration, addresses ...net.IP) *identity {
	t.Helper()
	_, key, _ := ed25519.GenerateKey(rand.Reader)
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, IPAddresses: addresses, BasicConstraintsValid: true, IsCA: issuer == nil,
		NotBefore: time.Now().Add(-24 * time.Hour), NotAfter: time.Now().Add(validFor),
	}
	parent, signer := template, any(key)
	if issuer != nil {
		parent, signer = issuer.Leaf, issuer.PrivateKey
	}
	der, err := x509.CreateCertificate(rand.Reader, template, parent, key.Public(), signer)
	if err != nil {
		t.Fatal(err)
	}
	private, _ := x509.MarshalPKCS8PrivateKey(key)
	id := &identity{
		pem: string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})),
		key: string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})),
	}
	if id.Certificate, err = tls.X509KeyPair([]byte(id.pem), []byte(id.key)); err != nil {
		t.Fatal(err)
	}
	return id
}

// echoServer responds with the credentials that it received. Without an identity it uses plain HTTP.
func echoServer(t *testing.T, id *identity) string {
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		user, password, _ := r.BasicAuth()
		client := ""
		if r.TLS != nil && len(r.TLS.PeerCertificates) > 0 {
			client = r.TLS.PeerCertificates[0].Subject.CommonName
		}
		fmt.Fprintf(w, "%s:%s:%s", user, password, client)
	}))
	t.Cleanup(s.Close)
	s.Config.ErrorLog = log.New(io.Discard, "", 0)
	if id == nil {
		s.Start()
		return s.URL
	}
	s.EnableHTTP2 = true
	s.TLS = &tls.Config{Certificates: []tls.Certificate{id.Certificate}, ClientAuth: tls.RequestClientCert}
	s.StartTLS()
	return s.URL
}

// baseClient may connect anywhere, but has an empty allow-list for passwords over plain HTTP.
func baseClient(secrets map[string]string) *http.Client {
	secret := func(name string) (string, error) {
		if value, ok := secrets[name]; ok {
			return value, nil
		}
		return "", targets.ErrNoSecret
	}
	return channel.WithEndpoints(&http.Client{Transport: &http.Transport{ForceAttemptHTTP2: true}}, secret, new(targets.Guard).Private)
}

// credentialsSeen returns the response of an echoServer, or "failed".
func credentialsSeen(t *testing.T, base *http.Client, e channel.Endpoint, address string) string {
	t.Helper()
	client, err := e.Client(base, address)
	var resp *http.Response
	if err == nil {
		resp, err = client.Post(address, "text/plain", strings.NewReader("message"))
	}
	if err != nil {
		t.Log(err)
		return "failed"
	}
	defer resp.Body.Close()
	body, _ := io.ReadAll(resp.Body)
	return string(body)
}

func TestEndpointAppliesConnectionSettings(t *testing.T) {
	t.Parallel()
	loopback := net.IPv4(127, 0, 0, 1)
	ca, self, expired := issue(t, "ca", nil, time.Hour), issue(t, "self", nil, time.Hour), issue(t, "old", nil, -time.Hour)
	issued, client := issue(t, "server", ca, time.Hour, loopback), issue(t, "north", nil, time.Hour)
	secrets := map[string]string{"password": "pä:ss", "key": client.key, "old-key": expired.key}
	type settings = partners.Connection
	login := settings{User: "u", PasswordSecret: "password"}
	for name, c := range map[string]struct {
		server   *identity
		settings settings
		endpoint string // the configured URL, if it is not the server's
		want     string
	}{
		"a private CA":                       {issued, settings{CA: self.pem + ca.pem}, "", "::"},
		"a self-signed server without names": {self, settings{CA: self.pem}, "", "::"},
		"a password":                         {self, settings{CA: self.pem, User: "u", PasswordSecret: "password"}, "", "u:pä:ss:"},
		"a client certificate":               {self, settings{CA: self.pem, ClientCertificate: client.pem, ClientKeySecret: "key"}, "", "::north"},
		"another port of the same host":      {self, settings{CA: self.pem}, "https://127.0.0.1/as2", "::"},
		"another host gets no password":      {nil, login, "https://acme.example/as2", "::"},
		"an untrusted server":                {self, login, "", "failed"},
		"another CA":                         {issued, settings{CA: self.pem}, "", "failed"},
		"the right CA and the wrong name":    {issue(t, "other", ca, time.Hour), settings{CA: ca.pem}, "", "failed"},
		"an expired server certificate":      {expired, settings{CA: expired.pem}, "", "failed"},
		"an expired client certificate":      {self, settings{CA: self.pem, ClientCertificate: expired.pem, ClientKeySecret: "old-key"}, "", "failed"},
		"the wrong client key":               {self, settings{CA: self.pem, ClientCertificate: client.pem, ClientKeySecret: "old-key"}, "", "failed"},
		"a missing secret":                   {self, settings{CA: self.pem, User: "u", PasswordSecret: "none"}, "", "failed"},
		"a password without TLS":             {nil, login, "", "failed"},
	} {
		t.Run(name, func(t *testing.T) {
			url := echoServer(t, c.server)
			e := channel.Endpoint{Partner: "acme", URL: cmp.Or(c.endpoint, url), Connection: &c.settings}
			if got := credentialsSeen(t, baseClient(secrets), e, url); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestEndpointsDoNotReuseConnectionsAcrossSettings(t *testing.T) {
	t.Parallel()
	server, first, second := issue(t, "server", nil, time.Hour), issue(t, "first", nil, time.Hour), issue(t, "second", nil, time.Hour)
	url, base := echoServer(t, server), baseClient(map[string]string{"first": first.key, "second": second.key})
	for i, step := range []struct {
		partner    string
		connection *partners.Connection
		want       string
	}{
		{"acme", &partners.Connection{CA: server.pem, ClientCertificate: first.pem, ClientKeySecret: "first"}, "::first"},
		{"bolt", &partners.Connection{CA: server.pem}, "::"},
		{"fjord", nil, "failed"},
		{"acme", &partners.Connection{CA: server.pem, ClientCertificate: second.pem, ClientKeySecret: "second"}, "::second"},
		{"acme", &partners.Connection{CA: first.pem}, "failed"},
	} {
		if got := credentialsSeen(t, base, channel.Endpoint{Partner: step.partner, URL: url, Connection: step.connection}, url); got != step.want {
			t.Errorf("step %d: got %q, want %q", i, got, step.want)
		}
	}
}
