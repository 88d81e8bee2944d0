package docwrite

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/draft"
)

const (
	// maxEntries limits the entries of all lists together, because an empty line takes three bytes in JSON and hundreds
	// in memory.
	maxEntries = 200_000
	// maxListLength limits each list other than the lines and packages, because some are searched for each entry.
	maxListLength = 10_000
)

// decoder reads JSON more strictly than encoding/json: names are case-sensitive and may not repeat. It also reports
// every faulty field with its full path, rather than only the first.
type decoder struct {
	*json.Decoder
	entries  int
	problems []Problem
}

var errStop = errors.New("too many problems or entries")

func decode(input []byte) (*submitted, []Problem) {
	input = bytes.TrimPrefix(input, []byte("\ufeff"))
	if !utf8.Valid(input) {
		return nil, []Problem{{Code: draft.Invalid, Text: "the JSON is not valid UTF-8; convert it to UTF-8"}}
	}
	if !json.Valid(input) {
		err := json.Unmarshal(input, new(struct{}))
		if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
			err = fmt.Errorf("line %d: %w", 1+bytes.Count(input[:syntax.Offset], []byte("\n")), err)
		}
		return nil, []Problem{{Code: draft.Invalid, Text: fmt.Sprintf("invalid JSON: %v; send one JSON object", err)}}
	}
	d, stored := &decoder{Decoder: json.NewDecoder(bytes.NewReader(input))}, &submitted{}
	d.UseNumber()
	if err := d.value(reflect.ValueOf(stored).Elem(), nil); err != nil && !errors.Is(err, errStop) {
		d.problems = append(d.problems, Problem{Code: draft.Invalid, Text: "invalid JSON: " + err.Error()})
	}
	return stored, d.problems
}

func (d *decoder) report(at *path, code draft.Code, format string, args ...any) error {
	if d.problems = append(d.problems, Problem{at.String(), code, fmt.Sprintf(format, args...)}); len(d.problems) >= MaxProblems {
		return errStop
	}
	return nil
}

// value reads the next value into v. A null leaves v empty.
func (d *decoder) value(v reflect.Value, at *path) error {
	t := v.Type()
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if isLeaf(t) || t == reflect.TypeFor[time.Time]() {
		return d.leaf(v, at)
	}
	token, err := d.Token()
	if err != nil || token == nil {
		return err
	}
	if v.Kind() == reflect.Pointer {
		v.Set(reflect.New(t))
		v = v.Elem()
	}
	expected := "an object"
	switch {
	case t.Kind() == reflect.Struct && token == json.Delim('{'):
		return d.object(v, at)
	case t.Kind() == reflect.Slice && token == json.Delim('['):
		return d.list(v, at)
	case t.Kind() == reflect.Slice:
		expected = "an array"
	}
	if err := d.skipRest(token); err != nil {
		return err
	}
	return d.report(at, draft.Invalid, "expected %s", expected)
}

// skipRest skips the value that begins with token.
func (d *decoder) skipRest(token json.Token) (err error) {
	for depth := 0; err == nil; token, err = d.Token() {
		switch token {
		case json.Delim('{'), json.Delim('['):
			depth++
		case json.Delim('}'), json.Delim(']'):
			depth--
		}
		if depth == 0 {
			break
		}
	}
	return err
}

func (d *decoder) leaf(v reflect.Value, at *path) error {
	var raw json.RawMessage
	if err := d.Decode(&raw); err != nil {
		return err
	}
	err := json.Unmarshal(raw, v.Addr().Interface())
	switch {
	case err == nil && (v.Type() != numberType || !bytes.ContainsRune(raw, ',')): // "1,000" is ambiguous
		return nil
	case v.Type() == numberType:
		return d.report(at, draft.Invalid, `expected a decimal number such as "1234.50", without an exponent or a comma`)
	case v.Kind() == reflect.String:
		return d.report(at, draft.Invalid, "expected a string in double quotes")
	case v.Kind() == reflect.Bool:
		return d.report(at, draft.Invalid, "expected true or false")
	case v.Kind() == reflect.Int || v.Kind() == reflect.Int64:
		return d.report(at, draft.Invalid, "expected an integer")
	}
	return d.report(at, draft.Invalid, "the value is invalid; remove the field, which only the gateway sets")
}

