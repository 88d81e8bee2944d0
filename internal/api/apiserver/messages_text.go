package apiserver

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/journal"
)

const (
	// shortestPrefix is the number of characters from which a reference is matched as a prefix.
	shortestPrefix = 3
	// maxSold is the number of latest documents of a seller whose deliveries a search by name finds.
	maxSold = 100
	// indexedPerSearch is the number of new rejections that a request indexes itself, ahead of the background job.
	indexedPerSearch = 20
)

// indexLatestNumbers makes the latest rejections searchable. A failure only leaves them to the background job.
func (c *call) indexLatestNumbers() {
	if c.api.Gateway == nil {
		return
	}
	if _, err := c.api.Gateway.IndexNumbers(c.ctx(), indexedPerSearch); err != nil && c.ctx().Err() == nil {
		c.api.Log.WarnContext(c.ctx(), "failed to index the numbers of rejected documents", "err", err)
	}
}

// applyKeyOrDigest turns the parameter q into the filter by digest or by deduplication key, if it is one of these.
func (c *call) applyKeyOrDigest(f *journal.Filter) error {
	text := strings.TrimSpace(c.text["q"])
	if text != "" && c.text["reference"] != "" {
		return AsProblem(unfitParameter("q and reference cannot be combined; use q, which finds everything that reference does")).About("q")
	}
	kind, _, hasKind := strings.Cut(text, ":")
	if digest, err := hex.DecodeString(text); err == nil && len(digest) == sha256.Size && f.SHA256 == nil {
		f.SHA256, text = digest, ""
	} else if hasKind && slices.Contains(append([]string{"unb", "isa", "file", "sha256"}, Transports...), kind) && c.text["message_id"] == "" {
		c.text["message_id"], text = text, ""
	}
	c.text["q"] = text
	return nil
}

// referenceFilters narrows f to a reference, which can name a key, a file or a document that was not posted. Each has
// its own index, and so its own filter.
func (c *call) referenceFilters(f journal.Filter, reference string) ([]journal.Filter, error) {
	byKey, byFile, byNumber := f, f, f
	if err := c.searchByReference(&byKey, reference); err != nil {
		return nil, err
	}
	byFile.Filename = reference
	byNumber.Number, byNumber.NumberPrefix = reference, c.comparison(reference) == documents.MatchPrefix
	if c.text["q"] == "" {
		return []journal.Filter{byKey, byFile, byNumber}, nil
	}
	// The retries of a duplicate have no numbers of their own, so they are found by its key.
	duplicates, err := c.api.Journal.List(c.ctx(), journal.Filter{Partners: f.Partners, Number: reference,
		NumberPrefix: byNumber.NumberPrefix, Outcome: "accepted", Limit: api.MaxLimit})
	keys := []journal.Key{}
	for _, d := range duplicates {
		keys = append(keys, journal.Key{Partner: d.Partner, ID: d.MessageID})
	}
	searchWithin(&f, keys)
	return []journal.Filter{byKey, byFile, byNumber, f}, err
}

// sellerFilter narrows f to the interchanges that contained the documents of r's sellers. If r names one document
// number, it includes the partners' duplicates and rejections of that number, whose seller is not recorded.
func (c *call) sellerFilter(f journal.Filter, r reading) (journal.Filter, error) {
	sold, err := c.api.Documents.OfSellers(c.ctx(), r.sellers, r.reference, c.comparison(r.reference), uuid.Max, maxSold+1)
	if err != nil {
		return f, err
	}
	partly, err := c.soldByTerm(r, uuid.Max)
	if err != nil {
		return f, err
	}
	keys := []journal.Key{}
	for _, d := range slices.Concat(truncate(c, sold, maxSold), partly) {
		keys = append(keys, journal.Key{Partner: d.Partner, ID: d.MessageID})
	}
	if i := slices.IndexFunc(sold, func(d documents.Ref) bool { return r.reference != "" && strings.EqualFold(d.Number, r.reference) }); i >= 0 {
		unposted, err := c.unacceptedKeys([]string{sold[i].Partner}, sold[i].Number)
		if err != nil {
			return f, err
		}
		keys = append(keys, unposted...)
	}
	searchWithin(&f, keys)
	return f, nil
}

// textFilters returns the filters whose results together match f and the parameter q or reference.
func (c *call) textFilters(f journal.Filter) (filters []journal.Filter, err error) {
	if reference := c.text["reference"]; reference != "" {
		return c.referenceFilters(f, reference)
	}
	if c.text["q"] == "" {
		return []journal.Filter{f}, nil
	}
	readings, err := c.readings(f.Partners, true)
	if err != nil {
		return nil, err
	}
	for _, r := range readings {
		if len(r.sellers) > 0 {
			bySeller, err := c.sellerFilter(f, r)
			if err != nil {
				return nil, err
			}
			filters = append(filters, bySeller)
		}
		named := f
		if r.reference == "" { // a filter with several partners would pass over the rows of all others
			for named.Partners = range slices.Chunk(r.partners, 1) {
				filters = append(filters, named)
			}
		} else if named.Partners = r.partners; len(r.partners) > 0 {
			more, err := c.referenceFilters(named, r.reference)
			if err != nil {
				return nil, err
			}
			filters = append(filters, more...)
		}
	}
	return filters, nil
}

// findDeliveries returns the first rows that match f and the parameter q or reference.
func (c *call) findDeliveries(f journal.Filter) (list []*journal.Delivery, err error) {
	filters, err := c.textFilters(f)
	if err != nil {
		return nil, err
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
				c.w.Header().Set(api.TruncatedHeader, "true")
			}
		}
	}
	return latestDeliveries(list, f.Limit), nil
}

// latestDeliveries merges the results of several searches into the first limit rows, newest first.
func latestDeliveries(list []*journal.Delivery, limit int) []*journal.Delivery {
	newestFirst := func(a, b *journal.Delivery) int {
		return cmp.Or(bytes.Compare(b.ID[:], a.ID[:]), cmp.Compare(b.Seq, a.Seq))
	}
	slices.SortStableFunc(list, newestFirst)
	list = slices.CompactFunc(list, func(a, b *journal.Delivery) bool { return newestFirst(a, b) == 0 })
	return list[:min(len(list), limit)]
}

// unacceptedKeys returns the keys of the latest interchanges that had a document with this number and did not post it.
func (c *call) unacceptedKeys(partners []string, number string) (keys []journal.Key, err error) {
	found, err := c.api.Journal.List(c.ctx(), journal.Filter{Partners: partners, Number: number, Limit: api.MaxLimit})
	matches := func(n string) bool { return n == number || c.text["match"] == "prefix" && strings.EqualFold(n, number) }
	for _, d := range found {
		if slices.ContainsFunc(d.DocumentNumbers, matches) { // the filter also matches order numbers, and in any letter case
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
