//go:build integration

package server

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/partners"
)

func TestAS2AndAS4AuthenticateToASelfSignedServer(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	serverPair, err := tls.LoadX509KeyPair(testkit.Certificate(t, dir, "acme"))
	if err != nil {
		t.Fatal(err)
	}
	clientFile, _ := testkit.Certificate(t, dir, "north")
	clientPEM, err := os.ReadFile(clientFile)
	if err != nil {
		t.Fatal(err)
	}
	for by, settings := range map[string]string{
		"as2": "as2: {names: [ACME], send: {signature: none, encryption: none, mdn: none, %s}}, send: {by: as2}",
		"as4": "as4: {profile: peppol, from: {id: acme}, to: {id: north}, unsigned: accept, unencrypted: accept, %s}, " +
			"send: {by: as4, as4: {service: s, action: a}}",
	} {
		t.Run(by, func(t *testing.T) {
			logins := make(chan string, 100)
			partner := httptest.NewUnstartedServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				_, _ = io.Copy(io.Discard, r.Body)
				user, password, _ := r.BasicAuth()
				logins <- user + ":" + password
			}))
			partner.TLS = &tls.Config{
				Certificates: []tls.Certificate{serverPair}, ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: x509.NewCertPool(),
			}
			partner.TLS.ClientCAs.AppendCertsFromPEM(clientPEM)
			partner.StartTLS()
			defer partner.Close()

			r := newChannelRig(t, "{by: folder}", "s3cret", func(c *Config) { c.SecretsDir = dir })
			endpoint := fmt.Sprintf("url: %q, connection: {user: north, password_secret: login, ca: %q, client_certificate: %q, "+
				"client_key_secret: north.key}", partner.URL, partners.EncodeCertificate(serverPair.Leaf), clientPEM)
			r.apply("{kind: Organisation, id: north, identifiers: [{qualifier: ZZ, id: NORTH}], as2: {names: [NORTH]}}\n---\n" +
				"{kind: Partner, id: acme, organisation: north, identifiers: [{qualifier: ZZ, id: ACME}], " + fmt.Sprintf(settings, endpoint) + "}\n")
			r.submit()
			if got := wait.Receive(t, "a request arrives", logins); got != "north:s3cret" {
				t.Errorf("the server received the credentials %q", got)
			}
		})
	}
}
