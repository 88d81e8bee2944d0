package documents

import (
	"context"
	"fmt"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/expiry"
)

// ExpireAccounts deletes the expired digests of suppliers and bank accounts. Each is recorded only for its first invoice,
// so all of a partner's are kept while it has an invoice within the period. A changed account would otherwise pass as
// its supplier's first.
func ExpireAccounts(ctx context.Context, tx pgx.Tx, s expiry.Sweep) ([]expiry.Count, error) {
	return expiry.Rows{Table: "supplier_account", Time: expiry.TimeOf("t.document_id"), Where: `t.partner_id not in (
		select key collate "C" from jsonb_each_text(@before::jsonb) where value::timestamptz <= greatest(
			(select received_at from document where partner_id = key collate "C" and class = 'invoice' order by document_id desc limit 1),
			(select used_at from supplier_account_use where partner_id = key collate "C")))`}.Expire(ctx, tx, s)
}

// noteAccountUse keeps the time of the latest invoice among documents that are about to be deleted; see ExpireAccounts.
func noteAccountUse(ctx context.Context, q pgpartition.Querier, partners []string, ids []uuid.UUID) error {
	if _, err := q.Exec(ctx, `
		insert into supplier_account_use as u
		select d.partner_id, max(d.received_at) from unnest($1::text[], $2::uuid[]) as k (partner, id)
		join document d on d.partner_id = partner collate "C" and d.document_id = id
		where d.class = 'invoice' group by 1 order by 1
		on conflict (partner_id) do update set used_at = greatest(u.used_at, excluded.used_at)`, partners, ids); err != nil {
		return fmt.Errorf("note the latest purged invoices: %w", err)
	}
	return nil
}

// StoredSQL returns an SQL condition that holds if the document of the row t, by its partner_id and document_id, exists.
func StoredSQL() string {
	return `exists (select from document d where d.partner_id = t.partner_id and d.document_id = t.document_id)`
}

// IDsOfMessages returns the IDs, as text, of the documents in the messages that the two lists name.
func IDsOfMessages(ctx context.Context, q pgrows.Querier, partners, messages []string) ([]string, error) {
	ids, err := pgrows.All(ctx, q, pgx.RowTo[string], `
		select document_id::text from unnest($1::text[], $2::text[]) as k (partner, message)
		join document on partner_id = partner collate "C" and message_id = message collate "C"`, partners, messages)
	if err != nil {
		return nil, fmt.Errorf("find the documents of messages: %w", err)
	}
	return ids, nil
}
