package documents

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/api/schemagen"
	"github.com/edigw/edigw/internal/doc/model"
)

//go:generate go test . -run ^TestSchema$ -update

// wordsFile holds descriptions that replace the source comments in the schema.
const wordsFile = "testdata/schema_words.txt"

// obj makes a JSON object from names and values in turn.
var obj = schemagen.Of

// schemaMaker makes the schema of a stored document.
type schemaMaker struct {
	schemagen.Generator
	words    map[string]string // the entries of wordsFile that have not been used yet
	comments map[string]string
	without  []string // fields that have no description
}

var (
	knownSchemas = map[reflect.Type]schemagen.Object{
		reflect.TypeFor[model.Number]():    obj("$ref", "#/$defs/Number"),
		reflect.TypeFor[uuid.UUID]():       obj("type", "string", "format", "uuid"),
		reflect.TypeFor[time.Time]():       obj("type", "string", "format", "date-time"),
		reflect.TypeFor[State]():           obj("enum", []State{StateLive, StateHeld, "void", "test"}),
		reflect.TypeFor[Reported]():        obj("enum", Reports),
		reflect.TypeFor[json.RawMessage](): obj("$ref", "#/$defs/Segment"),
	}
	// fieldSchemas are more specific than the types of their fields.
	fieldSchemas = map[string]schemagen.Object{
		"model.Document.Class":    obj("enum", msgtype.ClassNames()),
		"model.Document.Segments": obj("type", "array", "items", obj("$ref", "#/$defs/Segment")),
	}
	numberSchema = obj("description", "A decimal with the digits and scale it was sent with, such as 100.00. It is a string, because many parsers read a JSON number as a float.",
		"type", "string", "pattern", `^-?[0-9]+(\.[0-9]+)?$`)
	segmentSchema = obj("description", "A segment as sent: its tag, then each element as a string, an array of components, or an object with its repetitions in repeat.",
		"type", "array", "minItems", 1, "prefixItems", []any{obj("type", "string")},
		"items", obj("type", []string{"string", "array", "object"}))
	dayForm = regexp.MustCompile(`\bCCYY-MM-DD\b`)
	term    = regexp.MustCompile(`\bB[TG]-[0-9]+\b`)
)

func newSchemaMaker(t *testing.T) *schemaMaker {
	words, err := schemagen.Notes(wordsFile)
	comments, err2 := schemagen.Comments(".", "../../doc/model", "../../../edi")
	if err := errors.Join(err, err2); err != nil {
		t.Fatal(err)
	}
	m := &schemaMaker{words: words, comments: comments}
	m.Known, m.Property = knownSchemas, m.property
	m.Ref = func(t reflect.Type) string { return "#/$defs/" + t.Name() }
	return m
}

// describe returns the description of a type or field such as model.Line.No.
func (m *schemaMaker) describe(place string) string {
	_, name, _ := strings.Cut(place, ".")
	if text := m.words[name]; text != "" {
		delete(m.words, name)
		return text
	}
	return m.comments[place]
}

func (m *schemaMaker) property(f *schemagen.Field) schemagen.Object {
	description := m.describe(f.Place())
	if description == "" {
		m.without = append(m.without, f.Place())
	}
	s, special := fieldSchemas[f.Place()]
	switch {
	case special:
	case f.Type.Kind() == reflect.String && dayForm.MatchString(description):
		s = m.Schema(f.Type).With("format", "date")
	case f.Required && f.Type == reflect.TypeFor[model.Number](): // an absent number is written as null
		s = obj("anyOf", []any{m.Schema(f.Type), obj("type", "null")})
	default:
		s = m.Schema(f.Type)
	}
	return append(obj("title", strings.Join(term.FindAllString(description, -1), ", "), "description", description), s...)
}

func (m *schemaMaker) schema() schemagen.Object {
	root := append(obj(
		"$schema", "https://json-schema.org/draft/2020-12/schema",
		"$id", "https://edigw.dev/schemas/document.json",
		"title", "Business document",
		"description", m.describe("documents.Stored"),
	), m.Struct(reflect.TypeFor[Stored]())...)
	defined := obj("Number", numberSchema, "Segment", segmentSchema)
	for t, s := range m.Definitions() {
		defined = defined.With(t.Name(), append(obj("description", m.describe(t.String())), s...))
	}
	return root.With("$defs", defined)
}

// TestSchema holds the published schema against the types.
func TestSchema(t *testing.T) {
	m := newSchemaMaker(t)
	b, err := json.MarshalIndent(m.schema(), "", " ")
	if err := errors.Join(err, m.Err()); err != nil {
		t.Fatal(err)
	}
	b = append(b, '\n')
	t.Run("every field is described", func(t *testing.T) {
		for _, place := range m.without {
			t.Errorf("%s has no description in the schema: say in a comment or in %s what it is, with its business term", place, wordsFile)
		}
		for field := range m.words {
			t.Errorf("%s is described in %s and is no field", field, wordsFile)
		}
	})
	if *update {
		if err := os.WriteFile("schema.json", b, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	is, err := os.ReadFile("schema.json")
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(b), string(is)); diff != "" {
		t.Errorf("the types (-) and schema.json (+) differ; `make generate` regenerates the file:\n%s", diff)
	}
	t.Run("what it names is there", func(t *testing.T) {
		for _, ref := range regexp.MustCompile(`"#/\$defs/([A-Za-z]+)"`).FindAllSubmatch(b, -1) {
			if !bytes.Contains(b, fmt.Appendf(nil, "\n  %q: {", ref[1])) {
				t.Errorf("%s is named and not defined", ref[1])
			}
		}
	})
}
