package respond

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/documents"
)

// Reconsider is Request for many invoices, none of which has been rejected.
func Reconsider(ctx context.Context, tx pgx.Tx, invoices documents.Refs) error {
	if len(invoices) == 0 {
		return nil
	}
	partners, ids := invoices.Arrays()
	if _, err := tx.Exec(ctx, `
		update supplier_response set due_at = now(), requests = requests + 1
		where (partner_id, document_id) in (select * from unnest($1::text[], $2::uuid[]))`, partners, ids); err != nil {
		return fmt.Errorf("request responses to the suppliers: %w", err)
	}
	return nil
}
