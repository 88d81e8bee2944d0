package gateway

import (
	"context"
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/store/journal"
)

// Letter identifies a stored interchange to replay or discard, usually a dead letter.
type Letter struct {
	Partner   string
	MessageID string // the interchange key
	Digest    []byte // SHA-256 of the payload; nil selects the key's current payload
	// Omit has the digests of interchanges from senders that were not allowed, which Replay leaves rejected.
	Omit [][]byte
}

// Replayed is the result of Replay or Discard. The counts are numbers of messages.
type Replayed struct {
	Partner   string `json:"partner"`
	MessageID string `json:"message_id"`
	SHA256    string `json:"payload_sha256"`
	Verdict   string `json:"verdict,omitempty"` // retry or re-evaluation
	State     string `json:"state"`
	Posted    int    `json:"posted"` // posted by this call
	Held      int    `json:"held"`   // Held, Refused and Dead are totals after the call
	Refused   int    `json:"refused"`
	Dead      int    `json:"dead"`
	Discarded int    `json:"discarded"`
	Notices   int    `json:"notices"`           // queued for the partner
	Dry       bool   `json:"dry_run,omitempty"` // nothing was changed

	Diagnosis *journal.Diagnosis `json:"-"` // why messages are still dead after a replay
	Arrived   time.Time          `json:"-"` // when the partner delivered the payload
}

// Replay reprocesses the dead messages of an interchange, together with those that were rejected under older settings.
// It applies rule I4, but ignores the limit on attempts and does not increase the attempt count. It also applies rules
// I7a, I7b and T2a to a drift, and corrects an unchecked adoption (see CheckAdoptions) and then the drifts under its key. If
// the outcome is unchanged, the stored response is kept, and no acknowledgement or event is sent. If dry is set, Replay
// reports the result and changes nothing. If the interchange cannot be replayed, the error is a *Refusal that gives the
// reason.
func (g *Gateway) Replay(ctx context.Context, l Letter, by Person, dry bool) (*Replayed, error) {
	x := &replayTask{deadLetterTask: g.newDeadLetterTask(l, by, dry)}
	did, err := x.executeOrRelease(ctx, l)
	if namesInterchange := x.key != nil && x.key.Kind == dedup.Interchange; err != nil && !namesInterchange && !x.isTransportDrift {
		did, err = g.replayUnassigned(ctx, l, by, dry, err)
	}
	if err == nil && x.wasAdoption && !dry {
		did.Posted += x.replayDrifts(ctx)
	}
	if err == nil && !dry && did.Posted > 0 && g.Reposted != nil {
		g.Reposted(did)
	}
	return did, err
}

// Judged returns the number of rejected messages in v, and whether Replay would evaluate v again because the
// partner's settings or the gateway's rules have changed.
func (g *Gateway) Judged(k *dedup.Key, v *dedup.Variant) (refused int, again bool) {
	refused, owner := countRefused(v), g.Partner(k.Partner)
	if owner == nil {
		return refused, false
	}
	a := &Arrival{Policy: &owner.Policy, Revision: dedup.Revision{Partner: owner.Revision, Rules: g.rules()}}
	staleRejection := unfinished(v) && v.Epoch == k.Epoch && hasStaleRejection(a, v) && containsEffective(k, len(v.Messages), digestsOf(v))
	adoption := k.UncheckedAdoption() // its replay includes the drifts
	staleDrift := k.Kind == dedup.Interchange && adoption == nil && a.isStaleDrift(k, v)
	return refused, staleRejection || staleDrift || v == adoption
}

// deadLetterTask is the part that Replay and Discard share.
type deadLetterTask struct {
	reprocessing
	digest []byte
	by     Person
	result Replayed
}

func (g *Gateway) newDeadLetterTask(l Letter, by Person, dry bool) deadLetterTask {
	return deadLetterTask{digest: l.Digest, by: by,
		reprocessing: reprocessing{g: g, ref: dedup.Ref{Partner: l.Partner, ID: l.MessageID}, owner: g.Partner(l.Partner), dryRun: dry}}
}

func (x *deadLetterTask) execute(ctx context.Context, task reprocessTask) (*Replayed, error) {
	if x.owner == nil {
		return nil, refusal(NoLongerKept, "partner %s is not configured", x.ref.Partner)
	}
	ctx = context.WithValue(ctx, unsentAcksKey{}, x.dryRun)
	if err := x.run(context.WithoutCancel(ctx), task); err != nil {
		return nil, err
	}
	return &x.result, nil
}

func (x *deadLetterTask) selectVariant(k *dedup.Key) (*dedup.Variant, error) {
	switch {
	case k == nil || k.Kind != dedup.Interchange:
		return nil, refusal(NoLongerKept, "partner %s has no message %s", x.ref.Partner, x.ref.ID)
	case x.digest == nil:
		return k.Current(), nil
	case len(x.digest) != 32:
		return nil, refusal(WhichPayload, "invalid digest: expected 32 bytes of SHA-256")
	case k.Find([32]byte(x.digest)) == nil:
		return nil, refusal(WhichPayload, "this message has no payload with digest %x", x.digest)
	}
	return k.Find([32]byte(x.digest)), nil
}

