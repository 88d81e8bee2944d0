package compare

import (
	"fmt"
	"slices"
	"strings"
)

// Fields builds the comparison of documents that are in different formats, and so have no segments in common. The
// caller compares their business facts and adds one Change, with Field set, for each fact that differs.
type Fields struct {
	r      Result
	listed int
}

// NewFields starts a comparison of documents in format before with documents in format after.
func NewFields(before, after string) *Fields {
	return &Fields{r: Result{Formats: []string{before, after}}}
}

// Add records a document. m.Kind is Added or Removed if only one side has it, and otherwise Changed; a Changed
// document without changes counts as equal. Only an invoice can make the result critical.
func (f *Fields) Add(m MessageResult, invoice bool) {
	r, n := &f.r, &f.r.Counts
	switch {
	case m.Kind == Added:
		n.MessagesAdded++
	case m.Kind == Removed:
		n.MessagesRemoved++
	case len(m.Changes) == 0:
		n.MessagesEqual++
		return
	default:
		n.MessagesChanged++
	}
	m.Headline = string(m.Kind)
	if m.Kind == Changed {
		m.Headline = FieldWords(m.Changes)
	}
	r.critical = r.critical || invoice && (m.Kind != Changed || Sensitive(m.Changes))
	for i := range m.Changes {
		if n.Facets == nil {
			n.Facets = map[Facet]int{}
		}
		n.Facets[m.Changes[i].Facet]++
	}
	keep := min(len(m.Changes), maxChanges-f.listed)
	n.ChangesLeftOut += len(m.Changes) - keep
	m.Changes, f.listed = m.Changes[:keep], f.listed+keep
	r.Messages = append(r.Messages, m)
}

// Result returns the finished comparison. Its class is Formatting if all facts agree.
func (f *Fields) Result() *Result {
	r := f.r
	r.classify(false)
	r.Formatting = []string{fmt.Sprintf("format %s → %s; only business facts are compared", r.Formats[0], r.Formats[1])}
	r.Headline = "same business facts in another format"
	if r.Class == Business {
		r.Headline = r.messageWords(len(r.Messages) + r.Counts.MessagesEqual)
	}
	return &r
}

// Sensitive reports whether any of the changes affects how much is paid or who is paid.
func Sensitive(changes []Change) bool {
	return slices.ContainsFunc(changes, func(c Change) bool { return c.Facet.Sensitive() })
}

// FieldWords summarises changed fields in one line. It shows no account number and only one total, because the
// summary is also sent by email.
func FieldWords(changes []Change) string {
	var parts []string
	lines, total := 0, false
	for i := range changes {
		switch c := &changes[i]; {
		case c.Line != "":
			lines++
		case c.Facet == Account:
			parts = append(parts, c.Name)
		case c.Facet == Due || c.Facet == Total || c.Facet == Amount:
			if !total {
				total, parts = true, append(parts, textChange{c.Before, c.After}.words(c.Name))
			}
		default:
			parts = append(parts, textChange{c.Before, c.After}.words(c.Name))
		}
	}
	if lines > 0 {
		parts = append(parts, plural(lines, "line", "lines"))
	}
	return strings.Join(parts, ", ")
}

// field prints a change of a business fact.
func (p *printer) field(c *Change) {
	where := c.Name
	if c.Line != "" {
		where = "line " + Clean(c.Line) + ", " + where
	}
	p.line(faint, fmt.Sprintf("  %s (%s)", Clean(where), Clean(c.Tag)))
	if c.Before != "" {
		p.line(red, "- "+Clean(c.Before))
	}
	if c.After != "" {
		p.line(green, "+ "+Clean(c.After))
	}
}
