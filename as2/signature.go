package as2

import (
	"bytes"
	"crypto"
	"crypto/rsa"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/edigw/edigw/internal/protocol/cms"
	"github.com/edigw/edigw/internal/protocol/mimeentity"
	"github.com/edigw/edigw/partners"
)

// signed verifies multipart/signed (RFC 1847 §2.1, RFC 8551 §3.5.3) and decodes exactly the bytes that the signature
// covers.
func (o *opening) signed(e *mimeentity.Entity) error {
	if o.malleable() && garbled(e) {
		return malformed(nil, "The header of the signed message is malformed.")
	}
	m, err := e.Multipart()
	switch {
	case err != nil:
		return mimeFault(err, "The boundary of the signed message is missing or does not match the one in the Content-Type header.")
	case len(m.Parts) != 2:
		return malformed(nil, "A signed message must have 2 parts, but this message has %d.", len(m.Parts))
	case o.malleable() && garbled(m.Parts[1]):
		return malformed(nil, "The header of the signature part is malformed.")
	case o.malleable() && len(bytes.TrimSpace(m.Rest)) > 0:
		// An attacker could append blocks to a recorded message and learn from the response whether their padding is
		// valid.
		return malformed(nil, "The signed message has data after its closing boundary.")
	}
	der, err := o.cmsBytes(m.Parts[1])
	if isMemoryError(err) {
		return err
	}
	if err != nil {
		return malformed(err, "The signature has an invalid transfer encoding.")
	}
	s, err := cms.ParseSigned(der, cms.Limits{})
	if err != nil {
		return o.unreadable(err)
	}
	content, changed := m.Parts[0], false
	err = o.verify(s, cms.InMemory(content.Raw))
	if f := faultOf(err); f != nil && f.Reason == integrityFailed && mayHaveChanged(content) {
		// QUIRK: line-oriented systems strip carriage returns, but the signature covers the canonical form (RFC 8551
		// §3.1.1).
		if err := o.reserve(len(content.Raw) + bytes.Count(content.Raw, []byte("\n"))); err != nil {
			return err
		}
		if canonical, other := withoutLoneLF(content.Raw); other && o.verify(s, cms.InMemory(canonical)) == nil {
			o.note("signed with CRLF line endings but sent with LF")
			err = nil
			if content, err = mimeentity.Parse(canonical); err != nil {
				return mimeFault(err, "The header of the signed part is malformed.")
			}
			changed = true
		}
	}
	if err != nil {
		return err
	}
	if changed || len(der) > 0 && len(m.Parts[1].Body) > 0 && &der[0] == &m.Parts[1].Body[0] {
		// The entity as received cannot be verified again: its line endings differ, or its signature is binary DER,
		// which openssl does not read from MIME.
		o.m.Entity, o.m.Detached = content.Raw, der
	} else {
		o.keep(e)
	}
	o.m.micalg = e.ContentType().Get("micalg")
	o.m.checked = content.Raw
	return o.layer(content)
}

// mayHaveChanged reports whether the line endings of a signed part may have been converted in transit, which is not so
// for a binary part.
func mayHaveChanged(e *mimeentity.Entity) bool {
	return mimeentity.ParseValue(e.Get("Content-Transfer-Encoding")).Word != "binary"
}

// opaque verifies a SignedData with embedded content (RFC 8551 §3.5.2).
func (o *opening) opaque(e *mimeentity.Entity, der []byte) error {
	s, err := cms.ParseSigned(der, cms.Limits{})
	if err != nil {
		return o.unreadable(err)
	}
	if s.Content == nil {
		return malformed(nil, "The message contains a signature but no signed content.")
	}
	malleable := o.malleable()
	if err := o.verify(s, nil); err != nil {
		if f := faultOf(err); f != nil && malleable && !o.proved {
			// The signature value is at the end, where an attacker can substitute blocks without disturbing the rest.
			// A distinct error would reveal that their padding is valid.
			f.structural = true
		}
		return err
	}
	o.m.Entity, o.m.Opaque = der, true
	o.m.checked = s.Content.Bytes()
	return o.inner(o.m.checked)
}

// unreadable returns the fault for a malformed signature.
func (o *opening) unreadable(err error) *Fault {
	f := fault(integrityFailed, err, "The signature is malformed.")
	f.structural = true
	return f
}

