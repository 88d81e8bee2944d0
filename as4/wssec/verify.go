package wssec

import (
	"bytes"
	"cmp"
	"crypto"
	"crypto/subtle"
	"crypto/x509"
	"errors"
	"slices"
	"strings"

	"github.com/beevik/etree"

	"github.com/edigw/edigw/as4/c14n"
	"github.com/edigw/edigw/as4/infoset"
)

// Verification is the policy for verifying a signature.
type Verification struct {
	// Signer returns the certificate to use for verifying the signature, or an error if the token is not trusted. The
	// error text becomes the Detail of an Unauthenticated Fault. Signer is called before any cryptographic operation.
	// Pinned is the usual implementation.
	Signer func(Token) (*x509.Certificate, error)

	SHA1         bool // the signature and its digests may use SHA-1
	MinRSA       int  // minimum RSA key size in bits; 0 selects the package constant [MinRSA]
	UnsignedBody bool // allow an empty Body to be unsigned, as in BDEW messages and signals from older peers
}

// Signature is a verified signature. Callers should use the elements and parts in the Signature rather than those in
// the Envelope, because only the former have had their digests verified.
type Signature struct {
	Certificate *x509.Certificate
	Method      string      // algorithm URI
	References  []Reference // in document order
	Messaging   *etree.Element
	Body        *etree.Element // nil if the Body is not signed
	Parts       []Part         // every part, in the order given
}

// maxReferences bounds the references in a signature, because SignedInfo is canonicalised before the sender is
// authenticated.
const maxReferences = 256

// signed is a parsed ds:Signature that has not been verified.
type signed struct {
	info       *etree.Element // ds:SignedInfo
	method     string
	canonical  c14n.Method
	references []Reference
	value      []byte
	token      Token
}

func (e *Envelope) signerToken(signature *etree.Element) (Token, error) {
	t, err := e.token(signature)
	if err != nil {
		return t, unauthenticated("the signing certificate cannot be identified: %v", err)
	}
	return t, nil
}

// signature gives the one ds:Signature of the Security header.
func (e *Envelope) signature() (*etree.Element, error) {
	if e.Security == nil {
		return nil, nonCompliant("the message is not signed: it has no wsse:Security header")
	}
	found := infoset.Children(e.Security, ds("Signature"))
	switch len(found) {
	case 0:
		return nil, nonCompliant("the message is not signed: its wsse:Security header contains no ds:Signature")
	case 1:
		return found[0], nil
	}
	return nil, nonCompliant("the wsse:Security header contains %d signatures; only one is allowed", len(found))
}

// Authenticate verifies the signer, and verifies the digests of eb:Messaging and the Body, so that a signature copied
// from another message is rejected. It ignores parts. Call it before spooling or decrypting parts, so that no work is
// done for an unauthenticated sender. The envelope must not change between Authenticate and Verify. Authenticate
// returns the same errors as Verify.
func (e *Envelope) Authenticate(v Verification) error {
	s, _, err := e.authenticate(v)
	if err != nil {
		return err
	}
	var found Signature
	var targets []target
	var of []Reference
	seen := map[*etree.Element]bool{}
	for _, r := range s.references {
		if _, part := ContentID(r.URI); part {
			continue
		}
		t, err := e.element(r, &found)
		if err != nil {
			return err
		}
		if seen[t.element] {
			return unauthenticated("the signature covers %q twice", r.URI)
		}
		seen[t.element] = true
		targets, of = append(targets, t), append(of, r)
	}
	if err := e.covered(&found, v); err != nil {
		return err
	}
	for i, t := range targets {
		if err := t.fits(of[i]); err != nil {
			return err
		}
	}
	return nil
}

// authenticate resolves the signer's certificate and verifies the signature value, but not the digests.
func (e *Envelope) authenticate(v Verification) (_ *signed, certificate *x509.Certificate, err error) {
	if v.Signer == nil {
		return nil, nil, errors.New("Verification.Signer is missing")
	}
	before := e.proved
	if before != nil && (before.sha1 != v.SHA1 || before.minRSA != v.MinRSA) {
		before = nil
	}
	s := &signed{}
	if before != nil {
		s = before.signed
	} else if s, err = e.parseSignature(v); err != nil {
		return nil, nil, err
	}
	if certificate, err = v.Signer(s.token); err != nil {
		return nil, nil, &Fault{Reason: Unauthenticated, Detail: clip(err.Error())}
	}
	if before != nil && certificate.Equal(before.certificate) {
		return s, certificate, nil
	}
	var info bytes.Buffer
	if err := s.canonical.Element(&info, s.info); err != nil {
		return nil, nil, unauthenticated("ds:SignedInfo cannot be canonicalised: %v", err)
	}
	if err := verifyValue(s.method, certificate, cmp.Or(v.MinRSA, MinRSA), info.Bytes(), s.value); err != nil {
		return nil, nil, unauthenticated("the signature does not verify with the %v: %v", Token{Certificate: certificate}, err)
	}
	e.proved = &proved{s, certificate, v.SHA1, v.MinRSA}
	return s, certificate, nil
}

