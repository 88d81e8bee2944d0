package keys

import (
	"bytes"
	"crypto"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"strings"

	"github.com/edigw/edigw/internal/protocol/keystore"
)

// Read parses a private key and its certificates from PEM (PKCS#8, PKCS#1 or SEC 1; RFC 7468) or password-protected
// PKCS#12 (RFC 7292). It returns the key's certificate followed by its issuers, and omits unrelated certificates.
func Read(text []byte, password string) (crypto.Signer, []*x509.Certificate, error) {
	return ReadEntry(text, password, "")
}

// ReadEntry is like Read, but selects the private key with the given alias from a PKCS#12 store. The alias may be empty
// if there is only one key.
func ReadEntry(text []byte, password, alias string) (crypto.Signer, []*x509.Certificate, error) {
	if bytes.Contains(text, []byte("-----BEGIN")) {
		if alias != "" {
			return nil, nil, unfit("the file is PEM, which has no entries: omit the alias")
		}
		return readPEM(text)
	}
	key, certificates, err := keystore.Read(text, password, alias)
	if err != nil {
		return nil, nil, unfit("%w", err)
	}
	signer, err := usable(key)
	if err != nil {
		return nil, nil, err
	}
	own, err := chainOf(signer, certificates)
	return signer, own, err
}

func readPEM(text []byte) (crypto.Signer, []*x509.Certificate, error) {
	var key crypto.Signer
	var certificates []*x509.Certificate
	read := 0
	for rest := text; ; read++ {
		var block *pem.Block
		if block, rest = pem.Decode(rest); block == nil {
			break
		}
		switch {
		case block.Type == "CERTIFICATE":
			c, err := x509.ParseCertificate(block.Bytes)
			if err != nil {
				return nil, nil, unfit("a certificate in the file cannot be read: %w", err)
			}
			certificates = append(certificates, c)
		case block.Type == "ENCRYPTED PRIVATE KEY" || block.Headers["DEK-Info"] != "":
			return nil, nil, unfit("the key is encrypted: decrypt it with `openssl pkcs8 -in FILE`, or use a password-protected PKCS#12 file")
		case strings.HasSuffix(block.Type, "PRIVATE KEY"):
			if key != nil {
				return nil, nil, unfit("the file contains more than one private key")
			}
			k, err := parse(block)
			if err != nil {
				return nil, nil, err
			}
			key = k
		}
	}
	if err := entire(text, read); err != nil {
		return nil, nil, err
	}
	if key == nil {
		return nil, nil, unfit("the file contains no private key")
	}
	own, err := chainOf(key, certificates)
	return key, own, err
}

// chainOf returns the certificate of a key followed by its issuers, or nil if none of the certificates is the key's.
func chainOf(key crypto.Signer, certificates []*x509.Certificate) ([]*x509.Certificate, error) {
	own, err := spkiOf(key.Public())
	if err != nil {
		return nil, err
	}
	for _, c := range certificates {
		public, err := publicOf(c)
		if err != nil {
			continue // unsupported key type
		}
		if spki, err := spkiOf(public); err == nil && spki == own {
			return chain(c, certificates), nil
		}
	}
	return nil, nil
}

func parse(block *pem.Block) (crypto.Signer, error) {
	var key any
	var err error
	switch block.Type {
	case "RSA PRIVATE KEY":
		key, err = x509.ParsePKCS1PrivateKey(block.Bytes)
	case "EC PRIVATE KEY":
		key, err = x509.ParseECPrivateKey(block.Bytes)
	default:
		key, err = x509.ParsePKCS8PrivateKey(block.Bytes)
	}
	if err != nil {
		return nil, unfit("the private key cannot be read: %w", err)
	}
	return usable(key)
}

// ReadChain parses PEM certificates, in order.
func ReadChain(text []byte) ([]*x509.Certificate, error) {
	var list []*x509.Certificate
	read := 0
	for rest := text; ; read++ {
		var block *pem.Block
		if block, rest = pem.Decode(rest); block == nil {
			break
		}
		if block.Type != "CERTIFICATE" {
			continue
		}
		c, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, unfit("certificate %d cannot be read: %w", len(list)+1, err)
		}
		list = append(list, c)
	}
	if err := entire(text, read); err != nil {
		return nil, err
	}
	if len(list) == 0 {
		return nil, unfit("the file contains no PEM certificate")
	}
	return chain(list[0], list), nil
}

// entire returns an error if text has more PEM blocks than were decoded. pem.Decode silently skips malformed blocks, so
// a truncated file would lose its issuer certificates, and partners would reject the key's signatures.
func entire(text []byte, read int) error {
	begun := 0
	for line := range bytes.Lines(text) {
		if bytes.HasPrefix(bytes.TrimSpace(line), []byte("-----BEGIN ")) {
			begun++
		}
	}
	if begun > read {
		return unfit("the file has truncated or damaged PEM blocks (%d of %d): obtain a new copy", begun-read, begun)
	}
	return nil
}

// longestChain limits the length of a certificate chain, in case the issuers form a cycle.
const longestChain = 10

// chain returns own followed by its chain of issuers, as far as others contains them.
func chain(own *x509.Certificate, others []*x509.Certificate) []*x509.Certificate {
	list := []*x509.Certificate{own}
	for last := own; len(list) < longestChain && !bytes.Equal(last.RawIssuer, last.RawSubject); {
		found := false
		for _, c := range others {
			if bytes.Equal(c.RawSubject, last.RawIssuer) && last.CheckSignatureFrom(c) == nil {
				list, last, found = append(list, c), c, true
				break
			}
		}
		if !found {
			break
		}
	}
	return list
}

// String returns the key's label, organisation and algorithm.
func (k *Key) String() string {
	return fmt.Sprintf("key %q of %s (%s)", k.Label, k.Organisation, k.Algorithm)
}
