package web

import (
	"net/http"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/partners"
)

const (
	// OutlineBytes is the number of payload bytes shown at a time. Each portion is extended to the end of a segment.
	OutlineBytes = 32 << 10
	// maxOutlined bytes are parsed for a person: all of it is read for each stretch that is shown.
	maxOutlined = 8 << 20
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

// messageSegments reads a stored payload by the partner's settings of today.
func (c *call) messageSegments() error {
	k, err := c.key()
	if err != nil {
		return err
	}
	v, err := chosen(k, c.digest)
	if err != nil {
		return err
	}
	from := max(0, min(c.whole("offset"), v.Length-1)) // a finding may point behind the end
	var by *partners.Partner
	base, length := from, min(2*OutlineBytes, v.Length-from)
	if v.Length <= maxOutlined {
		base, length = 0, v.Length
		if by, err = c.api.Partners.Get(c.ctx(), k.Partner); err != nil {
			return err
		}
	}
	p := storedAs(k.Partner, v)
	out, err := c.outline(by, p, base, length, from)
	if err != nil {
		return err
	}
	if _, err := c.recordRead(k.ID, p); err != nil {
		return err
	}
	out.Bytes, out.Parsed = v.Length, by != nil
	for i := range out.Segments {
		s := &out.Segments[i]
		s.Offset += base
		out.Next = s.Offset + s.Length
	}
	if out.Next >= v.Length {
		out.Next = 0
	}
	return c.reply(http.StatusOK, out)
}

// outline has one payload in memory at a time, however many people look.
func (c *call) outline(by *partners.Partner, p stored, base, length, from int64) (*Outline, error) {
	c.api.outlining.Lock()
	defer c.api.outlining.Unlock()
	text, err := c.api.Journal.Payload(c.ctx(), p.partner, p.id, p.month, p.offset+base, length)
	if err != nil {
		return nil, err
	}
	return c.api.Outline(by, text, from-base)
}
