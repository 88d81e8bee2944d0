package apiserver

import (
	"encoding/json"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api/apischema"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// The tests of the published document keep the rules that client generators depend on. test/clients runs the generators.

type publishedSchema struct {
	Ref                  string `json:"$ref"`
	Type                 any
	Format               string
	Enum                 []string
	Items                *publishedSchema
	Properties           map[string]*publishedSchema
	AdditionalProperties any
}

type publishedBody struct {
	Content map[string]struct{ Schema *publishedSchema }
}

type publishedOperation struct {
	OperationID string
	Parameters  []struct {
		Name   string
		Schema *publishedSchema
	}
	RequestBody publishedBody
	Responses   map[string]publishedBody
}

type publishedDocument struct {
	Paths      map[string]map[string]publishedOperation
	Components struct{ Schemas map[string]*publishedSchema }
}

func published(t *testing.T) (d publishedDocument, operations []publishedOperation) {
	t.Helper()
	if err := json.Unmarshal(openAPIText, &d); err != nil {
		t.Fatal(err)
	}
	for _, item := range d.Paths {
		operations = slices.AppendSeq(operations, maps.Values(item))
	}
	return d, operations
}

// walk visits s and the schemas that are written inside it, with the places after which generators name them.
func (s *publishedSchema) walk(place string, visit func(place string, s *publishedSchema)) {
	if s == nil {
		return
	}
	visit(place, s)
	s.Items.walk(place+".item", visit)
	for name, property := range s.Properties {
		property.walk(place+"."+name, visit)
	}
}

// reach adds the components that s refers to, directly or not, to found.
func (d publishedDocument) reach(s *publishedSchema, found map[string]bool) {
	s.walk("", func(_ string, s *publishedSchema) {
		ref := s.Ref
		if ref == "" {
			ref, _ = apischema.Member(s.AdditionalProperties, "$ref").(string)
		}
		if name := strings.TrimPrefix(ref, "#/components/schemas/"); name != "" && !found[name] {
			found[name] = true
			d.reach(d.Components.Schemas[name], found)
		}
	})
}

func TestSchemasHaveOneTypeAndArraysHaveItems(t *testing.T) {
	t.Parallel()
	d, _ := published(t)
	for name, component := range d.Components.Schemas {
		component.walk(name, func(place string, s *publishedSchema) {
			switch s.Type {
			case "array":
				if s.Items == nil {
					t.Errorf("%s is an array without items", place)
				}
			case nil, "object", "string", "integer", "number", "boolean":
			default:
				t.Errorf("%s has the type %v; give it one type or none", place, s.Type)
			}
		})
	}
}

func TestGeneratorsDeriveNoNameTwice(t *testing.T) {
	t.Parallel()
	d, operations := published(t)
	separators := regexp.MustCompile(`[^a-z0-9]`)
	owners := map[string]string{}
	derive := func(place string) {
		name := separators.ReplaceAllString(strings.ToLower(place), "")
		if owner, taken := owners[name]; taken {
			t.Errorf("generators would give %s and %s one name; name a new component otherwise in %s", owner, place, notesFile)
		}
		owners[name] = place
	}
	deriveTypes := func(place string, s *publishedSchema) {
		if s.Enum != nil || s.Type == "object" {
			derive(place)
		}
	}
	for name, component := range d.Components.Schemas {
		component.walk(name, deriveTypes)
	}
	for _, op := range operations {
		derive(op.OperationID + ".request") // the arguments in TypeScript
		derive(op.OperationID + ".body")
		for _, p := range op.Parameters {
			p.Schema.walk(op.OperationID+"."+p.Name, deriveTypes)
		}
	}
}

func TestResponsesAreOpenAndRequestsClosed(t *testing.T) {
	t.Parallel()
	d, operations := published(t)
	returned := map[string]bool{}
	d.reach(&publishedSchema{Ref: "#/components/schemas/Problem"}, returned)
	for _, op := range operations {
		for _, response := range op.Responses {
			for _, media := range response.Content {
				d.reach(media.Schema, returned)
			}
		}
	}
	for name, component := range d.Components.Schemas {
		if component.AdditionalProperties != returned[name] {
			t.Errorf("%s has additionalProperties: %v, want %v", name, component.AdditionalProperties, returned[name])
		}
		component.walk(name, func(place string, s *publishedSchema) {
			if returned[name] && s.Enum != nil {
				t.Errorf("%s is returned, but its list of values cannot grow", place)
			}
		})
	}
}

func TestFilesAreBinary(t *testing.T) {
	t.Parallel()
	_, operations := published(t)
	for _, op := range operations {
		for _, body := range append(slices.Collect(maps.Values(op.Responses)), op.RequestBody) {
			_, hasOctets := body.Content[octetStream]
			for mediaType, media := range body.Content {
				isBinary := media.Schema != nil && media.Schema.Type == "string" && media.Schema.Format == "binary"
				if !strings.HasSuffix(mediaType, "json") && !(isBinary && hasOctets) {
					t.Errorf("%s: %s must be binary, with %s as an alternative", op.OperationID, mediaType, octetStream)
				}
			}
		}
	}
}

// Mapping also occurs in a response, so its published schema is open.
func TestRequestsWithTheSchemaOfAResponseAreStrict(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for mapping, want := range map[string]string{
		`{"kind":"unit","code":"KAR","target":"XCT","colour":"red"}`: "mappings[0]",
		`{"kind":"colour","code":"KAR","target":"XCT"}`:              "mappings[0].kind",
	} {
		a := r.Ask(r.Tokens[accounts.Admin], http.MethodPost, "/organisations/north/mappings", `{"mappings":[`+mapping+`]}`,
			"Content-Type", "application/json")
		if p := a.Problem(t); p.Type != "bad-body" || len(p.Errors) != 1 || p.Errors[0].Key != want {
			t.Errorf("%s: %s", mapping, a.Body)
		}
	}
}

func TestDownloadsServeGeneratedClients(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Receive("acme", "", webtest.Invoice{Reference: "1", Number: "RE-1", Total: "119.00"}.Text())
	for _, path := range []string{"/configuration", "/documents/export?format=csv", "/documents/export?format=jsonl"} {
		want := r.Ask(r.Tokens[accounts.Admin], http.MethodGet, path, "")
		for _, accept := range []string{"application/problem+json", octetStream} {
			got := r.Ask(r.Tokens[accounts.Admin], http.MethodGet, path, "", "Accept", accept)
			if got.Status != http.StatusOK || got.Body != want.Body {
				t.Errorf("%s with Accept: %s: %d %s", path, accept, got.Status, got.Body)
			}
		}
	}
}

func TestUploadsMayBeOctetStreams(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for path, file := range map[string]string{
		"/configuration/diff":                   webtest.Configuration,
		"/retention/preview":                    webtest.Configuration,
		"/organisations/north/mappings/import":  "kind,code,target\nunit,KAR,XCT\n",
		"/organisations/north/suppliers/import": "vendor_number,name,identifiers\n70012,M\xfcller,9520001000010\n",
	} {
		if a := r.Ask(r.Tokens[accounts.Admin], http.MethodPost, path, file, "Content-Type", octetStream); a.Status != http.StatusOK {
			t.Errorf("%s: %d %s", path, a.Status, a.Body)
		}
	}
}
