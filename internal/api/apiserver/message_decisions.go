package apiserver

import (
	"cmp"
	"slices"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/posting"
)

func decisionOf(d *dedup.DocumentDecision) *api.DocumentDecision {
	return &api.DocumentDecision{Message: d.Message, Number: d.Number, Rule: d.Rule, Action: d.Action, HeldBy: d.HeldBy,
		Original: d.Original}
}

// outdated reports whether d holds a message that an earlier release, which records nothing, has since released.
func outdated(d *dedup.DocumentDecision, v *dedup.Variant) bool {
	if v == nil || d.Message >= len(v.Messages) || d.Action != posting.Hold.String() {
		return false
	}
	fate := v.Messages[d.Message].Fate
	return fate == dedup.Posted || fate == dedup.Absorbed
}

// addDecisions adds the recorded decisions to the listed messages of a variant, which start at position from.
func (c *call) addDecisions(k *dedup.Key, v *dedup.Variant, from int, listed []api.MessageFate) error {
	if len(listed) == 0 || v.State == dedup.Quarantined {
		return nil
	}
	decisions, err := dedup.DocumentDecisions(c.ctx(), c.api.Inbox.Pool, k.Ref, v.SHA256, from, len(listed))
	for _, d := range decisions {
		if i := d.Message - from; i < len(listed) && !outdated(&d, v) {
			listed[i].Decision = decisionOf(&d)
		}
	}
	return err
}

// heldDecisions returns the recorded decisions on the first messages that an alert holds or has held.
func (c *call) heldDecisions(a *dedup.Alert, k *dedup.Key, variant [32]byte, selected []int) (held []api.DocumentDecision, err error) {
	if a.Kind != dedup.KindDocument {
		return nil, nil
	}
	v := k.Find(variant)
	add := func(d *dedup.DocumentDecision) {
		wasHeld := d.HeldBy != "" || d.Action == posting.Hold.String()
		if wasHeld && d.Class == cmp.Or(a.HeldClass(), d.Class) && len(held) < maxMessages && !outdated(d, v) {
			held = append(held, *decisionOf(d))
		}
	}
	if len(selected) > 0 {
		err := dedup.EachDecision(c.ctx(), c.api.Inbox.Pool, k.Ref, variant, slices.Sorted(slices.Values(selected)), add)
		return held, err
	}
	const pageSize = 1000
	for from := 0; len(held) < maxMessages; {
		page, err := dedup.DocumentDecisions(c.ctx(), c.api.Inbox.Pool, k.Ref, variant, from, pageSize)
		if err != nil {
			return nil, err
		}
		for i := range page {
			add(&page[i])
			from = page[i].Message + 1
		}
		if len(page) < pageSize {
			break
		}
	}
	return held, nil
}