// summarize sets the result from the state of the variant.
func (x *deadLetterTask) summarize() {
	x.result = Replayed{
		Partner: x.ref.Partner, MessageID: x.ref.ID, SHA256: hexOf(x.v.SHA256), State: x.v.State.String(), Dry: x.dryRun,
		Held: len(messagesWith(x.v, dedup.Held)), Refused: countRefused(x.v), Dead: countDead(x.v),
		Discarded: len(messagesWith(x.v, dedup.Discarded)), Arrived: arrivalOf(x.v),
	}
}

// audit records the result in the audit log, with the given further details.
func (x *deadLetterTask) audit(ctx context.Context, tx *pgtx.Tx, action string, detail map[string]any) {
	detail["payload_sha256"], detail["state"], detail["at"] = x.result.SHA256, x.result.State, x.in.now.UTC().Format(time.RFC3339)
	detail["posted"], detail["dead"] = x.result.Posted, x.result.Dead
	x.g.audit(ctx, tx, Act{By: x.by, Action: action, Subject: x.ref.ID, Partner: x.ref.Partner, Detail: detail})
}

type replayTask struct {
	deadLetterTask
	wasAdoption bool // the payload was an unchecked adoption

	isTransportDrift bool
}

func (x *replayTask) prepare(ctx context.Context) error {
	if err := x.load(ctx, true); err != nil {
		return err
	}
	x.wasAdoption = x.v == x.key.UncheckedAdoption()
	switch {
	case x.wasAdoption:
		return x.weighAdoption(ctx)
	case x.v.State == dedup.Quarantined:
		return x.g.gatherEvidence(ctx, x.in, x.in.parts[0], x.key)
	}
	return nil
}

func (x *replayTask) apply(ctx context.Context, tx *pgtx.Tx) error {
	if pending(x.key) {
		return errDeferredPending
	}
	former := x.formerOutcome()
	r, err := x.plan()
	if err != nil {
		return err
	}
	if err := x.g.checkDocumentKeys(ctx, tx, x.pl); err != nil {
		return err
	}
	x.summarize()
	x.result.Verdict = string(Reevaluation)
	if r != nil && r.verdict == Retry {
		x.result.Verdict = string(Retry)
	}
	if r != nil {
		x.result.Diagnosis, x.result.Posted = r.p.deadCause(x.v), len(r.posts)
	}
	if x.dryRun {
		return nil
	}
	// Held and dead messages need the payload in the held partition. It is copied rather than moved, because other rows
	// may refer to the original by its month.
	if blocksPurge(x.v) && !x.v.Payload.Month.Equal(journal.Held) {
		at := dedup.Stored{ID: x.g.NewID(), Month: journal.Held}
		x.pl.payloads, x.v.Offset = []storedPayload{{partner: x.ref.Partner, ref: at, length: x.in.Payload.Size()}}, 0
		setPayload(x.key, x.v, at)
	}
	if r != nil && !r.stored {
		tx.Check(x.g.buildItem(x.pl, 0, r))
		if former.isRepeatedBy(r) {
			x.keepResponse(former)
		}
	}
	x.g.write(ctx, tx, &rowSet{plan: x.pl, acks: x.pl.interchangeAcks()})
	action := "message.replayed"
	if x.result.Verdict == string(Reevaluation) {
		action = "message.re-evaluated"
	}
	x.audit(ctx, tx, action, map[string]any{})
	return nil
}

// plan applies the outcome table to the payload. The result is nil if the payload keeps its state and its response.
func (x *replayTask) plan() (*result, error) {
	p := x.in.parts[0]
	arrival := &p.arrival
	arrival.Replay = true
	x.in.completeArrival(p, x.key)
	if x.v == x.key.UncheckedAdoption() {
		return x.planAdoption(), nil
	}
	row := Judge(arrival, x.key)
	switch {
	case row.Effect == Redo:
		if err := x.checkMessageCount(NoLongerFits); err != nil {
			return nil, err
		}
	case !arrival.isStaleDrift(x.key, x.v):
		return nil, x.explainRefusal()
	case arrival.release.proposed:
		return nil, refusal(AwaitsApproval, "a decision on this drift has been proposed; approve or withdraw that proposal first")
	case row.is(ruleKnownDrift):
		markHeldUnder(x.v, arrival.Revision)
		x.key.Touch(x.v)
		return nil, nil
	}
	r := x.addResult(row, row.VerdictOf(arrival, x.key))
	return r, x.g.planMessages(x.pl, r)
}

// explainRefusal says why the outcome table allows no replay.
func (x *replayTask) explainRefusal() error {
	switch {
	case !unfinished(x.v):
		return refusal(NothingToDo, "the payload is %s: it has no dead messages and no messages that were rejected under older settings", x.v.State)
	case x.v.Epoch != x.key.Epoch || !containsEffective(x.key, len(x.v.Messages), digestsOf(x.v)):
		return refusal(NoLongerFits, "this payload lacks messages that have since been accepted under the same key")
	}
	return refusal(NothingToDo, "no message is dead, and the rejected messages were validated under the current settings")
}