func (d *decoder) object(v reflect.Value, at *path) error {
	fields := fieldsOf(v.Type())
	seen := make([]bool, len(fields))
	for d.More() {
		token, err := d.Token()
		if err != nil {
			return err
		}
		name, _ := token.(string)
		i := slices.IndexFunc(fields, func(f field) bool { return f.json == name })
		switch {
		case i < 0:
			err = errors.Join(d.Decode(new(json.RawMessage)), d.report(&path{parent: at, name: fmt.Sprintf("%.60s", name)},
				draft.Unknown, "unknown field; remove it, or use one of %s", knownFields(v.Type())))
		case seen[i]:
			err = errors.Join(d.Decode(new(json.RawMessage)), d.report(&path{parent: at, name: name},
				draft.Invalid, "the field occurs more than once; keep one"))
		case specialLeaves[fields[i].key]:
			seen[i] = true
			err = d.specialLeaf(v.FieldByIndex(fields[i].index), &path{parent: at, name: name})
		default:
			seen[i] = true
			err = d.value(v.FieldByIndex(fields[i].index), &path{parent: at, name: name})
		}
		if err != nil {
			return err
		}
	}
	if i := slices.IndexFunc(fields, func(f field) bool { return f.key == "AllowanceCharge.Charge" }); i >= 0 && !seen[i] {
		if err := d.report(&path{parent: at, name: fields[i].json}, draft.Missing, chargeRequired); err != nil {
			return err
		}
	}
	_, err := d.Token()
	return err
}

// specialLeaves are the fields whose Go type does not say what the JSON may hold: a boolean that has no default, and
// integers that the model stores as text.
var specialLeaves = set("AllowanceCharge.Charge PaymentTerm.Count PaymentTerm.Day")

const chargeRequired = "the field is required; use true for a charge or false for an allowance"

func (d *decoder) specialLeaf(v reflect.Value, at *path) error {
	var value any
	if err := d.Decode(&value); err != nil {
		return err
	}
	if v.Kind() == reflect.Bool {
		charge, ok := value.(bool)
		if v.SetBool(charge); value == nil {
			return d.report(at, draft.Missing, chargeRequired)
		} else if !ok {
			return d.report(at, draft.Invalid, "expected true or false")
		}
		return nil
	}
	if n, ok := value.(json.Number); ok && strings.Trim(string(n), "0123456789") == "" {
		value = string(n)
	}
	text, ok := value.(string)
	if v.SetString(text); !ok && value != nil {
		return d.report(at, draft.Invalid, "expected a whole number such as 30")
	}
	return nil
}

// knownFields lists the fields of a struct that a user would write.
func knownFields(t reflect.Type) string {
	if t == reflect.TypeFor[submitted]() {
		t = reflect.TypeFor[model.Document]()
	}
	var names []string
	for _, f := range fieldsOf(t) {
		if !ignored[f.key] && !unwritable[f.key] {
			names = append(names, f.json)
		}
	}
	return strings.Join(names, ", ")
}

func (d *decoder) list(v reflect.Value, at *path) error {
	for i := 0; d.More(); i++ {
		if d.entries++; d.entries > maxEntries {
			return errors.Join(errStop, d.report(at, draft.TooLong, "the document has more than %d list entries; "+
				"split it, or send it as EDI", maxEntries))
		}
		if i == maxListLength && at.parent != nil {
			return errors.Join(errStop, d.report(at, draft.TooLong, "the list has more than %d entries; split the document", maxListLength))
		}
		v.Grow(1)
		v.SetLen(i + 1)
		if err := d.value(v.Index(i), &path{parent: at, index: i}); err != nil {
			return err
		}
	}
	_, err := d.Token()
	return err
}
