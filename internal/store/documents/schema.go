package documents

import _ "embed"

// Schema is the JSON Schema (draft 2020-12) of a document in the API, in exports and in hand-over folders. It is
// generated from the types of this package, and the titles of its properties are EN 16931 business terms. The schema
// allows additional properties, because later releases may add fields.
//
//go:embed schema.json
var Schema []byte
