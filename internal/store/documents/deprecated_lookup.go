package documents

import (
	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

// Numbered is a stored document that was found by its number.
//
// Deprecated: Use [QueueCandidates].
type Numbered struct {
	model.Profile
	Partner       string
	ID            uuid.UUID
	MessageID     string // key of the interchange that contained it
	MessageIndex  int    // index in that interchange, counted from 0
	MessageSHA256 [32]byte
}

// NumberRef identifies all of a partner's documents that have a given number.
//
// Deprecated: Use [QueueCandidates].
type NumberRef struct{ Partner, Number string }

const numberedColumns = `document_id, test, class, type_code, number, issue_date, function_code, issuer_id, issuer_scheme,
	supplier_name, detail, currency, payable, tax_inclusive, tax_exclusive, message_id, message_index, message_sha256, message_type`

// QueueNumbered queues a lookup of every document, live or not, that has one of the given numbers. Line breaks in
// stored numbers are ignored. QueueNumbered calls found for each document, in no particular order, with the index of
// the matching element of refs.
//
// Deprecated: Use [QueueCandidates].
func QueueNumbered(b *pgx.Batch, refs []NumberRef, found func(i int, d *Numbered)) {
	if len(refs) == 0 {
		return
	}
	var partner, number pgbulk.Column
	for _, r := range refs {
		partner.Text(r.Partner)
		number.Text(r.Number)
	}
	// OFFSET 0 keeps the lateral join a nested loop, whatever the statistics say. The subselects hide the array lengths
	// from the planner, which would otherwise prefer to plan every execution, at several times the cost of running it.
	// BETWEEN with ORDER BY selects the index on the number: while the table is empty, any index that starts with the
	// partner looks as good for an equality, and that plan would be kept as the table grows.
	pgbulk.Queue(b, `
		select k.place, d.document_id, d.test, d.class, d.type_code, d.number, coalesce(to_char(d.issue_date, 'YYYY-MM-DD'), ''),
			d.function_code, coalesce(d.issuer_id, ''), coalesce(d.issuer_scheme, ''), coalesce(d.supplier_name, ''),
			coalesce(jsonb_path_query_first(d.detail, '$.parties[*] ? (@.role == "supplier").tax_id') #>> '{}', ''),
			coalesce(d.currency, ''), d.payable, d.tax_inclusive, d.tax_exclusive, d.message_id, d.message_index, d.message_sha256,
			d.message_type
		from unnest((select $1::text[]), (select $2::text[])) with ordinality as k (partner_id, number, place)
		cross join lateral (
			(select `+numberedColumns+` from document d
			where d.partner_id = k.partner_id collate "C" and d.number between (k.number collate "C") and (k.number collate "C")
			order by d.number)
			union all
			select `+numberedColumns+` from document w
			where w.partner_id = k.partner_id collate "C" and w.number <> translate(w.number, E'\r\n', '')
				and translate(w.number, E'\r\n', '') = k.number collate "C"
			offset 0) d`, &partner, &number,
	).Query(func(rows pgx.Rows) error {
		defer rows.Close()
		for rows.Next() {
			var place int
			var d Numbered
			var digest []byte
			var messageType string
			var totals model.Totals
			if err := rows.Scan(&place, &d.ID, &d.Test, &d.Class, &d.TypeCode, &d.Number, &d.IssueDate, &d.Function,
				&d.Issuer.Value, &d.Issuer.Scheme, &d.SupplierName, &d.TaxID, &d.Currency, &totals.Payable, &totals.TaxInclusive,
				&totals.TaxExclusive, &d.MessageID, &d.MessageIndex, &digest, &messageType); err != nil {
				return err
			}
			d.Partner, d.Format = refs[place-1].Partner, model.FormatOf(messageType)
			model.CompleteProfile(&d.Profile, totals)
			copy(d.MessageSHA256[:], digest)
			found(place-1, &d)
		}
		return rows.Err()
	})
}
