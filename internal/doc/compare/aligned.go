package compare

import (
	"cmp"
	"iter"

	"github.com/edigw/edigw/edi"
)

// Aligned pairs a segment of the original interchange with its counterpart in the later one, and gives the segment's
// name and changes. Its strings contain untrusted text from the partner; see Clean.
type Aligned struct {
	Kind                 Kind // empty if both sides are equal
	Tag, Name, Qualifier string
	Before, After        string // empty if that side lacks the segment, or if values are withheld
	Article              string // description of the article on the enclosing line item
	Changes              []Change
}

// AlignedEnvelope returns the envelope segments that differ.
func (r *Result) AlignedEnvelope() iter.Seq[Aligned] { return bySegment(r.Envelope) }

// AlignedMessage returns the line items that moved within m, followed by all segments of m. If r was produced by
// WithoutValues, AlignedMessage returns only the segments that differ.
func (r *Result) AlignedMessage(m *MessageResult) iter.Seq[Aligned] {
	if m.Rows == nil {
		return bySegment(m.Changes)
	}
	return func(yield func(Aligned) bool) {
		changes := map[[2]edi.Location][]Change{}
		for a := range bySegment(m.Changes) {
			if a.Kind == Moved && !yield(a) {
				return
			}
			changes[a.Changes[0].locations()] = a.Changes
		}
		d, article := dialectOf(r.syntax), ""
		for i, row := range m.Rows {
			s := cmp.Or(row.B, row.A)
			if d.level[s.Tag] > 0 {
				article = d.article(m.Rows[i+1:])
			}
			a := Aligned{Kind: row.Kind, Article: article}
			var at [2]edi.Location
			if row.A != nil {
				a.Before, at[0] = row.A.Write(r.syntax), row.A.Location
			}
			if row.B != nil {
				a.After, at[1] = row.B.Write(r.syntax), row.B.Location
			}
			a.Tag, a.Name, a.Qualifier = s.Tag, r.names.segment(s.Tag), r.names.code(s.Tag, 1, 1, s.value(1, 1))
			if a.Changes = changes[at]; !yield(a) {
				return
			}
		}
	}
}

// article is the first description of an item before the next line: IMD 7008, PID05.
func (d *dialect) article(rows []Row) string {
	for _, row := range rows {
		switch s := cmp.Or(row.B, row.A); {
		case d.level[s.Tag] > 0:
			return ""
		case s.Tag == "IMD" && s.value(3, 4) != "":
			return s.value(3, 4)
		case s.Tag == "PID" && s.value(5, 1) != "":
			return s.value(5, 1)
		}
	}
	return ""
}

// bySegment takes the changes of one segment together.
func bySegment(changes []Change) iter.Seq[Aligned] {
	return func(yield func(Aligned) bool) {
		for rest := changes; len(rest) > 0; {
			c, n := &rest[0], 1
			for c.Kind == Changed && c.Field == "" && n < len(rest) && rest[n].Tag == c.Tag && rest[n].locations() == c.locations() {
				n++
			}
			a := Aligned{Kind: c.Kind, Tag: c.Tag, Name: c.Name, Qualifier: c.Qualifier, Changes: rest[:n]}
			if c.Field != "" {
				a.Before, a.After = c.Before, c.After
			}
			if c.BeforeSegment != nil {
				a.Before = c.BeforeSegment.Text
			}
			if c.AfterSegment != nil {
				a.After = c.AfterSegment.Text
			}
			if rest = rest[n:]; !yield(a) {
				return
			}
		}
	}
}

// locations are those of the change's segment on either side.
func (c *Change) locations() (at [2]edi.Location) {
	for i, s := range []*SegmentText{c.BeforeSegment, c.AfterSegment} {
		if s != nil {
			at[i] = s.Location
		}
	}
	return at
}
