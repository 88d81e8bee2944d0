package payment

import (
	"context"
	"fmt"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// WithKeys returns the stored statuses of the invoices with any of the document keys, and of further documents. It omits
// the documents in except.
func WithKeys(ctx context.Context, q pgrows.Querier, keys, further, except []uuid.UUID) ([]*Payment, error) {
	list, err := pgrows.All(ctx, q, scan, `
		select `+paymentColumns+` from payment
		where (document_key = any ($1) or document_id = any ($2)) and document_id not in (select unnest($3::uuid[]))`,
		keys, further, except)
	if err != nil {
		return nil, fmt.Errorf("read the payment statuses of document keys: %w", err)
	}
	return list, nil
}
