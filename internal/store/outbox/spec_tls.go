package outbox

import (
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"strings"
)

// maxPEM is the maximum size in bytes of a setting that holds certificates.
const maxPEM = 64 << 10

// Certificates parses PEM text (RFC 7468 §5) that contains only certificates.
func Certificates(text string) (list []*x509.Certificate, err error) {
	if len(text) > maxPEM {
		return nil, fmt.Errorf("has %d bytes; the limit is %d", len(text), maxPEM)
	}
	if strings.ContainsRune(text, 0) { // PostgreSQL cannot store it
		return nil, errors.New("contains a NUL byte: expected PEM certificates")
	}
	rest := []byte(text)
	for strings.TrimSpace(string(rest)) != "" {
		var block *pem.Block
		switch block, rest = pem.Decode(rest); {
		case block == nil:
			return nil, errors.New("must contain PEM certificates, starting with -----BEGIN CERTIFICATE-----")
		case strings.Contains(block.Type, "PRIVATE KEY"):
			return nil, errors.New("contains a private key, which was exposed by being sent to the gateway: remove the key and generate a new one")
		case block.Type != "CERTIFICATE":
			return nil, fmt.Errorf("contains a PEM block of type %s: only certificates are allowed", block.Type)
		}
		c, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, fmt.Errorf("certificate %d cannot be read: %w", len(list)+1, err)
		}
		list = append(list, c)
	}
	if len(list) == 0 {
		return nil, errors.New("contains no certificate")
	}
	return list, nil
}

// checkCertificates validates an optional setting that holds PEM certificates and requires TLS.
func checkCertificates(ca, key string, tls bool, remedy string, fault faultFunc) error {
	if ca == "" {
		return nil
	}
	if !tls {
		return fault(key, "has no effect without TLS: %s", remedy)
	}
	if _, err := Certificates(ca); err != nil {
		return fault(key, "%v", err)
	}
	return nil
}

// checkClientTLS validates the TLS settings in the block named where.
func checkClientTLS(where string, tls bool, ca, certificate, key string, fault faultFunc) error {
	if err := checkCertificates(ca, where+".ca", tls, "set tls: true", fault); err != nil {
		return err
	}
	if err := checkCertificates(certificate, where+".certificate", tls, "set tls: true", fault); err != nil {
		return err
	}
	if (certificate == "") != (key == "") || key != "" && !IsSecretName(key) {
		return fault(where+".key", "\"certificate\" and \"key\" (the name of the secret that holds the private key) must be set together")
	}
	return nil
}
