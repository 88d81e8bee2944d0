package as4

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/beevik/etree"

	"github.com/edigw/edigw/as4/infoset"
	"github.com/edigw/edigw/as4/wssec"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/partners"
)

// verifiedMessage is a verified message. Its element and parts are exactly those that the signature covers.
type verifiedMessage struct {
	messaging  *etree.Element
	parts      []wssec.Part      // decrypted, in order of arrival
	references []wssec.Reference // of the signature; empty if unsigned
	signer     string            // label of the signing certificate
}

// authenticate verifies the partner's signature over the header and Body, or checks that unsigned messages are
// allowed. It runs before the attachments are read, so it does not verify their digests.
func (h *Handler) authenticate(p *partners.Partner, env *wssec.Envelope, parts int, shown *x509.Certificate) error {
	now := h.now()
	if !isSigned(env) {
		return unsigned(p, env, parts, shown, now)
	}
	return verifyHeader(p, env, now)
}

// secure decrypts and verifies the attachments of an authenticated message. A policy violation is an *Error.
func (h *Handler) secure(ctx context.Context, p *partners.Partner, env *wssec.Envelope, attachments []*attachment) (*verifiedMessage, error) {
	parts := make([]wssec.Part, len(attachments))
	for i, a := range attachments {
		parts[i] = wssec.Part{ContentID: a.id, MimeType: a.name, SignedType: a.signed, Open: opener(a.spooled.Payload)}
	}
	if env.Security == nil {
		return &verifiedMessage{messaging: env.Messaging, parts: parts}, nil
	}
	d := wssec.Decryption{Required: p.AS4.Unencrypted != partners.AS4Accept && len(parts) > 0, CBC: p.AS4.CBC == partners.AS4Accept}
	if encrypted(env.Security) {
		var err error
		if d.Keys, err = h.Decrypters(ctx, p.Organisation); err != nil {
			return nil, fmt.Errorf("load decryption keys: %w", err)
		}
		if len(d.Keys) == 0 { // not the sender's fault, so it must retry
			return nil, fmt.Errorf("cannot decrypt the message: organisation %s has no valid as4_decrypt key; create "+
				"one with `edigw keys create`", p.Organisation)
		}
	}
	decrypted, err := env.Decrypt(parts, d)
	if err != nil {
		return nil, securityFault(err)
	}
	if !isSigned(env) {
		return &verifiedMessage{messaging: env.Messaging, parts: decrypted}, nil
	}
	s, err := env.Verify(decrypted, verification(p, h.now()))
	if err != nil {
		return nil, securityFault(err)
	}
	if err := mayBeSignedBy(p.AS4, s.Method); err != nil {
		return nil, err
	}
	signer, err := p.Recognises(s.Certificate, partners.AS4Sign, h.now())
	if err != nil { // it was accepted during authentication
		return nil, &Error{Code: FailedAuthentication, Detail: "the signing certificate is no longer valid: " + partners.WhyNot(err), Cause: err}
	}
	return &verifiedMessage{messaging: s.Messaging, parts: s.Parts, references: s.References, signer: signer.Label}, nil
}

func isSigned(env *wssec.Envelope) bool {
	return env.Security != nil && len(infoset.Children(env.Security, infoset.Name{Space: nsDSIG, Local: "Signature"})) > 0
}

func verification(p *partners.Partner, now time.Time) wssec.Verification {
	return wssec.Verification{Signer: signerOf(p, now), MinRSA: p.FewestRSA(partners.AS4Sign), SHA1: p.AS4.SHA1 == partners.AS4Accept, UnsignedBody: p.AS4.UnsignedBody == partners.AS4Accept}
}

// opener returns a function that reads a payload from its beginning.
func opener(p *edi.Payload) func() (io.ReadCloser, error) {
	return func() (io.ReadCloser, error) { return io.NopCloser(p.Reader(0, p.Size())), nil }
}

