package erp

// An invoice that is sent again leaves a cancelled entry in the ERP. Someone can restore that entry, so it stays watched.

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/store/documents"
)

// formerEntry is the entry of an earlier delivery.
type formerEntry struct {
	Handover uuid.UUID `json:"id"`
	Entry    string    `json:"entry,omitempty"`
}

func (h *Handover) watchesFormer(now time.Time) bool {
	return len(h.Former) > 0 && now.Sub(h.Attempted) < watchRemovedFor || h.Revived != ""
}

// readFormer asks for the former entries of hand-overs, and returns their new values of Revived, by document.
func (r *statusReader) readFormer(ctx context.Context, page []*Handover) (revived map[uuid.UUID]string, err error) {
	revived = map[uuid.UUID]string{}
	for _, h := range page {
		if !h.watchesFormer(r.store.Now()) {
			continue
		}
		alive := ""
		for _, former := range slices.Backward(h.Former) {
			ref := h.Ref
			ref.ID, ref.EntryID = former.Handover, former.Entry
			if err := r.request(ctx, h.Document.String(), func(ctx context.Context) error {
				result, err := r.adapter.Lookup(ctx, &ref)
				if e := clean(result.Entry); result.Presence == adapter.Found && e.Status != "" && e.Status != documents.Refused {
					alive = cmp.Or(e.Number, e.ID, ref.ID.String())
				}
				return err
			}); err != nil {
				return revived, err
			}
		}
		if alive != h.Revived {
			revived[h.Document] = alive
		}
	}
	return revived, nil
}

// watchFormer updates the hand-overs of which a former entry has been restored, or cancelled again.
func (r *statusReader) watchFormer(ctx context.Context, page []*Handover) error {
	revived, failure := r.readFormer(ctx, page)
	return cmp.Or(r.store.updateAll(ctx, slices.Collect(maps.Keys(revived)), func(c *change) error {
		c.Revived = revived[c.Document]
		c.reopen(EntryRevived)
		return c.review(ctx)
	}), failure)
}

// reportRevived sets the problem of a hand-over that has no other.
func (h *Handover) reportRevived() {
	if h.Revived == "" || h.accepted(EntryRevived) {
		h.set(h.State, "", "")
		return
	}
	h.set(h.State, EntryRevived, "Entry "+h.Revived+", which was cancelled before the "+h.noun()+
		" was sent again, is back in the ERP. Cancel it there.")
}
