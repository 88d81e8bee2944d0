// Package schemagen derives JSON Schemas from Go types. The tests that generate internal/store/documents/schema.json and the OpenAPI
// document share it.
package schemagen

import (
	"bytes"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"reflect"
	"slices"
	"strings"
)

// Object is a JSON object whose members keep their order.
type Object []Member

// Member is a member of an Object.
type Member struct {
	Name  string
	Value any
}

// Of returns an object from names and values in turn.
func Of(pairs ...any) Object { return Object{}.With(pairs...) }

// With returns a copy of o with more members, given as names and values in turn. A member whose value is "" is omitted.
func (o Object) With(pairs ...any) Object {
	o = slices.Clone(o)
	for pair := range slices.Chunk(pairs, 2) {
		if text, isText := pair[1].(string); !isText || text != "" {
			o = append(o, Member{pair[0].(string), pair[1]})
		}
	}
	return o
}

// MarshalJSON writes the members in order.
func (o Object) MarshalJSON() ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false) // the caller's encoder decides
	b.WriteByte('{')
	for i, m := range o {
		if i > 0 {
			b.WriteByte(',')
		}
		_ = e.Encode(m.Name) // a string cannot fail
		b.WriteByte(':')
		if err := e.Encode(m.Value); err != nil {
			return nil, err
		}
	}
	b.WriteByte('}')
	return b.Bytes(), nil
}

// Field is a struct field that appears in JSON.
type Field struct {
	reflect.StructField
	JSONName string
	Owner    reflect.Type          // the struct that declares the field
	Via      []reflect.StructField // the embedded fields through which it is promoted, outermost first
	Required bool                  // the field is tagged neither omitempty nor omitzero
}

// Place names the field with its package and type, as in model.Line.No.
func (f *Field) Place() string { return f.Owner.String() + "." + f.Name }

// Fields returns the fields of a struct that appear in JSON. As in package json, the fields of an embedded struct are
// promoted unless a less deeply nested field has the same name.
func Fields(t reflect.Type) []Field {
	all := appendFields(nil, t, nil)
	return slices.DeleteFunc(slices.Clone(all), func(f Field) bool {
		return slices.ContainsFunc(all, func(other Field) bool { return other.JSONName == f.JSONName && len(other.Via) < len(f.Via) })
	})
}

func appendFields(list []Field, t reflect.Type, via []reflect.StructField) []Field {
	for f := range t.Fields() {
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		switch {
		case f.Anonymous && name == "":
			list = appendFields(list, indirect(f.Type), append(slices.Clone(via), f))
		case f.IsExported() && name != "-":
			if name == "" {
				name = f.Name
			}
			list = append(list, Field{f, name, t, via, !strings.Contains(options, "omit")})
		}
	}
	return list
}

func indirect(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Pointer {
		return t.Elem()
	}
	return t
}

// Generator makes schemas. It refers to each named struct type, and Definitions then defines those types.
type Generator struct {
	// Known holds the schemas of types whose Go definition does not describe their JSON.
	Known map[reflect.Type]Object
	// Ref returns the reference to the definition of a struct type.
	Ref func(reflect.Type) string
	// Property returns the schema of a field, usually by adding to that of its type. It may change f.Required.
	Property func(f *Field) Object

	referred []reflect.Type
	errs     []error
}

// Err reports the types for which no schema could be made.
func (g *Generator) Err() error { return errors.Join(g.errs...) }

// Schema returns the schema of a value of type t.
func (g *Generator) Schema(t reflect.Type) Object {
	t = indirect(t)
	if s, known := g.Known[t]; known {
		return s
	}
	pointer, zero := reflect.PointerTo(t), reflect.Zero(t)
	switch {
	case pointer.Implements(reflect.TypeFor[json.Marshaler]()):
	case t.Kind() == reflect.String, pointer.Implements(reflect.TypeFor[encoding.TextMarshaler]()), t == reflect.TypeFor[[]byte]():
		return Of("type", "string")
	case t.Kind() == reflect.Bool:
		return Of("type", "boolean")
	case zero.CanInt(), zero.CanUint():
		return Of("type", "integer")
	case zero.CanFloat():
		return Of("type", "number")
	case t.Kind() == reflect.Slice:
		return Of("type", "array", "items", g.Schema(t.Elem()))
	case t.Kind() == reflect.Map && t.Elem().Kind() == reflect.Interface:
		return Of("type", "object")
	case t.Kind() == reflect.Map:
		return Of("type", "object", "additionalProperties", g.Schema(t.Elem()))
	case t.Kind() == reflect.Struct && t.Name() != "":
		if !slices.Contains(g.referred, t) {
			g.referred = append(g.referred, t)
		}
		return Of("$ref", g.Ref(t))
	}
	g.errs = append(g.errs, fmt.Errorf("the JSON form of %v is unknown: add it to the generator's known types", t))
	return nil
}

// Struct returns the schema of a struct with its properties.
func (g *Generator) Struct(t reflect.Type) Object {
	properties, required := Object{}, []string{}
	for _, f := range Fields(t) {
		properties = append(properties, Member{f.JSONName, g.Property(&f)})
		if f.Required {
			required = append(required, f.JSONName)
		}
	}
	o := Of("type", "object", "properties", properties)
	if len(required) > 0 {
		o = o.With("required", required)
	}
	return o
}

// Definitions yields every struct type that has been referred to, and those that they refer to, with their schemas.
func (g *Generator) Definitions() iter.Seq2[reflect.Type, Object] {
	return func(yield func(reflect.Type, Object) bool) {
		for i := 0; i < len(g.referred); i++ { // Struct appends to the list
			if t := g.referred[i]; !yield(t, g.Struct(t)) {
				return
			}
		}
	}
}
