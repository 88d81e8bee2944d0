package partners

import (
	"cmp"
	"crypto/x509"
	"encoding/pem"
	"net/url"
	"slices"
	"strings"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"

	"github.com/edigw/edigw/internal/protocol/cms"
)

// Connection holds the credentials and TLS settings for a partner's AS2 or AS4 endpoint. Every field is optional.
// Secrets appear only by name.
type Connection struct {
	User           string `yaml:"user,omitempty" json:"user,omitempty"` // Basic authentication (RFC 7617)
	PasswordSecret string `yaml:"password_secret,omitempty" json:"password_secret,omitempty"`

	// CA holds the trusted certificates in PEM: issuers, or the server's own. They replace the system's.
	CA string `yaml:"ca,omitempty" json:"ca,omitempty"`

	// ClientCertificate holds the TLS client certificate in PEM, followed by its chain.
	ClientCertificate string `yaml:"client_certificate,omitempty" json:"client_certificate,omitempty"`
	ClientKeySecret   string `yaml:"client_key_secret,omitempty" json:"client_key_secret,omitempty"`
}

// maxBundleBytes bounds CA and ClientCertificate. It allows about six certificates.
const maxBundleBytes = 12 << 10

// connection reads a connection section. An empty one is stored as nil.
func (d *document) connection(into **Connection) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		c, before := &Connection{}, len(d.faults)
		seen := d.mapping(n, path,
			field{"user", d.text(&c.User, 255)},
			field{"password_secret", d.secretName(&c.PasswordSecret)},
			field{"ca", d.inlineBundle(&c.CA)},
			field{"ca_file", d.bundleFile(&c.CA, "ca")},
			field{"client_certificate", d.inlineBundle(&c.ClientCertificate)},
			field{"client_certificate_file", d.bundleFile(&c.ClientCertificate, "client_certificate")},
			field{"client_key_secret", d.secretName(&c.ClientKeySecret)},
		)
		if len(d.faults) > before || *c == (Connection{}) {
			return
		}
		*into = c
		for _, rule := range []struct {
			broken    bool
			key, text string
		}{
			{strings.Contains(c.User, ":"), "user", "must not contain a colon; name the password's secret in password_secret"},
			{c.User == "" && c.PasswordSecret != "", "user", "is missing: Basic authentication needs a user name and a password"},
			{c.User != "" && c.PasswordSecret == "", "password_secret", "is missing: expected the name of the secret that holds the password"},
			{c.ClientCertificate == "" && c.ClientKeySecret != "", "client_certificate", "is missing: expected the certificate of the client key"},
			{c.ClientCertificate != "" && c.ClientKeySecret == "", "client_key_secret", "is missing: expected the name of the secret that holds the certificate's private key"},
			{seen["ca"] != nil && seen["ca_file"] != nil, "ca_file", "cannot be used together with ca"},
			{seen["client_certificate"] != nil && seen["client_certificate_file"] != nil, "client_certificate_file", "cannot be used together with client_certificate"},
		} {
			if rule.broken {
				d.fault(cmp.Or(seen[rule.key], n.GetToken()), join(path, rule.key), "%s", rule.text)
			}
		}
	}
}

// checkConnection reports TLS settings for a URL that does not use TLS.
func (d *document) checkConnection(c *Connection, address string, at *token.Token, key string) {
	if u, err := url.Parse(address); err == nil && u.Scheme == "http" && c != nil && c.CA+c.ClientCertificate != "" {
		d.fault(at, key, "must be an https URL, because the connection has a trusted certificate or a client certificate")
	}
}

func (d *document) inlineBundle(into *string) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		if s, ok := d.scalar(n, path); ok {
			*into = d.bundle(n, path, []byte(s))
		}
	}
}

func (d *document) bundleFile(into *string, inlineKey string) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		if text, ok := d.referenced(n, path, "use "+inlineKey+" instead"); ok {
			*into = d.bundle(n, path, text)
		}
	}
}

// bundle converts certificates in any form that ParseCertificate accepts to PEM, with the end-entity certificate first.
func (d *document) bundle(n ast.Node, path string, text []byte) string {
	if strings.Contains(string(text), "PRIVATE KEY-----") {
		d.fault(n.GetToken(), path, "contains a private key: supply only certificates, and put the client key in a secret")
		return ""
	}
	blocks, err := certificateBlocks(text)
	var all []*x509.Certificate
	for i := 0; i < len(blocks) && err == nil; i++ {
		var list []*x509.Certificate
		list, err = parseCertificateBlock(blocks[i], cms.KindOf(blocks[i]) == cms.SignedData)
		all = append(all, list...)
	}
	if err != nil {
		d.fault(n.GetToken(), path, "%v", err)
		return ""
	}
	leaf := endEntities(all)[0]
	var out []byte
	for _, c := range slices.Insert(slices.DeleteFunc(slices.Clone(all), leaf.Equal), 0, leaf) {
		if _, err := x509.ParseCertificate(c.Raw); err != nil { // crypto/tls is stricter than the S/MIME code
			d.fault(n.GetToken(), path, "certificate %q cannot be used for TLS: %v", c.Subject.String(), err)
		}
		out = append(out, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Raw})...)
	}
	if len(out) > maxBundleBytes {
		d.fault(n.GetToken(), path, "has %d bytes in PEM; the limit is %d: omit the certificates that are not needed", len(out), maxBundleBytes)
	}
	return strings.TrimSpace(string(out))
}
