package compare

import (
	"fmt"
	"slices"
	"strings"

	"github.com/edigw/edigw/edi"
)

// maxTold is how many messages or envelope elements a headline names.
const maxTold = 3

// words is the line of the whole result.
func (r *Result) words(a, b *Interchange, respelled bool) string {
	line := ""
	switch r.Class {
	case "":
		line = "no difference"
	case Formatting:
		line = "same segments: " + strings.Join(r.Formatting, ", ")
		if respelled {
			line = "same values: " + strings.Join(r.Formatting, ", ")
		} else if r.syntax == edi.SyntaxXML {
			line = "same elements: white space, comments, namespace prefixes or encoding"
		} else if len(r.Formatting) == 0 {
			line += "line breaks, padding or empty elements"
		}
	case Envelope:
		line = "envelope only: " + r.envelopeWords()
	case DifferentDocument:
		withParties := foreign(a.Envelope, b.Envelope)
		line = "different document: " + about(a, withParties) + " → " + about(b, withParties)
	case Business:
		line = r.messageWords(max(len(a.Messages), len(b.Messages)))
	}
	if r.Partial != "" {
		line += " (" + r.Partial + ")"
	}
	return line
}

// isPassword reports whether a change is to UNB S005, ISA02 or ISA04. A headline omits their values, because it is sent in
// events and emails.
func isPassword(c *Change) bool {
	return c.Tag == "UNB" && c.Element == 6 || c.Tag == "ISA" && (c.Element == 2 || c.Element == 4)
}

// envelopeWords: preparation time 1015 → 1345.
func (r *Result) envelopeWords() string {
	var parts []string
	told := map[string]bool{}
	for i := range r.Envelope {
		c := &r.Envelope[i]
		what := headerNames[headerPlace{c.Tag, c.Element, c.Component}]
		switch {
		case what == "" && c.ElementName != "":
			what = c.ElementName
		case what == "":
			what = c.Tag
		}
		part := what + " " + string(c.Kind)
		switch {
		case c.Kind == Changed && !isPassword(c):
			part = fmt.Sprintf("%s %s → %s", what, quoteNone(short(c.Before)), quoteNone(short(c.After)))
		case c.Kind == Moved:
			part = "order of messages"
		}
		if told[part] { // UNH and UNT say the same
			continue
		}
		told[part] = true
		parts = append(parts, part)
	}
	return some(parts)
}

// messageWords: the words of the one message, or 2 of 40 messages: RG-3 ….
func (r *Result) messageWords(of int) string {
	if of <= 1 && len(r.Messages) == 1 {
		return r.Messages[0].Headline
	}
	differs := func(m MessageResult) bool {
		return m.Kind != Changed || m.BeforeNumber != "" || m.Headline != r.Messages[0].Headline
	}
	if len(r.Messages) > 0 && r.Messages[0].onlySegments && !slices.ContainsFunc(r.Messages, differs) {
		return fmt.Sprintf("%s in %d of %d messages", r.Messages[0].Headline, len(r.Messages), of)
	}
	var parts []string
	for i := range r.Messages {
		m := &r.Messages[i]
		name := m.Number
		if name == "" {
			name = m.Reference
		}
		if m.BeforeNumber != "" {
			name = m.BeforeNumber + " → " + name
		}
		parts = append(parts, short(name)+" "+m.Headline)
	}
	return fmt.Sprintf("%d of %d messages: %s", len(r.Messages), of, some(parts))
}

// some joins the first parts and counts the rest.
func some(parts []string) string {
	if n := len(parts) - maxTold; n > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(parts[:maxTold], "; "), n)
	}
	return strings.Join(parts, "; ")
}

// about names what an interchange holds and, optionally, its sender and recipient.
func about(ic *Interchange, withParties bool) string {
	what := "no message"
	if len(ic.Messages) > 0 {
		m := &ic.Messages[0]
		what = strings.TrimSpace(short(m.Type.Type) + " " + short(m.Number))
		if n := len(ic.Messages) - 1; n > 0 {
			what += fmt.Sprintf(" and %d more", n)
		}
	}
	if !withParties || ic.Envelope.Syntax == edi.SyntaxXML && ic.Envelope.Sender.ID == "" {
		return what
	}
	return fmt.Sprintf("%s from %s to %s", what, quoteNone(short(ic.Envelope.Sender.ID)), quoteNone(short(ic.Envelope.Recipient.ID)))
}
