package apiserver

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"net/http"
	"os"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apischema"
	"github.com/edigw/edigw/internal/api/schemagen"
)

// The examples are recorded in a second run, because requests are validated against the embedded openapi.json.
//go:generate go test . -run ^TestGenerated -update
//go:generate go test . -run ^TestAnswersFitTheirSchemas$ -update

var update = flag.Bool("update", false, "regenerate openapi.json, examples.json and the operations in docs/reference/api.md")

// obj makes a JSON object from names and values in turn.
var obj = schemagen.Of

// checkGenerated compares a generated file with its expected content, or rewrites it if -update is set.
func checkGenerated(t *testing.T, file string, want []byte) {
	t.Helper()
	if *update {
		if err := os.WriteFile(file, want, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	got, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if diff := gocmp.Diff(string(got), string(want)); diff != "" {
		t.Errorf("%s is stale; run `make generate` (-file +generated):\n%s", file, diff)
	}
}

func TestGeneratedOpenAPIDocumentIsFresh(t *testing.T) {
	g := newSchemaGenerator(t)
	g.findReturned()
	var paths schemagen.Object
	for _, rt := range Routes {
		i := slices.IndexFunc(paths, func(m schemagen.Member) bool { return m.Name == rt.Path })
		if i < 0 {
			i, paths = len(paths), paths.With(rt.Path, obj())
		}
		paths[i].Value = paths[i].Value.(schemagen.Object).With(strings.ToLower(rt.Method), operationOf(g, rt))
	}
	problem := obj("description", "An error. See docs/reference/api.md for the error types",
		"content", obj("application/problem+json", obj("schema", g.Schema(reflect.TypeFor[api.Problem]()))))
	token := obj("type", "http", "scheme", "bearer", "description", "An API token created with `edigw access tokens create`")
	document := obj(
		"openapi", "3.1.0",
		"info", obj("title", "edigw operations API", "version", "1",
			"summary", "Manage partners, and inspect messages, documents and drift.",
			"description", apiDescription,
			"license", obj("name", "Apache-2.0", "identifier", "Apache-2.0")),
		"servers", []any{obj("url", api.Prefix)},
		"security", []any{obj("token", []any{})},
		"paths", paths,
		"components", obj("securitySchemes", obj("token", token), "responses", obj("Problem", problem), "schemas", g.components()),
	)
	var b bytes.Buffer
	writeJSON(t, &b, document, "")
	if !t.Failed() {
		checkGenerated(t, "openapi.json", append(b.Bytes(), '\n'))
	}
}

const apiDescription = "The API is served on the operations listener under /api/v1. Every endpoint requires a bearer token, " +
	"except those that return this OpenAPI document and the JSON Schemas. The x-role field gives the minimum role for an " +
	"endpoint: viewer, consumer, operator, approver or admin. Each role includes the permissions of the roles before it. " +
	`Lists are paginated. If a response has a "next" field, its value is the cursor for the next page. Unknown ` +
	"parameters are rejected. Errors are returned as application/problem+json (RFC 9457). Later releases may add " +
	"fields to a response, and values to a list marked " + apischema.KnownValues + ". A request may contain only the " +
	"fields and values that are listed, even if it shares its schema with a response."

func operationOf(g *schemaGenerator, rt Route) schemagen.Object {
	op := obj("operationId", rt.id, "summary", rt.summary, "description", rt.description, "x-role", string(rt.Role))
	if rt.Role == "" {
		op = op.With("security", []any{})
	}
	if parameters := parametersOf(rt); parameters != nil {
		op = op.With("parameters", parameters)
	}
	if rt.request.mediaTypes != nil {
		op = op.With("requestBody", obj("required", true, "content", requestContent(g, rt.request)))
	}
	var responses schemagen.Object
	for _, status := range slices.Sorted(maps.Keys(rt.response.statuses)) {
		responses = responses.With(strconv.Itoa(status), responseOf(g, rt, status))
	}
	return op.With("responses", responses.With("default", obj("$ref", "#/components/responses/Problem")))
}

// binary is the schema of a file. A client would transcode a plain string, and discard a body without a schema.
var binary = obj("type", "string", "format", "binary")

func requestContent(g *schemaGenerator, r request) schemagen.Object {
	if r.body != nil {
		return obj(r.mediaTypes[0], obj("schema", g.Schema(r.body), "example", json.RawMessage(r.example)))
	}
	content := obj(r.mediaTypes[0], obj("schema", binary, "example", r.example))
	for _, mediaType := range r.mediaTypes[1:] {
		content = content.With(mediaType, obj("schema", binary))
	}
	return content
}

func responseOf(g *schemaGenerator, rt Route, status int) schemagen.Object {
	r := rt.response
	o := obj("description", r.statuses[status])
	if r.etag != "" {
		o = o.With("headers", obj("ETag", obj("description", r.etag+", for use in If-Match", "schema", obj("type", "string"))))
	}
	if status == http.StatusNoContent {
		return o
	}
	var content schemagen.Object
	for _, mediaType := range r.mediaTypes {
		media := obj("schema", binary)
		if r.body != nil && mediaType != octetStream {
			media = obj("schema", g.Schema(r.body))
		}
		content = content.With(mediaType, media)
	}
	if o = o.With("content", content); linksOf(rt) != nil {
		o = o.With("links", linksOf(rt))
	}
	return o
}

func linksOf(rt Route) (links schemagen.Object) {
	if i := slices.IndexFunc(rt.Query, func(p Parameter) bool { return p.Kind == Cursor }); i >= 0 {
		parameters := obj(rt.Query[i].Name, "$response.body#/next")
		for _, name := range pathParameters(rt) {
			parameters = parameters.With(name, "$request.path."+name)
		}
		links = links.With("next", obj("operationId", rt.id, "parameters", parameters))
	}
	for _, l := range rt.response.links {
		var parameters schemagen.Object
		for pair := range slices.Chunk(l.parameters, 2) {
			parameters = parameters.With(pair[0], "$response.body#"+pair[1])
		}
		links = links.With(l.name, obj("operationId", l.operation, "parameters", parameters))
	}
	return links
}

func pathParameters(rt Route) (names []string) {
	for part := range strings.SplitSeq(rt.Path, "/") {
		if name, ok := strings.CutPrefix(part, "{"); ok {
			names = append(names, strings.TrimSuffix(name, "}"))
		}
	}
	return names
}

// pathParameter describes a path parameter by its name. It is a UUID if the name ends in _id, and otherwise any text.
func pathParameter(name string) (description string, schema schemagen.Object) {
	switch {
	case name == "message_id":
		return "A message_id value, URL-escaped", obj("type", "string")
	case name == "revision":
		return "", obj("type", "integer", "minimum", 1, "maximum", 1<<31-1)
	case name == "attachment":
		return `The "attachment" number of an entry in the document's "supporting" list`, obj("type", "integer", "minimum", 1)
	case strings.HasSuffix(name, "_id"):
		return "", kindSchemas[ID]
	}
	return "The ID or name of the " + name + ", URL-escaped", obj("type", "string")
}

var kindSchemas = map[Kind]schemagen.Object{
	Text:    obj("type", "string", "minLength", 1),
	Time:    obj("type", "string", "format", "date-time"),
	Day:     obj("type", "string", "format", "date"),
	Decimal: obj("type", "string", "pattern", isDecimal.String()),
	Whole:   obj("type", "string", "pattern", isWhole.String()),
	Digest:  obj("type", "string", "pattern", "^[0-9a-fA-F]{64}$"),
	ID:      obj("type", "string", "format", "uuid"),
	Cursor:  obj("type", "string", "minLength", 1, "pattern", "^[A-Za-z0-9_-]+$"),
	Limit:   obj("type", "integer", "minimum", 1, "maximum", api.MaxLimit, "default", api.DefaultLimit),
}

func parametersOf(rt Route) (list []any) {
	for _, name := range pathParameters(rt) {
		description, schema := pathParameter(name)
		list = append(list, obj("name", name, "in", "path", "required", true, "description", description, "schema", schema))
	}
	for _, p := range rt.Query {
		schema := kindSchemas[p.Kind]
		if p.Values != nil {
			schema = obj("type", "string", "enum", p.Values)
		}
		list = append(list, obj("name", p.Name, "in", "query", "description", p.Description, "schema", schema))
	}
	if rt.idempotent {
		list = append(list, obj("name", "Idempotency-Key", "in", "header", "required", true,
			"description", "Identifies the submission among those for the same partner. It may be quoted. A dry run needs none",
			"schema", obj("type", "string", "minLength", 1), "example", "PO-1001"))
	}
	if m := rt.ifMatch; m.etagFrom != "" {
		list = append(list, obj("name", "If-Match", "in", "header", "required", m.required,
			"description", "The ETag from "+m.etagFrom+". If it is stale, nothing is changed",
			"schema", obj("type", "string", "pattern", `^"(0|[1-9][0-9]{0,17})"$`), "example", `"3"`))
	}
	return list
}

// writeJSON indents v, but keeps each value on one line if it is short, so that diffs are easy to read.
func writeJSON(t *testing.T, b *bytes.Buffer, v any, indent string) {
	var line bytes.Buffer
	e := json.NewEncoder(&line)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		t.Fatal(err)
	}
	o, isObject := v.(schemagen.Object)
	list, isList := v.([]any)
	if line.Len() <= 160 || !isObject && !isList {
		b.Write(bytes.TrimSpace(line.Bytes()))
		return
	}
	separator, end := line.String()[:1], line.String()[line.Len()-2:line.Len()-1]
	for i := range len(o) + len(list) {
		b.WriteString(separator + "\n " + indent)
		if separator = ","; isObject {
			fmt.Fprintf(b, "%q: ", o[i].Name)
			writeJSON(t, b, o[i].Value, indent+" ")
		} else {
			writeJSON(t, b, list[i], indent+" ")
		}
	}
	b.WriteString("\n" + indent + end)
}
