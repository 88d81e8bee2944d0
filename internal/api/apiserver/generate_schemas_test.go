package apiserver

import (
	"cmp"
	"encoding/json"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apischema"
	"github.com/edigw/edigw/internal/api/schemagen"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/partners"
)

// notesFile holds the descriptions and tags of the types that package api borrows from other packages.
const notesFile = "testdata/schema_notes.txt"

var (
	knownSchemas = map[reflect.Type]schemagen.Object{
		reflect.TypeFor[time.Time]():       obj("type", "string", "format", "date-time"),
		reflect.TypeFor[uuid.UUID]():       obj("type", "string", "format", "uuid"),
		reflect.TypeFor[json.RawMessage](): obj(),
		reflect.TypeFor[partners.Days]():   obj("type", "string"),
		reflect.TypeFor[model.Number]():    obj("type", "string", "pattern", `^-?[0-9]+(\.[0-9]+)?$`),
	}
	// namedEnums are the lists that an enum tag can refer to.
	namedEnums = map[string]any{
		"$classes": msgtype.ClassNames(), "$formats": msgtype.Formats(), "$failures": api.FailureKinds,
		"$roles": accounts.Roles, "$causes": api.DriftCauses,
	}
	// packagePath matches the directories in the name of a type argument.
	packagePath = regexp.MustCompile(`[\w./]+/`)
)

// schemaGenerator makes the schemas of the OpenAPI document. The documentation of package api lists the tags it reads.
type schemaGenerator struct {
	schemagen.Generator
	t        *testing.T
	comments map[string]string // of package api
	notes    map[string]string
	used     map[string]bool       // names of notes
	returned map[reflect.Type]bool // the types that occur in a response
}

func newSchemaGenerator(t *testing.T) *schemaGenerator {
	comments, err := schemagen.Comments("..", "../../retention/inventory")
	notes, err2 := schemagen.Notes(notesFile)
	if err := cmp.Or(err, err2); err != nil {
		t.Fatal(err)
	}
	g := &schemaGenerator{t: t, comments: comments, notes: notes, used: map[string]bool{}}
	g.Known, g.Property = knownSchemas, g.property
	g.Ref = func(t reflect.Type) string { return "#/components/schemas/" + g.name(t) }
	return g
}

// findReturned fills g.returned. It must run before the generator sees the type of a request.
func (g *schemaGenerator) findReturned() {
	g.Schema(reflect.TypeFor[api.Problem]())
	for _, rt := range Routes {
		if rt.response.body != nil {
			g.Schema(rt.response.body)
		}
	}
	g.returned = map[reflect.Type]bool{}
	for t := range g.Definitions() {
		g.returned[t] = true
	}
}

// describe returns the tags and the description of a type or field, from its note or else from its comment.
func (g *schemaGenerator) describe(place string) (reflect.StructTag, string) {
	place = packagePath.ReplaceAllString(place, "")
	g.used[place] = true
	tag, text := "", g.notes[place]
	if rest, tagged := strings.CutPrefix(text, "`"); tagged {
		tag, text, _ = strings.Cut(rest, "`")
	}
	if generic, rest, ok := strings.Cut(place, "["); ok {
		place = generic + rest[strings.Index(rest, "]")+1:]
	}
	return reflect.StructTag(tag), cmp.Or(strings.TrimSpace(text), g.comments[place])
}

// publishedPrefixes replaces the names of some packages in component names, on which generated clients depend.
var publishedPrefixes = map[string]string{"model": "documents", "baselines": "habits", "detection": "node"}

// name returns the name of a type's component.
func (g *schemaGenerator) name(t reflect.Type) string {
	if tag, _ := g.describe(t.String()); tag.Get("name") != "" {
		return tag.Get("name")
	}
	if strings.HasPrefix(t.Name(), "Page[") {
		return g.name(t.Field(0).Type.Elem()) + "Page"
	}
	if pkg := path.Base(t.PkgPath()); pkg != "api" {
		pkg = cmp.Or(publishedPrefixes[pkg], pkg)
		return strings.ToUpper(pkg[:1]) + pkg[1:] + t.Name()
	}
	return t.Name()
}

func (g *schemaGenerator) property(f *schemagen.Field) schemagen.Object {
	tag, description := g.describe(f.Place())
	tag += " " + f.Tag
	if required, set := tag.Lookup("required"); set {
		f.Required = required == "true"
	}
	if slices.ContainsFunc(f.Via, func(e reflect.StructField) bool { return e.Tag.Get("required") == "false" }) {
		f.Required = false
	}
	return withLiterals(g.constrained(f.Type, tag), tag, "maxItems", "default").With("description", description)
}

