package docwrite

import (
	"encoding/json"
	"reflect"
	"strconv"
	"strings"
	"sync"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/model"
)

// path locates a value in the JSON document. A nil path is the document itself.
type path struct {
	parent *path
	name   string // empty for an entry of a list
	index  int
}

func (p *path) String() string {
	switch {
	case p == nil:
		return ""
	case p.name == "":
		return p.parent.String() + "[" + strconv.Itoa(p.index) + "]"
	case p.parent == nil:
		return p.name
	}
	return p.parent.String() + "." + p.name
}

// field is a field of a struct of the document model.
type field struct {
	index []int
	json  string
	key   string // the Go names of the struct and the field, such as Line.Price
}

var fieldCache sync.Map // from reflect.Type to []field

// fieldsOf returns the fields that a struct has in JSON.
func fieldsOf(t reflect.Type) []field {
	if cached, ok := fieldCache.Load(t); ok {
		return cached.([]field)
	}
	var list []field
	for _, f := range reflect.VisibleFields(t) {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" && name != "-" {
			list = append(list, field{f.Index, name, t.Name() + "." + f.Name})
		}
	}
	fieldCache.Store(t, list)
	return list
}

var numberType = reflect.TypeFor[model.Number]()

// isLeaf reports whether values of the type are handled as a whole.
func isLeaf(t reflect.Type) bool {
	switch t {
	case numberType, reflect.TypeFor[json.RawMessage](), reflect.TypeFor[uuid.UUID]():
		return true
	}
	return t.Kind() != reflect.Struct && t.Kind() != reflect.Slice && t.Kind() != reflect.Pointer
}

// node is a field or list entry of a document.
type node struct {
	value reflect.Value // addressable
	key   string        // see field; an entry has the key of its list
	path  *path
}

func (n node) pointer() any { return n.value.Addr().Interface() }

// walk visits every field and list entry of d, parents first.
func walk(d *model.Document, visit func(node)) {
	walkNode(node{value: reflect.ValueOf(d).Elem()}, visit)
}

func walkNode(n node, visit func(node)) {
	if n.value.Kind() == reflect.Pointer && !n.value.IsNil() {
		n.value = n.value.Elem()
	}
	switch visit(n); {
	case isLeaf(n.value.Type()):
	case n.value.Kind() == reflect.Struct:
		for _, f := range fieldsOf(n.value.Type()) {
			walkNode(node{n.value.FieldByIndex(f.index), f.key, &path{parent: n.path, name: f.json}}, visit)
		}
	case n.value.Kind() == reflect.Slice:
		for i := range n.value.Len() {
			walkNode(node{n.value.Index(i), n.key, &path{parent: n.path, index: i}}, visit)
		}
	}
}
