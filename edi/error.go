package edi

import (
	"errors"
	"fmt"
)

// Location is a position in a payload.
type Location struct {
	Offset     int64  `json:"offset"`               // bytes from the start of the payload
	Segment    int    `json:"segment"`              // counted from 1 at UNH or ST (outside a message, at UNB or ISA); 0 if not in a segment
	Tag        string `json:"tag,omitempty"`        // UNB, LIN, N1
	Element    int    `json:"element,omitempty"`    // numbered from 1, not counting the tag
	Component  int    `json:"component,omitempty"`  // from 1
	Repetition int    `json:"repetition,omitempty"` // from 1

	// In XML, Segment is 0 and Tag is the name of the element, if the location is a start tag.
	Line   int    `json:"line,omitempty"`   // from 1; 0 outside XML
	Column int    `json:"column,omitempty"` // in characters, from 1
	Path   string `json:"path,omitempty"`   // such as /Invoice/InvoiceLine[2]/ID
}

// InXML describes a location in XML, as in "line 12, column 3, /Invoice/ID". It returns "" for any other location.
func (l Location) InXML() string {
	if l.Line == 0 {
		return ""
	}
	place := fmt.Sprintf("line %d, column %d", l.Line, l.Column)
	if l.Path != "" {
		place += ", " + l.Path
	}
	return place
}

// Severity is the severity of a finding.
type Severity int

// The severities. An error causes the affected message, group or interchange to be rejected; a warning or note does
// not.
const (
	SeverityNote Severity = iota + 1
	SeverityWarning
	SeverityError
)

// String returns "note", "warning" or "error".
func (s Severity) String() string {
	switch s {
	case SeverityNote:
		return "note"
	case SeverityWarning:
		return "warning"
	case SeverityError:
		return "error"
	}
	return "none"
}

// Error is a finding: a note, warning or error about the sender's data. It never represents a failure of the gateway
// itself.
type Error struct {
	Code     string // stable identifier, such as "unt-count-mismatch"
	Standard string // 0085 for EDIFACT, I18/715/718/720/723 for X12; may be empty
	Severity Severity
	Text     string // description for humans
	Location

	// Details of the data element, for acknowledgements that report them (AK402, AK404).
	Number    string // 1154, C506, 373
	Value     string // as sent
	Composite bool   // the element is a composite, so Component is significant

	// Group names the segment group or loop that contains or lacks the segment (AK303), such as "25" or "IT1".
	Group string
}

// Error returns the code, location and text.
func (e *Error) Error() string {
	if e.Line > 0 {
		return fmt.Sprintf("%s at %s: %s", e.Code, e.InXML(), e.Text)
	}
	if e.Segment == 0 {
		return fmt.Sprintf("%s at byte %d: %s", e.Code, e.Offset, e.Text)
	}
	return fmt.Sprintf("%s at byte %d (segment %d %s): %s", e.Code, e.Offset, e.Segment, e.Tag, e.Text)
}

// Worst returns the highest severity in errs, or zero if errs is empty.
func Worst(errs []*Error) Severity {
	var w Severity
	for _, e := range errs {
		w = max(w, e.Severity)
	}
	return w
}

// AsError returns the *Error in err's chain, or nil.
func AsError(err error) *Error {
	var fault *Error
	if errors.As(err, &fault) {
		return fault
	}
	return nil
}
