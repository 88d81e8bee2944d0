package channel

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/edigw/edigw/internal/platform/httppool"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// Endpoint is a partner's URL with its connection settings.
type Endpoint struct {
	Partner, URL string
	Connection   *partners.Connection // may be nil
}

// endpoints is an HTTP transport that can derive a transport for each Endpoint.
type endpoints struct {
	*httppool.Transport
	secret  func(name string) (string, error)
	private func(address string) error

	mu    sync.Mutex
	pools map[[2]string]*connectionPool // by partner and URL, so that partners never share an authenticated connection
}

type connectionPool struct {
	settings  tlsSettings
	transport *httppool.Transport
}

// tlsSettings holds PEM text.
type tlsSettings struct{ ca, certificate, key string }

// maxIdleConnections lets an endpoint with many messages in flight reuse its connections.
const maxIdleConnections = 64

// WithEndpoints returns a copy of client that [Endpoint.Client] accepts. The client's transport must suit
// [httppool.Settings]. secret resolves the name of a secret, and private rejects a URL that must not receive a password.
func WithEndpoints(client *http.Client, secret func(string) (string, error), private func(string) error) *http.Client {
	transport := httppool.Settings(client.Transport).Clone()
	transport.MaxIdleConnsPerHost = maxIdleConnections
	c := *client
	c.Transport = &endpoints{Transport: httppool.New(transport), secret: secret, private: private, pools: map[[2]string]*connectionPool{}}
	return &c
}

// Client returns the client for a request to address, which is the endpoint's URL or another one of the partner's.
// The connection settings apply only if address has the endpoint's host name; otherwise Client returns base. Secrets
// are read on every call, so they can be replaced while the gateway runs. An error means that nothing was sent.
func (e Endpoint) Client(base *http.Client, address string) (*http.Client, error) {
	c, host := e.Connection, hostname(e.URL)
	if c == nil || host == "" || host != hostname(address) {
		return base, nil
	}
	var all *endpoints
	if base != nil {
		all, _ = base.Transport.(*endpoints)
	}
	if all == nil {
		return nil, fmt.Errorf("partner %s has connection settings, which this HTTP client cannot apply", e.Partner)
	}
	transport, err := all.transport(e, host)
	if err != nil {
		return nil, err
	}
	client := *base
	client.Transport = transport
	if c.User != "" {
		if err := all.private(Address(address)); err != nil {
			return nil, fmt.Errorf("the password is not sent: %w", err)
		}
		password, err := all.secret(c.PasswordSecret)
		if err != nil {
			return nil, err
		}
		client.Transport = basicAuth{transport, c.User, password}
		client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	}
	return &client, nil
}

func hostname(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return ""
	}
	return strings.ToLower(u.Hostname())
}

// transport returns the endpoint's connection pool, and replaces it if the TLS settings or the key have changed.
func (all *endpoints) transport(e Endpoint, host string) (_ *httppool.Transport, err error) {
	c := e.Connection
	settings := tlsSettings{ca: c.CA, certificate: c.ClientCertificate}
	if c.ClientCertificate != "" {
		if settings.key, err = all.secret(c.ClientKeySecret); err != nil {
			return nil, err
		}
	}
	all.mu.Lock()
	defer all.mu.Unlock()
	key := [2]string{e.Partner, e.URL}
	old := all.pools[key]
	if old != nil && old.settings == settings {
		return old.transport, nil
	}
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if c.CA != "" {
		trusted, err := outbox.Certificates(c.CA)
		if err != nil {
			return nil, fmt.Errorf("trusted certificates of partner %s: %w", e.Partner, err)
		}
		config.InsecureSkipVerify = true // replaced by VerifyConnection, which also runs for resumed sessions
		config.VerifyConnection = func(s tls.ConnectionState) error { return verifyServer(s.PeerCertificates, trusted, host) }
	}
	if c.ClientCertificate != "" {
		pair, err := tls.X509KeyPair([]byte(c.ClientCertificate), []byte(settings.key))
		if err != nil {
			return nil, fmt.Errorf("secret %s must hold the client certificate's private key in unencrypted PEM: %w", c.ClientKeySecret, err)
		}
		// QUIRK: servers may accept a certificate whose issuer they do not advertise, and IIS asks for it by renegotiating.
		config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			return &pair, checkValidity("the client certificate", pair.Leaf)
		}
		config.Renegotiation = tls.RenegotiateOnceAsClient
	}
	transport := httppool.New(all.Settings.Clone())
	transport.Settings.TLSClientConfig = config
	all.pools[key] = &connectionPool{settings, transport}
	if old != nil {
		old.transport.CloseIdleConnections()
	}
	return transport, nil
}

// verifyServer accepts a chain that leads to a trusted certificate and is issued for host. If the server's own
// certificate is trusted, its names do not matter: self-signed certificates often have no subjectAltName.
func verifyServer(chain, trusted []*x509.Certificate, host string) error {
	if len(chain) == 0 {
		return errors.New("the server presented no certificate")
	}
	leaf := chain[0]
	if slices.ContainsFunc(trusted, leaf.Equal) {
		return checkValidity("the server's certificate", leaf)
	}
	options := x509.VerifyOptions{DNSName: host, Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool()}
	for _, c := range trusted {
		options.Roots.AddCert(c)
	}
	for _, c := range chain[1:] {
		options.Intermediates.AddCert(c)
	}
	if _, err := leaf.Verify(options); err != nil {
		return fmt.Errorf("the server's certificate (SHA-256 %s) does not match the partner's connection.ca setting: %w",
			partners.Fingerprint(leaf), &tls.CertificateVerificationError{UnverifiedCertificates: chain, Err: err})
	}
	return nil
}

func checkValidity(name string, c *x509.Certificate) error {
	if now := time.Now(); now.Before(c.NotBefore) || now.After(c.NotAfter) {
		return fmt.Errorf("%s is valid only from %s to %s; replace it in the partner's connection settings",
			name, c.NotBefore.Format(time.RFC3339), c.NotAfter.Format(time.RFC3339))
	}
	return nil
}

// basicAuth sends credentials with the first request, so that a message is not transmitted twice.
type basicAuth struct {
	next           http.RoundTripper
	user, password string
}

// RoundTrip implements http.RoundTripper.
func (b basicAuth) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.SetBasicAuth(b.user, b.password)
	return b.next.RoundTrip(r)
}
