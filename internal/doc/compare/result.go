package compare

import (
	"slices"

	"github.com/edigw/edigw/edi"
)

// Result holds the differences between an original and a later payload. Its JSON names are part of the API.
type Result struct {
	Class      Class           `json:"class"`
	Severity   Severity        `json:"severity"`
	Headline   string          `json:"words"`
	Identical  bool            `json:"identical"`            // the bytes are equal
	Fault      string          `json:"fault,omitempty"`      // why a side cannot be parsed
	Partial    string          `json:"partial,omitempty"`    // describes any part that was compared only by its digest
	Formatting []string        `json:"formatting,omitempty"` // formatting differences
	Formats    []string        `json:"formats,omitempty"`    // the formats of both sides, if they were compared by business facts
	Envelope   []Change        `json:"envelope,omitempty"`
	Messages   []MessageResult `json:"messages,omitempty"` // the messages that differ
	Counts     Counts          `json:"counts"`

	critical bool
	syntax   string
	names    Names
}

// Words returns a one-line summary of the differences, with the most severe change first.
func (r *Result) Words() string { return r.Headline }

// WithoutValues returns a redacted copy of r for users who are not allowed to view payloads. The copy keeps the class,
// severity, summary and counts, and the kind and location of each change.
func (r *Result) WithoutValues() *Result {
	out := *r
	out.Envelope = places(r.Envelope)
	out.Messages = slices.Clone(r.Messages)
	for i := range out.Messages {
		out.Messages[i].Changes = places(r.Messages[i].Changes)
		out.Messages[i].Rows = nil
	}
	return &out
}

func places(changes []Change) []Change {
	out := slices.Clone(changes)
	for i := range out {
		c := &out[i]
		c.Item, c.Before, c.After, c.BeforeText, c.AfterText = "", "", "", "", ""
		c.BeforeSegment, c.AfterSegment = c.BeforeSegment.place(), c.AfterSegment.place()
		c.Content = slices.Clone(c.Content)
		for j := range c.Content {
			c.Content[j].Text = ""
		}
	}
	return out
}

func (s *SegmentText) place() *SegmentText {
	if s == nil {
		return nil
	}
	return &SegmentText{Location: s.Location}
}

// Counts summarises a Result.
type Counts struct {
	MessagesEqual   int           `json:"messages_equal"`
	MessagesChanged int           `json:"messages_changed"`
	MessagesAdded   int           `json:"messages_added"`
	MessagesRemoved int           `json:"messages_removed"`
	SegmentsEqual   int           `json:"segments_equal"`
	SegmentsChanged int           `json:"segments_changed"`
	SegmentsAdded   int           `json:"segments_added"`
	SegmentsRemoved int           `json:"segments_removed"`
	Facets          map[Facet]int `json:"facets,omitempty"`           // number of changed segments or whole lines for each facet
	ChangesLeftOut  int           `json:"changes_left_out,omitempty"` // changes that are counted and classified but not listed
}

// Kind is the kind of change to a segment, line or message.
type Kind string

// The kinds of change.
const (
	Added   Kind = "added"
	Removed Kind = "removed"
	Changed Kind = "changed"
	Moved   Kind = "moved" // a line with the same content at a different position
)

// MessageResult describes the differences in one message.
type MessageResult struct {
	Kind            Kind     `json:"kind"`
	Type            string   `json:"type"`
	Reference       string   `json:"reference"`
	Number          string   `json:"number,omitempty"` // document number
	BeforeType      string   `json:"before_type,omitempty"`
	BeforeReference string   `json:"before_reference,omitempty"`
	BeforeNumber    string   `json:"before_number,omitempty"` // each Before field is set only if that value changed
	Headline        string   `json:"words"`
	Note            string   `json:"note,omitempty"`
	Changes         []Change `json:"changes,omitempty"`

	// Index is the position of a held message in its interchange, counted from 0. Only the review of a drift sets it.
	Index *int `json:"message_index,omitempty"`

	// Rows holds all aligned segments, including equal ones, for a side-by-side view.
	Rows []Row `json:"-"`

	onlySegments bool // Headline names added and removed segments, and nothing else differs
}

// Row is one row of a side-by-side view. A side is nil if that interchange does not contain the segment.
type Row struct {
	Kind Kind // empty if both sides are equal
	A, B *Segment
}

// Change is one element that changed, or one segment, group or line that was
// added, removed or moved as a whole.
type Change struct {
	Kind  Kind   `json:"kind"`
	Facet Facet  `json:"facet"`
	Tag   string `json:"tag"`
	Name  string `json:"name,omitempty"` // segment name

	// Field is set if a business fact was compared instead of a segment. It names the fact, such as totals.payable;
	// Tag is then its EN 16931 business term.
	Field string `json:"field,omitempty"`

	Package string `json:"package,omitempty"` // number of the enclosing package or level
	Line    string `json:"line,omitempty"`    // number of the enclosing line, preferably from the later payload
	Item    string `json:"item,omitempty"`    // item number of an added, removed or moved line
	Group   string `json:"group,omitempty"`   // segment group, such as NAD+PE

	Element     int    `json:"element,omitempty"` // counted from 1; zero for a whole segment
	Component   int    `json:"component,omitempty"`
	Repetition  int    `json:"repetition,omitempty"`
	ElementName string `json:"element_name,omitempty"`
	Qualifier   string `json:"qualifier,omitempty"` // description of the segment's qualifier

	Before     string `json:"before,omitempty"`
	After      string `json:"after,omitempty"`
	BeforeText string `json:"before_text,omitempty"` // description of a code
	AfterText  string `json:"after_text,omitempty"`
	SameValue  bool   `json:"same_value,omitempty"` // never set: a number with an equal value is not a change

	BeforeSegment *SegmentText  `json:"before_segment,omitempty"`
	AfterSegment  *SegmentText  `json:"after_segment,omitempty"`
	Segments      int           `json:"segments,omitempty"` // number of segments added, removed or moved
	Content       []SegmentText `json:"content,omitempty"`  // the first of those segments
}

// SegmentText is a segment written with its syntax's default delimiters, and its position in the payload.
type SegmentText struct {
	Text     string       `json:"text"`
	Location edi.Location `json:"location"`
}

// Names holds functions that describe segments, elements and codes, such as edifact.SegmentName, ElementName and
// CodeText. Any of the functions may be nil.
type Names struct {
	Segment func(tag string) string
	// Element names an element or component.
	Element func(tag string, element, component int) string
	// Code returns the description of a code at that position, or "".
	Code func(tag string, element, component int, value string) string
}

func (n Names) segment(tag string) string {
	if n.Segment == nil {
		return ""
	}
	return n.Segment(tag)
}

func (n Names) element(tag string, element, component int) string {
	if n.Element == nil {
		return ""
	}
	return n.Element(tag, element, component)
}

func (n Names) code(tag string, element, component int, value string) string {
	if n.Code == nil || value == "" {
		return ""
	}
	return n.Code(tag, element, component, value)
}
