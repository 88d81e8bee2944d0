package gateway

import (
	"context"

	"github.com/edigw/edigw/partners"
)

// PreviewReplay is a dry run of Replay as if the partner's policy had just been changed to the given one.
func (g *Gateway) PreviewReplay(ctx context.Context, l Letter, policy partners.Policy) (*Replayed, error) {
	x := &replayTask{deadLetterTask: g.newDeadLetterTask(l, Person{Name: "edigw"}, true)}
	if x.owner != nil {
		changed := *x.owner
		if was := changed.Policy; keyShape(was) != keyShape(policy) {
			policy.Previous = &partners.KeySettings{ControlReference: was.ControlReference,
				KeyIncludesApplication: was.KeyIncludesApplication, Until: g.Now().Add(changed.Retention.DedupWindow), Before: was.Previous}
		}
		changed.Policy = policy
		changed.Revision++
		x.owner = &changed
	}
	return x.executeOrRelease(ctx, l)
}
