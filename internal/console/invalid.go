package console

import (
	"html/template"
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
