package as4

import (
	"crypto/x509"
	"errors"
	"fmt"
	"time"

	"github.com/edigw/edigw/as4/wssec"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/partners"
)

// rejectedSigner records why the certificate that a signature names is not accepted for the partner.
type rejectedSigner struct {
	token wssec.Token
	cause string
}

// verifyHeader is env.Authenticate. If the signer is not accepted, the *Error says who it was.
func verifyHeader(p *partners.Partner, env *wssec.Envelope, now time.Time) error {
	var rejected *rejectedSigner
	v := verification(p, now)
	resolve := v.Signer
	v.Signer = func(t wssec.Token) (*x509.Certificate, error) {
		c, err := resolve(t)
		if err != nil {
			rejected = &rejectedSigner{token: t, cause: "unknown-signer"}
			if t.Certificate != nil {
				if _, why := p.Recognises(t.Certificate, partners.AS4Sign, now); partners.WhyNot(why) != "unknown-certificate" {
					rejected.cause = partners.WhyNot(why)
				}
			}
		}
		return c, err
	}
	err := env.Authenticate(v)
	if err == nil {
		return nil
	}
	err = securityFault(err)
	if e, ok := errors.AsType[*Error](err); ok {
		e.signer = rejected
	}
	return err
}

// diagnosis returns the party IDs of a failed request and the actual cause of err. It returns nil if the request names
// no sender.
func (o *opened) diagnosis(err error) *journal.Diagnosis {
	if o.from.ID == "" {
		return nil
	}
	d := &journal.Diagnosis{From: partyText(o.from), To: partyText(o.to)}
	e, ok := errors.AsType[*Error](err)
	if !ok {
		return d
	}
	d.Cause, d.Detail = e.reason(), e.Error()
	if s := e.signer; s != nil {
		d.Cause, d.Signer = s.cause, s.token.String()
		if c := s.token.Certificate; c != nil {
			d.Signer = fmt.Sprintf("%.200s, valid until %s, SHA-256 fingerprint %s",
				c.Subject.String(), c.NotAfter.UTC().Format(time.DateOnly), partners.Fingerprint(c))
		}
	}
	return d
}

// partyText returns a party ID, followed by its type in parentheses if it has one.
func partyText(p Party) string {
	if p.Type == "" {
		return p.ID
	}
	return p.ID + " (" + p.Type + ")"
}
