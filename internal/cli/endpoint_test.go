//go:build integration

package cli

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
)

// TestSendCommandsAuthenticateToTheEndpoint sends from north to south through a proxy with a self-signed certificate,
// which requires a client certificate and a password.
func TestSendCommandsAuthenticateToTheEndpoint(t *testing.T) {
	t.Parallel()
	g, must, direct := serveSecured(t)
	secrets := t.TempDir()
	serverFile, serverKey := testkit.Certificate(t, t.TempDir(), "south")
	clientFile, _ := testkit.Certificate(t, secrets, "north")
	pair, err := tls.LoadX509KeyPair(serverFile, serverKey)
	if err != nil {
		t.Fatal(err)
	}
	clientPEM, err := os.ReadFile(clientFile)
	if err != nil {
		t.Fatal(err)
	}
	ingress, err := url.Parse(g.at.Ingress)
	if err != nil {
		t.Fatal(err)
	}
	proxy := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if user, password, _ := r.BasicAuth(); user != "north" || password != "right" {
			http.Error(w, "Unauthorized", http.StatusUnauthorized)
			return
		}
		httputil.NewSingleHostReverseProxy(ingress).ServeHTTP(w, r)
	}))
	proxy.TLS = &tls.Config{Certificates: []tls.Certificate{pair}, ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: x509.NewCertPool()}
	proxy.TLS.ClientCAs.AppendCertsFromPEM(clientPEM)
	proxy.StartTLS()
	defer proxy.Close()

	must("partners", "apply", "-f", g.write("partners.yaml", fmt.Sprintf(`
{kind: Organisation, id: north, as2: {names: [NORTH]}}
---
{kind: Organisation, id: south, as2: {names: [SOUTH]}}
---
kind: Partner
id: north-company
organisation: south
identifiers: [{qualifier: "14", id: "5412345000013"}]
as2: {names: [NORTH], signature: optional}
as4: {profile: peppol, from: {id: north}, to: {id: south}, unsigned: accept, unencrypted: accept}
---
kind: Partner
id: south-company
organisation: north
as2: {names: [SOUTH], send: {url: "%[1]s/as2", signature: none, encryption: none, mdn: unsigned, connection: %[2]s}}
as4: {profile: peppol, from: {id: south}, to: {id: north}, unsigned: accept, unencrypted: accept, url: "%[1]s/as4", connection: %[2]s}
`, proxy.URL, fmt.Sprintf("{user: north, password_secret: password, ca_file: %q, client_certificate_file: %q, client_key_secret: north.key}",
		serverFile, clientFile))))
	invoice := g.write("invoice.edi", fmt.Sprintf(as2Invoice, 1, 1, 1))
	for _, password := range []string{"wrong", "right"} {
		testkit.WriteFile(t, filepath.Join(secrets, "password"), []byte(password+"\r\n"))
		for _, command := range [][]string{
			{"outbound", "as2", "send", "south-company", invoice},
			{"outbound", "as4", "send", "--partner", "south-company", "--ping", "--retries", "0"},
		} {
			r := g.do(direct(append(command, "--allow-targets", "127.0.0.1", "--secrets-dir", secrets)...)...)
			if (r.code == 0) != (password == "right") || r.code != 0 && !strings.Contains(r.out+r.stderr, "401") {
				t.Errorf("%s with the %s password: exit status %d: %s%s", command[0], password, r.code, r.out, r.stderr)
			}
		}
	}
}
