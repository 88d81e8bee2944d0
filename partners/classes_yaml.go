package partners

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"
)

// retentionClassName reads the name of a partner's retention class.
func (d *document) retentionClassName(into *string) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		if d.shortName(into)(n, path); *into == noClass {
			*into = ""
		}
	}
}

// grace reads the grace period: the delay before a shortened retention period takes effect.
func (d *document) grace(into *Days) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		s, ok := d.scalar(n, path)
		if !ok {
			return
		}
		var is Days
		if err := is.UnmarshalText([]byte(s)); err != nil || is < shortestGrace || is > longestGrace {
			d.fault(n.GetToken(), path, "must be %s to %s, not %s: this is how long you have to undo a shortened retention period before data is purged", shortestGrace, longestGrace, s)
			return
		}
		*into = is
	}
}

// classText is a parsed retention class with the source positions of its keys.
type classText struct {
	path         string
	class        RetentionClass
	set, atLeast map[string]*token.Token
}

// retentionClasses reads an organisation's classes by name.
func (d *document) retentionClasses(into *map[string]RetentionClass, read *[]classText) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		if !d.plain(n, path) {
			return
		}
		entries := entriesOf(n)
		if len(entries) == 0 || len(entries) > maxItems {
			d.fault(n.GetToken(), path, "must map 1 to %d class names to retention periods, like {invoices-10y: {payloads: 400d}}", maxItems)
			return
		}
		*into = map[string]RetentionClass{}
		for _, e := range entries {
			name, at := keyOf(e), e.Key.GetToken()
			if _, twice := (*into)[name]; twice {
				d.fault(at, join(path, name), "duplicate key")
			} else if !shortName.MatchString(name) || name == noClass {
				d.fault(at, path, "a class name must be 1 to 40 characters from a-z, 0-9, dot, hyphen and underscore, "+
					"start with a letter or digit, and not be \"none\"; got %q", name)
			} else {
				c := d.retentionClass(e.Value, join(path, name))
				(*into)[name] = c.class
				*read = append(*read, c)
			}
		}
	}
}

// everybodysRetention reads the default and minimum retention periods for all partners of an organisation.
func (d *document) everybodysRetention(into **RetentionClass, read *[]classText) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		c := d.retentionClass(n, path)
		if len(c.class.Windows)+len(c.class.AtLeast) > 0 {
			*into = &c.class
		}
		*read = append(*read, c)
	}
}

func (d *document) retentionClass(n ast.Node, path string) classText {
	c := classText{path, RetentionClass{Windows: map[string]Days{}, AtLeast: map[string]Days{}}, map[string]*token.Token{}, map[string]*token.Token{}}
	var set, least RetentionSpec
	d.windowsOf(n, path, &set, c.set, field{"at_least", func(n ast.Node, path string) { d.windowsOf(n, path, &least, c.atLeast) }})
	for _, key := range classWindows {
		if c.set[key] != nil {
			c.class.Windows[key] = set.value(key)
		}
		if c.atLeast[key] != nil {
			c.class.AtLeast[key] = least.value(key)
		}
	}
	if len(c.class.AtLeast) == 0 {
		c.class.AtLeast = nil
	}
	return c
}

// judgeClasses validates each class together with the organisation's defaults and minimums. A partner that selects the
// class and overrides nothing must have valid periods.
func (d *document) judgeClasses(s *OrganisationSpec, read []classText) {
	var everybody RetentionClass
	if s.Retention != nil {
		everybody = *s.Retention
	}
	for _, c := range read {
		is := RetentionSpec{Own: []string{}}.of(c.class, everybody)
		floors, names := []RetentionClass{c.class, everybody}, []string{"the class", "organisation " + s.ID}
		if c.path == "retention" {
			floors, names = floors[1:], []string{"the organisation"}
		}
		for i, floor := range floors {
			if key, text := floor.below(is, names[i]); key != "" {
				at := c.set[key]
				if at == nil {
					at = c.atLeast[key]
				}
				if at != nil { // otherwise it is reported for the organisation's retention section
					d.fault(at, join(c.path, key), "%s", text)
				}
			}
		}
		for _, rule := range is.broken() {
			at := c.set[rule.key]
			if at == nil {
				at = c.set[rule.other]
			}
			if at != nil {
				d.fault(at, join(c.path, rule.key), "%s", rule.text)
			}
		}
	}
}

