package infoset

import "fmt"

// Kind is the kind of an Item.
type Kind int

// The kinds of items.
const (
	Start       Kind = iota + 1 // a start tag
	End                         // an end tag
	Characters                  // text; an element's text may span several items
	Comment                     // a comment
	Instruction                 // a processing instruction; its target is Local
)

// Item is one information item of a document. Its slices are valid until the next call of Next.
type Item struct {
	Kind       Kind
	Prefix     string // namespace prefix of a Start or End item; may be empty
	Local      string // local name of a Start or End item, or the target of an Instruction
	Attributes []Attribute
	Text       []byte // text of a Characters, Comment or Instruction item, with LF line endings (XML 1.0 §2.11)
}

// Attribute is an attribute or namespace declaration, with its value normalised (XML 1.0 §3.3.3).
type Attribute struct {
	Prefix, Local, Value string
	Space                string // the namespace of the attribute; "" for a declaration
}

// Declares returns the prefix that a namespace declaration binds, or "" for the default namespace. The boolean result
// is false for an ordinary attribute.
func (a *Attribute) Declares() (prefix string, ok bool) {
	switch {
	case a.Prefix == "xmlns":
		return a.Local, true
	case a.Prefix == "" && a.Local == "xmlns":
		return "", true
	}
	return "", false
}

// SyntaxError describes a parse error and its position.
type SyntaxError struct {
	Offset int64 // byte offset
	Line   int   // counted from 1
	What   string
	Column int // in characters, counted from 1
}

func (e *SyntaxError) Error() string {
	return fmt.Sprintf("line %d, byte %d: %s", e.Line, e.Offset, e.What)
}
