package documents

import (
	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/edi/msgtype"
)

// InvoiceTotal sums a partner's invoices that have the same type, currency and sign.
type InvoiceTotal struct {
	Partner, TypeCode, Currency string
	Count                       int64
	Amount                      decimal.Decimal
}

// QueueInvoiceTotals sums the amounts due (see [Totals.Due]) of the invoices with IDs in [from, to). Tests,
// cancellations and later revisions are left out, and provisional invoices and invoice lists have no amount. b must
// come from pgbulk.AsWritten.
func QueueInvoiceTotals(b *pgx.Batch, from, to uuid.UUID, each func(InvoiceTotal)) {
	b.Queue(`
		select partner_id, type_code, currency, count(*), sum(due) from (
			select partner_id, type_code, coalesce(currency, '') as currency,
				case when function_code = any($3::text[])
					or type_code = '393' and line_count = 0 and message_type like '% EAN%' and coalesce(order_reference, '') = ''
				then 0 else coalesce(payable, tax_inclusive, tax_exclusive, 0) end as due
			from document
			where document_id >= $1 and document_id < $2 and octet_length(partner_id) > 0
				and class = 'invoice' and not test and revision = 1 and function_code not in ('1', '17')
			order by document_id nulls first offset 0) as d
		group by 1, 2, 3, due < 0`, from, to, msgtype.ProvisionalFunctions(),
	).Query(func(rows pgx.Rows) error {
		var t InvoiceTotal
		_, err := pgx.ForEachRow(rows, []any{&t.Partner, &t.TypeCode, &t.Currency, &t.Count, &t.Amount}, func() error { each(t); return nil })
		return err
	})
}

// QueueInvoiceRefs lists the invoices with IDs in [from, to). b must come from pgbulk.AsWritten.
func QueueInvoiceRefs(b *pgx.Batch, from, to uuid.UUID, each func(Ref)) {
	b.Queue(`
		select partner_id, document_id from document
		where document_id >= $1 and document_id < $2 and octet_length(partner_id) > 0 and class = 'invoice'
		order by document_id nulls first`, from, to,
	).Query(func(rows pgx.Rows) error {
		var r Ref
		_, err := pgx.ForEachRow(rows, []any{&r.Partner, &r.ID}, func() error { each(r); return nil })
		return err
	})
}