// windowsOf reads the periods that a class may set, and records their positions. Nested keys are joined with dots.
func (d *document) windowsOf(n ast.Node, path string, r *RetentionSpec, at map[string]*token.Token, more ...field) {
	var fields, documents []field
	for _, key := range classWindows {
		if word, nested := strings.CutPrefix(key, "documents."); nested {
			documents = append(documents, field{word, d.days(r.window(key), true)})
		} else if key == limitKey {
			fields = append(fields, field{key, d.limit(&r.AtMost)})
		} else if key == "grace" {
			fields = append(fields, field{key, d.grace(&r.Grace)})
		} else {
			fields = append(fields, field{key, d.days(r.window(key), key == "records")})
		}
	}
	fields = append(fields, field{"documents", func(n ast.Node, path string) {
		for key, place := range d.mapping(n, path, documents...) {
			at["documents."+key] = place
		}
	}})
	maps.Copy(at, d.mapping(n, path, append(fields, more...)...))
}

// windowsAsYAML converts periods with dotted keys to the nested form used in configuration files.
func windowsAsYAML(windows map[string]Days) (list yaml.MapSlice) {
	var documents yaml.MapSlice
	for _, key := range classWindows {
		d, ok := windows[key]
		if !ok {
			continue
		}
		if word, nested := strings.CutPrefix(key, "documents."); nested {
			documents = append(documents, yaml.MapItem{Key: word, Value: d})
		} else {
			list = append(list, yaml.MapItem{Key: key, Value: d})
		}
	}
	if len(documents) > 0 {
		list = append(list, yaml.MapItem{Key: "documents", Value: documents})
	}
	return list
}

// MarshalYAML writes a class in the form that Reader accepts.
func (c RetentionClass) MarshalYAML() (any, error) {
	list := windowsAsYAML(c.Windows)
	if len(c.AtLeast) > 0 {
		list = append(list, yaml.MapItem{Key: "at_least", Value: windowsAsYAML(c.AtLeast)})
	}
	if list == nil {
		list = yaml.MapSlice{}
	}
	return list, nil
}

// MarshalYAML writes only the partner's own settings, so that inherited ones are still inherited when the text is
// applied again.
func (r RetentionSpec) MarshalYAML() (any, error) {
	class := r.Class
	if class == "" {
		class = noClass
	}
	if r.Own == nil {
		type whole RetentionSpec
		r.Class, r.Grace = class, r.value("grace")
		return whole(r), nil
	}
	own := map[string]Days{}
	for _, key := range r.Own {
		own[key] = r.value(key)
	}
	list := append(yaml.MapSlice{{Key: "class", Value: class}}, windowsAsYAML(own)...)
	return append(list, yaml.MapItem{Key: "reuse_after", Value: r.ReuseAfter}, yaml.MapItem{Key: "legal_hold", Value: r.LegalHold}), nil
}

// asWritten returns the partner's own retention settings as a JSON object, to which a merge patch can be applied.
// Inherited and default periods are omitted, so that a patch that selects a class gets the periods of that class.
func (r RetentionSpec) asWritten() (map[string]any, error) {
	text, err := json.Marshal(r)
	if err != nil {
		return nil, err
	}
	whole, err := objectOf(text)
	if err != nil {
		return nil, err
	}
	delete(whole, "own")
	for _, key := range []string{"grace", "records", limitKey} { // the JSON omits their defaults
		if slices.Contains(r.Own, key) {
			whole[key] = r.value(key).String()
		}
	}
	for _, key := range classWindows {
		if !r.inherits(key) {
			continue
		}
		if word, nested := strings.CutPrefix(key, "documents."); nested {
			if documents, ok := whole["documents"].(map[string]any); ok {
				delete(documents, word)
			}
		} else {
			delete(whole, key)
		}
	}
	return whole, nil
}
