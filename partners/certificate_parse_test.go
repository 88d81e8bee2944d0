package partners_test

import (
	"bytes"
	"crypto"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/base64"
	"encoding/pem"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/edigw/edigw/partners"
)

type issuer struct {
	cert *x509.Certificate
	key  crypto.Signer
}

// issue creates a certificate, which is self-signed if by is the zero issuer.
func (by issuer) issue(t *testing.T, name string) issuer {
	t.Helper()
	made := issuer{&x509.Certificate{Subject: pkix.Name{CommonName: name}, NotBefore: year, NotAfter: year.AddDate(1, 0, 0)}, newKey(t)}
	if by.cert == nil {
		by = made
	}
	der, err := x509.CreateCertificate(rand.Reader, made.cert, by.cert, made.key.Public(), by.key)
	if err == nil {
		made.cert, err = x509.ParseCertificate(der)
	}
	if err != nil {
		t.Fatal(err)
	}
	return made
}

// bundle returns a SignedData without signers (RFC 5652 §5.2), which is the content of a .p7b file.
func bundle(t *testing.T, chain ...issuer) []byte {
	t.Helper()
	var certificates []byte
	for _, c := range chain {
		certificates = append(certificates, c.cert.Raw...)
	}
	type signedData struct {
		Version      int
		Digests      []int `asn1:"set"`
		Content      struct{ Type asn1.ObjectIdentifier }
		Certificates asn1.RawValue
		Signers      []int `asn1:"set"`
	}
	signed := signedData{Version: 1, Certificates: asn1.RawValue{Class: asn1.ClassContextSpecific, IsCompound: true, Bytes: certificates}}
	signed.Content.Type = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 7, 1}
	der, err := asn1.Marshal(struct {
		Type    asn1.ObjectIdentifier
		Content signedData `asn1:"explicit,tag:0"`
	}{asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 7, 2}, signed})
	if err != nil {
		t.Fatal(err)
	}
	return der
}

func armoured(label string, blocks ...[]byte) (text []byte) {
	for _, der := range blocks {
		text = append(text, pem.EncodeToMemory(&pem.Block{Type: label, Bytes: der})...)
	}
	return text
}

func TestCertificateFilesYieldTheEndEntityCertificate(t *testing.T) {
	t.Parallel()
	root := issuer{}.issue(t, "root")
	intermediate := root.issue(t, "intermediate")
	leaf, sibling := intermediate.issue(t, "partner"), intermediate.issue(t, "sibling")
	chain, single := bundle(t, root, leaf, intermediate), armoured("CERTIFICATE", leaf.cert.Raw)
	wide := []byte{0xFF, 0xFE}
	for _, unit := range utf16.Encode([]rune(string(single))) {
		wide = append(wide, byte(unit), byte(unit>>8))
	}
	for name, file := range map[string][]byte{
		"p7b in DER":               chain,
		"p7b in PEM":               armoured("PKCS7", chain),
		"p7b labelled CERTIFICATE": bytes.ReplaceAll(armoured("CERTIFICATE", chain), []byte("\n"), []byte("\r\n")),
		"p7b in base64":            []byte(base64.StdEncoding.EncodeToString(chain)),
		"p7b without issuers":      bundle(t, leaf),
		"p7b with a repetition":    bundle(t, leaf, intermediate, leaf),
		"PEM, leaf first":          armoured("CERTIFICATE", leaf.cert.Raw, intermediate.cert.Raw, root.cert.Raw),
		"PEM, root first":          armoured("CERTIFICATE", root.cert.Raw, intermediate.cert.Raw, leaf.cert.Raw),
		"PEM, two leaves":          armoured("CERTIFICATE", leaf.cert.Raw, sibling.cert.Raw),
		"PEM, unreadable issuer":   armoured("CERTIFICATE", leaf.cert.Raw, []byte{0x30, 0}),
		"PEM with a BOM":           slices.Concat([]byte("\uFEFF"), single),
		"PEM in UTF-16":            wide,
	} {
		if got, err := partners.ParseCertificate(file); err != nil || !got.Equal(leaf.cert) {
			t.Errorf("%s: not the partner's certificate; error: %v", name, err)
		}
	}
	for want, file := range map[string][]byte{
		"2 end-entity certificates": bundle(t, leaf, sibling, intermediate),
		"without certificates":      bundle(t),
		"is not a valid":            chain[:len(chain)/2],
		"private key":               append(armoured("PKCS7", chain), armoured("EC PRIVATE KEY", []byte{0x30, 0})...),
		"PKCS #12":                  {0x30, 0x82, 0x09, 0x00, 0x02, 0x01, 0x03, 0x30, 0x82},
	} {
		if _, err := partners.ParseCertificate(file); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}
