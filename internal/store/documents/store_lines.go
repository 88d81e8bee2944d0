package documents

import (
	"context"
	"encoding/json"
	"strconv"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// Lines are stored in two tables, which the view document_line combines. A row of document_line_pack holds a compressed
// array of lines. A row of document_line_row holds one line that may have a batch number, which the recall search needs in
// an index, or that an earlier release stored.

// linesPerPack bounds the line numbers of a pack: they are less than first_line plus this. scanLines relies on that, so
// the value must never decrease.
const linesPerPack = 100

// lineBytesToSend is the size at which a statement ends with its current pack, so that the server can start on it.
const lineBytesToSend = 192 << 10

// lineFields are the fields of the SQL type document_line_value, in order.
const lineFields = `line, line_no, sub_of, package, gtin, supplier_item, buyer_item, description, quantity, unit,
  ordered_quantity, price, price_basis, price_unit, net_amount, tax_category, tax_rate, order_reference, order_line,
  batch, best_before, rest`

// Each line is sent as the text form of a document_line_value. The server reads that in a third of the instructions
// that it needs to assemble the value from one array per field. The binary form is no cheaper to read, and is much
// longer, because every field has a header of eight bytes.
const (
	insertPacks = `
insert into document_line_pack (partner_id, document_id, first_line, lines)
select partner_id, document_id, first_line, ($6::text[])[low:high]::document_line_value[]
from (select unnest($1::text[]), unnest($2::uuid[]), unnest($3::int[]), unnest($4::int[]), unnest($5::int[]))
  as pack (partner_id, document_id, first_line, low, high)`

	// insertPack is a cheaper insertPacks for one pack.
	insertPack = `
insert into document_line_pack (partner_id, document_id, first_line, lines)
values (($1::text[])[1], ($2::uuid[])[1], ($3::int[])[1], $4::text[]::document_line_value[])`

	insertLineRows = `
insert into document_line_row (partner_id, document_id, ` + lineFields + `)
select partner_id, document_id, (value).*
from (select unnest($1::text[]), unnest($2::uuid[]), unnest($3::text[])::document_line_value offset 0) as sent (partner_id, document_id, value)`
)

// lineColumns holds lines until there are enough for a statement.
type lineColumns struct {
	packs struct{ partner, id, firstLine, low, high, lines pgbulk.Column } // low and high are subscripts of lines
	rows  struct{ partner, id, line pgbulk.Column }
	open  bool // the last pack has no high yet
}

func queueLines(b *pgx.Batch, rows []Row, flush func() error) error {
	c := &lineColumns{}
	send := func() error {
		if err := c.queue(b); err != nil {
			return err
		}
		c = &lineColumns{}
		return flush()
	}
	record, details := make(lineRecord, 0, 256), &detailEncoder{}
	remaining := 0
	for i := range rows {
		remaining += len(rows[i].Document.Lines)
	}
	for i := range rows {
		d := rows[i].Document
		for at := range d.Lines {
			mayHaveBatch, err := record.set(at+1, &d.Lines[at], details)
			if err != nil {
				return err
			}
			if at%linesPerPack == 0 {
				c.closePack()
			}
			c.add(rows[i].Partner, d.ID, at+1, record, mayHaveBatch)
			remaining--
			if !mayHaveBatch && c.packs.lines.Rows() == sampledLines {
				c.reserve(remaining)
			}
			endsPack := at+1 == len(d.Lines) || (at+1)%linesPerPack == 0
			if endsPack && c.size() >= lineBytesToSend || c.size() >= detailBytesAtOnce {
				if err := send(); err != nil {
					return err
				}
			}
		}
	}
	return c.queue(b)
}

// sampledLines is the number of packed lines from which the size of the others is estimated.
const sampledLines = 10

// reserve allocates once for the remaining lines of the statement, with a margin for their longer line numbers.
func (c *lineColumns) reserve(remaining int) {
	perLine := c.packs.lines.EncodedLen() / sampledLines
	c.packs.lines.Reserve(min(min(remaining, linesAtOnce)*(perLine+perLine/8), lineBytesToSend+linesPerPack*perLine, detailBytesAtOnce))
}

func (c *lineColumns) size() int { return c.packs.lines.EncodedLen() + c.rows.line.EncodedLen() }

func (c *lineColumns) add(partner string, id uuid.UUID, position int, record lineRecord, ownRow bool) {
	if ownRow {
		c.rows.partner.Text(partner)
		c.rows.id.UUID(id)
		c.rows.line.TextBytes(record)
		return
	}
	p := &c.packs
	if p.lines.TextBytes(record); !c.open {
		p.partner.Text(partner)
		p.id.UUID(id)
		p.firstLine.Int4(int32(position))
		p.low.Int4(int32(p.lines.Rows()))
		c.open = true
	}
}

func (c *lineColumns) closePack() {
	if c.open {
		c.packs.high.Int4(int32(c.packs.lines.Rows()))
		c.open = false
	}
}

func (c *lineColumns) queue(b *pgx.Batch) (err error) {
	switch c.closePack(); c.packs.id.Rows() {
	case 0:
	case 1:
		err = queue(b, insertPack, &c.packs.partner, &c.packs.id, &c.packs.firstLine, &c.packs.lines)
	default:
		err = queue(b, insertPacks, &c.packs.partner, &c.packs.id, &c.packs.firstLine, &c.packs.low, &c.packs.high, &c.packs.lines)
	}
	if err != nil || c.rows.id.Rows() == 0 {
		return err
	}
	return queue(b, insertLineRows, &c.rows.partner, &c.rows.id, &c.rows.line)
}

// scanLines visits the lines after line number after, up to and including last. It reads the tables instead of the
// view, so that a page of a long document decompresses only its own packs.
func scanLines(ctx context.Context, q Querier, s selection, after, last int, visit func(uuid.UUID, *model.Line)) error {
	rows, err := pgrows.Generic(q).Query(ctx, forEachSelected(`
select document_id, line_no, sub_of, coalesce(package, 0), gtin, supplier_item, buyer_item, description, quantity, unit, ordered_quantity, price,
  price_basis, price_unit, net_amount, tax_category, tax_rate, order_reference, order_line, batch,
  to_char(best_before::timestamp, 'YYYY-MM-DD'), rest
from (
  select document_id, `+lineFields+` from document_line_row where `+isSelected+`
  union all
  select p.document_id, l.* from document_line_pack p, unnest(p.lines) l
  where `+isSelected+` and p.first_line > $3::int - `+strconv.Itoa(linesPerPack)+` and p.first_line <= $4::int
) lines
where line > $3 and line <= $4
order by line`), s.partners, s.ids, after, last)
	if err != nil {
		return err
	}
	defer rows.Close()
	var id uuid.UUID
	var l model.Line
	var rest []byte
	// pgx scans a plain array directly, but a uuid.UUID through its text form.
	fields := []any{(*[16]byte)(&id), orEmpty{&l.No}, orEmpty{&l.SubOf}, &l.Package, orEmpty{&l.GTIN},
		orEmpty{&l.SupplierItem}, orEmpty{&l.BuyerItem}, orEmpty{&l.Description}, &l.Quantity, orEmpty{&l.Unit}, &l.Ordered,
		&l.Price, &l.PriceBasis, orEmpty{&l.PriceUnit}, &l.NetAmount, orEmpty{&l.TaxCategory}, &l.TaxRate,
		orEmpty{&l.OrderReference}, orEmpty{&l.OrderLine}, orEmpty{&l.Batch}, orEmpty{&l.BestBefore}, &rest}
	for rows.Next() {
		l = model.Line{}
		err := rows.Scan(fields...)
		if err == nil && rest != nil {
			err = json.Unmarshal(rest, &l.Detail)
		}
		if err != nil {
			return err
		}
		visit(id, new(l))
	}
	return rows.Err()
}
