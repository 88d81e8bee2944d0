// Package pgbulk writes many rows with one statement. Each column is one parameter: an array in PostgreSQL's binary
// format, encoded without reflection or per-value allocation. The statement unnests the arrays in its select list:
//
//	insert into t (partner_id, a, b) select $1::text, unnest($2::text[]), unnest($3::int4[])
//
// When unnest is in the select list, the server streams the rows; if it were in the FROM clause, the server would
// materialise each column first. Rows keep their order. An all-null column is sent as an empty array, which the select
// list pads with nulls. There must therefore be at least one column that has a value in every row.
//
// The package also builds the conditions of paginated list queries and controls how those queries are planned; see
// [Search].
package pgbulk

import (
	"cmp"
	"context"
	"encoding/binary"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
)

// Queue queues a statement, sending each *Column in args as an array. If a column has an error, the batch fails before
// anything is sent.
func Queue(b *pgx.Batch, sql string, args ...any) *pgx.QueuedQuery {
	sql, all := forRows(sql, args, append(make([]any, 0, 1+2*len(args)), checked{}))
	return b.Queue(sql, all...)
}

// Err returns the first error recorded by any column in args.
func Err(args ...any) error {
	for _, a := range args {
		if c, ok := a.(*Column); ok && c.err != nil {
			return c.err
		}
	}
	return nil
}

// checked verifies that a statement's columns have no error, and prepares them and the connection for encoding.
type checked struct{}

// elements are the types a Column may have.
var elements = []uint32{
	pgtype.TextOID, pgtype.ByteaOID, pgtype.Int2OID, pgtype.Int4OID, pgtype.Int8OID, pgtype.BoolOID,
	pgtype.UUIDOID, pgtype.DateOID, pgtype.TimestamptzOID, pgtype.JSONBOID, pgtype.NumericOID,
}

// RewriteQuery implements pgx.QueryRewriter, the only pgx hook that has access to the connection before arguments are
// encoded. It leaves the query unchanged.
func (checked) RewriteQuery(_ context.Context, conn *pgx.Conn, sql string, args []any) (string, []any, error) {
	if err := Err(args...); err != nil {
		return "", nil, err
	}
	measure(args)
	m := conn.TypeMap()
	if t, ok := m.TypeForOID(pgtype.TextArrayOID); ok {
		if _, ok := t.Codec.(codec); ok {
			return sql, args, nil
		}
	}
	for _, e := range elements {
		element, ok := m.TypeForOID(e)
		if !ok {
			continue
		}
		array, ok := m.TypeForName("_" + element.Name)
		if !ok {
			continue
		}
		m.RegisterType(&pgtype.Type{Name: element.Name, OID: e, Codec: scalarCodec{element.Codec}})
		m.RegisterType(&pgtype.Type{Name: array.Name, OID: array.OID, Codec: codec{array.Codec, e}})
	}
	return sql, args, nil
}

// measure stores the total size of the columns in the first one. pgx appends all parameters to one new buffer, which is
// thus allocated only once.
func measure(args []any) {
	var first *Column
	room := 0
	for _, a := range args {
		if v, ok := a.(*firstValue); ok {
			a = (*Column)(v)
		}
		if c, ok := a.(*Column); ok {
			first, room = cmp.Or(first, c), room+c.EncodedLen()
		}
	}
	if first != nil {
		first.room = room
	}
}

// codec is that of an array, which takes a Column too.
type codec struct {
	pgtype.Codec
	element uint32
}

// PlanEncode implements pgtype.Codec.
func (c codec) PlanEncode(m *pgtype.Map, oid uint32, format int16, value any) pgtype.EncodePlan {
	if _, ok := value.(*Column); !ok {
		return c.Codec.PlanEncode(m, oid, format, value)
	}
	if format != pgtype.BinaryFormatCode {
		return nil
	}
	return plan{c.element}
}

type plan struct{ element uint32 }

// Encode implements pgtype.EncodePlan. The header has the number of dimensions, a null flag, the element type, and the
// length and lower bound of the single dimension.
func (p plan) Encode(value any, buf []byte) ([]byte, error) {
	c := value.(*Column) // PlanEncode saw that it is one
	buf = slices.Grow(buf, c.room)
	dimensions, nulls := uint32(1), uint32(0)
	if c.cells == nil {
		dimensions = 0
	}
	if c.nulls {
		nulls = 1
	}
	buf = binary.BigEndian.AppendUint32(buf, dimensions)
	buf = binary.BigEndian.AppendUint32(buf, nulls)
	buf = binary.BigEndian.AppendUint32(buf, p.element)
	if c.cells == nil {
		return buf, nil
	}
	buf = binary.BigEndian.AppendUint32(buf, uint32(c.rows))
	buf = binary.BigEndian.AppendUint32(buf, 1)
	return append(buf, c.cells...), nil
}
