// Package keystore reads one private key from a PKCS#12 store (RFC 7292) that may have several.
//
// The go-pkcs12 library does all decryption, but reads only DER with one key, and does not return aliases. Keys are
// encrypted one by one, beside their aliases in plain text, so this package hands the library a copy of the store
// without the other keys.
package keystore

import (
	"bytes"
	"crypto"
	"crypto/hmac"
	"crypto/pbkdf2"
	"crypto/sha256"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"software.sslmate.com/src/go-pkcs12"
)

// Encoded object identifiers.
const (
	pkcs              = "\x2a\x86\x48\x86\xf7\x0d\x01" // 1.2.840.113549.1
	oidData           = pkcs + "\x07\x01"
	oidEncryptedData  = pkcs + "\x07\x06"
	oidFriendlyName   = pkcs + "\x09\x14"
	oidKeyBag         = pkcs + "\x0c\x0a\x01\x01"
	oidShroudedKeyBag = pkcs + "\x0c\x0a\x01\x02"
	oidPBKDF2         = pkcs + "\x05\x0c"
	oidPBMAC1         = pkcs + "\x05\x0e"
	oidHMACWithSHA256 = "\x2a\x86\x48\x86\xf7\x0d\x02\x09"
)

// Errors of Read.
var (
	ErrPassword = errors.New("the password is wrong")
	ErrJKS      = errors.New("the file is a JKS or JCEKS keystore: convert it with " +
		"`keytool -importkeystore -srckeystore FILE -destkeystore keys.p12 -deststoretype PKCS12`")
)

// AliasError reports that an alias, which may be empty, does not select exactly one private key.
type AliasError struct {
	Alias   string
	Aliases []string // of all private keys; empty for a key without one
}

// Error lists the aliases.
func (e *AliasError) Error() string {
	quoted := make([]string, len(e.Aliases))
	for i, alias := range e.Aliases {
		quoted[i] = fmt.Sprintf("%q", alias)
	}
	switch list := strings.Join(quoted, ", "); {
	case list == "":
		return "the store has no private key with an alias"
	case e.Alias == "":
		return fmt.Sprintf("the store has %d private keys: select one of %s with `edigw keys import --entry`", len(quoted), list)
	default:
		return fmt.Sprintf("the alias %q does not select a private key: the store has %s", e.Alias, list)
	}
}

// Read returns the private key with the given alias, and all certificates in the store. Aliases ignore case, as in Java.
// An empty alias selects the only key.
func Read(file []byte, password, alias string) (key any, certificates []*x509.Certificate, err error) {
	if bytes.HasPrefix(file, []byte("\xfe\xed\xfe\xed")) || bytes.HasPrefix(file, []byte("\xce\xce\xce\xce")) {
		return nil, nil, ErrJKS
	}
	s, err := parseStore(file)
	if err != nil {
		return nil, nil, fmt.Errorf("the file is neither PEM nor PKCS#12: %w", err)
	}
	// The library verifies the MAC before it reads the content, on which it may fail.
	key, first, others, unread := pkcs12.DecodeChain(s.pfx.der(), password)
	if errors.Is(unread, pkcs12.ErrIncorrectPassword) {
		return nil, nil, ErrPassword
	}
	selected, err := s.selectKey(alias)
	if err != nil {
		return nil, nil, err
	}
	if unread != nil {
		reduced, err := s.encodeWith(selected, password)
		if err != nil {
			return nil, nil, err
		}
		if key, first, others, err = pkcs12.DecodeChain(reduced, password); err != nil {
			return nil, nil, fmt.Errorf("the store cannot be read: %w; the key must have the password of the store, and every "+
				"certificate must be valid X.509, so %s", err, copyTheEntry)
		}
	}
	certificates = append([]*x509.Certificate{first}, others...)
	// The library does not tell which entry a certificate belongs to.
	if n := countCertificatesOf(key, certificates); len(s.keys) > 1 && n > 1 {
		return nil, nil, fmt.Errorf("the store has %d certificates for the key of %q: %s", n, alias, copyTheEntry)
	}
	return key, certificates, nil
}

const copyTheEntry = "copy the entry to a store of its own with `keytool -importkeystore -srcalias ALIAS`"

