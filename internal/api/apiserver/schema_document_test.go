package apiserver

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/edigw/edigw/internal/store/accounts"
)

// The answers are held against the schema that the API gives, by somebody else's reading
// of it.
func TestDocumentsFitThePublishedSchema(t *testing.T) {
	t.Parallel()
	r := filled(t)
	a := r.Ask("", http.MethodGet, "/schemas/document.json", "")
	if a.Status != http.StatusOK || a.Header.Get("Content-Type") != "application/schema+json" {
		t.Fatalf("%d %v", a.Status, a.Header)
	}
	text, err := jsonschema.UnmarshalJSON(strings.NewReader(a.Body))
	if err != nil {
		t.Fatal(err)
	}
	c := jsonschema.NewCompiler()
	c.AssertFormat()
	if err := c.AddResource("https://edigw.dev/schemas/document.json", text); err != nil {
		t.Fatal(err)
	}
	schema, err := c.Compile("https://edigw.dev/schemas/document.json")
	if err != nil {
		t.Fatal(err)
	}
	fits := func(what, body string) {
		t.Helper()
		v, err := jsonschema.UnmarshalJSON(strings.NewReader(body))
		if err == nil {
			err = schema.Validate(v)
		}
		if err != nil {
			t.Errorf("%s: %v", what, err)
		}
	}
	var list struct {
		Items []struct {
			ID string `json:"document_id"`
		}
	}
	r.Get(accounts.Viewer, "/documents", &list)
	if len(list.Items) < 2 {
		t.Fatalf("%d documents", len(list.Items))
	}
	if a := r.Ask(r.Tokens[accounts.Consumer], http.MethodPost, "/documents/"+list.Items[0].ID+"/report", `{"is":"posted","note":"booked"}`, "Content-Type", "application/json"); a.Status != http.StatusOK {
		t.Fatalf("%d %s", a.Status, a.Body)
	}
	for _, d := range list.Items {
		a := r.Ask(r.Tokens[accounts.Viewer], http.MethodGet, "/documents/"+d.ID, "")
		fits("document "+d.ID, a.Body)
		if got := a.Header.Get("Link"); got != `</api/v1/schemas/document.json>; rel="describedby"` {
			t.Errorf("Link: %s", got)
		}
	}
	_, body, broke := r.Exported("")
	if broke != nil {
		t.Fatal(broke)
	}
	for line := range strings.Lines(body) {
		fits("line", line)
	}
	t.Run("what is no document does not", func(t *testing.T) {
		var v map[string]any
		if err := json.Unmarshal([]byte(r.Ask(r.Tokens[accounts.Viewer], http.MethodGet, "/documents/"+list.Items[0].ID, "").Body), &v); err != nil {
			t.Fatal(err)
		}
		delete(v, "number")
		if schema.Validate(v) == nil {
			t.Error("one without a number is taken")
		}
	})
}
