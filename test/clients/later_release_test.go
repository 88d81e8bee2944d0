//go:build integration

package clients_test

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strconv"
	"strings"
	"testing"

	"github.com/go-chi/chi/v5"

	"github.com/edigw/edigw/internal/api/apischema"
)

// laterValue is a value that no list has.
const laterValue = "from_a_later_release"

// laterRelease returns the URL of a proxy for a gateway. It adds a field to every object of a response, and replaces every
// value from a list with laterValue.
func laterRelease(t *testing.T, gatewayURL string, documentText []byte) string {
	t.Helper()
	target, err := url.Parse(gatewayURL)
	if err != nil {
		t.Fatal(err)
	}
	var document any
	if err := json.Unmarshal(documentText, &document); err != nil {
		t.Fatal(err)
	}
	mux := chi.NewRouter()
	for path, item := range apischema.Member(document, "paths").(map[string]any) {
		for method, operation := range item.(map[string]any) {
			proxy := httputil.NewSingleHostReverseProxy(target)
			proxy.ModifyResponse = func(r *http.Response) error { return extendResponse(document, operation, r) }
			mux.Method(strings.ToUpper(method), prefix+path, proxy)
		}
	}
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return server.URL
}

func extendResponse(document, operation any, r *http.Response) error {
	if r.Header.Get("Content-Type") != "application/json" {
		return nil
	}
	defer r.Body.Close()
	var value any
	decoder := json.NewDecoder(r.Body)
	decoder.UseNumber()
	if err := decoder.Decode(&value); err != nil {
		return err
	}
	schema := apischema.Member(operation, "responses", strconv.Itoa(r.StatusCode), "content", "application/json", "schema")
	body, err := json.Marshal(extend(document, schema, value))
	r.Header.Set("Content-Length", strconv.Itoa(len(body)))
	r.Body = io.NopCloser(bytes.NewReader(body))
	return err
}

// extend returns a JSON value as a later release may send it. It does not ask whether the schema allows that.
func extend(document, schema, value any) any {
	if ref, ok := apischema.Member(schema, "$ref").(string); ok {
		schema = apischema.Member(document, strings.Split(ref, "/")[1:]...)
	}
	switch value := value.(type) {
	case string:
		if apischema.Member(schema, apischema.KnownValues) != nil || apischema.Member(schema, "enum") != nil {
			return laterValue
		}
	case []any:
		for i, item := range value {
			value[i] = extend(document, apischema.Member(schema, "items"), item)
		}
	case map[string]any:
		entries, isMap := apischema.Member(schema, "additionalProperties").(map[string]any)
		for name, member := range value {
			if isMap {
				value[name] = extend(document, entries, member)
			} else {
				value[name] = extend(document, apischema.Member(schema, "properties", name), member)
			}
		}
		if !isMap {
			value["later_field"] = map[string]any{"items": []any{1, "two"}}
		}
	}
	return value
}