// proved caches a verified signature value and the policy used, so that Verify need not repeat the check that
// Authenticate made.
type proved struct {
	signed      *signed
	certificate *x509.Certificate
	sha1        bool
	minRSA      int
}

// Verify verifies the envelope's single signature. The parts must be those returned by Decrypt. The signature must
// cover eb:Messaging, the Body and every part. The signature value is checked before the digests, so only the holder of
// the signing key can make the gateway hash data.
//
// If the message is rejected, the error is a *Fault. Its reason is Unauthenticated if the signer, a digest or the
// signature value is invalid, except that a digest mismatch in a part encrypted with AES-CBC is reported as
// Undecryptable. The reason is NonCompliant if the signature is missing or incomplete, or if an algorithm is not
// allowed. An error that is not a *Fault means that a part could not be read.
func (e *Envelope) Verify(parts []Part, v Verification) (*Signature, error) {
	s, certificate, err := e.authenticate(v)
	if err != nil {
		return nil, err
	}
	result := &Signature{Certificate: certificate, Method: s.method, References: s.references}
	parts = slices.Clone(parts)
	targets, err := e.targets(s.references, parts, result)
	if err != nil {
		return nil, err
	}
	if err := e.covered(result, v); err != nil {
		return nil, err
	}
	for i, r := range s.references {
		if err := targets[i].fits(r); err != nil {
			return nil, err
		}
	}
	result.Parts = parts
	return result, nil
}

// parseSignature parses the ds:Signature and checks its elements and algorithms against the allowlists.
func (e *Envelope) parseSignature(v Verification) (*signed, error) {
	at, err := e.signature()
	if err != nil {
		return nil, err
	}
	// ds:Object is rejected: AS4 does not use it, and signature wrapping attacks hide elements in it.
	if err := holds(at, ds("SignedInfo"), ds("SignatureValue"), ds("KeyInfo")); err != nil {
		return nil, unauthenticated("%v", err)
	}
	s := &signed{}
	if s.info, err = infoset.Only(at, ds("SignedInfo")); err != nil {
		return nil, unauthenticated("%v", err)
	}
	value, err := infoset.Only(at, ds("SignatureValue"))
	if err == nil {
		s.value, err = decoded(value)
	}
	if err != nil {
		return nil, unauthenticated("%v", err)
	}
	if s.token, err = e.signerToken(at); err != nil {
		return nil, err
	}
	return s, s.parseInfo(v)
}

// parseInfo reads the ds:SignedInfo: XML Signature §4.4.
func (s *signed) parseInfo(v Verification) error {
	if err := holds(s.info, ds("CanonicalizationMethod"), ds("SignatureMethod"), ds("Reference")); err != nil {
		return unauthenticated("%v", err)
	}
	canonicalization, err := infoset.Only(s.info, ds("CanonicalizationMethod"))
	if err != nil {
		return unauthenticated("%v", err)
	}
	t, err := parseTransform(canonicalization)
	if err != nil {
		return unauthenticated("%v", err)
	}
	if s.canonical, err = t.exclusive(); err != nil {
		return err
	}
	if s.method, err = algorithm(s.info, ds("SignatureMethod")); err != nil {
		return unauthenticated("%v", err)
	}
	known, ok := signatures[s.method]
	if !ok || known.hash == crypto.SHA1 && !v.SHA1 {
		return nonCompliant("the signature method %q is not allowed; use RSA, RSA-PSS or ECDSA (with SHA-256, SHA-384 or SHA-512) or Ed25519", s.method)
	}
	for _, at := range infoset.Children(s.info, ds("Reference")) {
		if len(s.references) == maxReferences {
			return nonCompliant("the signature has more than %d references", maxReferences)
		}
		r, err := ParseReference(at)
		if err != nil {
			return unauthenticated("%v", err)
		}
		if h, ok := digests[r.DigestMethod]; !ok || h == crypto.SHA1 && !v.SHA1 {
			return nonCompliant("the digest method %q of the reference %q is not allowed; use SHA-256, SHA-384 or SHA-512", r.DigestMethod, r.URI)
		}
		s.references = append(s.references, r)
	}
	return nil
}

// exclusive returns the canonicalisation method of t, which must be exclusive canonical XML as the AS4 profiles
// require. WithComments is rejected because it implies that comments are signed, although a reference by ID omits them
// (XML Signature §4.4.3.3).
func (t Transform) exclusive() (c14n.Method, error) {
	if t.Algorithm != c14n.Exclusive {
		return c14n.Method{}, nonCompliant("the canonicalization method %q is not allowed; use %s", t.Algorithm, c14n.Exclusive)
	}
	m, err := c14n.New(t.Algorithm, t.PrefixList)
	if err != nil {
		return m, nonCompliant("%v", err)
	}
	return m, nil
}

// target is the element or part that a reference resolves to.
type target struct {
	element *etree.Element
	method  c14n.Method // set only for an element
	part    *Part
}

