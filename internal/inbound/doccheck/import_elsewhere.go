package doccheck

import (
	"context"
	"slices"
	"strings"
	"unicode"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/lineage"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// A supplier's document may have been imported for another partner, such as its hub. Like a document that was posted
// under that partner, it holds the message and never absorbs it.

// issuerProbes returns the keys that show an import of the message for any partner: those of its number with its
// issuer or, if it does not identify one, that of its content. A number alone would match other suppliers' documents.
func (x *message) issuerProbes() [][32]byte {
	p := &x.profile
	issuers := slices.DeleteFunc([]string{p.Issuer.Value, p.TaxID}, isPlaceholder)
	if len(issuers) == 0 {
		return [][32]byte{x.contentKey()}
	}
	return identity.ResemblanceProbes(p, issuers...)
}

// isPlaceholder reports whether an identifier has the same keys as a missing one.
func isPlaceholder(id string) bool {
	return !strings.ContainsFunc(id, func(r rune) bool { return unicode.IsLetter(r) || '1' <= r && r <= '9' })
}

// ofAnyPartner returns the probe with which dedup.QueueImported searches all partners for a key.
func ofAnyPartner(key [32]byte) lineage.Ref { return lineage.Ref{Key: key} }

// loadImporters sets m.importers. It sends no statement unless one of the issuerProbes was found.
func (m *matcher) loadImporters(ctx context.Context, q pgrows.Querier) (err error) {
	var keys [][32]byte
	for found := range m.imported {
		if found == ofAnyPartner(found.Key) {
			keys = append(keys, found.Key)
		}
	}
	m.importers, err = dedup.Importers(ctx, q, keys)
	return err
}

// importedInOrganisation reports whether one of the message's issuerProbes was imported for a partner of its organisation.
func (m *matcher) importedInOrganisation(x *message) bool {
	for _, key := range x.issuerProbes() {
		for _, partner := range m.importers[key] {
			if _, ok := scopeOf(m.Host, x.Owner, partner); ok {
				return true
			}
		}
	}
	return false
}
