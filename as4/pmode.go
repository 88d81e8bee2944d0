package as4

import (
	"slices"
	"strings"

	"github.com/edigw/edigw/as4/wssec"
	"github.com/edigw/edigw/partners"
)

// unknownSender returns the one error for unknown parties and for anyone who fails to authenticate as a paused partner,
// so that names cannot be enumerated.
func unknownSender() *Error {
	return &Error{Code: ValueInconsistent, Reason: "unknown-sender",
		Detail: "no P-Mode matches eb:From and eb:To; check the party IDs and their types"}
}

// sender finds the partner that the message claims to come from, without authenticating it.
func (h *Handler) sender(from, to Party) (*partners.Partner, error) {
	p := h.ByParties(from.ID, from.Type, to.ID, to.Type)
	if p == nil || p.AS4 == nil {
		return nil, unknownSender()
	}
	return p, nil
}

// agreed checks an authenticated message against the P-Mode (eDelivery AS4 1.15 §1.4.2.2).
func agreed(a *partners.AS4, u *UserMessage) error {
	c := &u.Collaboration
	mpc := a.MPC
	if mpc == "" {
		mpc = DefaultMPC
	}
	switch {
	case u.MPC != mpc:
		return faulty(ValueNotRecognized, "unexpected mpc %.80q; expected %q", u.MPC, mpc)
	case a.From.Role != "" && u.From.Role != a.From.Role:
		return faulty(ProcessingModeMismatch, "eb:Role in eb:From is %.120q; expected %q", u.From.Role, a.From.Role)
	case a.To.Role != "" && u.To.Role != a.To.Role:
		return faulty(ProcessingModeMismatch, "eb:Role in eb:To is %.120q; expected %q", u.To.Role, a.To.Role)
	case a.Agreement != "" && (c.Agreement.Value != a.Agreement || a.AgreementType != "" && c.Agreement.Type != a.AgreementType):
		return faulty(ProcessingModeMismatch, "eb:AgreementRef is %.120q; expected %q", c.Agreement.Value, a.Agreement)
	case u.IsTest():
		return nil
	case c.Service == TestService: // reserved for test messages (core §5.2.2.8)
		return faulty(ProcessingModeMismatch, "eb:Action is %.120q; the test service requires %s", c.Action, TestAction)
	case len(a.Services) > 0 && !slices.ContainsFunc(a.Services, func(s partners.AS4Service) bool {
		return s.Service == c.Service && s.Type == c.ServiceType && (s.Action == "" || s.Action == c.Action)
	}):
		return faulty(ProcessingModeMismatch, "eb:Service %.120q (type %.80q) with eb:Action %.120q is not in the P-Mode", c.Service, c.ServiceType, c.Action)
	case len(u.Parts) == 0:
		return faulty(ProcessingModeMismatch, "the message has no payload; a payload is required except in messages to the test service")
	}
	return nil
}

// signatures maps configured algorithm names to their URIs (RFC 9231 §2.3; §2.3.10 for RSASSA-PSS, §2.3.12 for
// Ed25519).
var signatures = map[string]string{
	"rsa-sha256":     wssec.RSASHA256,
	"rsa-sha384":     wssec.RSASHA384,
	"rsa-sha512":     wssec.RSASHA512,
	"rsa-pss-sha256": wssec.PSSSHA256,
	"rsa-pss-sha384": wssec.PSSSHA384,
	"rsa-pss-sha512": wssec.PSSSHA512,
	"ecdsa-sha256":   wssec.ECDSASHA256,
	"ecdsa-sha384":   wssec.ECDSASHA384,
	"ecdsa-sha512":   wssec.ECDSASHA512,
	"ed25519":        wssec.EdDSAEd25519,
}

// mayBeSignedBy checks that the P-Mode allows a signature algorithm.
func mayBeSignedBy(a *partners.AS4, method string) error {
	if a.SHA1 == partners.AS4Accept && strings.HasSuffix(method, "sha1") {
		return nil
	}
	for _, name := range a.Signatures {
		if signatures[name] == method {
			return nil
		}
	}
	return faulty(PolicyNoncompliance, "signature algorithm %.120q is not permitted; use %s", method, strings.Join(a.Signatures, ", "))
}
