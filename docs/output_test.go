package docs_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

const wildcard = "…"

// masks hide the parts of the output that change between runs.
var masks = []struct {
	pattern     *regexp.Regexp
	replacement string
}{
	{regexp.MustCompile(`\b[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}\b`), "<uuid>"},
	{regexp.MustCompile(`\b\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d(\.\d+)?Z`), "<time>"},
	{regexp.MustCompile(`\bedigw_[pt]_[A-Za-z0-9_-]{43}`), "<token>"},
	{regexp.MustCompile(`\btook=\S+`), "took=<duration>"},
	{regexp.MustCompile(`^Date: .*$`), "Date: <time>"},
	{regexp.MustCompile(`\s+`), " "}, // column widths depend on the contents
}

func masked(line string) string {
	for _, m := range masks {
		line = m.pattern.ReplaceAllString(line, m.replacement)
	}
	return strings.TrimSpace(line)
}

func outputLines(s string) []string {
	if s = strings.Trim(s, "\r\n"); s == "" {
		return nil
	}
	return strings.Split(strings.ReplaceAll(s, "\r\n", "\n"), "\n")
}

func isWildcard(line string) bool { return strings.TrimSpace(line) == wildcard }

func lineMatches(want, got string) bool {
	pattern := "^" + strings.ReplaceAll(regexp.QuoteMeta(masked(want)), wildcard, ".*") + "$"
	return regexp.MustCompile(pattern).MatchString(masked(got))
}

// matches reports whether the lines got match the expected lines, which may contain wildcards.
func matches(want, got []string) bool {
	switch {
	case len(want) == 0:
		return len(got) == 0
	case isWildcard(want[0]):
		return matches(want[1:], got) || len(got) > 0 && matches(want, got[1:])
	}
	return len(got) > 0 && lineMatches(want[0], got[0]) && matches(want[1:], got[1:])
}

// refresh returns expected lines that match got and differ from want as little as possible. Lines that still match
// keep their wildcards, and any other line is replaced by the most similar line of got.
func refresh(want, got []string) []string {
	if len(want) == 0 {
		return got
	}
	var bestWant, bestGot, bestScore int
	for i, w := range want {
		for j, g := range got {
			if score := similarity(w, g); score > bestScore {
				bestWant, bestGot, bestScore = i, j, score
			}
		}
	}
	switch {
	case matches(want, got):
		return want
	case bestScore == 0:
		return got
	}
	line := want[bestWant]
	if !lineMatches(line, got[bestGot]) {
		line = got[bestGot]
	}
	return slices.Concat(
		refresh(want[:bestWant], got[:bestGot]), []string{line}, refresh(want[bestWant+1:], got[bestGot+1:]))
}

// similarity counts the words that two lines share, and ranks a matching line above any other.
func similarity(want, got string) (score int) {
	switch {
	case isWildcard(want):
		return 0
	case lineMatches(want, got):
		return 1 << 20
	}
	words := strings.Fields(masked(got))
	for word := range strings.FieldsSeq(strings.ReplaceAll(masked(want), wildcard, " ")) {
		if slices.Contains(words, word) {
			score++
		}
	}
	return score
}

// withOutputs returns the page's source with the contents of some blocks replaced.
func (p *page) withOutputs(contents map[*block][]string) string {
	lines := strings.Split(p.source, "\n")
	for _, b := range slices.Backward(p.blocks) {
		if content, ok := contents[b]; ok {
			lines = slices.Replace(lines, b.line, b.line+strings.Count(b.text, "\n"), content...)
		}
	}
	return strings.Join(lines, "\n")
}

func TestRefreshChangesOnlyStaleLines(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, want, got, refreshed string }{
		{"still matches", "…|b …", "a|b 1", "…|b …"},
		{"column widths", "a  b", "a      b", "a  b"},
		{"one line changed", "201|id …|old text", "201|id 7|new text", "201|id …|new text"},
		{"between wildcards", "…|key old|…", "a|b|key new|c", "…|key new|…"},
		{"line added", "a …|c", "a 1|b|c", "a …|b|c"},
		{"line removed", "a …|b|c", "a 1|c", "a …|c"},
		{"nothing similar", "…|gone", "a|b", "a|b"},
	} {
		want, got := strings.Split(c.want, "|"), strings.Split(c.got, "|")
		refreshed := refresh(want, got)
		if text := strings.Join(refreshed, "|"); text != c.refreshed || !matches(refreshed, got) {
			t.Errorf("%s: got %q, want %q", c.name, text, c.refreshed)
		}
		if matches(want, got) != (c.want == c.refreshed) {
			t.Errorf("%s: matches = %t", c.name, matches(want, got))
		}
	}
}

func TestWithOutputsReplacesOnlyTheGivenBlocks(t *testing.T) {
	t.Parallel()
	first, second := &block{line: 1, text: "a\nb\n"}, &block{line: 6, text: "c\n"}
	p := &page{source: "```text\na\nb\n```\n\n```text\nc\n```\n", blocks: []*block{first, second}}
	got := p.withOutputs(map[*block][]string{first: {"x"}})
	if want := "```text\nx\n```\n\n```text\nc\n```\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
