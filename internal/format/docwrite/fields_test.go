//go:build integration

package docwrite_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/docwrite"
)

// provenance lists the fields that describe the message a document was received in. Only they may be left out silently.
var provenance = []string{
	"MessageType", "Findings", "Validation", "Raw", "Format", "RawCode", "RawType", "RawUnit", "RawLevel", "HierarchyID", "HierarchyParent",
}

// leafPaths returns the path of every string and number in t, as the Go names of the fields.
func leafPaths(t reflect.Type, prefix []string) (paths [][]string) {
	switch {
	case t.Kind() == reflect.String || t == reflect.TypeFor[model.Number]():
		return [][]string{prefix}
	case t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice:
		return leafPaths(t.Elem(), prefix)
	case t.Kind() != reflect.Struct:
		return nil
	}
	for f := range t.Fields() {
		if f.IsExported() && !slices.Contains(provenance, f.Name) {
			paths = append(paths, leafPaths(f.Type, slices.Concat(prefix, []string{f.Name}))...)
		}
	}
	return paths
}

// plant sets the field at a path, in the first entry of each list, and returns text that reveals the value.
func plant(v reflect.Value, path []string) string {
	switch {
	case v.Kind() == reflect.Pointer:
		if v.IsNil() {
			v.Set(reflect.New(v.Type().Elem()))
		}
		return plant(v.Elem(), path)
	case v.Kind() == reflect.Slice:
		if v.Len() == 0 {
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		}
		return plant(v.Index(0), path)
	case len(path) > 0:
		return plant(v.FieldByName(path[0]), path[1:])
	case v.Kind() == reflect.String:
		v.SetString("QJ")
		return "QJ"
	}
	v.Set(reflect.ValueOf(model.NumberOf(decimal.New(737, 0))))
	return "737"
}

// The test covers the fields that are added to the model later, too.
func TestEveryFieldIsWrittenOrRejected(t *testing.T) {
	paths := leafPaths(reflect.TypeFor[model.Document](), nil)
	for _, format := range []string{d96a, x5010, peppol} {
		for _, class := range classesOf(format) {
			t.Run(format+"/"+class, func(t *testing.T) {
				t.Parallel()
				input, written := example(t, class+".json"), 0
				for _, path := range paths {
					// Only a despatch advice has packages, and the parties of lines and packages are like any others.
					if path[0] == "Packages" && class != model.ClassDespatch || slices.Index(path, "Parties") > 1 && len(path) > 4 {
						continue
					}
					var d model.Document
					if err := json.Unmarshal(input, &d); err != nil {
						t.Fatal(err)
					}
					name, value := strings.Join(path, "."), plant(reflect.ValueOf(&d), path)
					m, err := docwrite.Write(marshal(t, &d), docwrite.Target{Format: format})
					switch rejection, rejected := errors.AsType[*docwrite.Error](err); {
					case rejected && rejection.Problems[0].Field == "":
						t.Errorf("%s: the error names no field: %v", name, err)
					case rejected:
					case err != nil:
						t.Errorf("%s: %v", name, err)
					case bytes.Contains(m.Content, []byte(value)):
						written++
					default:
						t.Errorf("%s was dropped", name)
					}
				}
				if written < 20 {
					t.Errorf("only %d of %d fields were written", written, len(paths))
				}
			})
		}
	}
}
