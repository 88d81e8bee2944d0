package api

import (
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/doc/model"
)

// Outline is part of a payload, split into segments. Offsets are in bytes from the start of the payload.
type Outline struct {
	Bytes int64 `json:"bytes"` // The size of the whole payload in bytes
	// false if the payload is too large to parse and is shown as text
	Parsed   bool             `json:"parsed"`
	Segments []OutlineSegment `json:"segments"`
	// The byte offset of the next page of segments; absent at the end of the payload
	Next int64 `json:"next_offset,omitempty"`
	// Findings for the whole payload, in the same format as the findings in a receipt
	Findings        []gateway.Finding `json:"findings,omitempty" type:"object"`
	FindingsOmitted int               `json:"findings_omitted,omitempty"`
	// The first 20 UBL or CII invoices in the payload, validated with the current rules
	Invoices []OutlineValidation `json:"invoices,omitempty"`
}

// OutlineValidation is the result of validating one invoice.
type OutlineValidation struct {
	Number string `json:"number"`
	model.Validation
}

// OutlineSegment is a segment, or text between segments.
type OutlineSegment struct {
	Offset int64  `json:"offset"`
	Length int64  `json:"length"`           // The length in bytes, including trailing line breaks
	Number int    `json:"number,omitempty"` // The position of the segment in its message
	Depth  int    `json:"depth"`            // Nesting depth; 0 for the envelope
	Tag    string `json:"tag,omitempty"`    // The segment tag; absent for text outside a segment
	Name   string `json:"name,omitempty"`
	// The raw text, split into fragments. A fragment is marked if a finding refers to it
	Text     []OutlineText     `json:"text"`
	Values   []OutlineValue    `json:"values,omitempty"`
	Findings []gateway.Finding `json:"findings,omitempty" type:"object"`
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
