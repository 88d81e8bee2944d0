package chain

import (
	"slices"
	"strings"
	"unicode"
)

// SameNumber reports whether two document numbers are equal but for case, spaces, punctuation and leading zeros.
// 2026-0410 equals both 2026-410 and 20260410.
func SameNumber(a, b string) bool {
	if a == b {
		return true
	}
	x := normalise(a, true)
	return x != "" && (x == normalise(b, true) || normalise(a, false) == normalise(b, false))
}

// normalise returns the letters and digits of a number in upper case, without the zeros that begin a run of digits. If
// split is true, punctuation ends a run.
func normalise(number string, split bool) string {
	var b strings.Builder
	inRun := false
	for _, r := range number {
		switch {
		case r == '0' && !inRun:
		case unicode.IsDigit(r) || unicode.IsLetter(r):
			b.WriteRune(unicode.ToUpper(r))
			inRun = unicode.IsDigit(r)
		case split:
			inRun = false
		}
	}
	return b.String()
}

// NumberSet is a set of document numbers that ignores their spelling. The zero value is empty.
type NumberSet struct {
	index    numberIndex[string]
	hasEmpty bool // index omits the empty number
}

// Add adds a number.
func (s *NumberSet) Add(number string) {
	s.index.add(number, number)
	s.hasEmpty = s.hasEmpty || number == ""
}

// Has reports whether [SameNumber] holds for the number and a member.
func (s *NumberSet) Has(number string) bool {
	return number == "" && s.hasEmpty ||
		slices.ContainsFunc(s.index.findAll(number), func(member string) bool { return SameNumber(number, member) })
}

// numberIndex finds values by a document number in any spelling.
type numberIndex[T comparable] struct {
	spellings [3]map[string][]T
}

func spellingsOf(number string) [3]string {
	return [3]string{number, normalise(number, true), normalise(number, false)}
}

func (x *numberIndex[T]) add(number string, value T) {
	for i, key := range spellingsOf(number) {
		if x.spellings[i] == nil {
			x.spellings[i] = map[string][]T{}
		}
		if list := x.spellings[i][key]; key != "" && !slices.Contains(list, value) {
			x.spellings[i][key] = append(list, value)
		}
	}
}

// findAll returns the values that have this number in any spelling, some of them repeatedly.
func (x *numberIndex[T]) findAll(number string) (list []T) {
	for i, key := range spellingsOf(number) {
		list = append(list, x.spellings[i][key]...)
	}
	return list
}

// find returns the values that have exactly this number, or else those that have it in another spelling.
func (x *numberIndex[T]) find(number string) []T {
	for i, key := range spellingsOf(number) {
		if list := x.spellings[i][key]; list != nil {
			return list
		}
	}
	return nil
}
