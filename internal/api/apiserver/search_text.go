package apiserver

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/google/uuid"
	"golang.org/x/text/unicode/norm"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/search"
	"github.com/edigw/edigw/internal/store/documents"
)

const (
	// maxNamed limits the partners, and the sellers, whose rows one search by name reads.
	maxNamed = 20
	// maxSellers limits the distinct seller names that a search compares with its text.
	maxSellers = 20_000
)

// reading is one way to understand the text of a search: as a name, a reference, or both.
type reading struct {
	partners  []string           // the partners that have the name, or all if there is no name
	sellers   []documents.Seller // the sellers in other partners' documents that have the name
	reference string
}

// readings interprets the parameter q. The whole text can be a reference or a name, and its first or last word can be
// a reference next to a name, as in "Muster Kaffee RE-4711". An amount is a reference too, and may have several words.
// Only the given partners are considered.
func (c *call) readings(ids []string, withSellers bool) ([]reading, error) {
	text := strings.TrimSpace(c.text["q"])
	all, err := c.api.Partners.Summaries(c.ctx())
	if err != nil {
		return nil, err
	}
	var sellers []documents.Seller
	if withSellers {
		if sellers, err = c.api.Documents.Sellers(c.ctx(), ids, maxSellers+1); err != nil {
			return nil, err
		}
		sellers = truncate(c, sellers, maxSellers)
	}
	list := []reading{{partners: ids, reference: text}}
	asked := memberOf(ids)
	add := func(words []string, reference string) {
		r, matches := reading{reference: reference}, nameMatcher(words)
		for _, p := range all {
			if asked(p.ID) && (matches(p.Name) || matches(p.ID)) {
				r.partners = append(r.partners, p.ID)
			}
		}
		named := memberOf(r.partners)
		for _, s := range sellers {
			if !named(s.Partner) && matches(s.Name) {
				r.sellers = append(r.sellers, s)
			}
		}
		if reference == "" { // each name takes an index scan of its own
			r.partners, r.sellers = truncate(c, r.partners, maxNamed), truncate(c, r.sellers, maxNamed)
		}
		if len(r.partners)+len(r.sellers) > 0 {
			list = append(list, r)
		}
	}
	words := strings.Fields(text)
	add(words, "")
	if last := len(words) - 1; last > 0 {
		add(words[:last], words[last])
		add(words[1:], words[0])
	}
	for i := 1; i < len(words)-1; i++ {
		if amount := strings.Join(words[i:], " "); search.ParseAmount(amount) != nil {
			add(words[:i], amount)
			break
		}
	}
	return list, nil
}

// memberOf returns a function that reports in constant time whether list contains a value.
func memberOf[T comparable](list []T) func(T) bool {
	set := make(map[T]bool, len(list))
	for _, v := range list {
		set[v] = true
	}
	return func(v T) bool { return set[v] }
}

// term interprets a reference of the parameter q as part of a number and as an amount. A user whose amounts are withheld
// cannot search by amount, because the results would reveal it.
func (c *call) term(reference string) search.Term {
	if c.text["q"] == "" || c.text["match"] == "exact" || len(reference) == len(uuid.Nil.String()) && uuid.Validate(reference) == nil {
		return search.Term{}
	}
	return search.Parse(reference, c.who.SeesAmounts())
}

// noteGap marks the response if a search may have missed documents.
func (c *call) noteGap(gap search.Gap) {
	if gap.Crowded || gap.Unindexed {
		c.w.Header().Set(api.TruncatedHeader, "true")
	}
	if gap.Unindexed {
		c.w.Header().Set(api.IndexingHeader, "true")
	}
}

// findByTerm returns the partners' latest documents that have the reference in their number or as an amount.
func (c *call) findByTerm(partners []string, reference string, before uuid.UUID, limit int) ([]documents.Ref, error) {
	found, gap, err := c.api.Documents.Find(c.ctx(), partners, c.term(reference), before, limit)
	c.noteGap(gap)
	return found, err
}

// soldByTerm is findByTerm for the documents of the sellers of r.
func (c *call) soldByTerm(r reading, before uuid.UUID) (sold []documents.Ref, err error) {
	var partners []string
	for _, s := range r.sellers {
		partners = append(partners, s.Partner)
	}
	slices.Sort(partners)
	found, err := c.findByTerm(slices.Compact(partners), r.reference, before, api.MaxLimit+1)
	if err != nil {
		return nil, err
	}
	docs, err := c.api.Documents.Among(c.ctx(), truncate(c, found, api.MaxLimit), documents.Filter{})
	for _, d := range docs {
		if slices.ContainsFunc(r.sellers, func(s documents.Seller) bool {
			return s.Partner == d.Partner && strings.HasPrefix(d.Supplier.Name, s.Name) // a long name is indexed by its start
		}) {
			sold = append(sold, documents.Ref{Partner: d.Partner, ID: d.ID, MessageID: d.MessageID, Number: d.Number})
		}
	}
	return sold, err
}

// truncate cuts list to limit elements, and marks the response as truncated if it had more.
func truncate[T any](c *call, list []T, limit int) []T {
	if len(list) > limit {
		c.w.Header().Set(api.TruncatedHeader, "true")
	}
	return list[:min(len(list), limit)]
}

// nameMatcher returns a function that reports whether a name contains every word, ignoring case and accents. A text of
// fewer than shortestPrefix characters, such as "3M", must be a whole word of the name.
func nameMatcher(words []string) func(name string) bool {
	text := foldName(strings.Join(words, " "))
	if utf8.RuneCountInString(text) < shortestPrefix {
		return func(name string) bool { return slices.Contains(strings.Fields(foldName(name)), text) }
	}
	words = strings.Fields(text)
	return func(name string) bool {
		name = foldName(name)
		return !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(name, word) })
	}
}

func foldName(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Mn, r) {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFD.String(name))
}

// comparison returns how a reference is compared with document and order numbers. The default is a prefix for the
// parameter q, and an exact match for the parameter reference.
func (c *call) comparison(reference string) documents.Comparison {
	match := c.text["match"]
	if c.text["q"] != "" {
		match = cmp.Or(match, "prefix")
	}
	switch {
	case match != "prefix":
		return documents.MatchExact
	case utf8.RuneCountInString(reference) < shortestPrefix:
		return documents.MatchFolded
	}
	return documents.MatchPrefix
}

// subjectMatcher returns a function that reports whether the subject of a queue item matches the parameter q.
func (c *call) subjectMatcher(text string) func(api.Subject) bool {
	var alternatives []func(api.Subject) bool
	add := func(name []string, reference string) {
		named, term := nameMatcher(name), c.term(reference)
		alternatives = append(alternatives, func(s api.Subject) bool {
			return (len(name) == 0 || named(s.Supplier)) &&
				(reference == "" || strings.EqualFold(s.Number, reference) || term.Matches(s.Number, s.Amount))
		})
	}
	words := strings.Fields(text)
	for i := range len(words) + 1 {
		add(words[:i], strings.Join(words[i:], " "))
	}
	add(words[1:], words[0])
	return func(s api.Subject) bool {
		return slices.ContainsFunc(alternatives, func(matches func(api.Subject) bool) bool { return matches(s) })
	}
}
