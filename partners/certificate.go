package partners

import (
	"bytes"
	"cmp"
	"crypto/ecdh"
	"crypto/ed25519"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"
)

// The purposes of a partner certificate. All transports look up certificates by purpose.
const (
	TLSClient  = "tls_client"  // TLS client authentication (RFC 8446 §4.4.2)
	AS2Sign    = "as2_sign"    // S/MIME signatures (RFC 4130, RFC 8551)
	AS2Encrypt = "as2_encrypt" // S/MIME encryption (RFC 4130)
	AS4Sign    = "as4_sign"    // WS-Security signatures (AS4 profile §5.1)
	AS4Encrypt = "as4_encrypt" // WS-Security encryption (AS4 profile §5.1)
)

// Purposes lists every purpose.
var Purposes = []string{TLSClient, AS2Sign, AS2Encrypt, AS4Sign, AS4Encrypt}

// Certificate is a configured partner certificate. Several certificates can have the same purpose, so that the old and
// the new one can overlap during a renewal.
type Certificate struct {
	Label    string
	Purposes []string
	PinsKey  bool              // accept any certificate with the same public key
	AnyUsage bool              // ignore the key usage extensions
	X509     *x509.Certificate // nil if Unread is set
	Unread   error             // why a stored certificate cannot be parsed by this version
	From     time.Time         // zero means the start of the certificate's validity period
	Until    time.Time         // zero means the end of the certificate's validity period
}

// Reasons for rejecting a certificate, for use with errors.Is.
var (
	ErrNotPinned   = errors.New("it is not configured for this partner and purpose")
	ErrExpired     = errors.New("it is no longer valid")
	ErrNotYetValid = errors.New("it is not valid yet")
	ErrUsage       = errors.New("its key usage does not allow this purpose")
)

// Window returns the interval in which the certificate is used: its validity period (RFC 5280 §4.1.2.5), narrowed by
// From and Until. The end is exclusive.
func (c *Certificate) Window() (from, until time.Time) {
	if c.X509 == nil {
		return time.Time{}, time.Time{}
	}
	return c.windowOf(c.X509)
}

func (c *Certificate) windowOf(shown *x509.Certificate) (from, until time.Time) {
	from, until = shown.NotBefore, shown.NotAfter.Add(time.Second)
	if c.From.After(from) {
		from = c.From
	}
	if !c.Until.IsZero() && c.Until.Before(until) {
		until = c.Until
	}
	return from, until
}

// Usable returns nil if the certificate can be used for purpose at the given time, and otherwise the reason.
func (c *Certificate) Usable(purpose string, at time.Time) error {
	if c.X509 == nil {
		return fmt.Errorf("certificate %q: %w", c.Label, c.Unread)
	}
	return c.accepts(c.X509, purpose, at)
}

// accepts checks the purpose, validity period and key usage of a presented certificate that has c's public key.
func (c *Certificate) accepts(shown *x509.Certificate, purpose string, at time.Time) error {
	from, until := c.windowOf(shown)
	switch {
	case !slices.Contains(c.Purposes, purpose):
		return fmt.Errorf("certificate %q for %s: %w", c.Label, purpose, ErrNotPinned)
	case at.Before(from):
		return fmt.Errorf("certificate %q: %w: it becomes valid at %s", c.Label, ErrNotYetValid, from.UTC().Format(time.RFC3339))
	case !at.Before(until):
		return fmt.Errorf("certificate %q: %w: it expired at %s", c.Label, ErrExpired, until.UTC().Format(time.RFC3339))
	case c.AnyUsage:
		return nil
	}
	if err := CheckUsage(shown, useOf(purpose), purpose); err != nil {
		return fmt.Errorf("certificate %q: %w", c.Label, err)
	}
	return nil
}

// pins reports whether the presented certificate equals c or, if PinsKey is set, has the same public key.
func (c *Certificate) pins(shown *x509.Certificate) bool {
	switch {
	case c.X509 == nil:
		return false
	case c.PinsKey:
		return bytes.Equal(c.X509.RawSubjectPublicKeyInfo, shown.RawSubjectPublicKeyInfo)
	}
	return bytes.Equal(c.X509.Raw, shown.Raw)
}

