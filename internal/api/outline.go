package api

import (
	"github.com/edigw/edigw/gateway"
)

// Outline is part of a payload, split into segments. Offsets are in bytes from the start of the payload.
type Outline struct {
	Bytes           int64             `json:"bytes"`  // size of the whole payload
	Parsed          bool              `json:"parsed"` // false if the payload is too large to parse and is shown as text
	Segments        []OutlineSegment  `json:"segments"`
	Next            int64             `json:"next_offset,omitempty"`
	Findings        []gateway.Finding `json:"findings,omitempty"` // for the whole payload
	FindingsOmitted int               `json:"findings_omitted,omitempty"`
}

// OutlineSegment is a segment, or text between segments.
type OutlineSegment struct {
	Offset   int64             `json:"offset"`
	Length   int64             `json:"length"`           // including trailing line ends
	Number   int               `json:"number,omitempty"` // position in its message
	Depth    int               `json:"depth"`            // nesting depth; 0 for the envelope
	Tag      string            `json:"tag,omitempty"`
	Name     string            `json:"name,omitempty"`
	Text     []OutlineText     `json:"text"`
	Values   []OutlineValue    `json:"values,omitempty"`
	Findings []gateway.Finding `json:"findings,omitempty"`
}

// OutlineText is raw text, with control characters replaced by their Unicode symbols.
type OutlineText struct {
	Text   string `json:"text"`
	Marked bool   `json:"marked,omitempty"` // a finding refers to this text
}

// OutlineValue is a non-empty value.
type OutlineValue struct {
	Element    int    `json:"element"`
	Repetition int    `json:"repetition,omitempty"` // set for the second and later repetitions
	Component  int    `json:"component,omitempty"`  // set if the element has several components
	Name       string `json:"name,omitempty"`
	Value      string `json:"value"`
	Meaning    string `json:"meaning,omitempty"` // description of a code
}
