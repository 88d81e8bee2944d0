package compare

import (
	"cmp"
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

// VersionWords summarises the changed fields of two versions of a document in the style of a segment comparison, such
// as "total 1 670.76 → 1 770.72 EUR, 2 prices changed". Like FieldWords, it shows no account number.
func VersionWords(changes []Change, currencyBefore, currencyAfter string) string {
	var total, due *moneyChange
	var fields []Change
	lines, otherLines := tally{counts: map[Facet]int{}}, 0
	for _, c := range changes {
		sum := func() *moneyChange {
			return &moneyChange{before: money(c.Before, 0), after: money(c.After, 0), currencyA: currencyBefore, currencyB: currencyAfter}
		}
		switch {
		case c.Line != "" && (c.Facet == Price || c.Facet == Quantity):
			lines.counts[c.Facet]++
			if c.Field == "lines.quantity" {
				lines.quantity = quantityWords(c.Line, c.Before, c.After)
			}
		case c.Line != "":
			otherLines++
		case c.Facet == Total:
			total = cmp.Or(total, sum())
		case c.Facet == Due:
			due = sum()
		case c.Facet != Amount || total == nil && due == nil: // subtotals follow the totals, and repeat them
			fields = append(fields, c)
		}
	}
	var parts []string
	if total != nil {
		parts = append(parts, total.words("total"))
	}
	if due != nil && (total == nil || *due != *total) {
		parts = append(parts, due.words("due"))
	}
	if len(fields) > 0 {
		parts = append(parts, FieldWords(fields))
	}
	if lines.say(&parts, Price, Quantity); otherLines > 0 {
		parts = append(parts, plural(otherLines, "line", "lines"))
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
