package wssec

import (
	"bytes"
	"crypto/sha1"
	"crypto/x509"
	"encoding/asn1"
	"errors"
	"fmt"
	"math/big"
	"strings"

	"github.com/beevik/etree"

	"github.com/edigw/edigw/as4/infoset"
)

// Token type and encoding URIs (WSS X.509 certificate token profile 1.1 §3.1, §3.2).
const (
	x509Profile = "http://docs.oasis-open.org/wss/2004/01/oasis-200401-wss-x509-token-profile-1.0#"
	typeX509v3  = x509Profile + "X509v3"
	typePKIPath = x509Profile + "X509PKIPathv1"
	typeSKI     = x509Profile + "X509SubjectKeyIdentifier"

	messageSecurity  = "http://docs.oasis-open.org/wss/2004/01/oasis-200401-wss-soap-message-security-1.0#"
	encodingBase64   = messageSecurity + "Base64Binary"
	security11       = "http://docs.oasis-open.org/wss/oasis-wss-soap-message-security-1.1#"
	typeThumbprint   = security11 + "ThumbprintSHA1"
	typeEncryptedKey = security11 + "EncryptedKey"
)

// Token is a message's reference to a certificate. It identifies the certificate in exactly one of the ways below.
type Token struct {
	Certificate *x509.Certificate   // included as a BinarySecurityToken or ds:X509Certificate
	Chain       []*x509.Certificate // the other certificates in a PKIPath, root first; not verified

	SubjectKeyID []byte // RFC 5280 §4.2.1.2
	Thumbprint   []byte // SHA-1 of the certificate

	Issuer string   // distinguished name from ds:X509IssuerName
	Serial *big.Int // with Issuer
}

// String returns a human-readable description of the certificate that the token refers to.
func (t Token) String() string {
	switch {
	case t.Certificate != nil:
		return fmt.Sprintf("certificate of %.200q, serial number %d", t.Certificate.Subject.String(), t.Certificate.SerialNumber)
	case t.SubjectKeyID != nil:
		return fmt.Sprintf("certificate with subject key identifier %x", t.SubjectKeyID)
	case t.Thumbprint != nil:
		return fmt.Sprintf("certificate with SHA-1 thumbprint %x", t.Thumbprint)
	case t.Serial != nil:
		return fmt.Sprintf("certificate issued by %.200q with serial number %d", t.Issuer, t.Serial)
	}
	return "no certificate"
}

// Names reports whether the token refers to the certificate.
func (t Token) Names(c *x509.Certificate) bool {
	switch {
	case t.Certificate != nil:
		return c.Equal(t.Certificate)
	case t.SubjectKeyID != nil:
		return bytes.Equal(subjectKeyID(c), t.SubjectKeyID)
	case t.Thumbprint != nil:
		sum := sha1.Sum(c.Raw)
		return bytes.Equal(sum[:], t.Thumbprint)
	case t.Serial != nil:
		return c.SerialNumber.Cmp(t.Serial) == 0 && issuedBy(c, t.Issuer)
	}
	return false
}

// subjectKeyID returns the subject key identifier of c. If c has none, it is computed from the public key by method 1
// of RFC 5280 §4.2.1.2.
func subjectKeyID(c *x509.Certificate) []byte {
	if len(c.SubjectKeyId) > 0 {
		return c.SubjectKeyId
	}
	var info struct {
		Algorithm asn1.RawValue
		Key       asn1.BitString
	}
	if _, err := asn1.Unmarshal(c.RawSubjectPublicKeyInfo, &info); err != nil {
		return nil
	}
	sum := sha1.Sum(info.Key.Bytes)
	return sum[:]
}

// Pinned returns a Verification.Signer that accepts only the given certificates, in any token form.
func Pinned(certificates ...*x509.Certificate) func(Token) (*x509.Certificate, error) {
	return func(t Token) (*x509.Certificate, error) {
		for _, c := range certificates {
			if t.Names(c) {
				return c, nil
			}
		}
		return nil, fmt.Errorf("the message is signed by the %v, which is not registered for this partner", t)
	}
}

// token parses an element's ds:KeyInfo, which holds one wsse:SecurityTokenReference or one ds:X509Data.
func (e *Envelope) token(of *etree.Element) (Token, error) {
	info, err := infoset.Only(of, ds("KeyInfo"))
	if err != nil {
		return Token{}, err
	}
	return e.tokenIn(info)
}

func (e *Envelope) tokenIn(info *etree.Element) (Token, error) {
	at, err := onlyChild(info)
	if err != nil {
		return Token{}, err
	}
	if infoset.Is(at, wsse("SecurityTokenReference")) {
		if at, err = onlyChild(at); err != nil {
			return Token{}, err
		}
	}
	switch infoset.NameOf(at) {
	case wsse("Reference"):
		return e.direct(at)
	case wsse("KeyIdentifier"):
		return keyIdentifier(at)
	case ds("X509Data"):
		return x509Data(at)
	}
	return Token{}, fmt.Errorf("the key is referenced by %s; use a BinarySecurityToken, a KeyIdentifier or X509Data", infoset.NameOf(at))
}