// Use is an operation performed with a certificate's key.
type Use int

// The operations for which CheckUsage checks a certificate's key usage extensions.
const (
	Signs       Use = iota // the owner signs
	EncryptedTo            // messages are encrypted for the certificate's owner
	Connects               // the certificate's owner connects as a TLS client
)

// useOf returns the key operation that a partner certificate's purpose requires.
func useOf(purpose string) Use {
	switch purpose {
	case TLSClient:
		return Connects
	case AS2Encrypt, AS4Encrypt:
		return EncryptedTo
	}
	return Signs
}

// CheckUsage checks that a certificate's key usage and extended key usage permit the given use. The error wraps
// ErrUsage and mentions the purpose. An absent extension allows every use (RFC 5280 §4.2.1.3, §4.2.1.12).
func CheckUsage(c *x509.Certificate, use Use, purpose string) error {
	if agrees(c) && (use != EncryptedTo || purpose == AS2Encrypt) {
		return fmt.Errorf("%w: an X25519 key can only be used for %s, not for %s", ErrUsage, AS4Encrypt, purpose)
	}
	usage, name := x509.KeyUsageDigitalSignature|x509.KeyUsageContentCommitment, "digitalSignature or nonRepudiation"
	extended, extendedName := []x509.ExtKeyUsage(nil), ""
	switch use {
	case Connects:
		usage, name = x509.KeyUsageDigitalSignature, "digitalSignature"
		extended, extendedName = []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}, "clientAuth"
	case EncryptedTo:
		// Encryption uses either key transport or key agreement (RFC 5753).
		usage, name = x509.KeyUsageKeyEncipherment|x509.KeyUsageKeyAgreement|x509.KeyUsageDataEncipherment, "keyEncipherment or keyAgreement"
	}
	if c.KeyUsage != 0 && c.KeyUsage&usage == 0 {
		return fmt.Errorf("%w: %s needs %s", ErrUsage, purpose, name)
	}
	// QUIRK: AS2 partners sign and encrypt with their web server certificates, so extended key usage is enforced only
	// for TLS clients.
	none := len(c.ExtKeyUsage) == 0 && len(c.UnknownExtKeyUsage) == 0
	if extended != nil && !none && !slices.ContainsFunc(c.ExtKeyUsage, func(u x509.ExtKeyUsage) bool {
		return u == x509.ExtKeyUsageAny || slices.Contains(extended, u)
	}) {
		return fmt.Errorf("%w: %s needs the extended key usage %s", ErrUsage, purpose, extendedName)
	}
	return nil
}

// CertificatesFor returns the partner's certificates that are usable for purpose at the given time, ordered by start
// time, latest first. Callers should encrypt with the first certificate and accept signatures made with any of them.
func (p *Partner) CertificatesFor(purpose string, at time.Time) []*Certificate {
	var list []*Certificate
	for _, c := range p.Certificates {
		if c.Usable(purpose, at) == nil && short(c.X509, purpose, p.AS2.OldAlgorithms) == nil {
			list = append(list, c)
		}
	}
	slices.SortStableFunc(list, func(a, b *Certificate) int {
		fromA, untilA := a.Window()
		fromB, untilB := b.Window()
		return cmp.Or(fromB.Compare(fromA), untilB.Compare(untilA))
	})
	return list
}

// Recognises returns the certificate configured for the given purpose that matches the presented certificate. If none
// is acceptable, the error gives the reason why the closest match was rejected.
func (p *Partner) Recognises(shown *x509.Certificate, purpose string, at time.Time) (*Certificate, error) {
	err := error(ErrNotPinned)
	for _, c := range p.Certificates {
		if !c.pins(shown) {
			continue
		}
		refused := c.accepts(shown, purpose, at)
		if refused == nil {
			refused = short(shown, purpose, p.AS2.OldAlgorithms)
		}
		if refused == nil {
			return c, nil
		}
		if errors.Is(err, ErrNotPinned) {
			err = refused
		}
	}
	return nil, err
}

