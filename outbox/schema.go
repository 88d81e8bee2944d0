package outbox

import (
	_ "embed"
	"slices"
)

// Schema is a JSON Schema document with one definition for each event type in Types, describing that type's data. An
// event's dataschema attribute is the $id of its definition.
//
// Fields may be added to a definition. Removing a field or changing its meaning requires a new version, and the version
// must then be stored with each event, because events outlive upgrades.
//
//go:embed schema.json
var Schema []byte

// appendDataSchema appends the dataschema attribute and a comma. Outbox rows that cannot be subscribed to have none.
func (r *Record) appendDataSchema(b []byte) []byte {
	if !slices.Contains(Types, r.Type) {
		return b
	}
	b = append(b, `"dataschema":"urn:edigw:event:`...)
	b = append(b, r.Type...)
	return append(b, `:v1",`...)
}
