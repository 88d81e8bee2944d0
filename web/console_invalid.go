package web

import (
	"html/template"
	"slices"
	"strings"
)

// about names the fields or parameters that are at fault.
func (p *problem) about(fields ...string) *problem {
	p.Fields = fields
	return p
}

// Invalid returns the HTML attributes that mark a form field as invalid, if the current error refers to any of the
// given names. Pass the field's name in the form and its name in the API.
func (s screen) Invalid(names ...string) template.HTMLAttr {
	if s.Problem == nil {
		return ""
	}
	for _, name := range names {
		if slices.Contains(s.Problem.Fields, name) || slices.ContainsFunc(s.Problem.Faults, func(f fault) bool { return f.FormField() == name }) {
			return ` aria-invalid="true" aria-describedby="refusal"`
		}
	}
	return ""
}

// FormField returns the form field of a fault, such as "identifiers" for "Partner acme: identifiers[2].id".
func (f fault) FormField() string {
	name, _, _ := strings.Cut(f.Key[strings.LastIndex(f.Key, " ")+1:], "[")
	return name
}

// Label returns the label of a fault's field in the partner forms, or "".
func (f fault) Label() string {
	name := f.FormField()
	if window, ok := strings.CutPrefix(name, "retention."); ok {
		return wordOf("retention.window", window)
	}
	return wordOf("partners.field", name)
}

// sortFaults puts those of a refusal into the order of a form's fields; what has no field comes first.
func (v *visit) sortFaults(fields []string) {
	if v.problem != nil {
		slices.SortStableFunc(v.problem.Faults, func(a, b fault) int {
			return slices.Index(fields, a.FormField()) - slices.Index(fields, b.FormField())
		})
	}
}

// blank gives those of the fields that were left empty.
func (v *visit) blank(fields ...string) []string {
	return slices.DeleteFunc(fields, func(name string) bool { return v.field(name) != "" })
}
