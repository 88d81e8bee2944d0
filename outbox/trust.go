package outbox

import (
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"strings"
)

// maxPEM bounds the certificates of a subscription, in bytes.
const maxPEM = 64 << 10

// Certificates parses PEM text (RFC 7468 §5) that contains only certificates.
func Certificates(text string) (list []*x509.Certificate, err error) {
	if len(text) > maxPEM {
		return nil, fmt.Errorf("has %d bytes; the limit is %d", len(text), maxPEM)
	}
	if strings.ContainsRune(text, 0) { // which no database keeps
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

// trusted checks the CA of a target.
func trusted(ca, key string, tls bool, instead string, fault faultOf) error {
	if ca == "" {
		return nil
	}
	if !tls {
		return fault(key, "has no effect without TLS: %s", instead)
	}
	if _, err := Certificates(ca); err != nil {
		return fault(key, "%v", err)
	}
	return nil
}
