package segments

import "github.com/edigw/edigw/edi"

// segment is a segment as the mappers read it: a stretch of a block of text in
// which values lie between separators. Values are pieces of the block and cost
// nothing. The edi.Segment says where it stands. It is valid while it is visited.
type segment struct {
	*edi.Segment
	tag    string
	block  string
	parts  []int32 // where each value of the segments in block starts, tags left out
	first  []int32 // the first part of each of its elements
	last   int32   // behind its last part
	end    int32   // in block
	odd    odd
	joined bool // a separator in it is data, which only the edi.Segment knows
	read   consumed
}

// odd is what keeps values from being found by counting parts.
type odd uint8

const (
	oddEscaped  odd = 1 << iota // a value may hold one of our separators: ask the edi.Segment
	oddRepeated                 // an element is repeated
)

// regular reports whether the values of s can be found by counting parts.
func (s *segment) regular() bool { return s.odd == 0 && !s.joined }

// get consumes and returns component c of element e, both from 1, in its first repetition. An absent value is "".
func (s *segment) get(e, c int) string {
	if !s.regular() {
		return s.repetition(e, 1, c)
	}
	part, ok := s.part(e, c)
	if !ok {
		return ""
	}
	s.read.parts |= 1 << uint32(part-s.first[0])
	return s.block[s.parts[part]:s.behind(part)]
}

// part returns the index in s.parts of a value of a regular segment, and false if the value is absent.
func (s *segment) part(e, c int) (int32, bool) {
	if e > len(s.first) {
		return 0, false
	}
	part, next := s.first[e-1]+int32(c-1), s.last
	if e < len(s.first) {
		next = s.first[e]
	}
	return part, part < next
}

// repetition is get for repetition r of the element.
func (s *segment) repetition(e, r, c int) string {
	if s.regular() {
		return s.getIf(r == 1, e, c)
	}
	if e > len(s.first) && !s.joined {
		return ""
	}
	s.read.positions = append(s.read.positions, position{e, r, c})
	if s.odd&oddEscaped != 0 || s.joined {
		return s.GetRep(e, r, c)
	}
	part, next := s.first[e-1], s.last
	if e < len(s.first) {
		next = s.first[e]
	}
	element := s.block[s.parts[part]:s.behind(next-1)]
	from := 0
	for i := 0; i < len(element); i++ {
		switch element[i] {
		case behindCom:
			if r == 1 {
				if c == 1 {
					return element[from:i]
				}
				c--
			}
			from = i + 1
		case behindRep:
			if r == 1 {
				if c == 1 {
					return element[from:i]
				}
				return ""
			}
			r--
			from = i + 1
		}
	}
	if r == 1 && c == 1 {
		return element[from:]
	}
	return ""
}

// behind is where part ends.
func (s *segment) behind(part int32) int32 {
	if part+1 < s.last {
		return s.parts[part+1] - 1
	}
	return s.end
}

// elements is how many elements there are, trailing empty ones not counted.
func (s *segment) elements() int {
	if s.odd&oddEscaped != 0 {
		return s.Elements()
	}
	return len(s.first)
}

// recode makes get use the true character set of b; see edi.Body.Recode. The digests have been computed by then.
func (s *segment) recode(b *edi.Body) {
	if recoded := b.Recode(s.Segment); recoded != nil {
		s.Segment, s.odd = recoded, s.odd|oddEscaped
	}
}
