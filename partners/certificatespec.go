package partners

import (
	"crypto/x509"
	"encoding/base64"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"
)

// CertificateSpec configures one partner certificate. It never contains a private key.
type CertificateSpec struct {
	Label       string     `yaml:"label" json:"label"`
	Certificate string     `yaml:"certificate" json:"certificate"` // DER in base64, on one line
	Purposes    []string   `yaml:"purposes" json:"purposes"`       // a subset of Purposes
	Pin         string     `yaml:"pin" json:"pin"`                 // certificate or key
	KeyUsage    string     `yaml:"key_usage" json:"key_usage"`     // enforce or ignore
	From        *time.Time `yaml:"from,omitempty" json:"from,omitempty"`
	Until       *time.Time `yaml:"until,omitempty" json:"until,omitempty"` // exclusive, UTC
}

// The limits on the number of a partner's certificates and on the size of each. An RSA-4096 certificate with a dozen
// names is 2 KB; one with the policies and statements of a qualified seal, or with a hundred names, is 4 KB.
const (
	maxCertificates     = 8
	maxCertificateBytes = 6 << 10
)

func (d *document) certificates(into *[]CertificateSpec, purposes map[string]place) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		d.sequence(n, path, maxCertificates, func(item ast.Node, path string) { d.certificate(item, path, into, purposes) })
	}
}

// certificate reads one certificate, appends it to the list, and records the position of its purposes key.
func (d *document) certificate(item ast.Node, path string, into *[]CertificateSpec, purposes map[string]place) {
	c := CertificateSpec{Pin: "certificate", KeyUsage: "enforce"}
	before := len(d.faults)
	seen := d.mapping(item, path,
		field{"label", d.text(&c.Label, 60)},
		field{"certificate", func(n ast.Node, path string) {
			if s, ok := d.scalar(n, path); ok {
				d.decode(n, path, []byte(s), &c)
			}
		}},
		field{"file", func(n ast.Node, path string) {
			if text, ok := d.referenced(n, path, "use certificate instead"); ok {
				d.decode(n, path, text, &c)
			}
		}},
		field{"purposes", func(n ast.Node, path string) { d.purposes(n, path, &c.Purposes) }},
		field{"pin", d.oneOf(&c.Pin, "certificate", "key")},
		field{"key_usage", d.oneOf(&c.KeyUsage, "enforce", "ignore")},
		field{"from", d.begins(&c.From)},
		field{"until", d.expires(&c.Until)},
	)
	if len(d.faults) > before {
		return
	}
	switch {
	case (seen["certificate"] == nil) == (seen["file"] == nil):
		d.fault(item.GetToken(), path, "requires exactly one of \"certificate\" and \"file\"")
	case c.Label == "":
		d.fault(item.GetToken(), join(path, "label"), "is missing: expected a name for the certificate, like `label: acme-2026`")
	case len(c.Purposes) == 0:
		d.fault(item.GetToken(), join(path, "purposes"), "is missing: list one or more of %s", or(Purposes))
	case slices.ContainsFunc(*into, func(o CertificateSpec) bool { return o.Label == c.Label }):
		d.fault(item.GetToken(), join(path, "label"), "%q is used twice", c.Label)
	case c.From != nil && c.Until != nil && !c.From.Before(*c.Until):
		d.fault(seen["until"], join(path, "until"), "must be later than \"from\"")
	default:
		d.fits(c, path, seen)
		*into = append(*into, c)
		purposes[c.Label] = place{join(path, "purposes"), seen["purposes"]}
	}
}

// fits checks that a certificate's key, key usage and validity period suit its configured purposes and dates.
func (d *document) fits(c CertificateSpec, path string, seen map[string]*token.Token) {
	value := c.value()
	if value.X509 == nil {
		return
	}
	if _, err := x509.ParseCertificate(value.X509.Raw); err != nil && slices.Contains(c.Purposes, TLSClient) {
		d.fault(seen["purposes"], join(path, "purposes"), "this certificate can be used for signing and encryption, "+
			"but not for TLS: %v; ask the partner for a separate tls_client certificate", err)
	}
	for _, purpose := range c.Purposes {
		if err := incapable(value.X509, useOf(purpose)); err != nil {
			d.fault(seen["purposes"], join(path, "purposes"), "%s: %v; ask the partner for another certificate", purpose, err)
		}
	}
	if value.AnyUsage {
		return
	}
	for _, purpose := range c.Purposes {
		if err := CheckUsage(value.X509, useOf(purpose), purpose); err != nil {
			d.fault(seen["purposes"], join(path, "purposes"), "%v; ask the partner for another certificate, or set `key_usage: ignore`", err)
		}
	}
	if from, until := value.Window(); !from.Before(until) {
		at := seen["from"]
		if at == nil {
			at = seen["until"]
		}
		d.fault(at, path, "would never be used: the certificate is valid from %s to %s", value.X509.NotBefore.Format(time.RFC3339), value.X509.NotAfter.Format(time.RFC3339))
	}
}

