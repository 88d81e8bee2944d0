package apiserver

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/testkit/webtest"
)

// answersMade are the first good JSON answers of the operations, as examples.
type answersMade map[string]any

// keep takes an answer of an operation, if it is the first of its status.
func (m answersMade) keep(t *testing.T, op string, a webtest.Response) {
	t.Helper()
	name := fmt.Sprintf("%s %d", op, a.Status)
	if a.Status >= 300 || a.Header.Get("Content-Type") != "application/json" || op == "GET /openapi.json" || m[name] != nil {
		return
	}
	var value any
	if err := json.Unmarshal([]byte(a.Body), &value); err != nil {
		t.Fatal(err)
	}
	m[name] = shortened(value)
}

// shortened leaves the first two items of a list, and of a token only what it begins
// with.
func shortened(v any) any {
	switch v := v.(type) {
	case map[string]any:
		for k, x := range v {
			v[k] = shortened(x)
		}
	case []any:
		v = v[:min(len(v), 2)]
		for i, x := range v {
			v[i] = shortened(x)
		}
		return v
	case string:
		if strings.HasPrefix(v, "edigw_") {
			return v[:8] + "…"
		}
	}
	return v
}

// check compares the operations and shapes in examples.json with the recorded responses, and validates each example.
func (m answersMade) check(t *testing.T) {
	t.Helper()
	var shown map[string]any
	if err := json.Unmarshal(examplesText, &shown); err != nil {
		t.Fatal(err)
	}
	if *update {
		for name, recorded := range m {
			if slices.Equal(shape(recorded), shape(shown[name])) { // IDs and times differ on every run
				m[name] = shown[name]
			}
		}
		shown = m
		var b bytes.Buffer
		e := json.NewEncoder(&b)
		e.SetEscapeHTML(false)
		e.SetIndent("", " ")
		if err := e.Encode(m); err != nil {
			t.Fatal(err)
		}
		checkGenerated(t, "examples.json", b.Bytes())
	}
	const hint = "run `make generate` to regenerate the file"
	if diff := cmp.Diff(slices.Sorted(maps.Keys(m)), slices.Sorted(maps.Keys(shown))); diff != "" {
		t.Errorf("answered (-) and in examples.json (+); %s:\n%s", hint, diff)
	}
	operations, document := described(t)
	for name, example := range shown {
		at := strings.LastIndexByte(name, ' ')
		op := operations[name[:at]]
		if op == nil || op.Responses[name[at+1:]] == nil {
			t.Errorf("%s is not described", name)
			continue
		}
		for _, f := range violations(t, document, op.Responses[name[at+1:]].Content["application/json"].Schema, example) {
			t.Errorf("the example of %s: %s", name, f)
		}
		if diff := cmp.Diff(shape(m[name]), shape(example)); diff != "" {
			t.Errorf("%s is answered in another shape (-) than examples.json shows (+); %s:\n%s", name, hint, diff)
		}
	}
}

// shape lists the places in a value with their types.
func shape(v any) []string {
	places := map[string]bool{}
	var walk func(v any, at string)
	walk = func(v any, at string) {
		switch v := v.(type) {
		case map[string]any:
			for k, x := range v {
				walk(x, at+"."+k)
			}
		case []any:
			for _, x := range v {
				walk(x, at+"[]")
			}
		default:
			places[fmt.Sprintf("%s %T", at, v)] = true
		}
	}
	walk(v, "")
	return slices.Sorted(maps.Keys(places))
}
