package partners

import (
	"regexp"
	"slices"

	"github.com/goccy/go-yaml/ast"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
)

// reading parses the reading section of a partner.
func (d *document) reading(into *ReadingSpec) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		d.mapping(n, path,
			field{"charset", d.charset(&into.Charset, declared)},
			field{"default_charset", d.charset(&into.DefaultCharset, noCharset)},
			field{"byte_order_mark", d.oneOf(&into.ByteOrderMark, "accept", "refuse")},
			field{"blank_lines", d.oneOf(&into.BlankLines, "accept", "refuse")},
			field{"padding", d.oneOf(&into.Padding, "accept", "refuse")},
			field{"leading_zeros", d.oneOf(&into.LeadingZeros, "accept", "refuse")},
			field{"surrounding_text", d.oneOf(&into.SurroundingText, "accept", "refuse")},
			field{"structure", d.oneOf(&into.Structure, "off", "note", "refuse")},
			field{"guide", d.guide(&into.Guide)},
			field{"line_wraps", d.oneOf(&into.LineWraps, detectWraps, "accept", "refuse")},
		)
	}
}

// detectWraps is the default of reading.line_wraps.
const detectWraps = "detect"

// storedSpec is a PartnerSpec as the database holds it.
//
// Earlier releases stored line_wraps: refuse for every partner that had not set it, and only warned.
// That value therefore refuses only when it is stored together with a marker, which they ignore.
type storedSpec struct {
	PartnerSpec
	RefuseLineWraps bool `json:"refuse_line_wraps,omitempty"`
	// WithoutXML marks a list of types that equals segmentTypes by choice, not as the default of an earlier release.
	WithoutXML bool `json:"without_xml,omitempty"`
	// WithXML marks a list of types that was shortened to segmentTypes when it was stored.
	WithXML bool `json:"with_xml,omitempty"`
	// DefaultTypes is the list that was shortened. It is absent if that was firstXMLDefault.
	DefaultTypes []string `json:"default_types,omitempty"`
	// TestingState is the state of a partner in testing. Its State is stored as paused, because an earlier release would
	// post its documents.
	TestingState string `json:"testing_state,omitempty"`
	// NoteDespatch marks known_document.despatch: note as chosen. Earlier releases stored it as their default.
	NoteDespatch bool `json:"note_despatch,omitempty"`
}

// stored returns s in its stored form.
func (s PartnerSpec) stored() storedSpec {
	withoutXML, withXML := slices.Equal(s.Types, segmentTypes), slices.Equal(s.Types, defaultTypes())
	var defaults []string
	if withXML { // the previous release cannot edit a partner that lists XML types
		if !slices.Equal(s.Types, firstXMLDefault) {
			defaults = s.Types
		}
		s.Types = segmentTypes
	}
	var state string
	if s.Stage == StageTesting {
		state, s.State = s.State, "paused"
	}
	return storedSpec{s, s.Reading.LineWraps == "refuse", withoutXML, withXML, defaults, state,
		s.KnownDocument.Despatch == msgtype.Note}
}

// applied returns the settings as the release that stored them showed them. Unlike spec, it does not reinterpret the
// defaults of earlier releases.
func (s storedSpec) applied() PartnerSpec {
	// Before WithXML existed, only these values of line_wraps identified a release that receives XML.
	receivesXML := s.WithXML || s.RefuseLineWraps || s.Reading.LineWraps == detectWraps
	if receivesXML && slices.Equal(s.Types, segmentTypes) && !s.WithoutXML {
		if s.Types = s.DefaultTypes; s.Types == nil {
			s.Types = slices.Clone(firstXMLDefault)
		}
	}
	return s.PartnerSpec
}

// spec is the inverse of stored. Under the lenient preset, line_wraps: refuse was never a default, so it is explicit.
func (s storedSpec) spec() PartnerSpec {
	if s.Reading.LineWraps == "refuse" && !s.RefuseLineWraps && DefaultsOf(s.Preset).Reading.LineWraps != "accept" {
		s.Reading.LineWraps = detectWraps
	}
	if slices.Equal(s.Types, segmentTypes) && !s.WithoutXML {
		s.Types = defaultTypes()
	}
	if !s.NoteDespatch && s.KnownDocument.Invoice != msgtype.Note { // note for both was never a default
		s.KnownDocument.Despatch = msgtype.Hold
	}
	return s.PartnerSpec
}

// charset parses a character set name in either case. unset is the keyword for no character set.
func (d *document) charset(into *string, unset string) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		s, ok := d.scalar(n, path)
		if c, known := edi.NamedCharset(s); known {
			s = c.Name
		} else if ok && s != unset {
			d.fault(n.GetToken(), path, "must be %s, %s or the IANA name of an encoding that extends ASCII, such as "+
				"UTF-8, ISO-8859-1, EUC-KR, Shift_JIS or GBK, not %q", unset, edi.Detect, s)
		}
		*into = s
	}
}

// guide parses the name of a guide, which must be valid in 0057 and GS08.
func (d *document) guide(into *string) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		s, ok := d.scalar(n, path)
		if ok && !guideName.MatchString(s) {
			d.fault(n.GetToken(), path, "must be \"own\" or a guide name of up to 12 letters, digits and hyphens, not %q", s)
		}
		*into = s
	}
}

var guideName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9-]{0,11}$`)
