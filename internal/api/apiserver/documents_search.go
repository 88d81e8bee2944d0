package apiserver

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/documents"
)

// searchDocuments interprets the parameter q. It returns the partners whose documents all match the text, and the
// documents of other partners that match both the text and f and are older than the document before. If next is not
// empty, the documents that are older than that ID have not been examined.
func (c *call) searchDocuments(ids []string, f documents.Filter, before uuid.UUID, limit int) (named []string, found []documents.Stored, next string, err error) {
	before = cmp.Or(before, uuid.Max)
	var refs []documents.Ref
	var readings []reading
	if id, notID := uuid.Parse(strings.TrimSpace(c.text["q"])); notID == nil {
		for _, partner := range ids {
			refs = append(refs, documents.Ref{Partner: partner, ID: id})
		}
		readings = []reading{{partners: ids, reference: strings.TrimSpace(c.text["q"])}}
	} else if readings, err = c.readings(ids, true); err != nil {
		return nil, nil, "", err
	}
	for _, r := range readings {
		match := c.comparison(r.reference)
		if r.reference == "" {
			named = r.partners
		} else if len(r.partners) > 0 {
			numbered, err := c.api.Documents.Numbered(c.ctx(), r.partners, r.reference, match, api.MaxLimit+1)
			if err != nil {
				return nil, nil, "", err
			}
			partly, err := c.findByTerm(r.partners, r.reference, before, api.MaxLimit+1)
			if err != nil {
				return nil, nil, "", err
			}
			if len(partly) > api.MaxLimit {
				next = max(next, partly[api.MaxLimit-1].ID.String())
			}
			refs = slices.Concat(refs, truncate(c, numbered, api.MaxLimit), partly)
		}
		if len(r.sellers) == 0 {
			continue
		}
		sold, err := c.api.Documents.OfSellers(c.ctx(), r.sellers, r.reference, match, before, limit+1)
		if err != nil {
			return nil, nil, "", err
		}
		if len(sold) > limit {
			next = max(next, sold[limit-1].ID.String())
		}
		partly, err := c.soldByTerm(r, before)
		if err != nil {
			return nil, nil, "", err
		}
		refs = slices.Concat(refs, sold, partly)
	}
	refs = slices.DeleteFunc(refs, func(r documents.Ref) bool {
		return bytes.Compare(r.ID[:], before[:]) >= 0 || slices.Contains(named, r.Partner)
	})
	slices.SortFunc(refs, func(a, b documents.Ref) int {
		return cmp.Or(bytes.Compare(b.ID[:], a.ID[:]), cmp.Compare(a.Partner, b.Partner))
	})
	found, err = c.api.Documents.Among(c.ctx(), slices.CompactFunc(refs, func(a, b documents.Ref) bool {
		return a.ID == b.ID && a.Partner == b.Partner
	}), f)
	return named, found, next, err
}
