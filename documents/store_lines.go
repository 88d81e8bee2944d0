package documents

import (
	"context"
	"encoding/json"
	"slices"
	"strconv"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/columns"
)

// Lines are stored in two tables, which the view document_line combines. A row of document_line_pack holds a compressed
// array of lines. A row of document_line_row holds one line that has a batch number, which the recall search needs in
// an index, or that an earlier release stored.

// linesPerPack bounds the line numbers of a pack: they are less than first_line plus this. scanLines relies on that, so
// the value must never decrease.
const linesPerPack = 100

// lineFields are the fields of the SQL type document_line_value, in order.
const lineFields = `line, line_no, sub_of, package, gtin, supplier_item, buyer_item, description, quantity, unit,
  ordered_quantity, price, price_basis, price_unit, net_amount, tax_category, tax_rate, order_reference, order_line,
  batch, best_before, rest`

// sentLine is the document_line_value of each line in the parameters $3 to $24.
const sentLine = `(unnest($3::int[]), unnest($4::text[]), unnest($5::text[]), unnest($6::int[]), unnest($7::text[]),
  unnest($8::text[]), unnest($9::text[]), unnest($10::text[]), unnest($11::numeric[]), unnest($12::text[]),
  unnest($13::numeric[]), unnest($14::numeric[]), unnest($15::numeric[]), unnest($16::text[]), unnest($17::numeric[]),
  unnest($18::text[]), unnest($19::numeric[]), unnest($20::text[]), unnest($21::text[]), unnest($22::text[]),
  unnest($23::date[]), unnest($24::jsonb[]))::document_line_value`

// insertLines takes a column of the lines in each parameter.
var insertLines = `
with new_line as (
  select partner_id, document_id, value, (value).batch is not null or coalesce(` + batchesIn("(value).rest") + ` <> '[]', false) as has_batch
  from (select unnest($1::text[]) collate "C" as partner_id, unnest($2::uuid[]) as document_id, ` + sentLine + ` as value) sent
), with_batch as (
  insert into document_line_row (partner_id, document_id, ` + lineFields + `)
  select partner_id, document_id, (value).* from new_line where has_batch
)
insert into document_line_pack (partner_id, document_id, first_line, lines)
select partner_id, document_id, min((value).line), array_agg(value)
from new_line where not has_batch
group by partner_id, document_id, ((value).line - 1) / ` + strconv.Itoa(linesPerPack)

// insertPack is a cheaper insertLines for lines that form exactly one pack.
const insertPack = `
insert into document_line_pack (partner_id, document_id, first_line, lines)
select ($1::text[])[1], ($2::uuid[])[1], 1, array(select ` + sentLine + `)`

// lineColumns holds lines until there are enough for a statement.
type lineColumns struct {
	partner, id, line, no, subOf, pack, gtin, supplierItem, buyerItem, description, quantity, unit, ordered, price, basis, priceUnit, net, category, rate,
	order, orderLine, batch, bestBefore, rest columns.Column
	count, lastPosition int
	hasBatch            bool
}

// isOnePack reports whether the lines are the start of one document, fit in a pack and certainly have no batch number.
func (c *lineColumns) isOnePack() bool {
	return c.lastPosition == c.count && c.count <= linesPerPack &&
		!c.hasBatch && !slices.ContainsFunc(batchMarkers, c.rest.Contains)
}

func queueLines(b *pgx.Batch, rows []Row, flush func() error) error {
	c := &lineColumns{}
	for i := range rows {
		d := rows[i].Document
		for at := range d.Lines {
			c.add(rows[i].Partner, d.ID, at+1, &d.Lines[at])
			if c.count == linesAtOnce || c.rest.EncodedLen() >= detailBytesAtOnce {
				if err := c.queue(b); err != nil {
					return err
				}
				if err := flush(); err != nil {
					return err
				}
				c = &lineColumns{}
			}
		}
	}
	if c.count == 0 {
		return nil
	}
	return c.queue(b)
}

