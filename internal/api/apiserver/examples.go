package apiserver

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/edigw/edigw/internal/api/apischema"
)

// examplesText holds a JSON response of each operation, by "METHOD path status". The tests of this package record the
// responses from a running server.
//
//go:embed examples.json
var examplesText []byte

// withExamples adds the examples to the responses of an OpenAPI document, and returns the document as JSON.
func withExamples(documentText, text []byte) ([]byte, error) {
	var document any
	if err := json.Unmarshal(documentText, &document); err != nil {
		return nil, fmt.Errorf("openapi.json: %w", err)
	}
	var examples map[string]any
	if err := json.Unmarshal(text, &examples); err != nil {
		return nil, fmt.Errorf("examples.json: %w", err)
	}
	for name, example := range examples {
		method, rest, _ := strings.Cut(name, " ")
		path, status, _ := strings.Cut(rest, " ")
		operation := apischema.Member(document, "paths", path, strings.ToLower(method))
		media := apischema.Member(operation, "responses", status, "content", "application/json")
		if media, ok := media.(map[string]any); ok { // otherwise the example is stale, which a test reports
			media["example"] = example
		}
	}
	return json.Marshal(document)
}
