// Package status derives the state of a message (validation, processing, acknowledgements and ERP delivery) from the
// stores, and explains each failure with a cause and a remedy.
package status

import (
	"context"
	"encoding/hex"

	"github.com/edigw/edigw/internal/api/backend"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/partners"
)

func orZero[T any](p *T) (value T) {
	if p != nil {
		value = *p
	}
	return value
}

// Reader derives the states of messages from the stores.
type Reader struct {
	*backend.Services
	Who accounts.Identity // recorded causes are omitted unless this user may view payloads
}

// KnownPartners returns the partners in the order of their IDs. It prefers this process's copy, which costs no query but may
// be a second old.
func (r Reader) KnownPartners(ctx context.Context) ([]*partners.Partner, error) {
	if r.Directory != nil {
		return r.Directory.Partners(), nil
	}
	return r.Partners.List(ctx)
}

func hexOf(d [32]byte) string { return hex.EncodeToString(d[:]) }
