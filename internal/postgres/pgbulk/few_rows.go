package pgbulk

import (
	"encoding/binary"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/jackc/pgx/v5/pgtype"
)

// The server spends more on setting up one unnest than on receiving several scalar parameters. A plain insert of one or
// two rows, which is all that a lone delivery needs, is therefore sent as a VALUES list.

var (
	// plainInsert matches the target, the select list and the rest of an insert whose query has no other clause.
	plainInsert = regexp.MustCompile(`(?s)^(\s*insert into \w+ \([^)]*\))\s+select (unnest\(.*?)(\s+on conflict .*)?$`)
	otherClause = regexp.MustCompile(`\b(from|where|order|returning|union)\b`)
	unnested    = regexp.MustCompile(`unnest\(\$(\d+)(::\w+)\[\]\)`)

	valuesForms sync.Map // statement to its [2]string of forms for one and two rows
)

// firstValue and secondValue are one row of a Column, as a scalar parameter.
type (
	firstValue  Column
	secondValue Column
)

// EncodedLen returns an upper bound of the size of all rows of the column, in bytes.
func (v *firstValue) EncodedLen() int { return len(v.cells) }

// forRows returns the statement to use for args, and appends its arguments to out.
func forRows(sql string, args, out []any) (string, []any) {
	rows := fewRows(args)
	if rows == 0 {
		return sql, append(out, args...)
	}
	forms, ok := valuesForms.Load(sql)
	if !ok {
		forms = [2]string{asValues(sql, len(args), 1), asValues(sql, len(args), 2)}
		valuesForms.Store(sql, forms)
	}
	form := forms.([2]string)[rows-1]
	if form == "" {
		return sql, append(out, args...)
	}
	for _, a := range args {
		out = append(out, (*firstValue)(a.(*Column)))
	}
	for _, a := range args[:(rows-1)*len(args)] {
		out = append(out, (*secondValue)(a.(*Column)))
	}
	return form, out
}

// fewRows returns 1 or 2 if every argument is a valid column with that many rows, and otherwise 0.
func fewRows(args []any) (rows int) {
	for i, a := range args {
		c, ok := a.(*Column)
		if !ok || c.err != nil || c.rows > 2 || i > 0 && c.Rows() != rows {
			return 0
		}
		rows = c.Rows()
	}
	return rows
}

// asValues rewrites a plain insert for the given number of rows. It returns "" for any other statement.
func asValues(sql string, parameters, rows int) string {
	m := plainInsert.FindStringSubmatch(sql)
	if m == nil || otherClause.MatchString(m[2]) || strings.Contains(unnested.ReplaceAllString(m[2], "")+m[3], "$") {
		return ""
	}
	lists := make([]string, rows)
	for row := range lists {
		lists[row] = unnested.ReplaceAllStringFunc(m[2], func(call string) string {
			part := unnested.FindStringSubmatch(call)
			n, _ := strconv.Atoi(part[1]) // the expression matches only digits
			return "$" + strconv.Itoa(row*parameters+n) + part[2]
		})
	}
	return m[1] + " values (" + strings.Join(lists, "), (") + ")" + m[3]
}

// scalarCodec is the codec of an element type, which takes one row of a Column too.
type scalarCodec struct{ pgtype.Codec }

// PlanEncode implements pgtype.Codec.
func (c scalarCodec) PlanEncode(m *pgtype.Map, oid uint32, format int16, value any) pgtype.EncodePlan {
	switch value.(type) {
	case *firstValue, *secondValue:
	default:
		return c.Codec.PlanEncode(m, oid, format, value)
	}
	switch {
	case format == pgtype.BinaryFormatCode, oid == pgtype.TextOID:
		return scalarPlan{}
	case oid == pgtype.JSONBOID: // pgx prefers the text format, which lacks the version byte
		return scalarPlan{skip: 1}
	}
	return nil
}

type scalarPlan struct{ skip int }

// Encode implements pgtype.EncodePlan.
func (p scalarPlan) Encode(value any, buf []byte) ([]byte, error) {
	var cells []byte
	switch v := value.(type) {
	case *firstValue:
		cells, buf = v.cells, slices.Grow(buf, v.room)
	case *secondValue:
		_, cells = cutCell(v.cells)
	}
	cell, _ := cutCell(cells)
	if cell == nil {
		return nil, nil
	}
	return append(buf, cell[p.skip:]...), nil
}

// cutCell returns the first value of cells, or nil if it is null, and the cells that follow it.
func cutCell(cells []byte) (value, rest []byte) {
	if cells == nil { // all are null
		return nil, nil
	}
	n := int32(binary.BigEndian.Uint32(cells))
	if n < 0 {
		return nil, cells[4:]
	}
	return cells[4 : 4+n], cells[4+n:]
}
