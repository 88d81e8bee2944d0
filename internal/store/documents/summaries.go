package documents

import (
	"context"
	"fmt"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// EachOfMessages calls each with the ID and the main values of every document of a partner's messages. The document
// has only its class, number, issue date, currency and payable amount.
func (s Store) EachOfMessages(ctx context.Context, partner string, messages []string, each func(*Stored)) error {
	var d Stored
	fields := []any{&d.ID, &d.MessageID, &d.MessageSHA256, &d.Class, &d.Number, &d.IssueDate, &d.Currency,
		&d.Totals.Payable, &d.Totals.TaxInclusive, &d.Totals.TaxExclusive, &d.Supplier.ID, &d.Supplier.Name}
	if err := pgrows.Each(ctx, s.Pool, fields, func() { each(&d) }, `
		select d.* from unnest($2::text[]) as k (id), lateral (
			select document_id, message_id, encode(message_sha256, 'hex'), class, number,
				coalesce(to_char(issue_date::timestamp, 'YYYY-MM-DD'), ''), coalesce(currency, ''),
				payable, tax_inclusive, tax_exclusive, coalesce(supplier_id, ''), coalesce(supplier_name, '')
			from document where partner_id = $1 and message_id = k.id collate "C" order by message_index, document_id) as d`,
		partner, messages); err != nil {
		return fmt.Errorf("read the documents of messages of %s: %w", partner, err)
	}
	return nil
}
