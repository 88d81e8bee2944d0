package web

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"github.com/edigw/edigw/internal/doc/model"
)

// statedValue is one entry of a document's detail. Name is its place in the JSON form, in words.
type statedValue struct{ Name, Value string }

// HeaderValues lists everything outside the lines, so that a value without a place in the page's layout is still shown.
func (d documentView) HeaderValues() ([]statedValue, error) {
	detail := d.Detail
	detail.Findings, detail.Validation, detail.Tree = nil, nil, nil
	return statedValues(struct {
		Function string `json:"function,omitempty"`
		model.Detail
		Totals   model.Totals    `json:"totals,omitzero"`
		Packages []model.Package `json:"packages,omitempty"`
	}{d.Function, detail, d.Totals, d.Packages})
}

// Priced reports whether the table of lines has columns for prices, taxes and amounts.
func (d documentView) Priced() bool {
	return d.Class == model.ClassInvoice || d.Detail.Order != nil
}

// LineValues lists the detail of a line, and those of its own values that the table of lines has no place for.
func (d documentView) LineValues(l *model.Line) ([]statedValue, error) {
	var rest model.Line
	switch {
	case !d.Priced():
		rest = model.Line{Price: l.Price, PriceBasis: l.PriceBasis, PriceUnit: l.PriceUnit, NetAmount: l.NetAmount,
			TaxCategory: l.TaxCategory, TaxRate: l.TaxRate}
	case !l.PriceBasis.Valid():
		rest.PriceUnit = l.PriceUnit
	}
	return statedValues(struct {
		model.Line
		*model.LineDetail
	}{rest, l.Detail})
}

// SegmentValues lists the segments of a generic document, each under its tag. It is empty if they were too large to read.
func (d documentView) SegmentValues() (list []statedValue, err error) {
	var segments [][]any
	if len(d.Segments) == 0 {
		return nil, nil
	}
	if err := json.Unmarshal(d.Segments, &segments); err != nil {
		return nil, fmt.Errorf("list the segments of a document: %w", err)
	}
	for _, s := range segments {
		if len(s) > 0 {
			list = append(list, statedValue{Name: elementText(s[0], ""), Value: elementText(s[1:], " + ")})
		}
	}
	return list, nil
}

// elementText returns the text of part of a stored segment. An array is joined with separator.
func elementText(value any, separator string) string {
	switch v := value.(type) {
	case string:
		return v
	case map[string]any:
		return elementText(v["repeat"], " * ")
	case []any:
		parts := make([]string, len(v))
		for i := range v {
			parts[i] = elementText(v[i], ":")
		}
		return strings.Join(parts, separator)
	}
	return ""
}

// statedValues flattens the JSON form of v. Each object gives one entry for its simple fields, followed by the entries
// of the objects in it.
func statedValues(v any) ([]statedValue, error) {
	text, err := json.Marshal(v)
	if err != nil {
		return nil, fmt.Errorf("list the values of a document: %w", err)
	}
	w := valueWalker{Decoder: json.NewDecoder(bytes.NewReader(text))}
	w.UseNumber()
	if _, err := w.value(""); err != nil {
		return nil, fmt.Errorf("list the values of a document: %w", err)
	}
	list := w.list[:0]
	for _, entry := range w.list {
		if entry.Value != "" {
			list = append(list, entry)
		}
	}
	return list, nil
}

type valueWalker struct {
	*json.Decoder
	list []statedValue
}

// value reads the next JSON value. It returns the text of its simple parts, and lists its objects under name.
func (w *valueWalker) value(name string) (string, error) {
	token, err := w.Token()
	if err != nil || token == nil {
		return "", err
	}
	open, nested := token.(json.Delim)
	if !nested {
		return fmt.Sprint(token), nil
	}
	at, parts := len(w.list), []string(nil)
	if open == '{' {
		w.list = append(w.list, statedValue{Name: name})
	}
	for n := 1; w.More(); n++ {
		key, label := strconv.Itoa(n), ""
		if open == '{' {
			if token, err = w.Token(); err != nil {
				return "", err
			}
			key = strings.ReplaceAll(fmt.Sprint(token), "_", " ")
			label = key + ": "
		}
		text, err := w.value(strings.TrimSpace(name + " " + key))
		if err != nil {
			return "", err
		}
		if text != "" {
			parts = append(parts, label+text)
		}
	}
	if _, err = w.Token(); open == '[' {
		return strings.Join(parts, ", "), err
	}
	w.list[at].Value = strings.Join(parts, " · ")
	return "", err
}
