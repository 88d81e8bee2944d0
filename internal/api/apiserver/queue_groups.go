package apiserver

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/queue"
)

// alertCounts counts alerts by kind and by what changed. A payment change is counted both in its own group and in
// "payment".
type alertCounts struct {
	call    *call
	backlog dedup.AlertBacklog
	groups  map[string]*api.QueueGroup
}

func (n *alertCounts) group(change string) *api.QueueGroup {
	if n.groups[change] == nil {
		n.groups[change] = &api.QueueGroup{Change: change}
	}
	return n.groups[change]
}

func (n *alertCounts) add(w queue.Item) {
	if w.Alert == nil {
		return
	}
	switch w.Kind {
	case api.QueueApproval:
		n.backlog.Proposals++
	case api.QueueDuplicate:
		n.backlog.Duplicates++
	default:
		n.backlog.Drifts++
	}
	g := n.group(w.Change)
	g.Count++
	switch {
	case w.PaymentChange:
		n.backlog.PaymentChanges++
		if w.Change != api.PaymentChange {
			n.group(api.PaymentChange).Count++
		}
	case w.Proposed != nil:
		if n.call.mayApprove(w.Proposed) {
			g.Approvable++
		}
	case w.Alert.DigestsSeen() == 1:
		g.Decidable++
	}
}

// sortedGroups returns the groups, largest first. It adds the invoices that are blocked for their account or payee.
func (n *alertCounts) sortedGroups(blocked int) []api.QueueGroup {
	if blocked > 0 {
		n.group(api.PaymentChange).Count += blocked
	}
	groups := []api.QueueGroup{}
	for _, g := range n.groups {
		groups = append(groups, *g)
	}
	slices.SortFunc(groups, func(a, b api.QueueGroup) int { return cmp.Or(b.Count-a.Count, strings.Compare(a.Change, b.Change)) })
	return groups
}

// maxBatches limits the batches that the queue lists.
const maxBatches = 100

// queueBatches counts the drifts that QueueGroup.Decidable counts, but for each supplier. The items need their subjects.
func queueBatches(items []queue.Item) (batches []api.QueueBatch) {
	counts := map[api.QueueBatch]int{}
	for _, w := range items {
		if w.Alert != nil && !w.PaymentChange && w.Proposed == nil && w.Alert.DigestsSeen() == 1 {
			counts[api.QueueBatch{Change: w.Change, Partner: w.Partner, Supplier: w.Supplier}]++
		}
	}
	for b, n := range counts {
		b.Count = n
		batches = append(batches, b)
	}
	slices.SortFunc(batches, func(a, b api.QueueBatch) int {
		return cmp.Or(b.Count-a.Count, strings.Compare(a.Change, b.Change), strings.Compare(a.Partner, b.Partner),
			strings.Compare(a.Supplier, b.Supplier))
	})
	return batches[:min(len(batches), maxBatches)]
}
