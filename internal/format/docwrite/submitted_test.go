package docwrite

import (
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/documents"
)

func TestSubmissionsAcceptTheFieldsOfStoredDocuments(t *testing.T) {
	var shapeOf func(reflect.Type) any
	shapeOf = func(t reflect.Type) any {
		if t.Kind() == reflect.Pointer {
			t = t.Elem()
		}
		if t.Kind() != reflect.Struct {
			return t.Kind().String()
		}
		if t.PkgPath() == reflect.TypeFor[model.Document]().PkgPath() {
			return t.Name()
		}
		shape := map[string]any{}
		for _, f := range fieldsOf(t) {
			shape[f.json] = shapeOf(t.FieldByIndex(f.index).Type)
		}
		return shape
	}
	if diff := cmp.Diff(shapeOf(reflect.TypeFor[documents.Stored]()), shapeOf(reflect.TypeFor[submitted]())); diff != "" {
		t.Errorf("update the type submitted (-stored +submitted):\n%s", diff)
	}
}
