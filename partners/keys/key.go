// Package keys stores the private keys of the gateway's organisations, for signing, decryption and TLS client
// authentication. Each key is encrypted (sealed) with AES-256-GCM under a master key that comes from a file or the
// environment and is never stored in the database. Keys are decrypted only in memory.
//
// Several keys can share a purpose, so that they overlap during a rotation, and a key can have several certificates
// over time. A running gateway uses a [Ring]: [Ring.Signer] returns the signing key and certificate for a given time,
// and [Ring.Opener] finds a decryption key by any certificate that it has had. A key can decrypt as soon as it is
// created, but starts signing only on a chosen date, so that partners can install its certificate first.
//
// The package owns the tables private_key, private_key_certificate and connection_secret.
package keys

import (
	"crypto"
	"crypto/ecdh"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/partners"
)

// The purposes of a gateway key.
const (
	AS2Sign    = "as2_sign"    // signs outbound AS2 messages and MDNs
	AS2Decrypt = "as2_decrypt" // decrypts inbound AS2 messages
	AS4Sign    = "as4_sign"
	AS4Decrypt = "as4_decrypt"
	TLSClient  = "tls_client" // authenticates outbound TLS connections

	EvidenceSign = "evidence_sign" // signs evidence exports
)

// Purposes lists every purpose.
var Purposes = []string{AS2Sign, AS2Decrypt, AS4Sign, AS4Decrypt, TLSClient, EvidenceSign}

// Algorithms lists the key types that can be generated.
var Algorithms = []string{"rsa-2048", "rsa-3072", "rsa-4096", "ec-p256", "ec-p384", "ec-p521", "ed25519", "x25519"}

// useOf returns the key operation that a certificate must permit for a purpose.
func useOf(purpose string) partners.Use {
	switch purpose {
	case TLSClient:
		return partners.Connects
	case AS2Decrypt, AS4Decrypt:
		return partners.EncryptedTo
	}
	return partners.Signs
}

// signs reports whether a purpose involves signing, which includes TLS client authentication, rather than decryption.
func signs(purpose string) bool { return useOf(purpose) != partners.EncryptedTo }

// Key describes a gateway key. It does not contain the private key.
type Key struct {
	Organisation string
	ID           uuid.UUID
	Label        string
	Purposes     []string
	Algorithm    string
	SPKI         [32]byte      // SHA-256 of its SubjectPublicKeyInfo
	Under        []byte        // ID of the master key with which this key is encrypted
	Certificates []Certificate // all its certificates, in order of use
	From         time.Time     // when the key starts to be used for signing or TLS; it can decrypt as soon as it is created
	Until        *time.Time    // when the key stops being used for any purpose; nil if not set
	SuccessorOf  *uuid.UUID    // the key that this key replaces
	By           string
	Created      time.Time
	Retired      *time.Time
}

// Signs reports whether the key can be used for the given signing or TLS purpose at the given time. The key must be
// active and have a valid certificate.
func (k *Key) Signs(purpose string, at time.Time) bool {
	return signs(purpose) && k.used(purpose, at) && !at.Before(k.From) && k.Shown(at) != nil
}

// Opens reports whether the key can be used for the given decryption purpose at the given time. An expired certificate
// does not prevent this, since the message may have been in transit when the certificate expired.
func (k *Key) Opens(purpose string, at time.Time) bool {
	return !signs(purpose) && k.used(purpose, at)
}

func (k *Key) used(purpose string, at time.Time) bool {
	return k.Retired == nil && slices.Contains(k.Purposes, purpose) && (k.Until == nil || at.Before(*k.Until))
}

// End returns the time after which the key has no valid certificate.
func (k *Key) End() time.Time {
	end := time.Time{}
	for _, c := range k.Certificates {
		if _, until := c.Window(); until.After(end) {
			end = until
		}
	}
	if k.Until != nil && k.Until.Before(end) {
		end = *k.Until
	}
	return end
}

// ErrUnfit indicates that a requested key operation is invalid.
var ErrUnfit = errors.New("invalid request")

// ErrUnknown indicates that a key does not exist.
var ErrUnknown = errors.New("unknown key")

func unfit(format string, args ...any) error {
	return fmt.Errorf("%w: %w", ErrUnfit, fmt.Errorf(format, args...))
}

func checkPurposes(purposes []string, key crypto.PublicKey) error {
	if len(purposes) == 0 {
		return unfit("a key needs at least one purpose: %s", strings.Join(Purposes, ", "))
	}
	for i, p := range purposes {
		switch {
		case !slices.Contains(Purposes, p):
			return unfit("unknown purpose %q; valid purposes are %s", p, strings.Join(Purposes, ", "))
		case slices.Contains(purposes[:i], p):
			return unfit("%s is listed twice", p)
		}
		if _, ed := key.(ed25519.PublicKey); ed && (p == AS2Decrypt || p == AS4Decrypt) {
			return unfit("an Ed25519 key cannot be used for encryption; use rsa or ec for %s", p)
		}
		if _, agrees := key.(*ecdh.PublicKey); agrees && p != AS4Decrypt {
			return unfit("an X25519 key can only be used for %s, not for %s", AS4Decrypt, p)
		}
	}
	return nil
}

// generate creates a private key for one of Algorithms.
func generate(algorithm string) (crypto.Signer, error) {
	switch algorithm {
	case "rsa-2048":
		return rsa.GenerateKey(rand.Reader, 2048)
	case "rsa-3072":
		return rsa.GenerateKey(rand.Reader, 3072)
	case "rsa-4096":
		return rsa.GenerateKey(rand.Reader, 4096)
	case "ec-p256":
		return ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	case "ec-p384":
		return ecdsa.GenerateKey(elliptic.P384(), rand.Reader)
	case "ec-p521":
		return ecdsa.GenerateKey(elliptic.P521(), rand.Reader)
	case "ed25519":
		_, key, err := ed25519.GenerateKey(rand.Reader)
		return key, err
	case "x25519":
		key, err := ecdh.X25519().GenerateKey(rand.Reader)
		return Agreement{key}, err
	}
	return nil, unfit("unknown algorithm %q; valid algorithms are %s", algorithm, strings.Join(Algorithms, ", "))
}

// algorithmOf returns the name of a key's algorithm, or an error if its type, size or curve is not supported.
func algorithmOf(key crypto.PublicKey) (string, error) {
	switch k := key.(type) {
	case *rsa.PublicKey:
		if k.N.BitLen() < 2048 {
			return "", unfit("an RSA key of %d bits is too short; the minimum is 2048", k.N.BitLen())
		}
		return fmt.Sprintf("rsa-%d", k.N.BitLen()), nil
	case *ecdsa.PublicKey:
		if name := "ec-" + strings.ToLower(strings.ReplaceAll(k.Curve.Params().Name, "-", "")); name == "ec-p256" || name == "ec-p384" || name == "ec-p521" {
			return name, nil
		}
		return "", unfit("the curve %s is not supported; use P-256, P-384 or P-521", k.Curve.Params().Name)
	case ed25519.PublicKey:
		return "ed25519", nil
	case *ecdh.PublicKey:
		return "x25519", nil // keys on NIST curves are *ecdsa.PublicKey
	}
	return "", unfit("unsupported key type: expected RSA, EC, Ed25519 or X25519")
}

func spkiOf(key crypto.PublicKey) ([32]byte, error) {
	der, err := x509.MarshalPKIXPublicKey(key)
	return sha256.Sum256(der), err
}