// verify checks that one of the partner's certificates signed the content.
func (o *opening) verify(s *cms.Signed, content cms.Content) error {
	if o.m.Signed {
		return fault(unexpected, nil, "The message is signed more than once.")
	}
	o.signature = s
	candidates, owners := o.signers()
	policy := cms.Policy{RSA: o.Partner.FewestRSA(partners.AS2Sign)}
	for name, hash := range legacyHashes {
		if o.allows(name) {
			policy.Old = append(policy.Old, hash)
		}
	}
	v, err := s.Verify(content, candidates, policy)
	o.proved = err == nil || errors.Is(err, cms.ErrDigest)
	switch {
	case errors.Is(err, cms.ErrUnknownSigner):
		return fault(authenticationFailed, err, "The message is signed with an unregistered certificate.").because(unknownSigner)
	case errors.Is(err, cms.ErrForbidden):
		return fault(insufficientSecurity, err, "The signature algorithm or key size is not permitted for this "+
			"partner. Use SHA-256 and a key of at least 2048 bits.")
	case errors.Is(err, cms.ErrDigest), errors.Is(err, cms.ErrSignature):
		return fault(integrityFailed, err, "Signature verification failed: the content was modified or a different key was used.")
	case errors.Is(err, cms.ErrUnsupported):
		return fault(integrityFailed, err, "The signature algorithm is not supported.")
	case err != nil:
		return o.unreadable(err)
	}
	owner := owners[slices.Index(candidates, v.Certificate)]
	if err := o.recognise(owner, v); err != nil {
		return err
	}
	for name, hash := range legacyHashes {
		if v.Hash == hash || v.SignedHash == hash {
			o.note("signed with " + name)
		}
	}
	if key, ok := v.Certificate.PublicKey.(*rsa.PublicKey); ok && key.N.BitLen() < 2048 {
		o.note(fmt.Sprintf("signed with an RSA key of %d bits", key.N.BitLen()))
	}
	o.m.Signed, o.m.Signer, o.m.Hash, o.m.digest = true, owner, v.Hash, v.Digest
	if v.Matched == cms.ByKey && v.Shown != nil {
		o.m.Shown = bytes.Clone(v.Shown.Raw)
	}
	return nil
}

// legacyHashes maps the digests that need explicit permission to their names in partners.OldAlgorithms.
var legacyHashes = map[string]crypto.Hash{"sha1": crypto.SHA1, "md5": crypto.MD5, "sha224": crypto.SHA224}

// signers returns the partner's signing certificates. Expired ones are included so that the error can name them.
func (o *opening) signers() (candidates []*cms.Certificate, owners []*partners.Certificate) {
	for _, c := range o.Partner.Certificates {
		if c.X509 == nil || !slices.Contains(c.Purposes, partners.AS2Sign) {
			continue
		}
		read, err := cms.CertificateOf(c.X509)
		if err != nil {
			continue // crypto/x509 accepted it; skip it and try the others
		}
		candidates, owners = append(candidates, read), append(owners, c)
	}
	return candidates, owners
}

// recognise checks the validity period and pinning of the signer's certificate.
func (o *opening) recognise(c *partners.Certificate, v *cms.Verified) error {
	err := c.Usable(partners.AS2Sign, o.Now)
	if v.Matched == cms.ByKey {
		switch shown := v.Shown; {
		case !c.PinsKey:
			return fault(authenticationFailed, nil, "The signing certificate has the same key as your registered "+
				"certificate %q, but is not itself registered. Please send us the new certificate.", c.Label).because(unknownSigner)
		case shown != nil && !shown.NotAfter.IsZero() && o.Now.After(shown.NotAfter.Add(time.Second)):
			err = partners.ErrExpired
		case shown != nil:
			if !c.Until.IsZero() && !o.Now.Before(c.Until) {
				err = partners.ErrExpired
			} else if errors.Is(err, partners.ErrExpired) {
				err = nil // its successor is valid
			}
		}
	}
	switch {
	case err == nil:
		return nil
	case errors.Is(err, partners.ErrExpired) && o.Partner.AS2.ExpiredAccepted:
		o.note(fmt.Sprintf("signed with expired certificate %q", c.Label))
		return nil
	case errors.Is(err, partners.ErrExpired):
		return fault(authenticationFailed, err, "Your signing certificate %q has expired. Send us your new certificate, then use it to sign your messages.", c.Label).
			because(partners.WhyNot(err))
	}
	return fault(authenticationFailed, err, "Your signing certificate %q cannot be used: %s.", c.Label, partners.WhyNot(err)).because(partners.WhyNot(err))
}

// keep saves the signed entity as evidence, with the content headers if they came from HTTP.
func (o *opening) keep(e *mimeentity.Entity) {
	if e.Raw != nil {
		o.m.Entity = e.Raw
		return
	}
	header := "MIME-Version: 1.0\r\nContent-Type: " + e.Get("Content-Type") + "\r\n"
	if encoding := e.Get("Content-Transfer-Encoding"); encoding != "" {
		header += "Content-Transfer-Encoding: " + encoding + "\r\n"
	}
	o.m.Header, o.m.Entity = []byte(header+"\r\n"), e.Body
}
