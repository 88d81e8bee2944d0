package apiserver

import (
	_ "embed"
	"net/http"
	"sync"
	"time"

	"github.com/edigw/edigw/internal/api/apischema"
)

var schemaRoutes = []Route{{
	Method: http.MethodGet, Path: "/openapi.json", amounts: noAmounts,
	id: "openAPI", do: (*call).openAPI,
	summary:  "Get the OpenAPI document",
	response: ok[map[string]any]("OpenAPI 3.1"),
}, {
	Method: http.MethodGet, Path: schemaPath, amounts: noAmounts,
	id: "documentSchema", do: (*call).documentSchema,
	summary: "Get the JSON Schema for business documents",
	description: "The schema uses JSON Schema draft 2020-12. Each field has a description, and its title, if any, " +
		"is its EN 16931 business term.",
	response: ok[map[string]any]("The schema").as("application/schema+json"),
}, {
	Method: http.MethodGet, Path: "/schemas/events.json", amounts: noAmounts,
	id: "eventSchema", do: (*call).eventSchema,
	summary: "Get the JSON Schemas for event data",
	description: "One JSON Schema (draft 2020-12) for each event type, under $defs. The dataschema attribute of an " +
		"event is the $id of its schema.",
	response: ok[map[string]any]("The schemas").as("application/schema+json"),
}}

// openAPIText is generated from Routes and the types of package api by the tests of this package.
//
//go:embed openapi.json
var openAPIText []byte

var servedDocument = sync.OnceValues(func() ([]byte, error) { return withExamples(openAPIText, examplesText) })

// parsedDocument is kept for only a minute, because the garbage collector would mark its 100,000 objects in every cycle.
var parsedDocument struct {
	sync.Mutex
	*apischema.Document
}

// strictDocument validates request bodies, so they cannot disagree with the OpenAPI document.
func strictDocument() (_ *apischema.Document, err error) {
	p := &parsedDocument
	p.Lock()
	defer p.Unlock()
	if p.Document == nil {
		p.Document, err = apischema.Parse(openAPIText)
		time.AfterFunc(time.Minute, func() {
			p.Lock()
			defer p.Unlock()
			p.Document = nil
		})
	}
	return p.Document, err
}

func (c *call) openAPI() error {
	text, err := servedDocument()
	if err != nil {
		return err
	}
	c.w.Header().Set("Content-Type", "application/json")
	c.w.WriteHeader(http.StatusOK)
	if _, err := c.w.Write(text); err != nil {
		c.api.Log.DebugContext(c.ctx(), "the client disconnected during the response", "err", err)
	}
	return nil
}
