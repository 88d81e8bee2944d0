package ubl

import "fmt"

// The kinds of remark.
const (
	Missing = "missing"  // the value is required by EN 16931 but missing from the document
	Derived = "derived"  // the value is missing from the document and was computed from other values
	LeftOut = "left_out" // the value was omitted because UBL has no element for it

	Inconsistent = "inconsistent" // the total contradicts the other amounts, so the file does not add up
)

// Remark describes a difference between a document and its UBL file.
type Remark struct {
	Kind  string `json:"kind"`            // Missing, Derived, LeftOut or Inconsistent
	Term  string `json:"term,omitempty"`  // the EN 16931 business term or group, such as BT-131 or BG-23
	Line  int    `json:"line,omitempty"`  // the first affected line, from 1; 0 for the document
	Count int    `json:"count,omitempty"` // the number of affected lines
	Text  string `json:"text"`            // a human-readable description
}

func (r Remark) String() string {
	switch {
	case r.Count > 1:
		return fmt.Sprintf("%s: line %d and %d more: %s", r.Kind, r.Line, r.Count-1, r.Text)
	case r.Line > 0:
		return fmt.Sprintf("%s: line %d: %s", r.Kind, r.Line, r.Text)
	}
	return r.Kind + ": " + r.Text
}

// Unfit is the error for a document that cannot be written as valid UBL. Reason is an explanation for the operator.
type Unfit struct{ Reason string }

func (e *Unfit) Error() string { return "cannot write the document as UBL: " + e.Reason }

// remarks gathers them: one for each kind, term and text, however many lines it is
// true of.
type remarks struct {
	list []Remark
	at   map[Remark]int // Kind, Term and Text alone: position in list
}

// add remarks something of line i of Document.Lines, or of the document where i < 0.
func (r *remarks) add(kind, term string, i int, text string) {
	key := Remark{Kind: kind, Term: term, Text: text}
	if at, is := r.at[key]; is {
		if i >= 0 {
			r.list[at].Count++
		}
		return
	}
	if r.at == nil {
		r.at = map[Remark]int{}
	}
	r.at[key] = len(r.list)
	if i >= 0 {
		key.Line, key.Count = i+1, 1
	}
	r.list = append(r.list, key)
}
