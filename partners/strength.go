package partners

import (
	"crypto/ecdsa"
	"crypto/rsa"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"

	"github.com/goccy/go-yaml/token"
)

// Minimum key sizes, in bits.
const (
	goodRSA    = 2048 // NIST SP 800-131A, draft-ietf-ediint-rfc4130bis
	weakestRSA = 1024 // crypto/rsa rejects shorter keys
	goodEC     = 256  // P-256 is the smallest curve in eDelivery AS4 2.0
)

// oldRSA is the as2.old_algorithms value that allows RSA keys as short as weakestRSA for AS2. Some partners have
// certificates that are ten years old and valid for ten more.
const oldRSA = "rsa-1024"

// ErrWeak indicates that a certificate's key is too short for its purpose.
var ErrWeak = errors.New("its key is too short for this purpose")

// FewestRSA returns the minimum RSA key size, in bits, that the partner may use for a purpose. For TLS clients this is
// the smallest size that crypto/tls accepts, since the certificate is pinned and TLS signatures are not kept as
// evidence.
func (p *Partner) FewestRSA(purpose string) int { return fewestRSA(purpose, p.AS2.OldAlgorithms) }

func fewestRSA(purpose string, old []string) int {
	switch purpose {
	case TLSClient:
		return weakestRSA
	case AS2Sign, AS2Encrypt:
		if slices.Contains(old, oldRSA) {
			return weakestRSA
		}
	}
	return goodRSA
}

// short returns an error that wraps ErrWeak if a certificate's key is too short for a purpose. old is the partner's
// as2.old_algorithms.
func short(c *x509.Certificate, purpose string, old []string) error {
	switch key := c.PublicKey.(type) {
	case *rsa.PublicKey:
		if fewest := fewestRSA(purpose, old); key.N.BitLen() < fewest {
			return fmt.Errorf("%w: %s requires an RSA key of at least %d bits, but the key has %d", ErrWeak, purpose, fewest, key.N.BitLen())
		}
	case *ecdsa.PublicKey:
		if bits := key.Curve.Params().BitSize; bits < goodEC && (purpose == AS4Sign || purpose == AS4Encrypt) {
			return fmt.Errorf("%w: %s requires an EC key of at least %d bits, but the key has %d", ErrWeak, purpose, goodEC, bits)
		}
	}
	return nil
}

// place is the path and source position of a key in a YAML document.
type place struct {
	path string
	at   *token.Token
}

// longEnough checks that the key of each partner certificate is long enough for its purposes. purposes maps each
// certificate's label to the position at which errors are reported.
func (d *document) longEnough(s *PartnerSpec, purposes map[string]place) {
	for _, c := range s.Certificates {
		value, at := c.value(), purposes[c.Label]
		if value.X509 == nil {
			continue
		}
		for _, purpose := range c.Purposes {
			err := short(value.X509, purpose, s.AS2.OldAlgorithms)
			switch {
			case err == nil:
			case short(value.X509, purpose, []string{oldRSA}) == nil:
				d.fault(at.at, at.path, "%v; ask the partner for another certificate, or add %s to as2.old_algorithms in the meantime", err, oldRSA)
			default:
				d.fault(at.at, at.path, "%v; ask the partner for another certificate", err)
			}
		}
	}
}
