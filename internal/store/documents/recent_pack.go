package documents

import (
	"encoding/binary"
	"encoding/json"
	"reflect"
	"strings"
	"unicode/utf8"

	"github.com/edigw/edigw/internal/doc/model"
)

const (
	maxPacked  = 128 << 10 // bytes of one value
	jsonFactor = 6         // memory for the JSON of a value, per packed byte
)

var (
	numberType  = reflect.TypeFor[model.Number]()
	segmentType = reflect.TypeFor[json.RawMessage]()
)

// packer encodes parts of a document for [Recent]. Unpacking takes a fraction of the time of a general decoder, because it
// compares no field names and copies no strings. The format never leaves the process.
//
// Every value starts with a varint, which is its length (plus one for a list), its number, or whether it is present. A zero
// value is therefore one zero byte. A struct lists its other fields, each after its index plus one, and ends with zero.
type packer struct {
	out     []byte
	memory  int64
	refused bool
}

// pack encodes the value that pointer points to, and estimates the bytes that it takes to unpack it and write it as JSON. It
// refuses a large value, and one that the database might return in another form.
func (p *packer) pack(pointer any) (packed string, memory int64, ok bool) {
	*p = packer{out: p.out[:0]}
	if p.value(reflect.ValueOf(pointer).Elem()); p.refused {
		return "", 0, false
	}
	return string(p.out), p.memory + jsonFactor*int64(len(p.out)), true
}

func (p *packer) value(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		p.text(v.String())
	case reflect.Int, reflect.Int64:
		p.varint(int(v.Int()))
	case reflect.Bool:
		p.flag(v.Bool())
	case reflect.Pointer:
		if p.flag(!v.IsNil()); !v.IsNil() {
			p.memory += int64(v.Type().Elem().Size())
			p.value(v.Elem())
		}
	case reflect.Slice:
		if v.Type() == segmentType {
			p.segment(v.Bytes())
			return
		}
		if v.IsNil() {
			p.varint(0)
			return
		}
		p.varint(v.Len() + 1)
		for i := 0; i < v.Len() && !p.refused; i++ {
			p.memory += int64(v.Type().Elem().Size())
			p.value(v.Index(i))
			p.refused = p.refused || len(p.out) > maxPacked
		}
	case reflect.Struct:
		if v.Type() == numberType {
			p.number(*v.Addr().Interface().(*model.Number))
		} else {
			p.fields(v)
		}
	default: // the maps in the tree of a generic document
		p.refused = true
	}
}

func (p *packer) fields(v reflect.Value) {
	for i := range v.NumField() {
		field := v.Field(i)
		isEmptyList := field.Kind() == reflect.Slice && field.Len() == 0
		if isEmptyList && (field.IsNil() || strings.Contains(v.Type().Field(i).Tag.Get("json"), ",omitempty")) {
			continue
		}
		before := len(p.out)
		p.varint(i + 1)
		start := len(p.out)
		if p.value(field); len(p.out) == start+1 && p.out[start] == 0 {
			p.out = p.out[:before]
		}
	}
	p.varint(0)
}

func (p *packer) text(s string) {
	if len(s) > 0 && (len(p.out)+len(s) > maxPacked || !utf8.ValidString(s)) { // JSON replaces invalid bytes
		p.refused = true
		return
	}
	p.varint(len(s))
	p.out = append(p.out, s...)
}

// segment packs an unmapped segment as jsonb returns it, with a space after each comma. It refuses anything but arrays and
// strings without escapes, because jsonb normalises the rest further.
func (p *packer) segment(text []byte) {
	spaced := make([]byte, 0, 256)
	quoted := false
	for _, c := range text {
		spaced = append(spaced, c)
		switch {
		case c == '"':
			quoted = !quoted
		case c == '\\':
			p.refused = true
		case quoted, c == '[', c == ']':
		case c == ',':
			spaced = append(spaced, ' ')
		default:
			p.refused = true
		}
	}
	p.refused = p.refused || len(text) == 0
	p.text(string(spaced))
}

func (p *packer) number(n model.Number) {
	var digits []byte
	if n.Valid() {
		digits = model.AppendNumber(n, make([]byte, 0, 64))
	}
	p.refused = p.refused || len(digits) > model.MaxDigits
	p.varint(len(digits))
	p.out = append(p.out, digits...)
}

func (p *packer) varint(n int) { p.out = binary.AppendUvarint(p.out, uint64(n)) }

func (p *packer) flag(set bool) {
	if set {
		p.varint(1)
	} else {
		p.varint(0)
	}
}

// unpack sets the zero value that pointer points to. Only its strings share memory with packed.
func unpack(packed string, pointer any) { (&unpacker{packed}).value(reflect.ValueOf(pointer).Elem()) }

type unpacker struct{ rest string }

func (u *unpacker) value(v reflect.Value) {
	n := u.varint()
	if n == 0 {
		return
	}
	switch v.Kind() {
	case reflect.String:
		v.SetString(u.text(n))
	case reflect.Int, reflect.Int64:
		v.SetInt(int64(n))
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		u.value(v.Elem())
	case reflect.Slice:
		if v.Type() == segmentType {
			v.SetBytes([]byte(u.text(n)))
			return
		}
		v.Grow(max(n-1, 1)) // an empty list is not nil
		v.SetLen(n - 1)
		for i := range n - 1 {
			u.value(v.Index(i))
		}
	case reflect.Struct:
		if v.Type() == numberType {
			*v.Addr().Interface().(*model.Number), _ = model.ParseNumber(u.text(n)) // the packer wrote it
			return
		}
		for ; n > 0; n = u.varint() {
			u.value(v.Field(n - 1))
		}
	}
}

func (u *unpacker) varint() int {
	n, size := binary.Uvarint([]byte(u.rest[:min(len(u.rest), binary.MaxVarintLen64)]))
	u.rest = u.rest[size:]
	return int(n)
}

func (u *unpacker) text(n int) string {
	s := u.rest[:n]
	u.rest = u.rest[n:]
	return s
}
