package documents

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

// lineRecord is a document_line_value in the syntax of "Composite Type Input and Output" in the PostgreSQL manual. The
// methods append one field with the comma that precedes it. An empty field is null.
type lineRecord []byte

// set replaces the record, and reports whether the line may have a batch number.
func (r *lineRecord) set(position int, l *model.Line, details *detailEncoder) (mayHaveBatch bool, err error) {
	rest, err := details.encode(l)
	if err != nil {
		return false, err
	}
	*r = strconv.AppendInt(append((*r)[:0], '('), int64(position), 10)
	r.text(l.No, l.SubOf)
	if *r = append(*r, ','); l.Package != 0 {
		*r = strconv.AppendInt(*r, int64(l.Package), 10)
	}
	r.text(l.GTIN, l.SupplierItem, l.BuyerItem, l.Description)
	r.number(l.Quantity)
	r.text(l.Unit)
	r.number(l.Ordered, l.Price, l.PriceBasis)
	r.text(l.PriceUnit)
	r.number(l.NetAmount)
	r.text(l.TaxCategory)
	r.number(l.TaxRate)
	r.text(l.OrderReference, l.OrderLine, l.Batch, l.BestBefore)
	*r = append(appendField(*r, rest), ')')

	var day pgbulk.Column // the server accepts other notations too
	day.Day(l.BestBefore)
	hasMarker := slices.ContainsFunc(batchMarkers, func(marker string) bool { return bytes.Contains(rest, []byte(marker)) })
	return l.Batch != "" || hasMarker, pgbulk.Err(&day)
}

// detailEncoder encodes the details of many lines in one buffer. The zero value is ready to use.
type detailEncoder struct {
	text bytes.Buffer
	json *json.Encoder
}

// encode returns nil if the line has no detail, and an error if jsonb cannot store it. The result is valid until the next
// call.
func (e *detailEncoder) encode(l *model.Line) ([]byte, error) {
	if l.Detail == nil {
		return nil, nil
	}
	if e.json == nil {
		e.json = json.NewEncoder(&e.text)
		e.json.SetEscapeHTML(false)
	}
	e.text.Reset()
	if err := e.json.Encode(l.Detail); err != nil {
		return nil, fmt.Errorf("encode JSON: %w", err)
	}
	text := e.text.Bytes()
	if bytes.IndexByte(text, '\\') < 0 { // jsonb refuses only an escape
		return text, nil
	}
	var checked pgbulk.Column
	checked.JSON(text)
	return text, pgbulk.Err(&checked)
}

// escapeLength is 1 for the bytes that need a backslash.
var escapeLength = [256]uint8{',': 1, '(': 1, ')': 1, '"': 1, '\\': 1}

// appendField escapes with backslashes instead of quoting. The server keeps white space either way. The loop has no
// branch, because every fifth byte of JSON needs an escape.
func appendField[T string | []byte](b []byte, s T) []byte {
	const step = 4 << 10 // so that a long value does not take twice its size
	b = append(b, ',')
	for len(s) > 0 {
		piece := s[:min(len(s), step)]
		s = s[len(piece):]
		n := len(b)
		b = slices.Grow(b, 2*len(piece))[:n+2*len(piece)]
		for i := range len(piece) {
			c := piece[i]
			b[n] = '\\'
			n += int(escapeLength[c])
			b[n] = c
			n++
		}
		b = b[:n]
	}
	return b
}

func (r *lineRecord) text(fields ...string) {
	for _, s := range fields {
		*r = appendField(*r, s)
	}
}

func (r *lineRecord) number(fields ...model.Number) {
	for _, n := range fields {
		if *r = append(*r, ','); n.Valid() {
			*r = model.AppendNumber(n, *r)
		}
	}
}
