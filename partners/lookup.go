package partners

import (
	"crypto/x509"
	"errors"
)

// ByCertificate returns the partner with the given ID if the certificate that the client presented is one of that
// partner's TLSClient certificates. The TLS server, or the proxy that terminates TLS, must have verified that the
// client holds the private key. The ID is needed because two partners may share a certificate.
//
// The error gives the reason for a rejection. An unknown ID and an unknown certificate both result in ErrNotPinned.
func (d *Directory) ByCertificate(shown *x509.Certificate, id string) (*Partner, *Certificate, error) {
	p := d.Partner(id)
	if p == nil || shown == nil {
		return nil, nil, ErrNotPinned
	}
	c, err := p.Recognises(shown, TLSClient, d.Store.now())
	if err != nil {
		return nil, nil, err
	}
	return p, c, nil
}

// WhyNot returns a reason code for an error from Recognises, for logs and the journal.
func WhyNot(err error) string {
	switch {
	case errors.Is(err, ErrExpired):
		return "expired-certificate"
	case errors.Is(err, ErrNotYetValid):
		return "certificate-not-yet-valid"
	case errors.Is(err, ErrUsage):
		return "certificate-not-for-this"
	case errors.Is(err, ErrWeak):
		return "key-too-short"
	}
	return "unknown-certificate"
}
