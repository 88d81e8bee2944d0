package gateway

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/platform/periodic"
	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/store/journal"
)

// Earlier releases took the first interchange under a key that was imported without a digest for its original, without
// parsing it. CheckAdoptions confirms those that rule I8b also accepts. The rest wait for an operator to replay them.

const (
	adoptionInterval = 24 * time.Hour // an earlier release can add more during a rolling upgrade
	adoptionBatch    = 100
)

// KeepCheckingAdoptions calls CheckAdoptions at once and then daily, until ctx ends.
func (g *Gateway) KeepCheckingAdoptions(ctx context.Context) {
	periodic.Run(ctx, adoptionInterval, func() {
		if err := g.CheckAdoptions(ctx); err != nil && ctx.Err() == nil {
			g.Log.Warn("failed to check duplicates of imported keys", "retry_in", adoptionInterval, "err", err)
		}
	})
}

// CheckAdoptions removes the true duplicates from dedup.Inbox.UncheckedAdoptions, and keeps the rest from being purged.
// It posts nothing. An interchange whose payload has been purged stays listed until it is discarded, and one that fails
// does not stop the others.
func (g *Gateway) CheckAdoptions(ctx context.Context) error {
	ctx = context.WithValue(ctx, unsentAcksKey{}, true) // no acknowledgement is sent, so no control number is leased
	failure := dedup.Inbox{Pool: g.Pool}.HoldUncheckedAdoptions(ctx)
	for filter := (dedup.LetterFilter{Limit: adoptionBatch}); ; {
		keys, err := dedup.Inbox{Pool: g.Pool}.UncheckedAdoptions(ctx, filter)
		if err != nil || len(keys) == 0 {
			return errors.Join(failure, err)
		}
		for _, k := range keys {
			filter.After = k.Ref
			x := &adoptionCheck{reprocessing{g: g, ref: k.Ref, owner: g.Partner(k.Partner)}}
			if x.owner == nil {
				continue
			}
			if err := x.run(ctx, x); err != nil && !errors.As(err, new(*Refusal)) {
				failure = fmt.Errorf("check %s of %s: %w", k.ID, k.Partner, err)
			}
		}
	}
}

// adoptionCheck confirms one unchecked adoption if the evidence allows it.
type adoptionCheck struct{ reprocessing }

func (x *adoptionCheck) selectVariant(k *dedup.Key) (*dedup.Variant, error) {
	if k == nil || k.UncheckedAdoption() == nil {
		return nil, refusal(NothingToDo, "the interchange has been checked in the meantime")
	}
	return k.UncheckedAdoption(), nil
}

func (x *adoptionCheck) prepare(ctx context.Context) error {
	if err := x.load(ctx, true); err != nil {
		return err
	}
	return x.weighAdoption(ctx)
}

func (x *adoptionCheck) apply(_ context.Context, tx *pgtx.Tx) error {
	if x.in.parts[0].arrival.imported == repeatsImport {
		x.confirmAdoption()
		dedup.QueueChanges(tx.Batch, x.pl.changedKeys())
	}
	return nil
}

// weighAdoption gathers the evidence on the selected adoption.
func (x *reprocessing) weighAdoption(ctx context.Context) error {
	receivedAt, err := x.formerReception(ctx)
	if err != nil {
		return err
	}
	p := x.in.parts[0]
	p.arrival.imported, err = x.g.weighImport(ctx, x.in, p, receivedAt)
	return err
}

// formerReception returns when the previous gateway received the imported key that caused the adoption. Under rule T3b
// that is the sender's transport ID, and the interchange key may date from the adoption itself. If the journal row or
// the transport key has been purged, the result is only an upper bound.
func (x *reprocessing) formerReception(ctx context.Context) (time.Time, error) {
	at := x.key.FirstAt
	rows, err := journal.Reader{Pool: x.g.Pool}.List(ctx, journal.Filter{Partners: []string{x.ref.Partner},
		Keys: []journal.Key{{Partner: x.ref.Partner, ID: x.ref.ID}}, SHA256: x.v.SHA256[:], Limit: adoptionBatch})
	i := slices.IndexFunc(rows, func(d *journal.Delivery) bool { return d.ID == x.v.DeliveryID })
	if err != nil || i < 0 || !strings.HasPrefix(rows[i].Rule, "T3b") {
		return at, err
	}
	transportAt, err := dedup.Inbox{Pool: x.g.Pool}.TransportFirstAt(ctx, rows[i].TransportID, rows[i].ID)
	if transportAt != nil && transportAt.Before(at) {
		at = *transportAt
	}
	return at, err
}

