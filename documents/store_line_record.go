package documents

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/columns"
	"github.com/edigw/edigw/internal/doc/model"
)

// lineRecord is a document_line_value in the syntax of "Composite Type Input and Output" in the PostgreSQL manual. The
// methods append one field with the comma that precedes it. An empty field is null.
type lineRecord []byte

// set replaces the record, and reports whether the line may have a batch number.
func (r *lineRecord) set(position int, l *Line) (mayHaveBatch bool, err error) {
	rest, err := detailJSON(l)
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
	r.text(l.OrderReference, l.OrderLine, l.Batch, l.BestBefore, rest)
	*r = append(*r, ')')

	var day columns.Column // the server accepts other notations too
	day.Day(l.BestBefore)
	hasMarker := slices.ContainsFunc(batchMarkers, func(marker string) bool { return strings.Contains(rest, marker) })
	return l.Batch != "" || hasMarker, columns.Err(&day)
}

// detailJSON returns "" if the line has no detail, and an error if jsonb cannot store it.
func detailJSON(l *Line) (string, error) {
	if l.Detail == nil {
		return "", nil
	}
	var text bytes.Buffer
	e := json.NewEncoder(&text)
	e.SetEscapeHTML(false)
	if err := e.Encode(l.Detail); err != nil {
		return "", fmt.Errorf("encode JSON: %w", err)
	}
	var checked columns.Column
	checked.JSON(text.Bytes())
	return text.String(), columns.Err(&checked)
}

var needsEscape = [256]bool{',': true, '(': true, ')': true, '"': true, '\\': true}

// text escapes with backslashes instead of quoting. The server keeps white space either way.
func (r *lineRecord) text(fields ...string) {
	b := *r
	for _, s := range fields {
		b = append(b, ',')
		from := 0
		for i := range len(s) {
			if needsEscape[s[i]] {
				b = append(append(b, s[from:i]...), '\\')
				from = i
			}
		}
		b = append(b, s[from:]...)
	}
	*r = b
}

func (r *lineRecord) number(fields ...Number) {
	for _, n := range fields {
		if *r = append(*r, ','); n.Valid() {
			*r = model.AppendNumber(n, *r)
		}
	}
}
