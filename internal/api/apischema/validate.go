package apischema

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/santhosh-tekuri/jsonschema/v6/kind"
	"golang.org/x/text/language"
	textmessage "golang.org/x/text/message"
)

// Violation is one validation error in a JSON value.
type Violation struct {
	At     string // for example .letters[0].partner; empty for the whole value
	Detail string
}

func (v Violation) String() string { return v.At + ": " + v.Detail }

// compile compiles a schema that may refer to the components of the document.
func (d *Document) compile(schema any) (*jsonschema.Schema, error) {
	text, err := json.Marshal(schema)
	if err != nil {
		return nil, err
	}
	if cached, ok := d.compiled.Load(string(text)); ok {
		return cached.(*jsonschema.Schema), nil
	}
	const url = "urn:edigw:openapi"
	c := jsonschema.NewCompiler()
	c.AssertFormat()
	if err := c.AddResource(url, map[string]any{"allOf": []any{schema}, "components": d.Member("components")}); err != nil {
		return nil, err
	}
	compiled, err := c.Compile(url)
	if err == nil {
		d.compiled.Store(string(text), compiled)
	}
	return compiled, err
}

// Validate returns the violations of schema in value, in document order with object members sorted by name. The
// error reports an invalid schema.
func (d *Document) Validate(schema, value any) ([]Violation, error) {
	compiled, err := d.compile(schema)
	if err != nil {
		return nil, fmt.Errorf("compile schema: %w", err)
	}
	err = compiled.Validate(value)
	invalid, ok := errors.AsType[*jsonschema.ValidationError](err)
	if !ok {
		return nil, err
	}
	leaves := appendLeaves(nil, invalid)
	slices.SortStableFunc(leaves, func(a, b *jsonschema.ValidationError) int {
		return slices.CompareFunc(a.InstanceLocation, b.InstanceLocation, compareTokens)
	})
	var list []Violation
	for _, leaf := range leaves {
		at, found := locate(value, leaf.InstanceLocation)
		for _, detail := range describeViolation(leaf.ErrorKind, found) {
			list = append(list, Violation{at, detail})
		}
	}
	return list, nil
}

func appendLeaves(list []*jsonschema.ValidationError, e *jsonschema.ValidationError) []*jsonschema.ValidationError {
	if len(e.Causes) == 0 {
		return append(list, e)
	}
	for _, cause := range e.Causes {
		list = appendLeaves(list, cause)
	}
	return list
}

// compareTokens orders array indexes by value and member names alphabetically.
func compareTokens(a, b string) int {
	i, _ := strconv.Atoi(a) // 0 for a name
	j, _ := strconv.Atoi(b)
	return cmp.Or(cmp.Compare(i, j), cmp.Compare(a, b))
}

// locate follows the tokens of a JSON pointer, and returns the path in the API's notation and the value there.
func locate(value any, tokens []string) (path string, found any) {
	for _, token := range tokens {
		switch v := value.(type) {
		case []any:
			i, _ := strconv.Atoi(token) // the validator took it from this array
			path, value = path+"["+token+"]", v[i]
		case map[string]any:
			path, value = path+"."+token, v[token]
		}
	}
	return path, value
}

// describeViolation returns one message for each fault that k reports about value.
func describeViolation(k jsonschema.ErrorKind, value any) (details []string) {
	add := func(format string, args ...any) { details = append(details, fmt.Sprintf(format, args...)) }
	switch k := k.(type) {
	case *kind.Required:
		for _, name := range k.Missing {
			add("%s is missing", name)
		}
	case *kind.AdditionalProperties:
		for _, name := range slices.Sorted(slices.Values(k.Properties)) {
			add("unknown field %q", name)
		}
	case *kind.Type:
		add("%s is not of type %s", abbreviatedJSON(value), strings.Join(k.Want, " or "))
	case *kind.Enum:
		allowed := make([]string, len(k.Want))
		for i, v := range k.Want {
			allowed[i] = fmt.Sprint(v)
		}
		add("%s is not one of %s", abbreviatedJSON(value), strings.Join(allowed, ", "))
	case *kind.Format:
		add("%s is not a valid %s", abbreviatedJSON(value), k.Want)
	case *kind.Pattern:
		add("%s does not match %s", abbreviatedJSON(value), k.Want)
	case *kind.MinLength:
		add("has %d characters; the minimum is %d", k.Got, k.Want)
	case *kind.MaxLength:
		add("has %d characters; the maximum is %d", k.Got, k.Want)
	case *kind.MinItems:
		add("has %d items; the minimum is %d", k.Got, k.Want)
	case *kind.MaxItems:
		add("has %d items; the maximum is %d", k.Got, k.Want)
	case *kind.Minimum:
		add("%s is below the minimum of %s", abbreviatedJSON(value), k.Want.RatString())
	case *kind.Maximum:
		add("%s is above the maximum of %s", abbreviatedJSON(value), k.Want.RatString())
	default:
		add("%s", k.LocalizedString(textmessage.NewPrinter(language.English)))
	}
	return details
}

// abbreviatedJSON returns the first 80 bytes of v as JSON.
func abbreviatedJSON(v any) string {
	b, err := json.Marshal(v)
	if err != nil {
		return err.Error()
	}
	return strings.ToValidUTF8(string(b[:min(len(b), 80)]), "")
}
