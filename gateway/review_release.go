package gateway

import (
	"context"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/partners"
)

// executeOrRelease replays the payload, or releases it if it is held for its transport ID.
func (x *replayTask) executeOrRelease(ctx context.Context, l Letter) (*Replayed, error) {
	did, err := x.execute(ctx, x)
	if err == nil || x.key == nil || x.key.Kind != dedup.Transport || len(l.Digest) != 32 {
		return did, err
	}
	v := x.key.Find([32]byte(l.Digest))
	if x.isTransportDrift = v != nil && v.State == dedup.Quarantined; !x.isTransportDrift {
		return did, err
	}
	return x.g.releaseTransportDrift(ctx, x.key, v, x.owner, x.by, x.dryRun)
}

// releaseTransportDrift processes held payload v if its owner's settings no longer rely on transport IDs. That needs no
// approval, because a resend would be processed too (rule T2a).
func (g *Gateway) releaseTransportDrift(ctx context.Context, k *dedup.Key, v *dedup.Variant, owner *partners.Partner, by Person,
	dry bool) (*Replayed, error) {
	if owner.Policy.TransportID != "unreliable" || k.Imported() != nil {
		return nil, refusal(NothingToDo, "the payload is held for its transport ID, and the partner's settings do not release it")
	}
	a, err := dedup.Alerts{Pool: g.Pool}.Get(ctx, k.Partner, v.AlertID)
	if err != nil {
		return nil, err
	}
	row, err := decisionRow(dedup.KindTransport, ProcessPayload)
	if err != nil {
		return nil, err
	}
	x := &decisionTask{row: row, alert: a, releasing: true,
		d: Decision{Alert: a.ID, Choice: ProcessPayload, Digest: v.SHA256[:], Reason: "number_reused",
			Note: "released by transport_id: unreliable", By: by, DryRun: dry},
		reprocessing: reprocessing{g: g, ref: k.Ref, owner: owner, dryRun: dry}}
	if err := x.run(context.WithValue(context.WithoutCancel(ctx), unsentAcksKey{}, dry), transportDecisionTask{x}); err != nil {
		return nil, err
	}
	return &Replayed{Partner: k.Partner, MessageID: k.ID, SHA256: hexOf(x.v.SHA256), Verdict: string(Reevaluation),
		State: dedup.Accepted.String(), Posted: x.result.Posted, Held: x.result.Held, Dry: dry, Arrived: arrivalOf(x.v)}, nil
}
