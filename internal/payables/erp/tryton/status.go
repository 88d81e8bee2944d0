package tryton

import (
	"context"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/tryton/rpc"
)

// Statuses implements adapter.StatusReader. It omits an invoice that is deleted or hidden, or whose comment no longer
// names the hand-over: the ID alone proves nothing, because a restored Tryton reuses it.
func (t *tryton) Statuses(ctx context.Context, refs []*adapter.Ref) (map[uuid.UUID]adapter.Result, error) {
	b, err := t.connect(ctx)
	if err != nil {
		return nil, err
	}
	ids, handovers := []int64{}, map[int64]uuid.UUID{}
	for _, ref := range refs {
		if id, err := strconv.ParseInt(ref.EntryID, 10, 64); err == nil {
			ids = append(ids, id)
			handovers[id] = ref.ID
		}
	}
	list, err := b.invoices(ctx, rpc.Where("id", "in", ids))
	if err != nil {
		return nil, explain(err)
	}
	results := make(map[uuid.UUID]adapter.Result, len(list))
	for _, i := range list {
		if id := handovers[i.ID]; strings.Contains(i.Comment, id.String()) {
			results[id] = adapter.Result{Presence: adapter.Found, Entry: i.entry()}
		}
	}
	return results, nil
}
