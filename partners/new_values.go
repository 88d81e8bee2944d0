package partners

import (
	"context"
	"encoding/base64"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/protocol/header"
)

// newValueFaults finds the impossible ports in specs, and the certificates that are the organisation's own. It ignores
// values that are already stored, which an earlier release may have accepted.
func (s *Store) newValueFaults(ctx context.Context, tx pgx.Tx, before *configuration, specs []Spec) (faults Faults, err error) {
	for _, spec := range specs {
		p := spec.Partner
		if p == nil {
			continue
		}
		old := &PartnerSpec{}
		if stored := before.partners[p.ID]; stored != nil {
			old = &stored.spec
		}
		formerURLs := old.urls()
		for key, address := range sorted(p.urls()) {
			if address != formerURLs[key] && header.HasInvalidPort(address) {
				faults = append(faults, spec.fault(key, header.PortRule))
			}
		}
		for _, c := range p.Certificates {
			known := slices.ContainsFunc(old.Certificates, func(o CertificateSpec) bool { return o.Certificate == c.Certificate })
			if known || s.IsOwnCertificate == nil {
				continue
			}
			der, _ := base64.StdEncoding.DecodeString(c.Certificate) // the reader has encoded it
			own, err := s.IsOwnCertificate(ctx, tx, p.Organisation, der)
			if err != nil {
				return nil, fmt.Errorf("check certificate %q of partner %s: %w", c.Label, p.ID, err)
			}
			if own {
				faults = append(faults, spec.fault("certificates", "%q is the certificate of your own organisation %s; "+
					"send it to the partner, and add the partner's certificate here", c.Label, p.Organisation))
			}
		}
	}
	return faults, nil
}

// urls returns the partner's URLs by their key. Some may be placeholders for none.
func (s *PartnerSpec) urls() map[string]string {
	urls := s.egressAddresses()
	delete(urls, sftpHostKey)
	urls["as2.send.url"], urls["as2.send.mdn_to"] = s.AS2.Send.URL, s.AS2.Send.MDNTo
	urls["as4.url"] = s.AS4.URL
	return urls
}