// Fingerprint returns the SHA-256 fingerprint of a certificate in the form AB:CD:….
func Fingerprint(c *x509.Certificate) string {
	sum := sha256.Sum256(c.Raw)
	text := []byte{}
	for i, b := range sum {
		if i > 0 {
			text = append(text, ':')
		}
		text = append(text, hex.EncodeToString([]byte{b})...)
	}
	return string(bytes.ToUpper(text))
}

// KeyPin returns the base64 SHA-256 digest of a certificate's SubjectPublicKeyInfo, as used by RFC 7469 §2.4 and curl
// --pinnedpubkey.
func KeyPin(c *x509.Certificate) string {
	sum := sha256.Sum256(c.RawSubjectPublicKeyInfo)
	return base64.StdEncoding.EncodeToString(sum[:])
}

// weak returns an error if a certificate's key is too short for any purpose or has an unsupported type.
func weak(c *x509.Certificate) error {
	if key, ok := c.PublicKey.(*rsa.PublicKey); ok && key.N.BitLen() < weakestRSA {
		return fmt.Errorf("has an RSA key of %d bits; the minimum is %d, and 2048 or more is recommended", key.N.BitLen(), weakestRSA)
	}
	if (c.PublicKeyAlgorithm == x509.UnknownPublicKeyAlgorithm || c.PublicKeyAlgorithm == x509.DSA) && !agrees(c) {
		return errors.New("has an unsupported key type: expected RSA, EC, Ed25519 or X25519")
	}
	return nil
}

// strongestRSA is the largest RSA key size that crypto/tls accepts from a client, in bits.
const strongestRSA = 8192

// incapable returns an error if the type or size of a key rules out the given use, regardless of the certificate's key
// usage extensions.
func incapable(c *x509.Certificate, use Use) error {
	switch key := c.PublicKey.(type) {
	case ed25519.PublicKey:
		if use == EncryptedTo {
			return errors.New("an Ed25519 key cannot be used for encryption") // it is for signatures only (RFC 8032)
		}
	case *rsa.PublicKey:
		if use == Connects && key.N.BitLen() > strongestRSA {
			return fmt.Errorf("an RSA key of %d bits cannot be used for TLS: the maximum is %d", key.N.BitLen(), strongestRSA)
		}
	}
	return nil
}

// agrees reports whether a certificate has an X25519 key agreement key (RFC 8410). crypto/x509 leaves PublicKey unset
// for such a certificate, so the SubjectPublicKeyInfo is parsed separately.
func agrees(c *x509.Certificate) bool {
	if c.PublicKeyAlgorithm != x509.UnknownPublicKeyAlgorithm {
		return false
	}
	key, err := x509.ParsePKIXPublicKey(c.RawSubjectPublicKeyInfo)
	_, agrees := key.(*ecdh.PublicKey)
	return err == nil && agrees
}

// End is the time at which a partner's last certificate for a purpose expires.
type End struct {
	Purpose string
	Label   string // the certificate that expires last
	At      time.Time
}

// Ends returns, for each purpose in use, the time until which the partner's certificates cover that purpose without a
// gap, starting from now. If all certificates have expired, the result is the latest expiry time. If no certificate is
// valid yet, the result is the current time.
func (p *Partner) Ends(now time.Time) []End {
	var ends []End
	for _, purpose := range Purposes {
		end, named := End{Purpose: purpose, At: now}, false
		latest := time.Time{}
		for _, c := range p.Certificates {
			if !slices.Contains(c.Purposes, purpose) {
				continue
			}
			if _, until := c.Window(); !named || until.After(latest) {
				latest, end.Label = until, c.Label
			}
			named = true
		}
		for moved := true; moved; {
			moved = false
			for _, c := range p.Certificates {
				// Only a certificate that is usable at end.At extends the coverage. The others have expired by then, or
				// would leave a gap.
				if c.Usable(purpose, end.At) != nil {
					continue
				}
				if _, until := c.Window(); until.After(end.At) {
					end.At, end.Label, moved = until, c.Label, true
				}
			}
		}
		if latest.Before(end.At) {
			end.At = latest
		}
		if named {
			ends = append(ends, end)
		}
	}
	return ends
}