func (c *lineColumns) add(partner string, id uuid.UUID, position int, l *Line) {
	c.count++
	c.lastPosition, c.hasBatch = position, c.hasBatch || l.Batch != ""
	c.partner.Text(partner)
	c.id.UUID(id)
	c.line.Int4(int32(position))
	c.no.TextOrNull(l.No)
	c.subOf.TextOrNull(l.SubOf)
	addPosition(&c.pack, l.Package)
	c.gtin.TextOrNull(l.GTIN)
	c.supplierItem.TextOrNull(l.SupplierItem)
	c.buyerItem.TextOrNull(l.BuyerItem)
	c.description.TextOrNull(l.Description)
	addNumber(&c.quantity, l.Quantity)
	c.unit.TextOrNull(l.Unit)
	addNumber(&c.ordered, l.Ordered)
	addNumber(&c.price, l.Price)
	addNumber(&c.basis, l.PriceBasis)
	c.priceUnit.TextOrNull(l.PriceUnit)
	addNumber(&c.net, l.NetAmount)
	c.category.TextOrNull(l.TaxCategory)
	addNumber(&c.rate, l.TaxRate)
	c.order.TextOrNull(l.OrderReference)
	c.orderLine.TextOrNull(l.OrderLine)
	c.batch.TextOrNull(l.Batch)
	c.bestBefore.Day(l.BestBefore)
	if l.Detail == nil {
		c.rest.Null()
	} else {
		c.rest.Marshal(l.Detail)
	}
}

func (c *lineColumns) queue(b *pgx.Batch) error {
	sql := insertLines
	if c.isOnePack() {
		sql = insertPack
	}
	return queue(b, sql, &c.partner, &c.id, &c.line, &c.no, &c.subOf, &c.pack, &c.gtin, &c.supplierItem, &c.buyerItem,
		&c.description, &c.quantity, &c.unit, &c.ordered, &c.price, &c.basis, &c.priceUnit, &c.net, &c.category, &c.rate,
		&c.order, &c.orderLine, &c.batch, &c.bestBefore, &c.rest)
}

// scanLines visits the lines after line number after, up to and including last. It reads the tables instead of the
// view, so that a page of a long document decompresses only its own packs.
func scanLines(ctx context.Context, q Querier, partner string, ids []uuid.UUID, after, last int, visit func(uuid.UUID, *Line)) error {
	rows, err := q.Query(ctx, `
select document_id, line_no, sub_of, coalesce(package, 0), gtin, supplier_item, buyer_item, description, quantity, unit, ordered_quantity, price,
  price_basis, price_unit, net_amount, tax_category, tax_rate, order_reference, order_line, batch,
  to_char(best_before::timestamp, 'YYYY-MM-DD'), rest
from (
  select document_id, `+lineFields+` from document_line_row where partner_id = $1 and document_id = any($2)
  union all
  select p.document_id, l.* from document_line_pack p, unnest(p.lines) l
  where p.partner_id = $1 and p.document_id = any($2) and p.first_line > $3::int - `+strconv.Itoa(linesPerPack)+` and p.first_line <= $4::int
) lines
where line > $3 and line <= $4
order by document_id, line`, partner, ids, after, last)
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		var id uuid.UUID
		var l Line
		var rest []byte
		err := rows.Scan(&id, orEmpty{&l.No}, orEmpty{&l.SubOf}, &l.Package, orEmpty{&l.GTIN}, orEmpty{&l.SupplierItem}, orEmpty{&l.BuyerItem}, orEmpty{&l.Description},
			&l.Quantity, orEmpty{&l.Unit}, &l.Ordered, &l.Price,
			&l.PriceBasis, orEmpty{&l.PriceUnit}, &l.NetAmount, orEmpty{&l.TaxCategory}, &l.TaxRate,
			orEmpty{&l.OrderReference}, orEmpty{&l.OrderLine}, orEmpty{&l.Batch}, orEmpty{&l.BestBefore}, &rest)
		if err == nil && rest != nil {
			err = json.Unmarshal(rest, &l.Detail)
		}
		if err != nil {
			return err
		}
		visit(id, &l)
	}
	return rows.Err()
}
