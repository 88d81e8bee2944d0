package structure

import "github.com/edigw/edigw/edi"

// Item is a position in a message: a segment, or a group that starts with that segment.
type Item struct {
	Tag     string
	Members []Item // of a group, beginning with its trigger; nil for a segment
}

// Items returns the positions between the header and trailer of a message type, in order, or nil if there is no table
// for the type. See Check for guide.
func (t *Tables) Items(syntax string, m *edi.MessageType, guide string) []Item {
	if table := t.message(syntax, m, guide); table != nil {
		return itemsOf(&table.root)
	}
	return nil
}

func itemsOf(g *group) []Item {
	list := make([]Item, len(g.items))
	for i, it := range g.items {
		if list[i].Tag = it.tag.String(); it.group != nil {
			list[i].Members = itemsOf(it.group)
		}
	}
	return list
}

// Lengths returns the maximum length of each component of each element of a segment. A simple element has one
// component. The result is nil if the message type has no table, or the table does not describe the segment.
func (t *Tables) Lengths(syntax string, m *edi.MessageType, guide, segmentTag string) (lengths [][]int) {
	table := t.message(syntax, m, guide)
	if table == nil {
		return nil
	}
	if s := table.root.segment(tagOf([]byte(segmentTag))); s != nil {
		for _, e := range s.elements {
			list := make([]int, len(e.components))
			for i, c := range e.components {
				list[i] = c.max
			}
			lengths = append(lengths, list)
		}
	}
	return lengths
}

// segment returns the description of a segment in g or its groups, or nil.
func (g *group) segment(t tag) *segment {
	for _, it := range g.items {
		if it.group != nil {
			if s := it.group.segment(t); s != nil {
				return s
			}
		} else if it.tag == t {
			return it.segment
		}
	}
	return nil
}
