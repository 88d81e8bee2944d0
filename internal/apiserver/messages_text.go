package apiserver

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/status"
	"github.com/edigw/edigw/journal"
)

const (
	// shortestPrefix is the number of characters from which a reference is matched as a prefix.
	shortestPrefix = 3
	// TruncatedHeader is set if a reference matches more documents or files than a search considers.
	TruncatedHeader = "Edigw-Truncated"
	// indexedPerSearch is the number of new rejections that a request indexes itself, ahead of the background job.
	indexedPerSearch = 20
)

// referenceMatch returns how the reference parameter is compared with document and order numbers.
func (c *call) referenceMatch() documents.Comparison {
	switch {
	case c.text["match"] != "prefix":
		return documents.MatchExact
	case utf8.RuneCountInString(c.text["reference"]) < shortestPrefix:
		return documents.MatchFolded
	}
	return documents.MatchPrefix
}

// indexLatestNumbers makes the latest rejections searchable. A failure only leaves them to the background job.
func (c *call) indexLatestNumbers() {
	if c.api.Gateway == nil {
		return
	}
	if _, err := c.api.Gateway.IndexNumbers(c.ctx(), indexedPerSearch); err != nil && c.ctx().Err() == nil {
		c.api.Log.WarnContext(c.ctx(), "failed to index the numbers of rejected documents", "err", err)
	}
}

// findDeliveries returns the first rows that match f and, unless it is empty, the reference. A reference can name a
// key, a file or a document that was not accepted. Each has its own index, so the three results are merged here.
func (c *call) findDeliveries(f journal.Filter, reference string) (list []*journal.Delivery, err error) {
	filters := []journal.Filter{f}
	if reference != "" {
		byKey, byFile, byNumber := f, f, f
		if err := c.searchByReference(&byKey, reference); err != nil {
			return nil, err
		}
		byFile.Filename = reference
		byNumber.Number, byNumber.NumberPrefix = reference, c.referenceMatch() == documents.MatchPrefix
		filters = []journal.Filter{byKey, byFile, byNumber}
	}
	for _, f := range filters {
		if f.Keys != nil && len(f.Keys) == 0 {
			continue
		}
		found, err := c.api.Journal.List(c.ctx(), f)
		if err != nil {
			return nil, err
		}
		list = append(list, found...)
		if len(found) < f.Limit {
			truncated, err := c.api.Journal.FilenameTruncated(c.ctx(), f)
			if err != nil {
				return nil, err
			}
			if truncated {
				c.w.Header().Set(TruncatedHeader, "true")
			}
		}
	}
	newestFirst := func(a, b *journal.Delivery) int {
		return cmp.Or(bytes.Compare(b.ID[:], a.ID[:]), cmp.Compare(b.Seq, a.Seq))
	}
	slices.SortStableFunc(list, newestFirst)
	list = slices.CompactFunc(list, func(a, b *journal.Delivery) bool { return newestFirst(a, b) == 0 })
	return list[:min(len(list), f.Limit)], nil
}

// unacceptedKeys returns the keys of the latest interchanges that had a document with this number and were not accepted.
func (c *call) unacceptedKeys(partners []string, number string) (keys []journal.Key, err error) {
	found, err := c.api.Journal.List(c.ctx(), journal.Filter{Partners: partners, Number: number, Limit: api.MaxLimit})
	for _, d := range found {
		if slices.Contains(d.DocumentNumbers, number) { // the filter also matches order numbers, and in any letter case
			keys = append(keys, journal.Key{Partner: d.Partner, ID: cmp.Or(d.MessageID, d.TransportID)})
		}
	}
	return keys, err
}

// addUnacceptedNumbers names the documents of rows that were not accepted, which need not have been stored. Numbers that
// start with the reference come first.
func addUnacceptedNumbers(items []api.JournalEntry, reference string) {
	rank := func(number string) int {
		if strings.HasPrefix(strings.ToUpper(number), strings.ToUpper(reference)) {
			return 0
		}
		return 1
	}
	for i := range items {
		if numbers := items[i].DocumentNumbers; len(numbers) > 0 {
			slices.SortStableFunc(numbers, func(a, b string) int { return rank(a) - rank(b) })
			items[i].Numbers, items[i].NumbersOmitted = numbers[:min(len(numbers), status.MaxNumbers)], len(numbers) > status.MaxNumbers
		}
	}
}
