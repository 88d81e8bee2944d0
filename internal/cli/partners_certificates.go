package cli

import (
	"crypto/sha256"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/partners"
)

type certificatesCommand struct {
	Add    certificatesAdd    `cmd:"" help:"Add a partner's certificate, keeping the existing ones."`
	Remove certificatesRemove `cmd:"" help:"Remove a partner's certificate."`
	Ours   certificatesOurs   `cmd:"" help:"Print our certificate for a partner in PEM format."`
}

// certificateEntry is an item of a partner's certificates setting.
type certificateEntry struct {
	Label       string   `json:"label"`
	Certificate string   `json:"certificate"`
	Purposes    []string `json:"purposes"`
}

func (a *app) readCertificate(file string) (*x509.Certificate, error) {
	text, err := a.readAll(file)
	if err != nil {
		return nil, err
	}
	cert, err := partners.ParseCertificate(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	return cert, nil
}

// entryFor returns the entry for a certificate, labelled with its year of issue and the start of its fingerprint.
func entryFor(cert *x509.Certificate, purposes []string) certificateEntry {
	sum := sha256.Sum256(cert.Raw)
	return certificateEntry{fmt.Sprintf("%d-%x", cert.NotBefore.Year(), sum[:3]), partners.EncodeCertificate(cert), purposes}
}

// transports says which secured transports a partner uses.
type transports struct{ as2, as4 bool }

// purposes returns the signing and the encryption purposes of the transports.
func (t transports) purposes() (sign, encrypt []string) {
	if t.as2 {
		sign, encrypt = append(sign, partners.AS2Sign), append(encrypt, partners.AS2Encrypt)
	}
	if t.as4 {
		sign, encrypt = append(sign, partners.AS4Sign), append(encrypt, partners.AS4Encrypt)
	}
	return sign, encrypt
}

// purposesOf returns the purposes of a partner's only certificate: signing, and encryption if it permits that. Without
// AS2 and AS4, it is a TLS client certificate.
func (t transports) purposesOf(cert *x509.Certificate) []string {
	sign, encrypt := t.purposes()
	if len(sign) == 0 {
		return []string{partners.TLSClient}
	}
	return append(sign, slices.DeleteFunc(encrypt, func(purpose string) bool {
		return cert.PublicKeyAlgorithm != x509.RSA || partners.CheckUsage(cert, partners.EncryptedTo, purpose) != nil
	})...)
}

// certificateSettings are the settings of a partner that the certificate commands read.
type certificateSettings struct {
	Certificates []partners.CertificateSpec
	AS2          struct{ Names []string }
	AS4          struct{ Profile string }
}

// changeCertificates replaces a partner's certificates with the result of change.
func (a *app) changeCertificates(at actionFlags, partner string, change func(certificateSettings) ([]any, error)) error {
	var now api.PartnerDetail
	if _, err := a.call(at.connection, http.MethodGet, api.Path("partners", partner), nil, nil, &now); err != nil {
		return err
	}
	var settings certificateSettings
	if err := json.Unmarshal(now.Configuration, &settings); err != nil {
		return fmt.Errorf("read the settings of partner %s: %w", partner, err)
	}
	list, err := change(settings)
	if err != nil {
		return err
	}
	answer, err := a.patchPartner(at.connection, partner, now.Revision, map[string]any{"certificates": append([]any{}, list...)})
	if err != nil {
		return err
	}
	answer.warn(a)
	if now.ManagedBy == partners.ByFile {
		a.progress("note: partner %s is managed in a file; make the same change there, or applying it will undo this one", partner)
	}
	if at.Output == "json" {
		return a.rawJSON(answer.body)
	}
	return nil
}

type certificatesAdd struct {
	Partner string   `arg:"" help:"Partner ID."`
	File    string   `arg:"" help:"Certificate in PEM, DER or PKCS#7 format, or - for standard input."`
	For     []string `placeholder:"PURPOSE" help:"Comma-separated purposes: as2_sign, as2_encrypt, as4_sign, as4_encrypt, tls_client (default: signing and encryption for the partner's transports, or else tls_client)."`
	Label   string   `placeholder:"LABEL" help:"Name of the certificate (default: its year and the start of its fingerprint)."`
	actionFlags
}

func (c *certificatesAdd) Run(a *app) error {
	cert, err := a.readCertificate(c.File)
	if err != nil {
		return err
	}
	entry := entryFor(cert, c.For)
	if c.Label != "" {
		entry.Label = c.Label
	}
	err = a.changeCertificates(c.actionFlags, c.Partner, func(s certificateSettings) (list []any, _ error) {
		for _, old := range s.Certificates {
			if old.Certificate == entry.Certificate {
				return nil, fmt.Errorf("partner %s already has this certificate, with the label %q; to change its purposes, "+
					"remove it first", c.Partner, old.Label)
			}
			list = append(list, old)
		}
		if entry.Purposes == nil {
			entry.Purposes = transports{len(s.AS2.Names) > 0, s.AS4.Profile != "" && s.AS4.Profile != partners.AS4None}.purposesOf(cert)
		}
		return append(list, entry), nil
	})
	if err != nil || c.Output == "json" {
		return err
	}
	err = a.printLine("Added certificate %s for %s, valid until %s. Confirm its SHA-256 fingerprint with the partner: %s",
		entry.Label, strings.Join(entry.Purposes, ", "), display.Time(cert.NotAfter), partners.Fingerprint(cert))
	if slices.Contains(entry.Purposes, partners.AS2Sign) || slices.Contains(entry.Purposes, partners.AS4Sign) {
		a.progress("If the partner already signs with it, then process its refused messages and receipts with `edigw messages re-evaluate %s`.",
			display.Printable(shellWord(c.Partner)))
	}
	return err
}

type certificatesRemove struct {
	Partner string `arg:"" help:"Partner ID."`
	Label   string `arg:"" help:"Label of the certificate, as shown by \"partners show\"."`
	actionFlags
}

func (c *certificatesRemove) Run(a *app) error {
	err := a.changeCertificates(c.actionFlags, c.Partner, func(s certificateSettings) (list []any, _ error) {
		var labels []string
		for _, old := range s.Certificates {
			if labels = append(labels, old.Label); old.Label != c.Label {
				list = append(list, old)
			}
		}
		if len(list) == len(labels) {
			return nil, fmt.Errorf("partner %s has no certificate %q; its labels are %q", c.Partner, c.Label, labels)
		}
		return list, nil
	})
	if err != nil || c.Output == "json" {
		return err
	}
	return a.printLine("Removed certificate %s.", c.Label)
}

type certificatesOurs struct {
	Partner string `arg:"" help:"Partner ID."`
	Label   string `placeholder:"LABEL" help:"Label of our private key. Required if the partner needs several certificates."`
	connection
}

// Run prints one certificate, because a partner's software would take a second one for part of its chain.
func (c *certificatesOurs) Run(a *app) error {
	var s api.Sheet
	if _, err := a.call(c.connection, http.MethodGet, api.Path("partners", c.Partner, "sheet"), nil, nil, &s); err != nil {
		return err
	}
	var choices, matching []string
	for _, k := range s.NeededKeys() {
		choices = append(choices, fmt.Sprintf("%s (%s)", k.Label, strings.Join(k.Purposes, ", ")))
		if c.Label == "" {
			matching = append(matching, k.PEM)
		}
	}
	for _, k := range s.Ours {
		if k.Label == c.Label {
			matching = append(matching, k.PEM)
		}
	}
	switch {
	case len(matching) == 1:
		_, err := io.WriteString(a.stdout, matching[0])
		return err
	case len(choices) == 0:
		return fmt.Errorf("there is no AS2 or AS4 private key for partner %s; if it uses either, run `edigw keys create`", c.Partner)
	}
	return usage.Errorf("choose a certificate with --label: %s", display.Printable(strings.Join(choices, "; ")))
}
