package inspect

import (
	"fmt"
	"io"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/structure"
	"github.com/edigw/edigw/internal/platform/display"
)

// segment describes one segment in the output of Inspect.
type segment struct {
	Number   int        `json:"number"` // in the message, UNH or ST is 1
	Tag      string     `json:"tag"`
	Name     string     `json:"name,omitempty"`
	Offset   int64      `json:"offset"`
	Group    string     `json:"group,omitempty"` // path of segment groups or loops, such as 25, N1 or 2/3
	Values   []value    `json:"values"`
	Children []*segment `json:"children,omitempty"` // in a tree, the rest of the group that it opens

	raw     string
	places  []string // enclosing groups, outermost first
	opens   bool
	element bool // it is an XML element
	level   int  // nesting depth of a CPS or HL level
}

// maxLevels limits the nesting of CPS and HL levels. Deeper levels become siblings.
const maxLevels = 100

// value is a non-empty data value.
type value struct {
	Element    int    `json:"element"`
	Repetition int    `json:"repetition,omitempty"` // omitted for the first
	Component  int    `json:"component,omitempty"`  // only in a composite element
	Name       string `json:"name,omitempty"`
	Value      string `json:"value"`
	Meaning    string `json:"meaning,omitempty"` // of a code
}

// segmentsOf returns a message's segments with their names. places may be nil.
func segmentsOf(syntax string, b *edi.Body, places []structure.Place) []*segment {
	n := NamesOf(syntax)
	list := make([]*segment, 0, b.Len())
	for i := range b.Segments {
		s := &b.Segments[i]
		out := &segment{Number: int(s.Number), Tag: s.Tag(), Offset: s.Offset(), Values: []value{}, raw: string(visibleRunes(s.Raw()))}
		if name := n.Segment(out.Tag); name != out.Tag {
			out.Name = name
		}
		if places != nil {
			out.places, out.opens = places[i].Groups, places[i].Opens
			out.Group = strings.Join(out.places, "/")
		}
		for v := range s.Values() {
			if v.Text == "" {
				continue
			}
			w := value{Element: v.Element, Name: n.Element(out.Tag, v.Element, v.Component), Value: v.Text,
				Meaning: n.Code(out.Tag, v.Element, v.Component, v.Text)}
			if strings.HasPrefix(w.Name, "element ") {
				w.Name = ""
			}
			if v.Repetition > 1 {
				w.Repetition = v.Repetition
			}
			if v.Component > 1 || s.Components(v.Element) > 1 {
				w.Component = v.Component
			}
			out.Values = append(out.Values, w)
		}
		list = append(list, out)
	}
	return list
}

// treeOf nests segments under the segment that opens their group, and levels under their parent level (CPS 7166,
// HL02).
func treeOf(list []*segment) []*segment {
	root := &segment{}
	opened := map[string]*segment{} // the latest opening segment of each group path
	levels := map[string]*segment{}
	for _, s := range list {
		around := len(s.places)
		if s.opens {
			around--
		}
		parent := root
		for ; around > 0 && parent == root; around-- { // a group may lack the segment that opens it
			if above := opened[strings.Join(s.places[:around], "/")]; above != nil {
				parent = above
			}
		}
		if s.opens && (s.Tag == "CPS" || s.Tag == "HL") {
			if above := levels[s.value(2)]; above != nil && s.value(2) != "" && above.level < maxLevels {
				parent, s.level = above, above.level+1
			}
			levels[s.value(1)] = s
		}
		parent.Children = append(parent.Children, s)
		if s.opens {
			for group := range opened { // close the groups nested in the previous occurrence
				if strings.HasPrefix(group, s.Group+"/") {
					delete(opened, group)
				}
			}
			opened[s.Group] = s
		}
	}
	return root.Children
}

// value returns the first component of an element.
func (s *segment) value(element int) string {
	for _, v := range s.Values {
		if v.Element == element && v.Component <= 1 && v.Repetition <= 1 {
			return v.Value
		}
	}
	return ""
}

// writeSegments prints each segment's number, name and text.
func writeSegments(w io.Writer, list []*segment) error {
	for _, s := range list {
		name := s.Name
		if len(s.places) > 0 {
			name = strings.TrimSpace(name + " [" + s.Group + "]")
		}
		if !s.element {
			name = fmt.Sprintf("%-32s ", name)
		}
		if _, err := fmt.Fprintf(w, "  %5d  %s%s\n", s.Number, name, display.Printable(s.raw)); err != nil {
			return err
		}
	}
	return nil
}

// maxIndent limits the indentation of a tree.
const maxIndent = 24

// writeTree prints nested segments, with one line per value.
func writeTree(w io.Writer, list []*segment, depth int) error {
	margin := strings.Repeat("  ", min(depth, maxIndent)+1)
	for _, s := range list {
		group := ""
		if s.opens {
			group = " [" + s.Group + "]"
		}
		if _, err := fmt.Fprintf(w, "%s%d %s\n", margin, s.Number,
			strings.TrimRight(display.Printable(s.Tag)+" "+s.Name+group, " ")); err != nil {
			return err
		}
		for _, v := range s.Values {
			place := fmt.Sprint(v.Element)
			if v.Repetition > 0 {
				place += fmt.Sprintf("(%d)", v.Repetition)
			}
			if v.Component > 0 {
				place += fmt.Sprintf(".%d", v.Component)
			}
			meaning := ""
			if v.Meaning != "" {
				meaning = " (" + v.Meaning + ")"
			}
			name := v.Name
			if name != "" {
				name += ": "
			}
			if _, err := fmt.Fprintf(w, "%s    %-5s %s%s%s\n", margin, place, name, display.Printable(v.Value), meaning); err != nil {
				return err
			}
		}
		if err := writeTree(w, s.Children, depth+1); err != nil {
			return err
		}
	}
	return nil
}
