package structure

import (
	"slices"

	"github.com/edigw/edigw/edi"
)

// Place is the position of a segment in the group structure of its message.
type Place struct {
	Groups []string // the enclosing segment groups or loops, outermost first
	Opens  bool     // the segment starts the innermost group
}

// Outline returns the Place of every segment of b, the body of message i of ic, including the header and trailer. It
// returns nil if there is no table for the message type. An unexpected segment is assigned to the group of its
// predecessor. An out-of-order segment is assigned to its proper group, and the groups that it interrupts continue
// after it.
func (t *Tables) Outline(ic *edi.Interchange, i int, b *edi.Body, guide string) []Place {
	m := t.message(ic.Syntax, ic.Messages[i].Type, guide)
	if m == nil || b.Len() < 2 {
		return nil
	}
	c := checks.Get().(*check)
	defer checks.Put(c)
	c.m, c.severity, c.body = m, edi.SeverityNote, b
	c.stack = append(c.stack[:0], frame{g: &c.m.root, under: -1})
	places := make([]Place, b.Len())
	for c.at = 1; c.at < b.Len()-1; c.at++ {
		t := tagOf(b.Segments[c.at].RawTag())
		c.place(&b.Segments[c.at], t)
		c.found = c.found[:0] // they are Check's to tell
		p := &places[c.at]
		for f := range c.path {
			if len(p.Groups) == 0 { // only a group's first segment has its first item as the one met last
				p.Opens = f.at == 0 && f.g.tags[0] == t
			}
			p.Groups = append(p.Groups, f.g.name)
		}
		slices.Reverse(p.Groups)
	}
	c.m, c.body, c.found, c.last = nil, nil, nil, nil
	return places
}
