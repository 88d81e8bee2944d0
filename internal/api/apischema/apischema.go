// Package apischema validates JSON values against the schemas of the OpenAPI document.
package apischema

import (
	"encoding/json"
	"fmt"
	"sync"
)

// KnownValues is the keyword for a list of values that later releases may extend. Client generators ignore it, whereas
// they turn enum into a type that rejects any other value.
const KnownValues = "x-extensible-enum"

// Document is the strict form of an OpenAPI 3.1 document. The published schemas of responses allow the fields and
// values of later releases, and requests share some of them. The strict form allows only those that it lists.
type Document struct {
	root     any
	compiled sync.Map // *jsonschema.Schema by the JSON text of the schema
}

// Parse returns the strict form of a published document.
func Parse(text []byte) (*Document, error) {
	d := &Document{}
	if err := json.Unmarshal(text, &d.root); err != nil {
		return nil, fmt.Errorf("parse the OpenAPI document: %w", err)
	}
	components, _ := d.Member("components", "schemas").(map[string]any)
	for _, schema := range components {
		restrict(schema)
	}
	return d, nil
}

// restrict limits a schema, and those inside it, to the listed fields and values.
func restrict(value any) {
	schema, isObject := value.(map[string]any)
	if !isObject {
		return
	}
	if values, listed := schema[KnownValues]; listed {
		schema["enum"] = values
		delete(schema, "type") // so that the error for any wrong value lists the allowed ones
	}
	if properties, listed := schema["properties"].(map[string]any); listed {
		schema["additionalProperties"] = false
		for _, property := range properties {
			restrict(property)
		}
	}
	restrict(schema["items"])
	restrict(schema["additionalProperties"])
}

// Member returns the part of the document at a path of names, or nil.
func (d *Document) Member(names ...string) any { return Member(d.root, names...) }

// Member follows names through nested JSON objects. It returns nil if one is missing.
func Member(value any, names ...string) any {
	for _, name := range names {
		object, _ := value.(map[string]any)
		value = object[name]
	}
	return value
}
