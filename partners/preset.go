package partners

import (
	"slices"
	"strings"

	"github.com/goccy/go-yaml/ast"
)

// Standard is the preset that keeps every default.
const Standard = "standard"

// Presets lists named sets of defaults for common kinds of partner. Explicit YAML keys override a preset.
var Presets = []Preset{
	{Standard, "suitable for most partners", func(*PartnerSpec) {}},
	{"strict", "rejects any deviation from the standards", func(s *PartnerSpec) {
		s.Reading.ByteOrderMark, s.Reading.BlankLines, s.Reading.Padding = "refuse", "refuse", "refuse"
		s.Reading.LeadingZeros, s.Reading.SurroundingText, s.Reading.Structure = "refuse", "refuse", "refuse"
		s.Reading.LineWraps = "refuse"
	}},
	{"lenient", "a legacy system with unreliable references and syntax: accepts whatever can be parsed", func(s *PartnerSpec) {
		s.ControlReference, s.MessageReference, s.TransportID = "unreliable", "unreliable", "unreliable"
		s.Acceptance, s.OnDrift = "message", "hold"
		s.Reading.LineWraps, s.Reading.Structure = "accept", "off"
	}},
	{"edelivery", "an eDelivery access point, which retries automatically after an error", func(s *PartnerSpec) {
		s.OnDead, s.AcknowledgeBy = "refuse", "none"
	}},
	{"van", "a value-added network, which delivers for many senders and cannot correct their messages", func(s *PartnerSpec) {
		s.OnDrift, s.Acceptance, s.TransportID, s.Share = "hold", "message", "unreliable", 80
	}},
}

// Preset is one of Presets.
type Preset struct {
	Name  string
	For   string // description
	apply func(*PartnerSpec)
}

// DefaultsOf returns the defaults of a preset. For an unknown name, it returns Defaults.
func DefaultsOf(name string) PartnerSpec {
	s := Defaults()
	if i := slices.IndexFunc(Presets, func(p Preset) bool { return p.Name == name }); i >= 0 {
		Presets[i].apply(&s)
		s.Preset = name
	}
	return s
}

// preset returns the defaults of the selected preset. It runs first, so that the other keys override them.
func (d *document) preset(body ast.Node) PartnerSpec {
	var names []string
	for _, p := range Presets {
		names = append(names, p.Name)
	}
	name := Standard
	for _, e := range entriesOf(body) {
		if !isKey(e, "preset") {
			continue
		}
		if s, ok := d.scalar(e.Value, "preset"); ok && slices.Contains(names, strings.ToLower(s)) {
			name = strings.ToLower(s)
		} else if near := nearest(s, names); ok && near != "" {
			d.fault(e.Value.GetToken(), "preset", "unknown preset %q; did you mean %s?", s, near)
		} else if ok {
			d.fault(e.Value.GetToken(), "preset", "must be %s, not %q", or(names), s)
		}
	}
	return DefaultsOf(name)
}