func onlyChild(e *etree.Element) (*etree.Element, error) {
	children := e.ChildElements()
	if len(children) != 1 {
		return nil, fmt.Errorf("%s contains %d elements, expected one", e.FullTag(), len(children))
	}
	return children[0], nil
}

// direct follows a wsse:Reference to a BinarySecurityToken of the Security header.
func (e *Envelope) direct(reference *etree.Element) (Token, error) {
	uri, _ := infoset.Attr(reference, plain("URI"))
	id, ok := strings.CutPrefix(uri, "#")
	at := e.ids[id]
	if !ok || at == nil || !infoset.Is(at, wsse("BinarySecurityToken")) || at.Parent() != e.Security {
		return Token{}, fmt.Errorf("wsse:Reference refers to %q, which is not a BinarySecurityToken in the Security header", uri)
	}
	if encoding, ok := infoset.Attr(at, plain("EncodingType")); ok && encoding != encodingBase64 {
		return Token{}, fmt.Errorf("the BinarySecurityToken has the encoding %q; only %s is supported", encoding, encodingBase64)
	}
	der, err := decoded(at)
	if err != nil {
		return Token{}, err
	}
	switch valueType, _ := infoset.Attr(at, plain("ValueType")); valueType {
	case typeX509v3:
		c, err := x509.ParseCertificate(der)
		return Token{Certificate: c}, err
	case typePKIPath:
		return pkiPath(der)
	default:
		return Token{}, fmt.Errorf("the BinarySecurityToken has the type %q; use X509v3 or X509PKIPathv1", valueType)
	}
}

// maxPath bounds the certificates of a path.
const maxPath = 10

// pkiPath reads a sequence of certificates of which the last is the signer's: X.509
// §10.1, X.509 token profile §3.1.
func pkiPath(der []byte) (Token, error) {
	var raw []asn1.RawValue
	rest, err := asn1.Unmarshal(der, &raw)
	if err != nil || len(rest) > 0 || len(raw) == 0 || len(raw) > maxPath {
		return Token{}, fmt.Errorf("the PKIPath is not a sequence of 1 to %d certificates", maxPath)
	}
	var path []*x509.Certificate
	for _, r := range raw {
		c, err := x509.ParseCertificate(r.FullBytes)
		if err != nil {
			return Token{}, err
		}
		path = append(path, c)
	}
	last := len(path) - 1
	return Token{Certificate: path[last], Chain: path[:last]}, nil
}

func keyIdentifier(at *etree.Element) (Token, error) {
	if encoding, ok := infoset.Attr(at, plain("EncodingType")); ok && encoding != encodingBase64 {
		return Token{}, fmt.Errorf("the KeyIdentifier has the encoding %q; only %s is supported", encoding, encodingBase64)
	}
	value, err := decoded(at)
	if err != nil {
		return Token{}, err
	}
	switch valueType, _ := infoset.Attr(at, plain("ValueType")); valueType {
	case typeSKI:
		return Token{SubjectKeyID: value}, nil
	case typeThumbprint:
		return Token{Thumbprint: value}, nil
	case typeX509v3:
		c, err := x509.ParseCertificate(value)
		return Token{Certificate: c}, err
	default:
		return Token{}, fmt.Errorf("the KeyIdentifier has the type %q; use X509SubjectKeyIdentifier, X509v3 or ThumbprintSHA1", valueType)
	}
}

// x509Data parses a ds:X509Data (XML Signature §4.5.4), which must identify the certificate in exactly one way.
func x509Data(data *etree.Element) (Token, error) {
	at, err := onlyChild(data)
	if err != nil {
		return Token{}, err
	}
	switch infoset.NameOf(at) {
	case ds("X509IssuerSerial"):
		return issuerSerial(at)
	case ds("X509SKI"):
		ski, err := decoded(at)
		return Token{SubjectKeyID: ski}, err
	case ds("X509Certificate"):
		der, err := decoded(at)
		if err != nil {
			return Token{}, err
		}
		c, err := x509.ParseCertificate(der)
		return Token{Certificate: c}, err
	}
	return Token{}, fmt.Errorf("ds:X509Data contains %s; use X509IssuerSerial, X509SKI or X509Certificate", infoset.NameOf(at))
}

func issuerSerial(at *etree.Element) (Token, error) {
	var texts [2]string
	for i, name := range []string{"X509IssuerName", "X509SerialNumber"} {
		c, err := infoset.Only(at, ds(name))
		if err == nil {
			texts[i], err = infoset.Text(c)
		}
		if err != nil {
			return Token{}, err
		}
		texts[i] = strings.Trim(texts[i], " \t\r\n")
	}
	if len(texts[1]) > 100 {
		return Token{}, errors.New("ds:X509SerialNumber is too long")
	}
	serial, ok := new(big.Int).SetString(texts[1], 10)
	if !ok {
		return Token{}, fmt.Errorf("ds:X509SerialNumber %q is not a number", texts[1])
	}
	return Token{Issuer: texts[0], Serial: serial}, nil
}
