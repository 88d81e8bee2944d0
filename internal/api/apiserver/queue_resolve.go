package apiserver

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/api/queue"
)

// positionOf orders the items of a problem, oldest first. It is the cursor of an action.
func positionOf(item queue.Item) string {
	return fmt.Sprintf("%020d.%s", item.Since.UnixMicro(), item.ID)
}

// resolveProblem applies the action of a problem to its next items. Each goes through the operation for a single item, in a
// transaction of its own, and one that fails does not stop the others.
func (c *call) resolveProblem() error {
	var asked api.NewQueueResolution
	if err := c.decode(&asked); err != nil {
		return err
	}
	items, _, err := c.api.queue.Named(c.ctx(), asked.Problem)
	if err != nil {
		return err
	}
	out := api.QueueResolution{DryRun: asked.DryRun, Until: asked.Until, Segments: asked.Segments}
	if len(items) == 0 {
		return c.reply(http.StatusOK, out)
	}
	if err := checkResolution(asked, items[0]); err != nil {
		return err
	}
	slices.SortFunc(items, func(a, b queue.Item) int { return strings.Compare(positionOf(a), positionOf(b)) })
	out.Until = cmp.Or(asked.Until, items[len(items)-1].Since)
	items = slices.DeleteFunc(items, func(item queue.Item) bool { return item.Since.After(out.Until) || positionOf(item) <= asked.Cursor })
	for done := map[string]bool{}; len(items) > 0 && c.ctx().Err() == nil; items = items[1:] {
		item := items[0]
		var effect api.QueueResolution
		switch letter := letterOfItem(item); {
		case item.Alert != nil:
			effect, err = c.decideMember(item, asked, &out.Segments)
		case done[letter]:
			continue
		default:
			done[letter] = true
			effect, err = c.reevaluateMember(item, items, asked.DryRun)
		}
		if why, err := c.obstacleOf(err, item); err != nil {
			return err
		} else if why != "" {
			effect.Obstacles = []string{why}
		}
		if out.Add(effect); out.Examined >= MaxLetters && len(items) > 1 {
			out.Next = positionOf(item)
			break
		}
	}
	if err := c.ctx().Err(); err != nil {
		return err
	}
	return c.reply(http.StatusOK, out)
}

func checkResolution(asked api.NewQueueResolution, item queue.Item) error {
	switch action := item.Action(); {
	case action == api.ActionDecide && item.ID == asked.Problem:
		return notAsAsked("nothing was changed: this drift needs a review of its own; see `edigw drift show " + item.ID + "`")
	case action == api.ActionDecide && (asked.Decision == "" || asked.Reason == ""):
		return notAsAsked("nothing was changed: these drifts need a decision and a reason")
	case action == api.ActionReevaluate && asked.Decision != "":
		return notAsAsked("nothing was changed: these messages can be re-evaluated, but not decided; omit the decision")
	case action != api.ActionDecide && action != api.ActionReevaluate:
		return notAsAsked("nothing was changed: this problem can be neither re-evaluated nor decided; `edigw queue` shows its commands")
	}
	return nil
}

// letterOfItem identifies what one replay covers: one payload under a key, or all keyless interchanges of a hub's batch.
func letterOfItem(item queue.Item) string {
	if item.Rejected != nil {
		return item.ID
	}
	return item.Letter.MessageID
}

func (c *call) reevaluateMember(item queue.Item, remaining []queue.Item, dryRun bool) (effect api.QueueResolution, err error) {
	for _, other := range remaining {
		if letterOfItem(other) == letterOfItem(item) {
			effect.Examined++
		}
	}
	did, err := c.api.Gateway.Replay(c.ctx(), item.Letter, c.person(), dryRun)
	if err != nil {
		return effect, err
	}
	effect.Resolved = max(effect.Examined-did.Refused-did.Dead, 0)
	effect.Posted = did.Posted
	effect.Held = did.Held
	return effect, nil
}

// decideMember decides one drift, unless its segments differ in another way than those of the first one.
func (c *call) decideMember(item queue.Item, asked api.NewQueueResolution, segments *string) (effect api.QueueResolution, err error) {
	effect.Examined = 1
	own, err := c.segmentChange(item.Alert)
	if err != nil {
		return effect, err
	}
	if *segments = cmp.Or(*segments, own); own == "" || own != *segments {
		effect.Obstacles = []string{locale.Say("queue.effect.other_change")}
		return effect, nil
	}
	r, err := c.api.Gateway.Decide(c.ctx(), gateway.Decision{Alert: item.Alert.ID, Choice: gateway.Choice(asked.Decision),
		Digest: item.Alert.Digests[0], Reason: asked.Reason, Note: asked.Note, By: c.person(), DryRun: asked.DryRun})
	if err != nil {
		return effect, err
	}
	effect = api.QueueResolution{Examined: 1, Posted: r.Posted, Replaced: r.Replaced, Cancelled: r.Cancelled, Held: r.Held,
		Reversals: r.Reversals, Advices: r.Advices}
	if r.Notices > 0 && r.Advices == 0 {
		effect.Untold = 1
	}
	switch r.State {
	case "awaiting_approval":
		effect.Proposed = 1
	case "resolved":
		effect.Resolved = 1
	}
	return effect, nil
}

// segmentChange identifies the segments that were added to or removed from a drift's messages; see queue.SegmentChange.
func (c *call) segmentChange(a *dedup.Alert) (string, error) {
	defer c.comparing.free()
	k, err := c.api.Inbox.Get(c.ctx(), keyOfAlert(a))
	if err != nil || k == nil {
		return "", err
	}
	compared := api.DriftDetail{AlertItem: alertOf(a), Suspicions: a.Review().Suspicions}
	if err := c.compareDrift(a, k, [32]byte(a.Digests[0]), &compared); err != nil || compared.Comparison == nil || compared.Incomplete {
		return "", err
	}
	return queue.SegmentChange(compared.Comparison), nil
}

// obstacleOf words the reason why an action has left one item unchanged. It returns an error that applies to all items.
func (c *call) obstacleOf(failure error, item queue.Item) (string, error) {
	switch no, refused := errors.AsType[*gateway.Refusal](c.discreet(failure)); {
	case failure == nil:
		return "", nil
	case refused && no.Code == gateway.NoReason:
		return "", failure
	case refused:
		return no.Error(), nil
	case errors.Is(failure, gateway.ErrBusy):
		return locale.Say("replayed.busy"), nil
	}
	c.api.Log.ErrorContext(c.ctx(), "failed to resolve a queue item", "partner", item.Partner, "item", item.ID, "err", failure)
	return locale.Say("replayed.failed"), nil
}
