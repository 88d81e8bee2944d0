package documents

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/model"
)

// Breakdown is Document.Breakdown for an invoice of which d.Lines holds only some lines. The result has those lines,
// and the steps of the whole invoice. The database adds up the lines if all of them state a plain net amount;
// otherwise they are read RowsAtOnce at a time.
func (s Store) Breakdown(ctx context.Context, d *Stored) (model.Breakdown, error) {
	if len(d.Lines) == d.LineCount {
		return d.Breakdown(), nil
	}
	c := model.Calculate(&d.Document)
	plain, err := s.addStatedLines(ctx, d, c)
	if err == nil && !plain {
		c = model.Calculate(&d.Document)
		for from := 0; from < d.LineCount && err == nil; from += RowsAtOnce {
			var lines []model.Line
			lines, err = s.Lines(ctx, d, from, RowsAtOnce)
			c.AddLines(lines)
		}
	}
	if err != nil {
		return model.Breakdown{}, fmt.Errorf("add up the lines of document %s: %w", d.ID, err)
	}
	return c.Breakdown(d.LineCount), nil
}

// addStatedLines adds one line to c for each tax rate. It reports false if that is not equivalent to the actual lines,
// because one of them has no amount, does not count, or has its own currency or tax amount.
func (s Store) addStatedLines(ctx context.Context, d *Stored, c *model.Calculation) (plain bool, err error) {
	rows, err := s.Pool.Query(ctx, `
select (array_agg(tax_rate order by line))[1], min(sub_of), sum(net_amount),
  bool_and(net_amount is not null and not coalesce(rest ?| '{net_amount_currency,kind}' or rest @? '$.taxes[*].amount', false))
from document_line
where partner_id = $1 and document_id = $2
group by tax_rate, sub_of is null
order by min(line)`, d.Partner, d.ID)
	if err != nil {
		return false, err
	}
	var sum [1]model.Line
	stated, plain := false, true
	_, err = pgx.ForEachRow(rows, []any{&sum[0].TaxRate, orEmpty{&sum[0].SubOf}, &sum[0].NetAmount, &stated}, func() error {
		plain = plain && stated
		c.AddLines(sum[:])
		return nil
	})
	return plain, err
}
