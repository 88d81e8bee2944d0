package apiserver

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api/apischema"
)

// operation is the part of an OpenAPI operation that tests compare with real requests and responses.
type operation struct {
	RequestBody *describedBody
	Responses   map[string]*describedBody
}

type describedBody struct {
	Content map[string]struct{ Schema, Example any }
}

// described returns the operations of the OpenAPI document by names such as "GET /partners".
func described(t *testing.T) (operations map[string]*operation, d *apischema.Document) {
	t.Helper()
	d, err := strictDocument()
	if err != nil {
		t.Fatal(err)
	}
	var parsed struct {
		Paths map[string]map[string]*operation
	}
	if err := json.Unmarshal(openAPIText, &parsed); err != nil {
		t.Fatal(err)
	}
	operations = map[string]*operation{}
	for path, item := range parsed.Paths {
		for method, op := range item {
			operations[strings.ToUpper(method)+" "+path] = op
		}
	}
	return operations, d
}

func TestEveryRouteIsFullyDeclared(t *testing.T) {
	operations, document := described(t)
	ids, links := map[string]bool{}, map[string]string{}
	for _, rt := range Routes {
		name := rt.Method + " " + rt.Path
		if rt.id == "" || rt.summary == "" || rt.amounts == 0 || rt.do == nil || len(rt.response.statuses) == 0 {
			t.Errorf("%s needs an id, a summary, an amounts rule, a handler and a response", name)
		}
		if ids[rt.id] {
			t.Errorf("%s repeats the id %s", name, rt.id)
		}
		ids[rt.id] = true
		for _, l := range rt.response.links {
			links[l.operation] = name
		}
		if op := operations[name]; op != nil && op.RequestBody != nil {
			media := op.RequestBody.Content[rt.request.mediaTypes[0]]
			for _, v := range violations(t, document, media.Schema, media.Example) {
				t.Errorf("the example request of %s does not match its schema: %s", name, v)
			}
		}
	}
	for id, from := range links {
		if !ids[id] {
			t.Errorf("%s links to the unknown operation %s", from, id)
		}
	}
}

// violations validates value against a schema of the OpenAPI document.
func violations(t *testing.T, d *apischema.Document, schema, value any) []apischema.Violation {
	t.Helper()
	list, err := d.Validate(schema, value)
	if err != nil {
		t.Fatal(err)
	}
	return list
}
