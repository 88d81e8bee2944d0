package difference

import (
	"slices"

	"github.com/edigw/edigw/internal/doc/compare"
)

// lineChange is a change with its place. content identifies it apart from that place.
type lineChange struct {
	change
	content, pack, line string
}

// lineTags are the segments that open a line in EDIFACT and X12.
var lineTags = []string{"LIN", "IT1", "PO1", "POC"}

// mergeEveryLine replaces a segment that was added to every line, or removed from every line, with one change. A sender's new
// mapping then gives the same difference, however many lines a document has.
func mergeEveryLine(m *compare.MessageResult, changes []lineChange) (merged []lineChange) {
	lines := 0
	for _, row := range m.Rows {
		if row.B != nil && slices.Contains(lineTags, row.B.Tag) {
			lines++
		}
	}
	places, count := map[lineChange]bool{}, map[string]int{}
	for _, c := range changes {
		if c.line == "" || c.field.Kind != compare.Added && c.field.Kind != compare.Removed {
			continue
		}
		if places[c] { // twice in one line
			count[c.content] = -len(changes)
		}
		places[c] = true
		count[c.content]++
	}
	listed := map[string]bool{}
	for _, c := range changes {
		if places[c] && count[c.content] == lines {
			if listed[c.content] {
				continue
			}
			listed[c.content] = true
			c.pack, c.line, c.field.Line = "", "every", ""
			c.value.Line, c.value.Package = "", ""
		}
		merged = append(merged, c)
	}
	return merged
}
