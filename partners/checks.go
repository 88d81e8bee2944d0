package partners

import (
	"strings"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"

	"github.com/edigw/edigw/internal/doc/checks"
)

// Checks maps a finding code to its effect: "note" (report and store the finding), "refuse" (reject the message) or
// "off". The key "default" applies to all other codes; if that key is absent, their effect is "note". The accounts-payable
// checks take "hold" in place of "refuse". In YAML, a single value can be given instead of a mapping; it then applies to all codes.
type Checks map[string]string

// String returns the setting in YAML notation.
func (c Checks) String() string { return byKey(c).text(checks.Note) }

// MarshalYAML writes a single value instead of a mapping if all codes have the same effect.
func (c Checks) MarshalYAML() (any, error) { return byKey(c).yaml(checks.Note), nil }

// Refusing returns the codes that cause a message to be rejected, in the order defined by package checks.
func (c Checks) Refusing() []string {
	var codes []string
	for _, code := range checks.Settable() {
		if checks.Of(c, code) == checks.Refuse {
			codes = append(codes, code)
		}
	}
	return codes
}

// normalise removes the entries that have no effect.
func (c *Checks) normalise() {
	named := *c
	*c = Checks(byKey(named).short(checks.Note))
	for code, action := range named {
		if checks.Of(*c, code) != action { // it does not inherit the default
			(*c)[code] = action
		}
	}
}

// checks reads a single effect, or a mapping of finding codes to effects.
func (d *document) checks(into *Checks) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		*into = Checks{}
		word := func(key string) func(ast.Node, string) {
			return func(n ast.Node, path string) {
				var s string
				d.oneOf(&s, checks.Actions(key)...)(n, path)
				(*into)[key] = s
			}
		}
		entries := entriesOf(n)
		if entries == nil {
			word(checks.Default)(n, path)
			return
		}
		at := map[string]*token.Token{}
		for _, e := range entries {
			key, tok := keyOf(e), e.Key.GetToken()
			full := join(path, key)
			if at[key] != nil {
				d.fault(tok, full, "duplicate key; the first is on line %d", d.before+at[key].Position.Line)
				continue
			}
			at[key] = tok
			c, known := checks.Find(key)
			valid := append(checks.Settable(), checks.Default)
			switch near := nearest(key, valid); {
			case key == checks.Default, known && c.Settable():
				word(key)(e.Value, full)
			case known:
				d.fault(tok, full, "cannot be configured: this finding is always reported")
			case near != "":
				d.fault(tok, full, "unknown finding code; did you mean %s? Valid keys are %s", near, strings.Join(valid, ", "))
			default:
				d.fault(tok, full, "unknown finding code; see docs/reference/documents.md. Valid keys are %s", strings.Join(valid, ", "))
			}
		}
	}
}
