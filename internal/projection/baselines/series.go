package baselines

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// Series holds the observations of one series of references: its sequential runs (strands) and the numbers that do not
// belong to any strand.
//
// A sender may use several counters in one series, for example one per sub-address, or may restart its counter each
// year. Each counter is a strand. Random numbers do not form a strand.
type Series struct {
	Strands []*Strand `json:"strands,omitempty"`
	Loose   []Seen    `json:"loose,omitempty"` // recent numbers that fit no strand
	Width   int       `json:"width,omitempty"`
	Wraps   []Wrap    `json:"wraps,omitempty"` // recent restarts
	Numbers int       `json:"numbers"`         // numbers received, including duplicates
	Late    []int64   `json:"late,omitempty"`  // recent delays of out-of-order numbers, in seconds
}

// Seen is a received number.
type Seen struct {
	N  int64     `json:"n"`
	At time.Time `json:"at"`
}

// Wrap records that a strand has restarted and is reusing its numbers.
type Wrap struct {
	At      time.Time `json:"at"`
	Numbers int64     `json:"numbers"` // highest number before the restart
	Days    float64   `json:"days"`    // interval between two uses of a number
}

const (
	minFirstStrand = 12 // nearly consecutive numbers that form the first strand of a series
	minLaterStrand = 4  // and each further strand
	maxJump        = 60 // steps that a strand may skip; a number further ahead belongs to another counter
)

// Limits on the stored state of a series. The oldest entries are dropped.
const (
	maxLoose   = 24
	maxDelays  = 40
	maxWraps   = 8
	maxStrands = 6
	maxMissing = 300 // for each strand
)

// The bounds of Series.Settle.
const (
	minSettle = 30 * time.Minute
	maxSettle = 48 * time.Hour
)

// Counts reports whether the sender uses sequential references.
func (s *Series) Counts() bool { return len(s.Strands) > 0 }

// add records a number. Numbers must be added in order of arrival. The first case that applies is used: the number
// contains the date, was missing, continues a strand, wraps a strand around, is a duplicate, or fits no strand.
func (s *Series) add(n int64, width int, at time.Time) {
	s.Numbers++
	if containsDate(n, at) {
		return
	}
	s.Width = max(s.Width, width)
	for _, x := range s.Strands { // first, because the number might also continue another strand
		if i := slices.IndexFunc(x.Wait, func(m Missing) bool { return m.N == n }); i >= 0 {
			s.recordDelay(at.Sub(x.Wait[i].At))
			x.Wait = slices.Delete(x.Wait, i, i+1)
			x.Last = at
			s.moveToFront(x)
			return
		}
	}
	for _, x := range s.Strands {
		if ahead := n - x.Head; ahead > 0 && ahead <= maxJump*x.Step && ahead%x.Step == 0 {
			x.advance(n, at)
			s.moveToFront(x)
			return
		}
	}
	for _, x := range s.Strands {
		if top := x.wrapLimit(n); top > 0 {
			s.recordWrap(x, top, at)
			x.wrapAround(n, top, at)
			s.moveToFront(x)
			return
		}
	}
	for _, x := range s.Strands {
		if n <= x.Head && n >= max(x.Low, x.Head-maxJump*x.Step) { // a duplicate
			x.Last = at
			return
		}
	}
	s.addLoose(n, at)
}

// containsDate reports whether a number contains the date of its arrival, or of the day before, as YYMMDD. Such numbers
// are not consecutive from one day to the next.
func containsDate(n int64, at time.Time) bool {
	digits := strconv.FormatInt(n, 10)
	for _, day := range []time.Time{at, at.AddDate(0, 0, -1)} {
		if strings.Contains(digits, day.UTC().Format("060102")) {
			return true
		}
	}
	return false
}

// moveToFront makes x the first strand. If a number could continue several strands, the most recently used one takes
// it.
func (s *Series) moveToFront(x *Strand) {
	i := slices.Index(s.Strands, x)
	copy(s.Strands[1:i+1], s.Strands[:i])
	s.Strands[0] = x
}

// recordDelay records how late an out-of-order number arrived.
func (s *Series) recordDelay(d time.Duration) {
	if d > 0 {
		s.Late = append(s.Late, int64(d/time.Second))
		s.Late = s.Late[max(0, len(s.Late)-maxDelays):]
	}
}

// Settle returns how long a number may be missing before it counts as lost: twice the longest recent delay of an
// out-of-order number. The longest eighth of the delays and one more are ignored, since those interchanges were
// probably lost and then resent.
func (s *Series) Settle() time.Duration {
	late := slices.Sorted(slices.Values(s.Late))
	late = late[:max(0, len(late)-1-len(late)/8)]
	if len(late) == 0 {
		return minSettle
	}
	return min(max(minSettle, 2*time.Duration(late[len(late)-1])*time.Second), maxSettle)
}

// recordWrap records how long a counter took to reach top. If only part of the cycle was seen, the duration is
// extrapolated, provided that the part is at least a fifth.
func (s *Series) recordWrap(x *Strand, top int64, at time.Time) {
	part := float64(x.Head-x.Low) / float64(top)
	if part < 0.2 {
		return
	}
	s.Wraps = append(s.Wraps, Wrap{At: at, Numbers: top, Days: at.Sub(x.Since).Hours() / 24 / min(1, part)})
	s.Wraps = s.Wraps[max(0, len(s.Wraps)-maxWraps):]
}

// addLoose records a number that fits no strand, and starts a new strand if enough such numbers fit each other.
func (s *Series) addLoose(n int64, at time.Time) {
	if slices.ContainsFunc(s.Loose, func(o Seen) bool { return o.N == n }) {
		return
	}
	s.Loose = append(s.Loose, Seen{n, at})
	s.Loose = s.Loose[max(0, len(s.Loose)-maxLoose):]
	need := minFirstStrand
	if s.Counts() {
		need = minLaterStrand
	}
	x := findStrand(s.Loose, need)
	if x == nil {
		return
	}
	s.Loose = slices.DeleteFunc(s.Loose, func(o Seen) bool { return o.N >= x.Low && o.N <= x.Head })
	if i := slices.IndexFunc(s.Strands, func(old *Strand) bool { return x.Head < old.Head && old.Head-x.Low > maxJump }); i >= 0 && x.Low <= maxJump {
		s.recordWrap(s.Strands[i], s.Strands[i].Head, at) // restarted below its limit, for example at a new year
	}
	s.Strands = append([]*Strand{x}, s.Strands...)
	s.Strands = s.Strands[:min(len(s.Strands), maxStrands)]
}

// takeOverdue removes and returns the numbers that have been missing for longer than Settle, grouped by gap.
func (s *Series) takeOverdue(now time.Time) (gaps [][]Missing) {
	settle := s.Settle()
	for _, x := range s.Strands {
		var keep []Missing
		for _, m := range x.Wait {
			if m.At.Add(settle).After(now) {
				keep = append(keep, m)
				continue
			}
			if n := len(gaps); n > 0 && gaps[n-1][0].Before == m.Before && gaps[n-1][0].After == m.After {
				gaps[n-1] = append(gaps[n-1], m)
			} else {
				gaps = append(gaps, []Missing{m})
			}
		}
		x.Wait = keep
	}
	return gaps
}

// nextDue returns when the first missing number becomes overdue, or the zero time if none is missing.
func (s *Series) nextDue() (at time.Time) {
	settle := s.Settle()
	for _, x := range s.Strands {
		for _, m := range x.Wait {
			if end := m.At.Add(settle); at.IsZero() || end.Before(at) {
				at = end
			}
		}
	}
	return at
}
