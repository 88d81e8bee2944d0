package partners

import (
	"bytes"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/edigw/edigw/internal/protocol/cms"
)

// ParseCertificate parses an X.509 certificate or a PKCS #7 bundle (.p7b) in PEM, bare base64 or DER. Given a chain in
// any order, it returns the end-entity certificate. Of several end-entity certificates in PEM it returns the first; a
// bundle has no order, so several in a bundle are an error. Input that contains a private key is rejected, because a
// partner must never share one.
func ParseCertificate(text []byte) (*x509.Certificate, error) {
	blocks, err := certificateBlocks(text)
	if err != nil {
		return nil, err
	}
	var all []*x509.Certificate
	bundled := false
	for i, der := range blocks {
		bundle := cms.KindOf(der) == cms.SignedData // Windows labels a bundle CERTIFICATE too
		list, err := parseCertificateBlock(der, bundle)
		if err != nil && i == 0 { // a later block is usually an issuer, which is not needed
			return nil, err
		}
		all, bundled = append(all, list...), bundled || bundle
	}
	leaves := endEntities(all)
	if bundled && len(leaves) > 1 {
		return nil, fmt.Errorf("contains %d end-entity certificates, including %q and %q: export each one to its own file",
			len(leaves), leaves[0].Subject.String(), leaves[1].Subject.String())
	}
	return leaves[0], nil
}

// certificateBlocks removes the text encoding, if any, and returns at least one block of DER.
func certificateBlocks(text []byte) ([][]byte, error) {
	// Windows tools write a byte order mark, and PowerShell writes UTF-16.
	text, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), text)
	if err != nil {
		return nil, fmt.Errorf("is not a valid certificate: %w", err)
	}
	if !bytes.Contains(text, []byte("-----BEGIN")) {
		packed := bytes.Join(bytes.Fields(text), nil)
		if len(packed) == 0 || packed[0] != 'M' {
			return [][]byte{text}, nil
		}
		der, err := base64.StdEncoding.DecodeString(string(packed))
		if err != nil {
			return nil, errors.New("is not a base64-encoded certificate")
		}
		return [][]byte{der}, nil
	}
	var blocks [][]byte
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		switch block.Type {
		case "CERTIFICATE", "X509 CERTIFICATE", "PKCS7", "CMS", "PKCS #7 SIGNED DATA":
			blocks = append(blocks, block.Bytes)
		}
		if strings.HasSuffix(block.Type, "PRIVATE KEY") {
			return nil, errors.New("contains a private key: supply only the certificate, and ask its owner to replace the key")
		}
	}
	if len(blocks) == 0 {
		return nil, errors.New("contains no PEM CERTIFICATE block")
	}
	return blocks, nil
}

// parseCertificateBlock returns the certificates in der; there is at least one unless it fails.
func parseCertificateBlock(der []byte, bundle bool) (list []*x509.Certificate, err error) {
	if !bundle {
		cert, err := parseCertificateDER(der)
		if err != nil {
			return nil, err
		}
		return []*x509.Certificate{cert}, nil
	}
	signed, err := cms.ParseSigned(der, cms.Limits{})
	if err != nil {
		return nil, fmt.Errorf("is not a valid PKCS #7 bundle: %w", err)
	}
	for _, c := range signed.Certificates {
		cert, err := parseCertificateDER(c.Raw)
		if err != nil {
			return nil, err
		}
		list = append(list, cert)
	}
	if len(list) == 0 {
		return nil, errors.New("is a PKCS #7 bundle without certificates: ask the partner to export the certificate again")
	}
	return list, nil
}

func parseCertificateDER(der []byte) (*x509.Certificate, error) {
	cert, err := x509.ParseCertificate(der)
	if err == nil {
		return cert, nil
	}
	// QUIRK: some CAs issue certificates that crypto/x509 rejects, with an underscore in a PrintableString or a
	// negative serial number.
	read, other := cms.ParseCertificate(der)
	if other == nil && read.PublicKey != nil && !read.NotBefore.IsZero() && !read.NotAfter.IsZero() {
		return read.X509(), nil
	}
	if isPKCS12(der) {
		return nil, errors.New("is a PKCS #12 file (.p12 or .pfx), which usually contains a private key: " +
			"ask the partner for the certificate alone")
	}
	return nil, fmt.Errorf("is not a valid certificate: %w", err)
}

// isPKCS12 recognises a SEQUENCE of two-byte or indefinite length that starts with version 3 (RFC 7292 §4).
func isPKCS12(der []byte) bool {
	version := []byte{0x02, 0x01, 0x03}
	return len(der) > 7 && der[0] == 0x30 &&
		(der[1] == 0x82 && bytes.HasPrefix(der[4:], version) || der[1] == 0x80 && bytes.HasPrefix(der[2:], version))
}

// endEntities returns the distinct certificates that issued none of the others, in their original order. If all of
// them are issuers, as cross-signed CAs are, it returns them all.
func endEntities(all []*x509.Certificate) []*x509.Certificate {
	issuers, seen := map[string]bool{}, map[string]bool{}
	var distinct []*x509.Certificate
	for _, c := range all {
		if !seen[string(c.Raw)] {
			seen[string(c.Raw)], distinct = true, append(distinct, c)
		}
		if !bytes.Equal(c.RawIssuer, c.RawSubject) {
			issuers[string(c.RawIssuer)] = true
		}
	}
	leaves := slices.DeleteFunc(slices.Clone(distinct), func(c *x509.Certificate) bool { return issuers[string(c.RawSubject)] })
	if len(leaves) == 0 {
		return distinct
	}
	return leaves
}
