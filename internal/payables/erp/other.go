package erp

import (
	"context"
	"slices"

	"github.com/google/uuid"
)

// HasOtherEntry reports whether a document's hand-over has found another entry in the ERP that may be the same invoice,
// and that no operator has declared to be a different one.
func (s *Store) HasOtherEntry(ctx context.Context, document uuid.UUID) (bool, error) {
	handovers, err := s.Of(ctx, document)
	return slices.ContainsFunc(handovers, (*Handover).hasRival), err
}
