package keys

import (
	"bytes"
	"cmp"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"math/big"
	"slices"
	"time"
)

// Certificate is a certificate of a gateway key, with its issuer chain.
type Certificate struct {
	Chain []*x509.Certificate // the leaf, then its issuers
	From  time.Time           // when the certificate comes into use
	By    string              // the user who added it, if recorded
	Added time.Time
}

// Leaf returns the key's own certificate.
func (c Certificate) Leaf() *x509.Certificate { return c.Chain[0] }

// Window returns the interval in which the certificate is used, unless a later certificate replaces it. The end is
// exclusive, and the interval lies within the validity period (RFC 5280 §4.1.2.5).
func (c Certificate) Window() (from, until time.Time) {
	from, until = c.From, c.Leaf().NotAfter.Add(time.Second)
	if c.Leaf().NotBefore.After(from) {
		from = c.Leaf().NotBefore
	}
	return from, until
}

// Shown returns the certificate in use at the given time, or nil if there is none. If several certificates are valid,
// the one with the latest start time is in use.
func (k *Key) Shown(at time.Time) *Certificate {
	for i := len(k.Certificates) - 1; i >= 0; i-- {
		if from, until := k.Certificates[i].Window(); !at.Before(from) && at.Before(until) {
			return &k.Certificates[i]
		}
	}
	return nil
}

// Present returns the certificate to display for the key. This is the certificate in use at the given time or, if
// there is none, the next scheduled certificate. If neither exists, Present returns the key's last certificate.
func (k *Key) Present(at time.Time) *Certificate {
	if c := k.Shown(at); c != nil {
		return c
	}
	for i := range k.Certificates {
		if from, _ := k.Certificates[i].Window(); from.After(at) {
			return &k.Certificates[i]
		}
	}
	return &k.Certificates[len(k.Certificates)-1]
}

// Next returns the certificate scheduled after the one in use at the given time, or nil.
func (k *Key) Next(at time.Time) *Certificate {
	for i := range k.Certificates {
		if from, until := k.Certificates[i].Window(); from.After(at) && from.Before(until) {
			return &k.Certificates[i]
		}
	}
	return nil
}

// sortCertificates sorts the key's certificates in order of use.
func (k *Key) sortCertificates() {
	slices.SortStableFunc(k.Certificates, func(a, b Certificate) int {
		fromA, _ := a.Window()
		fromB, _ := b.Window()
		return cmp.Or(fromA.Compare(fromB), a.Added.Compare(b.Added))
	})
}

func (k *Key) has(leaf *x509.Certificate) int {
	return slices.IndexFunc(k.Certificates, func(c Certificate) bool { return bytes.Equal(c.Leaf().Raw, leaf.Raw) })
}

// Recipient identifies the key to which a message is encrypted, by issuer and serial number or by subject key
// identifier (RFC 5652 §6.2.1, WSS X.509 Token Profile 1.1 §3.2). Absent fields are nil.
type Recipient struct {
	Issuer       []byte // Name, DER
	Serial       *big.Int
	SubjectKeyID []byte
}

// Named returns the key's current or former certificate that matches the recipient, or nil.
func (k *Key) Named(to Recipient) *x509.Certificate {
	for _, c := range slices.Backward(k.Certificates) {
		leaf := c.Leaf()
		switch {
		case to.Serial != nil && leaf.SerialNumber.Cmp(to.Serial) == 0 && sameName(leaf.RawIssuer, to.Issuer):
			return leaf
		case len(to.SubjectKeyID) > 0 && (bytes.Equal(leaf.SubjectKeyId, to.SubjectKeyID) || isOwnKeyID(leaf, to.SubjectKeyID)):
			return leaf
		}
	}
	return nil
}

// sameName reports whether two DER-encoded distinguished names are equal.
//
// QUIRK: some implementations re-encode the issuer instead of copying it, turning PrintableString into UTF8String. If
// the encodings differ, the decoded attributes are therefore compared.
func sameName(a, b []byte) bool {
	if bytes.Equal(a, b) {
		return true
	}
	var nameA, nameB pkix.RDNSequence
	restA, errA := asn1.Unmarshal(a, &nameA)
	restB, errB := asn1.Unmarshal(b, &nameB)
	return errA == nil && errB == nil && len(restA) == 0 && len(restB) == 0 && len(nameA) > 0 &&
		slices.EqualFunc(nameA, nameB, func(x, y pkix.RelativeDistinguishedNameSET) bool {
			return slices.EqualFunc(x, y, func(p, q pkix.AttributeTypeAndValue) bool {
				text, isText := p.Value.(string)
				other, otherIs := q.Value.(string)
				return p.Type.Equal(q.Type) && isText && otherIs && text == other
			})
		})
}

// isOwnKeyID reports whether id is a digest of the certificate's subjectPublicKey bits (RFC 5280 §4.2.1.2 (1),
// RFC 7093 §2 (1)). Senders derive such a key identifier if the certificate has none, and some do so even if it has one.
func isOwnKeyID(c *x509.Certificate, id []byte) bool {
	var info struct {
		Algorithm pkix.AlgorithmIdentifier
		Key       asn1.BitString
	}
	if _, err := asn1.Unmarshal(c.RawSubjectPublicKeyInfo, &info); err != nil {
		return false
	}
	old := sha1.Sum(info.Key.Bytes) // SHA-1 only identifies the key; security does not depend on it
	sum := sha256.Sum256(info.Key.Bytes)
	return bytes.Equal(id, old[:]) || bytes.Equal(id, sum[:20])
}
