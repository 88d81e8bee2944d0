package patterns

import (
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit/patterntest"
)

func TestASetMatchesLikeItsExpressions(t *testing.T) {
	for name, expressions := range map[string][]string{
		"case folding beyond ASCII": {`(?i)ask\w`, `(?i)[^a-z]kiss`},
		"runes of several bytes":    {`a[^\w]b.c`, `é€\d`, `(?i)É;\S`},
		"repetitions":               {`ab?cd`, `x(yz){2}w+v`, `\d{2,4}-\d*;;`},
		"anchors and no run":        {`^(ab|cde)`, `\bst\b`, `(?m)^;A$`, `one|two`},
		"a run of over 64 bits":     {`[a-f]{70}`},
		"more members than bits":    append(slices.Repeat([]string{`a;b`}, 70), `c\dd`),
	} {
		t.Run(name, func(t *testing.T) {
			reference := "(?:" + strings.Join(slices.Compact(slices.Clone(expressions)), ")|(?:") + ")"
			patterntest.Agree(t, reference, MustCompile(expressions...).Match)
		})
	}
}

func TestAnExpressionIsEvaluatedOnlyIfItsRunOccurs(t *testing.T) {
	s := MustCompile(`(?i)(^|[^A-Z])ST\*\d{3}\*`, `IEA;\d+;\d{9}`)
	for i := range s.members {
		s.members[i].Regexp = nil // evaluating it would panic
	}
	if s.Match([]byte("12;ST;345;st*12*;Stück*123*;9520001000010")) {
		t.Error("the text matches")
	}
}