// targets resolves the references, and records in result whether they cover eb:Messaging and the Body. It fails if a
// target is referenced twice or a part is not referenced.
func (e *Envelope) targets(references []Reference, parts []Part, result *Signature) ([]target, error) {
	byID := map[string]*Part{}
	for i := range parts {
		if _, twice := byID[parts[i].ContentID]; twice {
			return nil, malformed("two parts have the Content-ID %q", parts[i].ContentID)
		}
		byID[parts[i].ContentID] = &parts[i]
	}
	targets := make([]target, len(references))
	seen := map[any]bool{}
	for i, r := range references {
		var key any
		if id, ok := ContentID(r.URI); ok {
			part := byID[id]
			if part == nil {
				return nil, unauthenticated("the signature covers %q, which is not a part of the message", r.URI)
			}
			if len(r.Transforms) != 1 || r.Transforms[0] != (Transform{Algorithm: attachmentContent}) {
				return nil, nonCompliant("the reference %q must have only the transform %s", r.URI, attachmentContent)
			}
			targets[i].part, key = part, part
		} else {
			var err error
			if targets[i], err = e.element(r, result); err != nil {
				return nil, err
			}
			key = targets[i].element
		}
		if seen[key] {
			return nil, unauthenticated("the signature covers %q twice", r.URI)
		}
		seen[key] = true
	}
	for i := range parts {
		if !seen[&parts[i]] {
			return nil, nonCompliant("the part %q is not covered by the signature", parts[i].ContentID)
		}
	}
	return targets, nil
}

// element resolves a reference to an element, and records the element in result if it is eb:Messaging or the Body.
func (e *Envelope) element(r Reference, result *Signature) (t target, err error) {
	if t.element = e.byReference(r.URI); t.element == nil {
		return t, unauthenticated("the signature covers %q, which matches no wsu:Id in the message", r.URI)
	}
	if len(r.Transforms) != 1 {
		return t, nonCompliant("the reference %q has %d transforms, expected one: %s", r.URI, len(r.Transforms), c14n.Exclusive)
	}
	if t.method, err = r.Transforms[0].exclusive(); err != nil {
		return t, err
	}
	switch t.element {
	case e.Messaging:
		result.Messaging = t.element
	case e.Body:
		result.Body = t.element
	}
	return t, nil
}

// byReference resolves a same-document reference by wsu:Id (WSS 1.1 §4.2), or by Id for the elements of XML Signature
// and XML Encryption. It returns nil if nothing matches. Read has already checked that IDs are unique.
func (e *Envelope) byReference(uri string) *etree.Element {
	id, ok := strings.CutPrefix(uri, "#")
	at := e.ids[id]
	if !ok || at == nil {
		return nil
	}
	name := infoset.Name{Space: WSU, Local: "Id"}
	if space := infoset.NameOf(at).Space; space == DSIG || space == XENC {
		name = plain("Id")
	}
	if v, ok := infoset.Attr(at, name); !ok || v != id {
		return nil
	}
	return at
}

// covered checks that the signature covers eb:Messaging and, unless v exempts it, the Body.
func (e *Envelope) covered(s *Signature, v Verification) error {
	switch {
	case e.Messaging == nil:
		return malformed("the envelope has no eb:Messaging")
	case s.Messaging == nil:
		return nonCompliant("eb:Messaging is not covered by the signature")
	case s.Body == nil && !(v.UnsignedBody && holds(e.Body) == nil):
		return nonCompliant("the SOAP Body is not covered by the signature")
	}
	return nil
}

// fits computes the digest of the target and compares it with the reference's.
func (t target) fits(r Reference) error {
	hash := digests[r.DigestMethod]
	var sums [][]byte
	if t.part != nil {
		var err error
		if sums, err = t.part.digest(hash); err != nil {
			return err
		}
	} else {
		h := hash.New()
		if err := t.method.Element(h, t.element); err != nil {
			return unauthenticated("%q cannot be canonicalised: %v", r.URI, err)
		}
		sums = [][]byte{h.Sum(nil)}
	}
	for i, sum := range sums {
		if subtle.ConstantTimeCompare(sum, r.DigestValue) != 1 {
			continue
		}
		if i < len(sums)-1 && t.part.SignedType == "" {
			t.part.asDigested()
		}
		return nil
	}
	if t.part != nil && t.part.cbc {
		// CBC ciphertext is malleable, so report the generic decryption failure, which reveals nothing about the
		// resulting plaintext.
		return undecryptable("the digest of the AES-CBC-encrypted part %q does not match the signature: the part was "+
			"modified in transit, or it is XML that was neither compressed nor canonicalised before encryption", r.URI)
	}
	if t.part != nil && t.part.form() == xmlForm && len(sums) == 1 {
		return unauthenticated("the digest of %q does not match the signature: the part has an XML media type but cannot be "+
			"canonicalised; send XML 1.0 without a DTD, in UTF-8, UTF-16 or a single-byte encoding", r.URI)
	}
	return unauthenticated("the digest of %q does not match the signature: the content was changed after signing, or the "+
		"sender did not compress, sign and encrypt in that order", r.URI)
}
