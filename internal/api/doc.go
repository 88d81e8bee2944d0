// Package api defines the request and response bodies of the REST API. The server (package apiserver), the console and
// the CLI share these types.
//
// The schemas of the OpenAPI document are generated from these types, and requests are validated against them. The
// comment of a type or field is its published description. A field is required unless it is tagged omitempty or
// omitzero. The following tags add constraints; on a list or map, all but required and maxItems apply to the elements:
//
//	required:"false"    overrides the default; on an embedded struct, makes all its fields optional
//	enum:"a,b"          allowed values, or one of the lists $causes, $classes, $failures, $formats and $roles
//	format:"date"       a JSON Schema format, or sha256 for a digest in lower-case hex
//	type:"object"       a JSON type that replaces the schema of the Go type, or CloudEvent
//	pattern, minLength, maxLength, minimum, maximum, maxItems, default    as in JSON Schema
//
// A type that occurs in a response is published as open: it allows further fields, and its enum lists further values.
// Requests, and in tests also responses, are validated against the strict form (package apischema).
//
// Types from other packages get their descriptions and tags from internal/api/apiserver/testdata/schema_notes.txt.
//
// A field tagged json:"-" is only for the console, which receives responses as Go values.
package api
