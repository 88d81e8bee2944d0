package keys

import (
	"context"
	"crypto/sha256"
	"crypto/x509"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// IsOwnCertificate reports whether a certificate in DER is for one of the organisation's keys, retired or not.
func IsOwnCertificate(ctx context.Context, tx pgx.Tx, organisation string, der []byte) (own bool, err error) {
	c, err := x509.ParseCertificate(der)
	if err != nil {
		return false, nil // every certificate of a key has been parsed
	}
	spki := sha256.Sum256(c.RawSubjectPublicKeyInfo)
	err = tx.QueryRow(ctx, `select exists (select from private_key where organisation_id = $1 and spki_sha256 = $2)`,
		organisation, spki[:]).Scan(&own)
	if err != nil {
		return false, fmt.Errorf("read keys: %w", err)
	}
	return own, nil
}
