package rollback

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// KeepUnknown returns edited, the JSON form of a T, with the stored keys for which T has no field. The query selects the
// stored JSON, or no row, and should lock it.
//
// An unknown key belongs to its object. It is dropped only if the edit removes an optional section, a map entry or a list
// item that contains it. A list item that has been changed counts as removed.
func KeepUnknown[T any](ctx context.Context, q pgrows.Querier, edited []byte, query string, args ...any) ([]byte, error) {
	stored, err := pgrows.One(ctx, q, pgx.RowTo[[]byte], query, args...)
	if errors.Is(err, pgx.ErrNoRows) {
		return edited, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the stored settings: %w", err)
	}
	return merge(reflect.TypeFor[T](), stored, edited)
}

func merge(t reflect.Type, stored, edited []byte) ([]byte, error) {
	before, errBefore := decode(stored)
	after, errAfter := decode(edited)
	if err := errors.Join(errBefore, errAfter); err != nil {
		return nil, fmt.Errorf("keep unknown settings: %w", err)
	}
	return json.Marshal(carry(t, before, after))
}

func decode(text []byte) (value any, err error) {
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	err = d.Decode(&value)
	return value, err
}

// carry returns after with the keys of before that t does not know. It changes neither argument.
func carry(t reflect.Type, before, after any) any {
	if reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]()) { // its keys need not be fields
		return after
	}
	switch t.Kind() {
	case reflect.Pointer:
		if after != nil {
			return carry(t.Elem(), before, after)
		}
	case reflect.Struct:
		return carryFields(fieldsOf(t), before, after)
	case reflect.Map:
		return carryEntries(t.Elem(), before, after)
	case reflect.Slice:
		return carryItems(t.Elem(), before, after)
	}
	return after
}

func carryFields(fields map[string]reflect.Type, before, after any) any {
	old, _ := before.(map[string]any)
	edited, isObject := after.(map[string]any)
	if !isObject && after != nil {
		return after
	}
	result := map[string]any{}
	maps.Copy(result, edited)
	for key, value := range old {
		if t, known := fields[key]; !known {
			result[key] = value
		} else if kept := carry(t, value, edited[key]); kept != nil {
			result[key] = kept
		}
	}
	if len(result) == 0 {
		return after
	}
	return result
}

func carryEntries(t reflect.Type, before, after any) any {
	old, _ := before.(map[string]any)
	edited, isObject := after.(map[string]any)
	if !isObject {
		return after
	}
	result := map[string]any{}
	for key, value := range edited {
		result[key] = carry(t, old[key], value)
	}
	return result
}

func carryItems(t reflect.Type, before, after any) any {
	old, _ := before.([]any)
	edited, isList := after.([]any)
	if !isList {
		return after
	}
	result := slices.Clone(edited)
	for i, item := range edited {
		if _, isObject := item.(map[string]any); !isObject {
			continue
		}
		unchanged := func(o any) bool { return reflect.DeepEqual(carry(t, o, item), o) }
		if j := slices.IndexFunc(old, unchanged); j >= 0 {
			result[i] = old[j]
		}
	}
	return result
}

// fieldsOf returns the types of a struct's fields by JSON key. As in encoding/json, a field hides those of embedded structs.
func fieldsOf(t reflect.Type) map[string]reflect.Type {
	fields, own := map[string]reflect.Type{}, map[string]reflect.Type{}
	for f := range t.Fields() {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		inner := f.Type
		if inner.Kind() == reflect.Pointer {
			inner = inner.Elem()
		}
		switch {
		case f.Anonymous && name == "" && inner.Kind() == reflect.Struct:
			maps.Copy(fields, fieldsOf(inner))
		case f.IsExported() && name != "-":
			own[cmp.Or(name, f.Name)] = f.Type
		}
	}
	maps.Copy(fields, own)
	return fields
}
