package partners

import (
	"maps"
	"slices"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"
)

// Processing maps a message type to its processing mode: "inline" (before the response is sent) or "deferred" (by a
// worker, after the acknowledgement). The key "default" applies to all other types; if that key is absent, they are
// processed inline. In YAML, a single value can be given instead of a mapping; it then applies to all types.
type Processing map[string]string

// The processing modes.
const (
	Inline   = "inline"
	Deferred = "deferred"
)

// Defers reports whether messages of this type (0065 of UNH, ST01) are deferred.
func (p Processing) Defers(messageType string) bool {
	if word, ok := p[messageType]; ok {
		return word == Deferred
	}
	return p[otherKeys] == Deferred
}

// Any reports whether messages of any type are deferred.
func (p Processing) Any() bool {
	for _, word := range p {
		if word == Deferred {
			return true
		}
	}
	return false
}

// String returns the setting in YAML notation.
func (p Processing) String() string { return byKey(p).text(Inline) }

// MarshalYAML writes a single value instead of a mapping if all types have the same mode.
func (p Processing) MarshalYAML() (any, error) { return byKey(p).yaml(Inline), nil }

// normalise removes the entries that have no effect.
func (p *Processing) normalise() { *p = Processing(byKey(*p).short(Inline)) }

// processing reads a single mode, or a mapping of message types to modes, and records the position of each type.
func (d *document) processing(into *Processing, at map[string]*token.Token) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		*into = Processing{}
		word := func(key string) func(ast.Node, string) {
			return func(n ast.Node, path string) {
				var s string
				d.oneOf(&s, Inline, Deferred)(n, path)
				(*into)[key] = s
			}
		}
		entries := entriesOf(n)
		if entries == nil {
			word(otherKeys)(n, path)
			return
		}
		for _, e := range entries {
			key, tok := keyOf(e), e.Key.GetToken()
			switch full := join(path, key); {
			case at[key] != nil:
				d.fault(tok, full, "duplicate key; the first is on line %d", d.before+at[key].Position.Line)
			case key != otherKeys && !messageType.MatchString(key):
				d.fault(tok, full, "must be \"default\" or an upper-case message type like INVOIC or 810")
			default:
				at[key] = tok
				word(key)(e.Value, full)
			}
		}
	}
}

// processed reports the entries of the processing setting whose message type is not accepted from the partner.
func (d *document) processed(s *PartnerSpec, at map[string]*token.Token) {
	for _, key := range slices.Sorted(maps.Keys(at)) {
		if key != otherKeys && !slices.Contains(s.acceptedTypes(), key) {
			d.fault(at[key], join("processing", key), "is not one of the partner's message types %v", s.acceptedTypes())
		}
	}
}
