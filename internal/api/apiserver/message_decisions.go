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
	const pageSize = 1000
	v := k.Find(variant)
	for from := 0; a.Kind == dedup.KindDocument && len(held) < maxMessages; {
		page, err := dedup.DocumentDecisions(c.ctx(), c.api.Inbox.Pool, k.Ref, variant, from, pageSize)
		if err != nil {
			return nil, err
		}
		for _, d := range page {
			wasHeld := d.HeldBy != "" || d.Action == posting.Hold.String()
			isSelected := len(selected) == 0 || slices.Contains(selected, d.Message)
			if wasHeld && isSelected && d.Class == cmp.Or(a.HeldClass(), d.Class) && len(held) < maxMessages && !outdated(&d, v) {
				held = append(held, *decisionOf(&d))
			}
			from = d.Message + 1
		}
		if len(page) < pageSize {
			break
		}
	}
	return held, nil
}
