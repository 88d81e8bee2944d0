package partners

import (
	"fmt"
	"strings"
)

// Fault is a validation error in a configuration, with its location.
type Fault struct {
	File   string `json:"file,omitempty"`   // as passed to Read; may be empty
	Line   int    `json:"line,omitempty"`   // counted from 1; 0 if unknown
	Column int    `json:"column,omitempty"` // counted from 1, in characters
	Key    string `json:"key,omitempty"`    // retention.dedup_window, identifiers[2].id
	Text   string `json:"text"`             // one sentence
}

// String returns text such as "acme.yaml:12:3: retention.dedup_window: must be …".
func (f Fault) String() string {
	var b strings.Builder
	if f.File != "" {
		b.WriteString(f.File + ":")
	}
	if f.Line > 0 {
		fmt.Fprintf(&b, "%d:%d:", f.Line, f.Column)
	}
	if b.Len() > 0 {
		b.WriteByte(' ')
	}
	if f.Key != "" {
		b.WriteString(f.Key + ": ")
	}
	b.WriteString(f.Text)
	return b.String()
}

// Faults lists all validation errors found while reading or applying a configuration. Other errors from this package
// are internal.
type Faults []Fault

// Error returns one line for each fault.
func (fs Faults) Error() string {
	lines := make([]string, len(fs))
	for i, f := range fs {
		lines[i] = f.String()
	}
	return strings.Join(lines, "\n")
}

// Nearest returns the name that most closely resembles the misspelled word, or "" if no name is close enough.
func Nearest(word string, names []string) string { return nearest(word, names) }

// nearest returns the name with the smallest edit distance from word, or "" if none is close enough. The allowed
// distance is a third of the word's length, but at least 1 and at most 3.
func nearest(word string, names []string) string {
	best, least := "", min(3, max(1, len(word)/3))+1
	for _, name := range names {
		if d := distance(strings.ToLower(word), name); d < least {
			best, least = name, d
		}
	}
	return best
}

// distance returns the optimal string alignment distance: the number of insertions, deletions, substitutions and
// adjacent transpositions that turn a into b.
func distance(a, b string) int {
	s, t := []rune(a), []rune(b)
	rows := make([][]int, len(s)+1)
	for i := range rows {
		rows[i] = make([]int, len(t)+1)
		rows[i][0] = i
	}
	for j := range t {
		rows[0][j+1] = j + 1
	}
	for i := 1; i <= len(s); i++ {
		for j := 1; j <= len(t); j++ {
			cost := 1
			if s[i-1] == t[j-1] {
				cost = 0
			}
			rows[i][j] = min(rows[i-1][j]+1, rows[i][j-1]+1, rows[i-1][j-1]+cost)
			if i > 1 && j > 1 && s[i-1] == t[j-2] && s[i-2] == t[j-1] {
				rows[i][j] = min(rows[i][j], rows[i-2][j-2]+1)
			}
		}
	}
	return rows[len(s)][len(t)]
}
