package cms

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Signer describes the certificate that the first signer names, for diagnostics. Nothing is verified. If the message
// includes the certificate, the text has its subject, expiry date and SHA-256 fingerprint.
func (s *Signed) Signer() string {
	if len(s.signers) == 0 {
		return ""
	}
	first := s.signers[0]
	for _, c := range s.Certificates {
		if c.named(first.issuer, first.serial, first.keyID) {
			return fmt.Sprintf("%.200s, valid until %s, SHA-256 fingerprint %s", nameText(c.Subject),
				c.NotAfter.UTC().Format(time.DateOnly), strings.ReplaceAll(fmt.Sprintf("% X", sha256.Sum256(c.Raw)), " ", ":"))
		}
	}
	return identifierText(first.issuer, first.serial, first.keyID)
}

// Names reports whether a recipient of the message identifies c. It uses only unencrypted parts of the message.
func (e *Enveloped) Names(c *Certificate) bool {
	return slices.ContainsFunc(e.recipients, func(r *recipient) bool { return c.named(r.issuer, r.serial, r.keyID) })
}
