package apicheck

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/go-chi/chi/v5"

	"github.com/edigw/edigw/internal/api"
)

const document = `{
	"paths": {"/things/{thing}": {"get": {"responses": {
		"200": {"content": {"application/json": {"schema": {"$ref": "#/components/schemas/Thing"}}}},
		"204": {}
	}}}},
	"components": {
		"responses": {"Problem": {"content": {"application/problem+json": {"schema": {"required": ["title"]}}}}},
		"schemas": {"Thing": {"type": "object", "additionalProperties": true, "required": ["causes"], "properties": {
			"causes": {"type": "array", "items": {"type": "string", "x-extensible-enum": ["known"]}}
		}}}
	}
}`

func TestUndocumentedResponsesAreReported(t *testing.T) {
	t.Parallel()
	const plain, problem = "application/json", "application/problem+json"
	for _, c := range []struct {
		name              string
		status            int
		contentType, body string
		want              string // empty for a valid response
	}{
		{"documented", 200, plain, `{"causes": ["known"]}`, ""},
		{"no content", 204, "", "", ""},
		{"problem", 404, problem, `{"title": "Not found"}`, ""},
		{"field", 200, plain, `{"causes": [], "colour": 1}`, `Thing: unknown field "colour"`},
		{"value", 200, plain, `{"causes": ["known", "new", "new"]}`, `Thing.causes[1]: "new" is not one of known`},
		{"null", 200, plain, `{"causes": null}`, "Thing.causes: null is not of type array"},
		{"truncated", 200, plain, `{"causes": [`, "not JSON"},
		{"status", 201, plain, `{"causes": []}`, "the status is not documented for /things/{thing}"},
		{"content type", 200, "text/plain", "", `"text/plain" is not documented`},
		{"error that is no problem", 500, plain, `{"title": "Failed"}`, `"application/json" is not documented`},
		{"invalid problem", 409, problem, `{}`, "title is missing"},
	} {
		var got []string
		check := &checker{report: func(violation string) { got = append(got, violation) }}
		mux := chi.NewRouter()
		mux.Use(func(next http.Handler) http.Handler { return check.observe([]byte(document), next) })
		mux.Get(api.Prefix+"/things/{thing}", func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", c.contentType)
			w.WriteHeader(c.status)
			if c.body != "" {
				_, _ = io.WriteString(w, c.body) // the recorder's body is compared below
			}
		})
		w := httptest.NewRecorder()
		mux.ServeHTTP(w, httptest.NewRequest(http.MethodGet, api.Prefix+"/things/1", nil))

		if w.Code != c.status || w.Body.String() != c.body {
			t.Errorf("%s: the response has changed to %d %s", c.name, w.Code, w.Body)
		}
		if c.want == "" && got != nil || c.want != "" && (len(got) != 1 || !strings.Contains(got[0], c.want)) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
