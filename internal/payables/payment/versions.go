package payment

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// Read returns the stored statuses of the given documents, oldest first.
func Read(ctx context.Context, q pgrows.Querier, ids ...uuid.UUID) ([]*Payment, error) {
	return readPayments(ctx, q, ids)
}

// WithKey returns the stored statuses of the invoices with a document key, and of further documents, oldest first.
func WithKey(ctx context.Context, q pgrows.Querier, key uuid.UUID, further ...uuid.UUID) ([]*Payment, error) {
	list, err := pgrows.All(ctx, q, scan, `
		select `+paymentColumns+` from payment where document_key = $1 or document_id = any ($2) order by document_id`, key, further)
	if err != nil {
		return nil, fmt.Errorf("read the payment statuses of document key %s: %w", key, err)
	}
	return list, nil
}

// ReleasedSince returns the IDs and keys of a partner's invoices to a legal entity that are released, and became so at
// or after since.
func ReleasedSince(ctx context.Context, q pgrows.Querier, partner, legalEntity string, since time.Time) (ids, keys []uuid.UUID, err error) {
	var id, key uuid.UUID
	if err := pgrows.Each(ctx, q, []any{&id, &key}, func() { ids, keys = append(ids, id), append(keys, key) }, `
		select document_id, document_key from payment
		where partner_id = $1 and status = 'released' and since >= $2 and coalesce(legal_entity, '') = $3`, partner, since, legalEntity); err != nil {
		return nil, nil, fmt.Errorf("list the released invoices of partner %s: %w", partner, err)
	}
	return ids, keys, nil
}