// decode parses and validates a certificate in PEM, base64 or DER, and stores it as base64-encoded DER.
func (d *document) decode(n ast.Node, path string, text []byte, into *CertificateSpec) {
	cert, err := ParseCertificate(text)
	if err != nil {
		d.fault(n.GetToken(), path, "%v", err)
		return
	}
	if len(cert.Raw) > maxCertificateBytes {
		d.fault(n.GetToken(), path, "has %d bytes; the limit is %d", len(cert.Raw), maxCertificateBytes)
		return
	}
	if err := weak(cert); err != nil {
		d.fault(n.GetToken(), path, "%v", err)
		return
	}
	into.Certificate = EncodeCertificate(cert)
}

// EncodeCertificate returns the DER encoding in base64, on one line.
func EncodeCertificate(c *x509.Certificate) string { return base64.StdEncoding.EncodeToString(c.Raw) }

// purposes reads a certificate's purposes, which must be a non-empty list without duplicates.
func (d *document) purposes(n ast.Node, path string, into *[]string) {
	before := len(d.faults)
	d.sequence(n, path, len(Purposes), func(item ast.Node, path string) {
		s, ok := d.scalar(item, path)
		near := nearest(s, Purposes)
		switch {
		case !ok:
		case !slices.Contains(Purposes, s) && near != "":
			d.fault(item.GetToken(), path, "unknown purpose %q; did you mean %s?", s, near)
		case !slices.Contains(Purposes, s):
			d.fault(item.GetToken(), path, "must be %s, not %q", or(Purposes), s)
		case slices.Contains(*into, s):
			d.fault(item.GetToken(), path, "%s is listed twice", s)
		default:
			*into = append(*into, s)
		}
	})
	if len(*into) == 0 && len(d.faults) == before {
		d.fault(n.GetToken(), path, "must name at least one of %s", or(Purposes))
	}
}

// referenced reads the file that n names, relative to the configuration file. It fails if Reader.ReadFile is nil.
func (d *document) referenced(n ast.Node, path, instead string) ([]byte, bool) {
	name, ok := d.scalar(n, path)
	if !ok {
		return nil, false
	}
	if d.reader.ReadFile == nil {
		d.fault(n.GetToken(), path, "can be resolved only by running the edigw command on the machine that has the file; %s", instead)
		return nil, false
	}
	text, err := d.reader.ReadFile(d.resolve(name))
	if err != nil {
		d.fault(n.GetToken(), path, "cannot be read: %v", err)
		return nil, false
	}
	return text, true
}

// resolve returns the path of a file that the document refers to.
func (d *document) resolve(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(filepath.Dir(d.file), name)
}

// begins reads a start time: an RFC 3339 timestamp, or a date, which means the start of that day in UTC.
func (d *document) begins(into **time.Time) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		s, ok := d.scalar(n, path)
		if !ok {
			return
		}
		t, err := time.Parse(time.RFC3339, s)
		if err != nil {
			t, err = time.Parse(time.DateOnly, s)
		}
		if err != nil || t.Year() < 2000 || t.Year() > 9000 {
			d.fault(n.GetToken(), path, "must be a date like 2027-01-01 or a time like 2027-01-01T06:00:00Z, not %q", s)
			return
		}
		t = t.UTC().Truncate(time.Second)
		*into = &t
	}
}

// value returns the resolved form of s. A stored certificate that no longer parses, as can happen if crypto/x509
// becomes stricter, has Unread set. It is never used, and the rest of the configuration still loads.
func (s CertificateSpec) value() *Certificate {
	c := &Certificate{Label: s.Label, Purposes: s.Purposes, PinsKey: s.Pin == "key", AnyUsage: s.KeyUsage == "ignore"}
	if s.From != nil {
		c.From = *s.From
	}
	if s.Until != nil {
		c.Until = *s.Until
	}
	c.X509, c.Unread = ParseCertificate([]byte(s.Certificate))
	return c
}

func certificatesOf(specs []CertificateSpec) []*Certificate {
	var list []*Certificate
	for _, s := range specs {
		list = append(list, s.value())
	}
	return list
}

// normaliseCertificates sorts the certificates by label, and sorts the purposes of each.
func normaliseCertificates(list *[]CertificateSpec) {
	slices.SortFunc(*list, func(a, b CertificateSpec) int { return strings.Compare(a.Label, b.Label) })
	for i := range *list {
		slices.Sort((*list)[i].Purposes)
	}
	if len(*list) == 0 {
		*list = nil
	}
}
