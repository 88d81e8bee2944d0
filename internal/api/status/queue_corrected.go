package status

import (
	"bytes"
	"context"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/journal"
)

// corrected finds the rejected interchanges after which another was accepted under the same key, in the same epoch.
func (r Reader) corrected(ctx context.Context, rejections []api.JournalEntry) (map[*journal.Delivery]bool, error) {
	var refs []dedup.Ref
	var asked []dedup.Asked
	for _, d := range rejections {
		refs, asked = append(refs, d.Content().Ref), append(asked, d.Content())
	}
	keys, err := r.Inbox.Several(ctx, dedup.SortRefs(refs), asked)
	corrected := map[*journal.Delivery]bool{}
	for _, d := range rejections {
		k := keys[d.Content().Ref]
		if k == nil || k.Kind != dedup.Interchange || d.Verdict == "refused" { // an unverified request may name any key
			continue
		}
		rejected, current := k.Find(d.Content().SHA256), k.Current()
		corrected[d.Delivery] = rejected != nil && current.State == dedup.Accepted && current.Epoch == rejected.Epoch &&
			bytes.Compare(current.DeliveryID[:], rejected.DeliveryID[:]) > 0
	}
	return corrected, err
}
