// Package search finds documents by part of their number or by amount, as a person types either.
//
// The SQL function search_text reduces a document to its number and totals, and search_terms turns that text into the
// terms of a GIN index: each amount, and each run of three characters in the number. A search reads the rows that have
// all runs of the typed text or one of its amounts, and then compares the text itself. It needs no PostgreSQL extension.
package search

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/edigw/edigw/internal/doc/model"
)

const (
	// ShortestPart is the number of characters, without punctuation, from which a text matches as part of a number.
	ShortestPart = 3
	// MaxCandidates limits the index matches that one search compares.
	MaxCandidates = 20_000
	// maxIndexedPartners is the longest list of partners that is worth intersecting in the index.
	maxIndexedPartners = 20
)

// Term is a typed text, understood both as part of a number and as an amount. The zero value matches nothing.
type Term struct {
	Part    string   // without spaces and punctuation, except points and commas; empty if the text is too short
	Amounts []string // see ParseAmount
}

// Gap gives the reasons why a search may have missed a matching document.
type Gap struct {
	Crowded   bool // the index has more than MaxCandidates candidates
	Unindexed bool // too many documents are waiting to be indexed, as after an upgrade
}

// Parse interprets text. Unless amounts is set, it is only part of a number.
func Parse(text string, amounts bool) Term {
	var t Term
	if part := strip(text); utf8.RuneCountInString(part) >= ShortestPart {
		t.Part = part
	}
	if amounts {
		t.Amounts = ParseAmount(text)
	}
	return t
}

// strip removes the characters that search_form removes, and the dashes and spaces that a copied number may have instead.
func strip(number string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune("!\"#$%&'()*+/:;<=>?@[\\]^_`{|}~\u2212", r) || unicode.IsSpace(r) || unicode.In(r, unicode.Pd, unicode.Cf) {
			return -1
		}
		return r
	}, number)
}

// Empty reports whether t matches nothing.
func (t Term) Empty() bool { return t.Part == "" && len(t.Amounts) == 0 }

// Matches reports whether t is part of number or equals amount.
func (t Term) Matches(number string, amount model.Number) bool {
	return t.Part != "" && strings.Contains(strings.ToUpper(strip(number)), strings.ToUpper(t.Part)) ||
		amount.Valid() && slices.Contains(t.Amounts, amount.Decimal().Abs().String())
}

// Binder replaces each ? in sql with a parameter of the query that is being built, as pgbulk.Search does.
type Binder interface {
	Bind(sql string, args ...any) string
}

// Candidates returns a query for up to MaxCandidates rows that may match t, in no order. rows is a SELECT without a
// WHERE clause, from a table that has a GIN index on search_terms(partner_id, searched). The caller applies Condition
// and its own filter by partner. t must not be empty.
func (t Term) Candidates(q Binder, rows, searched string, partners []string) string {
	terms := `search_terms(partner_id, ` + searched + `)`
	rows += ` where `
	if len(partners) <= maxIndexedPartners {
		rows += terms + q.Bind(` && ?::text[] and `, wrapped("@", partners, ""))
	}
	var branches []string
	if len(t.Amounts) > 0 {
		branches = append(branches, rows+terms+q.Bind(` && ?::text[]`, wrapped("=", t.Amounts, "")))
	}
	if t.Part != "" {
		branches = append(branches, rows+terms+q.Bind(` @> (select (search_terms('', search_form(?) || ' '))[2:])`, t.Part))
	}
	return strings.Join(branches, ` union all `) + q.Bind(` limit ?`, MaxCandidates)
}

// Condition returns the condition that searched, a result of search_text, matches t.
func (t Term) Condition(q Binder, searched string) string {
	conditions := []string{`false`}
	if t.Part != "" {
		conditions = append(conditions, `strpos(split_part(`+searched+q.Bind(`, ' ', 1), (select search_form(?))) > 0`, t.Part))
	}
	for _, amount := range wrapped(" ", t.Amounts, " ") {
		conditions = append(conditions, `strpos(`+searched+q.Bind(`, ?) > 0`, amount))
	}
	return `(` + strings.Join(conditions, ` or `) + `)`
}

func wrapped(before string, texts []string, after string) []string {
	list := make([]string, len(texts))
	for i, text := range texts {
		list[i] = before + text + after
	}
	return list
}