// countCertificatesOf returns the number of different certificates for a private key.
func countCertificatesOf(key any, certificates []*x509.Certificate) int {
	private, ok := key.(interface{ Public() crypto.PublicKey })
	if !ok {
		return 0
	}
	own, _ := x509.MarshalPKIXPublicKey(private.Public()) // a key of an unknown type matches no certificate
	distinct := map[string]bool{}
	for _, c := range certificates {
		if bytes.Equal(c.RawSubjectPublicKeyInfo, own) {
			distinct[string(c.Raw)] = true
		}
	}
	return len(distinct)
}

// store is a PFX structure with its contents.
type store struct {
	pfx       element
	keys      []element // SafeBags
	otherBags []element
	encrypted []element // ContentInfos, which usually have the certificates
}

func parseStore(file []byte) (s store, err error) {
	if s.pfx, err = parse(file); err != nil {
		return s, err
	}
	if !s.pfx.at(1, 0).isOID(oidData) {
		return s, errors.New("it has no password-protected content")
	}
	safe, err := parse(s.pfx.at(1, 1, 0).content)
	if err != nil {
		return s, err
	}
	for _, info := range safe.children {
		if !info.at(0).isOID(oidData) {
			// The ciphertext is an implicitly tagged string, which parse cannot tell from an explicit tag.
			if fields := info.at(1, 0, 1).children; info.at(0).isOID(oidEncryptedData) && len(fields) == 3 {
				fields[2] = fields[2].joined()
			}
			s.encrypted = append(s.encrypted, info)
			continue
		}
		bags, err := parse(info.at(1, 0).content)
		if err != nil {
			return s, err
		}
		for _, bag := range bags.children {
			if bag.at(0).isOID(oidKeyBag) || bag.at(0).isOID(oidShroudedKeyBag) {
				s.keys = append(s.keys, bag)
			} else {
				s.otherBags = append(s.otherBags, bag)
			}
		}
	}
	return s, nil
}

// selectKey returns the bag of the key with an alias. It returns no bag if the only key may be in the encrypted content.
func (s *store) selectKey(alias string) ([]element, error) {
	if alias == "" && len(s.keys) <= 1 {
		return s.keys, nil
	}
	var aliases []string
	var exact, folded []element
	for _, bag := range s.keys {
		name := aliasOf(bag)
		aliases = append(aliases, name)
		if name == alias {
			exact = append(exact, bag)
		} else if strings.EqualFold(name, alias) {
			folded = append(folded, bag)
		}
	}
	if len(exact) == 0 {
		exact = folded
	}
	if alias == "" || len(exact) != 1 {
		slices.Sort(aliases)
		return nil, &AliasError{alias, aliases}
	}
	return exact, nil
}

func aliasOf(bag element) string {
	for _, attribute := range bag.at(2).children {
		if attribute.at(0).isOID(oidFriendlyName) {
			name, _ := unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM).NewDecoder().Bytes(attribute.at(1, 0).content) // it replaces errors
			return strings.TrimRight(string(name), "\x00")
		}
	}
	return ""
}

// encodeWith returns the store in DER, with the given keys instead of its own. The library requires a MAC, so the copy
// gets one (PBMAC1, RFC 9579). It protects nothing, because the copy never leaves memory.
func (s *store) encodeWith(keys []element, password string) ([]byte, error) {
	data := func(content []byte) element {
		return compose(sequence, oid(oidData), compose(explicit0, octets(content)))
	}
	plain := data(compose(sequence, slices.Concat(keys, s.otherBags)...).der())
	safe := compose(sequence, append([]element{plain}, s.encrypted...)...).der()

	const iterations = 1
	salt := make([]byte, 16)
	key, err := pbkdf2.Key(sha256.New, password, salt, iterations, sha256.Size)
	if err != nil {
		return nil, err
	}
	mac := hmac.New(sha256.New, key)
	mac.Write(safe)
	hash := compose(sequence, oid(oidHMACWithSHA256))
	derivation := compose(sequence, oid(oidPBKDF2), compose(sequence, octets(salt), integer(iterations), integer(sha256.Size), hash))
	algorithm := compose(sequence, oid(oidPBMAC1), compose(sequence, derivation, hash))
	macData := compose(sequence, compose(sequence, algorithm, octets(mac.Sum(nil))), octets(salt))
	return compose(sequence, s.pfx.at(0), data(safe), macData).der(), nil
}