// constrained returns the schema of t with the constraints in tag. Those of a list or map apply to its elements.
func (g *schemaGenerator) constrained(t reflect.Type, tag reflect.StructTag) schemagen.Object {
	_, known := g.Known[t]
	switch opaque := tag.Get("type"); {
	case t.Kind() == reflect.Slice && !known && t.Elem().Kind() != reflect.Uint8:
		return obj("type", "array", "items", g.constrained(t.Elem(), tag))
	case opaque == "CloudEvent":
		return g.Schema(reflect.TypeFor[api.CloudEvent]())
	case opaque == "array":
		return obj("type", "array", "items", obj())
	case opaque != "":
		return obj("type", opaque)
	case t.Kind() == reflect.Map && t.Elem().Kind() != reflect.Interface:
		return obj("type", "object", "additionalProperties", g.constrained(t.Elem(), tag))
	}
	// An enumeration has no type, so that the error for any wrong value lists the allowed ones.
	if enum := tag.Get("enum"); namedEnums[enum] != nil {
		return obj("enum", namedEnums[enum])
	} else if enum != "" {
		return obj("enum", strings.Split(enum, ","))
	}
	s := g.Schema(t).With("pattern", tag.Get("pattern"))
	if format := tag.Get("format"); format == "sha256" {
		s = s.With("pattern", "^[0-9a-f]{64}$")
	} else {
		s = s.With("format", cmp.Or(format, integerFormat(s, t, tag)))
	}
	return withLiterals(s, tag, "minLength", "maxLength", "minimum", "maximum")
}

// integerFormat returns int64 for an integer that may exceed the 32 bits that Java clients would otherwise give it.
func integerFormat(s schemagen.Object, t reflect.Type, tag reflect.StructTag) string {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	_, err := strconv.ParseInt(tag.Get("maximum"), 10, 32)
	small := err == nil || t.Size() < 4 || t.Kind() == reflect.Int32
	if small || !reflect.DeepEqual(s, obj("type", "integer")) {
		return ""
	}
	return "int64"
}

// withOpenLists returns a schema in which every enumeration is a string with known values. They are repeated in the
// description, which generators copy to the client.
func withOpenLists(schema schemagen.Object) (open schemagen.Object) {
	open = obj()
	var known string
	for _, m := range schema {
		switch value, isSchema := m.Value.(schemagen.Object); {
		case isSchema:
			open = open.With(m.Name, withOpenLists(value))
		case m.Name == "enum":
			open = open.With("type", "string", apischema.KnownValues, m.Value)
			var values []string
			for _, v := range reflect.ValueOf(m.Value).Seq2() {
				values = append(values, v.String())
			}
			known = "Known values: " + strings.Join(values, ", ")
		case m.Name == "description" && known != "":
			known = strings.TrimSuffix(m.Value.(string), ".") + ". " + known
		default:
			open = append(open, m)
		}
	}
	return open.With("description", known)
}

// leaveOptionalListsUnset marks the optional lists of a request. A Java client would otherwise send them empty, which
// can mean something else than their absence.
func leaveOptionalListsUnset(schema schemagen.Object) {
	member := func(o schemagen.Object, name string) any {
		if i := slices.IndexFunc(o, func(m schemagen.Member) bool { return m.Name == name }); i >= 0 {
			return o[i].Value
		}
		return nil
	}
	required, _ := member(schema, "required").([]string)
	properties := member(schema, "properties").(schemagen.Object)
	for i, p := range properties {
		if property := p.Value.(schemagen.Object); member(property, "type") == "array" && !slices.Contains(required, p.Name) {
			properties[i].Value = property.With("x-nullable", true)
		}
	}
}

// withLiterals copies tags whose values are JSON literals to a schema.
func withLiterals(s schemagen.Object, tag reflect.StructTag, keywords ...string) schemagen.Object {
	for _, keyword := range keywords {
		if value, set := tag.Lookup(keyword); set {
			s = s.With(keyword, json.RawMessage(value))
		}
	}
	return s
}

// components defines the types that have been referred to, ordered by name.
func (g *schemaGenerator) components() (components schemagen.Object) {
	for t, schema := range g.Definitions() {
		if g.returned[t] {
			schema = withOpenLists(schema)
		} else {
			leaveOptionalListsUnset(schema)
		}
		schema = schema.With("additionalProperties", g.returned[t]) // the Java generator takes its absence for false
		_, description := g.describe(t.String())
		if goName, _, _ := strings.Cut(t.Name(), "["); strings.HasPrefix(description, goName+" ") {
			description = g.name(t) + description[len(goName):]
		}
		if slices.ContainsFunc(components, func(m schemagen.Member) bool { return m.Name == g.name(t) }) {
			g.t.Errorf("two types have the component name %s; give %v another name in %s", g.name(t), t, notesFile)
		}
		components = components.With(g.name(t), append(obj("description", description), schema...))
	}
	if err := g.Err(); err != nil {
		g.t.Error(err)
	}
	for place := range g.notes {
		if !g.used[place] {
			g.t.Errorf("%s describes %s, which is not part of any request or response; rename or delete the note", notesFile, place)
		}
	}
	slices.SortFunc(components, func(a, b schemagen.Member) int { return cmp.Compare(a.Name, b.Name) })
	return components
}
