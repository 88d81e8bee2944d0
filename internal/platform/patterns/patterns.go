// Package patterns searches long texts for rare regular expressions. Package regexp skips ahead only to a literal prefix,
// and otherwise reads a few megabytes a second.
package patterns

import (
	"regexp"
	"regexp/syntax"
	"slices"
	"unicode/utf8"
)

// Set is a list of regular expressions. One pass of the shift-and algorithm looks for a run of characters that each of them
// requires, and only those whose run occurs are evaluated.
type Set struct {
	members []member
	// Each bit stands for one character of one run.
	first   uint64      // the first characters
	accepts [256]uint64 // the characters that a rune can match, by its first byte
}

type member struct {
	*regexp.Regexp
	last uint64 // the last character of its run, or 0 if it has none
}

// MustCompile returns a set, or panics if an expression is invalid. An expression is fast if it is anchored, or if its
// first run of characters or classes outside alternatives and variable repetitions is rare. The runs share 64 bits, so list
// short ones first.
func MustCompile(expressions ...string) *Set {
	s := &Set{}
	used := 0
	for i, expression := range expressions {
		m := member{Regexp: regexp.MustCompile(expression)}
		run := requiredRun(expression)
		s.first |= 1 << used
		for _, character := range run[:min(len(run), (64-used)/(len(expressions)-i))] {
			m.last = 1 << used
			used++
			// These two runes are the only ones beyond ASCII whose case folds to an ASCII letter.
			beyondASCII := slices.Max(character.Rune) >= utf8.RuneSelf || character.MatchRune('\u017F') || character.MatchRune('\u212A')
			for c := range s.accepts {
				if c >= utf8.RuneSelf && beyondASCII || character.MatchRune(rune(c)) {
					s.accepts[c] |= m.last
				}
			}
		}
		s.members = append(s.members, m)
	}
	return s
}

// requiredRun returns the first run of several single characters that every match of a valid expression contains. A later
// run may be longer, but is more often a common value, such as nine digits.
func requiredRun(expression string) (run []syntax.Inst) {
	tree, _ := syntax.Parse(expression, syntax.Perl) // it has been compiled
	terms := []*syntax.Regexp{tree}
	if tree.Op == syntax.OpConcat {
		terms = tree.Sub
	}
	for _, term := range terms {
		program, _ := syntax.Compile(term.Simplify()) // likewise
		if slices.ContainsFunc(program.Inst, func(i syntax.Inst) bool { return i.Op == syntax.InstAlt }) {
			if len(run) > 1 {
				break
			}
			run = nil
			continue
		}
		run = append(run, slices.DeleteFunc(program.Inst, func(i syntax.Inst) bool { return len(i.Rune) == 0 })...)
	}
	return run
}

// Match reports whether text contains a match of any of the expressions.
func (s *Set) Match(text []byte) bool {
	var state, seen uint64
	for i := 0; i < len(text); i++ {
		state = (state<<1 | s.first) & s.accepts[text[i]]
		seen |= state
		if text[i] >= utf8.RuneSelf {
			_, size := utf8.DecodeRune(text[i:])
			i += size - 1
		}
	}
	return slices.ContainsFunc(s.members, func(m member) bool { return seen&m.last == m.last && m.Match(text) })
}
