// Package jsonkeys detects duplicate keys in JSON objects, which encoding/json accepts silently. RFC 8259 §4 does not
// say which value applies, so two programs could act on different values in the same request. Callers reject such
// input.
package jsonkeys

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Twice returns the path of the first duplicate key, such as http.tokens[2].label, with array indexes counted from
// one. The boolean result is false if there is no duplicate key or if text is not valid JSON.
func Twice(text []byte) (path string, ok bool) {
	if !json.Valid(text) {
		return "", false
	}
	d := jsontext.NewDecoder(bytes.NewReader(text), jsontext.AllowInvalidUTF8(true))
	fault, found := errors.AsType[*jsontext.SyntacticError](d.SkipValue())
	if !found || !errors.Is(fault, jsontext.ErrDuplicateName) {
		return "", false
	}
	for depth, key := range slices.Collect(fault.JSONPointer.Tokens()) {
		if kind, index := d.StackIndex(depth + 1); kind == jsontext.KindBeginArray {
			path += fmt.Sprintf("[%d]", index)
		} else {
			path += "." + key
		}
	}
	return strings.TrimPrefix(path, "."), true
}
