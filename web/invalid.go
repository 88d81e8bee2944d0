package web

import (
	"html"
	"html/template"
	"regexp"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/api"
)

// Invalid returns the HTML attributes that mark a form field as invalid, if the current error refers to any of the
// given names. Pass the field's name in the form and its name in the API.
func (s screen) Invalid(names ...string) template.HTMLAttr {
	if s.Problem == nil {
		return ""
	}
	for _, name := range names {
		if slices.Contains(s.Problem.Fields, name) || slices.ContainsFunc(s.Problem.Faults, func(f api.Fault) bool { return formField(f) == name }) {
			return ` aria-invalid="true" aria-describedby="refusal"`
		}
	}
	return ""
}

// formField returns the form field of a fault, such as "identifiers" for "Partner acme: identifiers[2].id".
func formField(f api.Fault) string {
	name, _, _ := strings.Cut(f.Key[strings.LastIndex(f.Key, " ")+1:], "[")
	return name
}

// faultLabel returns the label of a fault's field in the partner forms, or "".
func faultLabel(f api.Fault) string {
	name := formField(f)
	if window, ok := strings.CutPrefix(name, "retention."); ok {
		return wordOf("retention.window", window)
	}
	return wordOf("partners.field", name)
}

// sortFaults puts those of a refusal into the order of a form's fields; what has no field comes first.
func (v *visit) sortFaults(fields []string) {
	if v.problem != nil {
		slices.SortStableFunc(v.problem.Faults, func(a, b api.Fault) int {
			return slices.Index(fields, formField(a)) - slices.Index(fields, formField(b))
		})
	}
}

// blank gives those of the fields that were left empty.
func (v *visit) blank(fields ...string) []string {
	return slices.DeleteFunc(fields, func(name string) bool { return v.field(name) != "" })
}

var (
	// actionPrefix matches the audit action with which package accounts wraps an error, such as "user.role: ".
	actionPrefix = regexp.MustCompile(`(^|: )(?:user|token)\.[a-z_]+: `)
	// labelledField matches a field that a template has labelled, with the label and the name.
	labelledField = regexp.MustCompile(`<label[^>]*>\s*(?:<span[^>]*>)?([^<]*[^<\s])\s*(?:</span>)?<(?:input|select|textarea)[^>]* name="([^"]+)"`)
	// apiName matches the ways in which the API names a field: quoted, at the start of a violation of the schema, or as a
	// word that no sentence would contain.
	apiName = regexp.MustCompile(`(?:parameter )?"([a-z_]+)"|the body does not match the schema: ([a-z_]+)|\b([a-z]+(?:_[a-z0-9]+)+)\b`)
)

// nameFieldsByLabel replaces the API's names of fields in a refusal with their labels on the page. It reports whether it
// has changed anything.
func nameFieldsByLabel(p *api.Problem, page string) bool {
	labels := map[string]string{}
	for _, m := range labelledField.FindAllStringSubmatch(page, -1) {
		labels[m[2]] = html.UnescapeString(m[1])
	}
	before := p.Detail
	p.Detail = apiName.ReplaceAllStringFunc(before, func(found string) string {
		name := strings.Join(apiName.FindStringSubmatch(found)[1:], "")
		switch {
		case labels[name] != "":
			return "“" + labels[name] + "”"
		case found == name || found[0] == '"': // it may be a value
			return found
		}
		return "“" + capitalised(strings.ReplaceAll(name, "_", " ")) + "”"
	})
	return p.Detail != before
}