// unsigned checks that the P-Mode allows a message without a signature.
func unsigned(p *partners.Partner, env *wssec.Envelope, parts int, shown *x509.Certificate, now time.Time) error {
	switch p.AS4.Unsigned {
	case partners.AS4Accept:
	case partners.AS4ByTLS:
		if shown == nil {
			return faulty(PolicyNoncompliance, "the message is not signed and no TLS client certificate was presented")
		}
		if _, err := p.Recognises(shown, partners.TLSClient, now); err != nil {
			return &Error{Code: FailedAuthentication, Reason: partners.WhyNot(err), Detail: "the message is not signed and the TLS " +
				"client certificate is not registered for this partner", Cause: err}
		}
	default:
		return faulty(PolicyNoncompliance, "the message must be signed")
	}
	if p.AS4.Unencrypted != partners.AS4Accept && env.Security == nil && parts > 0 {
		return faulty(PolicyNoncompliance, "the attachments must be encrypted")
	}
	return nil
}

// encrypted reports whether the message has encrypted content.
func encrypted(security *etree.Element) bool {
	const xenc = "http://www.w3.org/2001/04/xmlenc#"
	return len(infoset.Children(security, infoset.Name{Space: xenc, Local: "EncryptedKey"})) > 0 || len(infoset.Children(security, infoset.Name{Space: xenc, Local: "EncryptedData"})) > 0
}

// signerOf returns a function that resolves a token to one of the partner's currently valid certificates. Certificates
// are pinned, so the issuer is not checked.
func signerOf(p *partners.Partner, now time.Time) func(wssec.Token) (*x509.Certificate, error) {
	return func(t wssec.Token) (*x509.Certificate, error) {
		if t.Certificate != nil {
			if _, err := p.Recognises(t.Certificate, partners.AS4Sign, now); err != nil {
				return nil, fmt.Errorf("certificate %s (%.120q) is not accepted for this partner: %s", partners.Fingerprint(t.Certificate), t.Certificate.Subject.String(), partners.WhyNot(err))
			}
			return t.Certificate, nil
		}
		// A reference alone proves nothing: the signature is then verified with the matching certificate.
		var usable []*x509.Certificate
		for _, c := range p.CertificatesFor(partners.AS4Sign, now) {
			usable = append(usable, c.X509)
		}
		return wssec.Pinned(usable...)(t)
	}
}

// skew is the tolerated clock difference.
const skew = 5 * time.Minute

// expired checks an optional wsu:Timestamp (WSS 1.1 §10). security may be nil.
func expired(security *etree.Element, now time.Time) error {
	if security == nil {
		return nil
	}
	for _, stamp := range infoset.Children(security, infoset.Name{Space: nsWSU, Local: "Timestamp"}) {
		for _, e := range infoset.Children(stamp, infoset.Name{Space: nsWSU, Local: "Expires"}) {
			text, err := infoset.Text(e)
			if err != nil {
				return faulty(InvalidHeader, "wsu:Expires contains elements; expected a time")
			}
			t, err := time.Parse(time.RFC3339, strings.Trim(text, linearSpace))
			if err != nil {
				return faulty(InvalidHeader, "invalid wsu:Expires %.40q", text)
			}
			if now.After(t.Add(skew)) {
				return &Error{Code: PolicyNoncompliance, Reason: "message-expired", Detail: fmt.Sprintf(
					"the message expired at %s and the time is now %s; check for clock skew, and sign it again",
					t.UTC().Format(time.RFC3339), now.UTC().Format(time.RFC3339))}
			}
		}
	}
	return nil
}

// securityFault maps a WS-Security fault to its ebMS error (AS4 profile §5, core §6.7.2).
func securityFault(err error) error {
	var f *wssec.Fault
	if !errors.As(err, &f) {
		return err // internal error while rereading an attachment
	}
	e := &Error{Detail: f.Detail, Cause: f.Err}
	switch f.Reason {
	case wssec.Unauthenticated:
		e.Code = FailedAuthentication
	case wssec.Undecryptable:
		e.Code = FailedDecryption
	case wssec.NonCompliant:
		e.Code = PolicyNoncompliance
	default:
		e.Code = InvalidHeader
	}
	return e
}
