package outbox_test

import (
	"bytes"
	"encoding/json"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/edigw/edigw/internal/store/outbox"
)

func TestDataSchemaResolvesInThePublishedDocument(t *testing.T) {
	t.Parallel()
	document, err := jsonschema.UnmarshalJSON(bytes.NewReader(outbox.Schema))
	if err != nil {
		t.Fatal(err)
	}
	definitions := document.(map[string]any)["$defs"].(map[string]any)
	if len(definitions) != len(outbox.Types) {
		t.Errorf("%d schemas for %d event types", len(definitions), len(outbox.Types))
	}
	dataSchema := func(typ string) string {
		var e struct{ DataSchema string }
		if err := json.Unmarshal((&outbox.Record{Type: typ}).AppendCloudEvent(nil), &e); err != nil {
			t.Fatal(err)
		}
		return e.DataSchema
	}
	for _, typ := range outbox.Types {
		definition, _ := definitions[typ].(map[string]any)
		if got, want := dataSchema(typ), "urn:edigw:event:"+typ+":v1"; got != want || definition["$id"] != want {
			t.Errorf("%s: dataschema %q and $id %v, want %q", typ, got, definition["$id"], want)
		}
	}
	if got := dataSchema(outbox.AcknowledgementDue); got != "" {
		t.Errorf("a row that has no schema names %q", got)
	}

	c := jsonschema.NewCompiler()
	if err := c.AddResource("urn:edigw:events", document); err != nil {
		t.Fatal(err)
	}
	schema, err := c.Compile("urn:edigw:events#/$defs/document.superseded")
	if err != nil {
		t.Fatal(err)
	}
	data := map[string]any{"document_id": newID().String(), "by": newID().String(), "cancelled": false, "added_later": true}
	if err := schema.Validate(data); err != nil {
		t.Errorf("an added field is rejected: %v", err)
	}
	if delete(data, "by"); schema.Validate(data) == nil {
		t.Error("a missing field is accepted")
	}
}