// confirmAdoption records the content digest, as rule I8b does.
func (x *reprocessing) confirmAdoption() {
	p := x.in.parts[0]
	x.v.Content, x.v.ContentVersion = p.ic.ContentSHA256, contentVersion(p)
	x.key.Touch(x.v)
}

// planAdoption plans the replay of an unchecked adoption. A true duplicate is confirmed, and the result is nil. Any other
// interchange is separated from the imported key: it is processed if it is valid and dated later, and held otherwise.
func (x *replayTask) planAdoption() *result {
	p, adopted := x.in.parts[0], *x.v
	if p.arrival.imported == repeatsImport {
		x.confirmAdoption()
		return nil
	}
	*x.v = dedup.Variant{NoDigest: true, State: dedup.Imported, Epoch: adopted.Epoch, Answer: adopted.Answer, DeliveryID: adopted.DeliveryID}
	x.key.Touch(x.v)
	for _, v := range x.key.Variants {
		if v.State == dedup.Quarantined { // it was compared with the wrong original
			markHeldUnder(v, dedup.Revision{})
			x.key.Touch(v)
		}
	}
	x.v = x.key.Add(&adopted)
	x.v.Epoch = x.key.Epoch
	p.describeIn(x.v)
	if p.arrival.imported == postdatesImport && p.arrival.valid && x.key.Hold()&dedup.HoldDead == 0 {
		r := x.addResult(interchangeRule(ruleReuse), Reevaluation)
		x.g.planProcessing(x.pl, r)
		return r
	}
	r := x.addResult(interchangeRule(ruleDrift), Drift)
	r.stored = true // the partner keeps its positive response until an operator decides
	x.g.quarantineVariant(x.pl, r, importedOriginal(p))
	return r
}

// replayDrifts re-evaluates the drifts under a key whose adoption has just been replayed, since one of them may be the
// true original. It returns the number of messages that it posted. A drift that fails can be re-evaluated by itself.
func (x *replayTask) replayDrifts(ctx context.Context) (posted int) {
	for _, v := range x.key.Variants {
		if _, again := x.g.Judged(x.key, v); !again || v.State != dedup.Quarantined {
			continue
		}
		did, err := x.g.Replay(ctx, Letter{Partner: x.ref.Partner, MessageID: x.ref.ID, Digest: v.SHA256[:]}, x.by, false)
		if err != nil {
			x.g.Log.Warn("failed to re-evaluate a drift", "partner", x.ref.Partner, "message_id", x.ref.ID, "err", err)
			continue
		}
		posted += did.Posted
	}
	return posted
}

// prepareToCloseAdoption refuses to discard an unchecked adoption that can still be re-evaluated.
func (x *discardTask) prepareToCloseAdoption(ctx context.Context) error {
	switch err := x.load(context.WithValue(ctx, unsentAcksKey{}, true), true); {
	case err == nil:
		return refusal(NothingToDo, "the payload is still stored and may contain new documents; re-evaluate it instead")
	case !errors.As(err, new(*Refusal)):
		return err
	}
	return x.load(ctx, false)
}

// closeAdoption leaves the key as if it had been imported with the digest of the adopted interchange. The partner is
// not notified, because the interchange may have been a true duplicate.
func (x *discardTask) closeAdoption(ctx context.Context, tx *pgtx.Tx) {
	x.v.Payload, x.v.Offset, x.v.Length = dedup.Stored{}, 0, 0
	x.key.Touch(x.v)
	dedup.QueueChanges(tx.Batch, x.pl.changedKeys())
	x.summarize()
	x.audit(ctx, tx, "message.discarded", map[string]any{"reason": x.reason, "note": x.note, "discarded": 0})
}
