package partners

import (
	"maps"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"
)

// otherKeys is the byKey entry that applies to every key without an entry of its own.
const otherKeys = "default"

// byKey is a setting that is written as a single value or as one value per key. The none argument of its methods is the
// setting's built-in default.
type byKey map[string]string

// text returns the setting in YAML notation: a single value or a flow mapping.
func (b byKey) text(none string) string {
	if len(b) == 0 {
		return none
	}
	if len(b) == 1 && b[otherKeys] != "" {
		return b[otherKeys]
	}
	var s []string
	for _, key := range b.keys() {
		s = append(s, key+": "+b[key])
	}
	return "{" + strings.Join(s, ", ") + "}"
}

// yaml returns the value to marshal: a string if there are no per-key entries, and otherwise an ordered mapping.
func (b byKey) yaml(none string) any {
	if len(b) == 0 || len(b) == 1 && b[otherKeys] != "" {
		return b.text(none)
	}
	var m yaml.MapSlice
	for _, key := range b.keys() {
		m = append(m, yaml.MapItem{Key: key, Value: b[key]})
	}
	return m
}

// keys returns the keys in sorted order, except that "default" is first.
func (b byKey) keys() []string {
	keys := slices.Sorted(maps.Keys(b))
	if i := slices.Index(keys, otherKeys); i > 0 {
		keys = slices.Insert(slices.Delete(keys, i, i+1), 0, otherKeys)
	}
	return keys
}

// short returns a copy without the entries that only repeat their default, or nil if no entries remain.
func (b byKey) short(none string) byKey {
	other := none
	if word, ok := b[otherKeys]; ok {
		other = word
	}
	var rest byKey
	for key, word := range b {
		if key == otherKeys && word != none || key != otherKeys && word != other {
			if rest == nil {
				rest = byKey{}
			}
			rest[key] = word
		}
	}
	return rest
}
