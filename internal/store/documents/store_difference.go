package documents

import (
	"slices"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/model"
)

// AddMoney adds m to the sum for its currency, and returns the sums ordered by currency.
func AddMoney(sums []model.Money, m model.Money) []model.Money {
	i, found := slices.BinarySearchFunc(sums, m, func(a, b model.Money) int { return strings.Compare(a.Currency, b.Currency) })
	if !found {
		return slices.Insert(sums, i, m)
	}
	sums[i].Amount = model.NumberOf(sums[i].Amount.Decimal().Add(m.Amount.Decimal()))
	return sums
}

// Change lists the documents that a transaction has posted or ended.
type Change struct {
	partners []string
	ids      []uuid.UUID
	posted   []uuid.UUID
}

// Post records a new document.
func (c *Change) Post(partner string, id uuid.UUID) {
	c.posted = append(c.posted, id)
	c.End(partner, id)
}

// End records a document that is replaced or cancelled.
func (c *Change) End(partner string, id uuid.UUID) {
	c.partners, c.ids = append(c.partners, partner), append(c.ids, id)
}

// QueueDifference reads by how much the change alters the sum owed for live invoices, for each currency. Queue it
// after the change's own statements. decision is the alert by which omitted documents were cancelled.
func (c *Change) QueueDifference(b *pgx.Batch, decision uuid.UUID, sums *[]model.Money) {
	if len(c.ids) == 0 {
		return
	}
	b.Queue(`
		select d.document_id = any($3), d.class, d.type_code, d.function_code, coalesce(d.currency, ''), d.payable, d.tax_inclusive
		from (select distinct partner_id, document_id from unnest($1::text[], $2::uuid[]) as u (partner_id, document_id)) k
		join document d on d.partner_id = k.partner_id collate "C" and d.document_id = k.document_id
		where not d.test and case
			when d.document_id = any($3) then d.superseded_by is null and d.cancelled_by is null
			when d.superseded_by is not null and d.cancelled_by is not null then false
			else coalesce(d.superseded_by, d.cancelled_by) = any($3::uuid[] || $4::uuid) end`,
		c.partners, c.ids, append([]uuid.UUID{}, c.posted...), decision,
	).Query(func(rows pgx.Rows) error {
		var d model.Document
		var posted bool
		columns := []any{&posted, &d.Class, &d.TypeCode, &d.Function, &d.Currency, &d.Totals.Payable, &d.Totals.TaxInclusive}
		_, err := pgx.ForEachRow(rows, columns, func() error {
			if owed := d.Owed(); owed.Valid() && posted {
				*sums = AddMoney(*sums, model.Money{Currency: d.Currency, Amount: owed})
			} else if owed.Valid() {
				*sums = AddMoney(*sums, model.Money{Currency: d.Currency, Amount: model.Neg(owed)})
			}
			return nil
		})
		return err
	})
}
