package jsonkeys_test

import (
	"encoding/json"
	"testing"

	"github.com/edigw/edigw/internal/platform/jsonkeys"
)

func TestTwice(t *testing.T) {
	for text, want := range map[string]string{
		`{"a": 1, "a": 1}`:                      "a",
		`{"a": {"b": [1, {"c": 1, "c": 2}]}}`:   "a.b[2].c",
		`{"a": 1, "\u0061": 2}`:                 "a",
		`[{"a": null}, {"a": [], "a": []}]`:     "[2].a",
		`{"": 1, "": 2}`:                        "",
		`{"a": {"a": {"a": 1e999}}, "b": [[]]}`: "none",
		`{"a": 1, "A": 2}`:                      "none",
		`{"a": 1, "a": 2`:                       "none",
		`{"a": 1} {"a": 1}`:                     "none",
		`"a"`:                                   "none",
		``:                                      "none",
	} {
		t.Run(text, func(t *testing.T) {
			got, ok := jsonkeys.Twice([]byte(text))
			if !ok {
				got = "none"
			}
			if got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

func FuzzTwice(f *testing.F) {
	f.Add([]byte(`{"a": {"b": [1, {"c": 1, "c": 2}]}, "d": -0.5e-7}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		if _, ok := jsonkeys.Twice(text); ok {
			return
		}
		// Encoded again, it has no duplicate key.
		var v any
		if json.Unmarshal(text, &v) != nil {
			return
		}
		again, err := json.Marshal(v)
		if err != nil {
			t.Fatal(err)
		}
		if at, ok := jsonkeys.Twice(again); ok {
			t.Fatalf("%q occurs twice in %s", at, again)
		}
	})
}
