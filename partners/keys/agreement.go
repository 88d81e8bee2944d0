package keys

import (
	"crypto"
	"crypto/ecdh"
	"crypto/x509"
	"errors"
	"io"
)

// Agreement is an X25519 key agreement key (RFC 7748, RFC 8410), as used by eDelivery AS4 2.0. It implements
// crypto.Signer only so that it can be stored like other keys; it cannot sign.
type Agreement struct{ *ecdh.PrivateKey }

// Sign always returns an error.
func (Agreement) Sign(io.Reader, []byte, crypto.SignerOpts) ([]byte, error) {
	return nil, errors.New("an X25519 key cannot sign")
}

// usable converts a parsed private key to a crypto.Signer, wrapping an X25519 key in Agreement.
func usable(key any) (crypto.Signer, error) {
	switch k := key.(type) {
	case *ecdh.PrivateKey:
		if k.Curve() == ecdh.X25519() {
			return Agreement{k}, nil
		}
	case crypto.Signer:
		return k, nil
	}
	return nil, unfit("a key of type %T cannot sign", key)
}

// kept encodes a private key as PKCS#8 (RFC 5208), the form in which it is encrypted and stored.
func kept(key crypto.Signer) ([]byte, error) {
	if a, ok := key.(Agreement); ok {
		return x509.MarshalPKCS8PrivateKey(a.PrivateKey)
	}
	return x509.MarshalPKCS8PrivateKey(key)
}

// publicOf returns a certificate's public key. crypto/x509 leaves PublicKey nil for keys that cannot verify signatures,
// such as X25519, so these are parsed separately.
func publicOf(c *x509.Certificate) (crypto.PublicKey, error) {
	if c.PublicKey != nil {
		return c.PublicKey, nil
	}
	return x509.ParsePKIXPublicKey(c.RawSubjectPublicKeyInfo)
}
