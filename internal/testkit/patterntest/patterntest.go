// Package patterntest compares a fast matcher with a plain regular expression.
package patterntest

import (
	"math/rand/v2"
	"regexp"
	"regexp/syntax"
	"slices"
	"testing"
	"unicode"
	"unicode/utf8"
)

// noise has delimiters, line breaks, invalid UTF-8, and the two runes beyond ASCII that fold to ASCII letters.
var noise = []string{
	"", "A", "s", "T", "0", "8", "_", " ", "\t", "\n", "\r\n", "\x00", "\x1D", "+", "*", "|", ";", "'", "~", ":",
	"é", "€", "\u017F", "\u212A", "\xC5", "\xBF", "\xE2\x84", "\xFF",
}

// Agree fails the test unless match and the reference expression agree on seeded texts that match it or nearly do.
func Agree(t *testing.T, reference string, match func([]byte) bool) {
	t.Helper()
	const texts = 20_000
	want := regexp.MustCompile(reference)
	tree, _ := syntax.Parse(reference, syntax.Perl) // it has been compiled
	g := generator{rand.New(rand.NewPCG(1, 2))}
	matches := 0
	for range texts {
		text := append(g.appendMatch([]byte(g.noise()), tree), g.noise()...)
		for range g.IntN(3) {
			at := g.IntN(len(text) + 1)
			text = slices.Replace(text, at, min(len(text), at+g.IntN(2)), []byte(g.noise())...)
		}
		got := match(text)
		if got != want.Match(text) {
			t.Fatalf("%q: got %t, unlike %s", text, got, reference)
		}
		if got {
			matches++
		}
	}
	if matches < texts/10 || matches > texts*9/10 {
		t.Errorf("%d of %d texts match %s, so one side is hardly tested", matches, texts, reference)
	}
}

type generator struct{ *rand.Rand }

func (g generator) noise() string {
	if g.IntN(4) == 0 {
		return ""
	}
	return noise[g.IntN(len(noise))]
}

// appendMatch appends a text that matches re, except for its anchors.
func (g generator) appendMatch(b []byte, re *syntax.Regexp) []byte {
	times := 1
	switch re.Op {
	case syntax.OpLiteral:
		for _, r := range re.Rune {
			for re.Flags&syntax.FoldCase != 0 && g.IntN(2) == 0 {
				r = unicode.SimpleFold(r)
			}
			b = utf8.AppendRune(b, r)
		}
	case syntax.OpCharClass:
		pair := re.Rune[2*g.IntN(len(re.Rune)/2):]
		return utf8.AppendRune(b, pair[0]+g.Int32N(min(pair[1]-pair[0], 300)+1))
	case syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		return append(b, noise[1+g.IntN(len(noise)-1)]...)
	case syntax.OpAlternate:
		return g.appendMatch(b, re.Sub[g.IntN(len(re.Sub))])
	case syntax.OpQuest:
		times = g.IntN(2)
	case syntax.OpStar:
		times = g.IntN(4)
	case syntax.OpPlus:
		times = 1 + g.IntN(3)
	case syntax.OpRepeat:
		times = re.Min + g.IntN(max(re.Max-re.Min, 0)+1)
	}
	for range times {
		for _, sub := range re.Sub {
			b = g.appendMatch(b, sub)
		}
	}
	return b
}
