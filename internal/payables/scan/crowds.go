package scan

import (
	"slices"

	"github.com/edigw/edigw/internal/doc/billing"
)

// maxSameGoods is the number of invoices from which an item is too common to narrow a search.
const maxSameGoods = 100

// crowds searches keys that many invoices share, such as a billing month, without visiting those that bill other goods.
// See [billing.Bill.Goods].
type crowds struct {
	byKey, byGoods *index
	classes        []int64 // of each element
	runs           []int32 // for each position in byKey.list, the start of the run of elements with its class
}

func (w *workers) newCrowds(items []*item, byKey *index) *crowds {
	c := &crowds{byKey: byKey, classes: make([]int64, len(items)), runs: make([]int32, len(byKey.list))}
	c.byGoods = w.newIndex(len(items), func(i int) (keys []int64) {
		c.classes[i], keys = items[i].bill.Goods("", items[i].supplier.partner)
		return keys
	})
	for at, e := range byKey.list {
		c.runs[at] = int32(at)
		if at > 0 && c.classes[e.element] == c.classes[byKey.list[at-1].element] {
			c.runs[at] = c.runs[at-1]
		}
	}
	return c
}

// before returns the elements before end under the keys that x may duplicate, and whether there may be more.
func (c *crowds) before(x *item, end int, keys []int64) (found []int, incomplete bool) {
	class, goods := x.bill.Goods("", x.supplier.partner)
	found, common := c.byGoods.before(end, maxSameGoods, goods...)
	if class == 0 || len(common) > 0 {
		found, keys = c.byKey.before(end, billing.MaxCrowd, keys...)
		return found, len(keys) > 0
	}
	found = slices.DeleteFunc(found, func(n int) bool {
		return !slices.ContainsFunc(keys, func(key int64) bool {
			_, listed := c.byKey.search(key, n)
			return listed
		})
	})
	for _, key := range keys {
		left := billing.MaxCrowd
		next, _ := c.byKey.search(key, end)
		for at := next - 1; at >= 0 && c.byKey.list[at].key == key && left > 0; at-- {
			if n := c.byKey.list[at].element; c.classes[n] == class {
				at = int(c.runs[at])
			} else {
				found = append(found, n)
				left--
			}
		}
		incomplete = incomplete || left == 0
	}
	return found, incomplete
}
