package gateway

import (
	"context"
	"errors"
	"slices"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/store/outbox"
)

// Discard permanently abandons the dead and pending messages of an interchange, and cancels its deferred job if one is
// running. If the partner received a positive response, a notice to the partner is queued. Duplicates still get the
// stored response. The reason must be a code from DecisionReasons. If dry is set, Discard reports the result and
// changes nothing. Discard also closes an unchecked adoption (see CheckAdoptions) whose payload cannot be read.
func (g *Gateway) Discard(ctx context.Context, l Letter, reason, note string, by Person, dry bool) (*Replayed, error) {
	if err := checkReason(reason, note); err != nil {
		return nil, err
	}
	x := &discardTask{deadLetterTask: g.newDeadLetterTask(l, by, dry), reason: reason, note: note}
	return x.execute(ctx, x)
}

type discardTask struct {
	deadLetterTask
	reason, note string

	named    []int // messages that the application advice names; nil if none is due
	envelope *part // envelope of those messages; nil if the partner gets no advice, or the payload cannot be read
}

// unprocessed returns the indexes of the dead and pending messages.
func unprocessed(v *dedup.Variant) []int {
	return messagesWith(v, dedup.DeadMsg, dedup.DeadWithOne, dedup.Pending)
}

// messagesToAdvise returns the messages that an application advice would have to name, or nil if none is due.
func (x *discardTask) messagesToAdvise() []int {
	if x.dryRun || !Answer(x.v.Answer).positive() {
		return nil
	}
	return nameable(unprocessed(x.v))
}

func (x *discardTask) prepare(ctx context.Context) (err error) {
	if x.v == x.key.UncheckedAdoption() {
		return x.prepareToCloseAdoption(ctx)
	}
	if x.named, x.envelope = x.messagesToAdvise(), nil; len(x.named) > 0 {
		if x.envelope, err = x.g.storedEnvelope(ctx, x.ref, x.v, x.owner, x.named); err != nil {
			return err
		}
	}
	return x.load(ctx, false)
}

func (x *discardTask) apply(ctx context.Context, tx *pgtx.Tx) error {
	if x.v == x.key.UncheckedAdoption() {
		x.closeAdoption(ctx, tx)
		return nil
	}
	discarded := unprocessed(x.v)
	switch {
	case pending(x.key) && x.v.State != dedup.Received:
		return errDeferredPending
	case len(discarded) == 0 || x.v.State == dedup.Superseded:
		return refusal(NothingToDo, "the payload has no dead or pending messages")
	case !slices.Equal(x.named, x.messagesToAdvise()): // a worker or a replay got the lock first
		return errRestart
	case x.v.State == dedup.Received:
		dedup.QueueJobLock(tx.Batch, x.ref, x.v.SHA256, func(*dedup.Job) {})
		dedup.QueueJobEnd(tx.Batch, x.ref, x.v.SHA256)
	}
	for _, i := range discarded {
		x.v.Messages[i] = dedup.MessageState{SHA256: x.v.Messages[i].SHA256, Fate: dedup.Discarded}
	}
	x.v.State = dedup.StateOf(x.v.Messages, dedup.Rejected)
	x.key.Touch(x.v)
	x.summarize()
	x.result.Discarded = len(discarded)
	x.g.write(ctx, tx, &rowSet{plan: x.pl})
	if Answer(x.v.Answer).positive() {
		x.result.Notices = 1
		tx.Check(x.notify(tx))
	}
	x.audit(ctx, tx, "message.discarded", map[string]any{"reason": x.reason, "note": x.note, "discarded": len(discarded)})
	return nil
}

// notify queues the notice and, if the partner gets one, the application advice. The advice identifies messages by
// position only, since they were never mapped.
func (x *discardTask) notify(tx *pgtx.Tx) (err error) {
	data := map[string]any{"message_id": x.ref.ID, "payload_sha256": hexOf(x.v.SHA256), "messages": x.result.Discarded,
		"reason": x.reason, "told_positively": true}
	if x.note != "" {
		data["note"] = x.note
	}
	var advice *outbox.Event
	if x.envelope != nil {
		a := edi.Advice{Acceptance: edi.Rejected, Reason: edi.AdviceGivenUp, Text: adviseGivenUp + reasonsAdvised[x.reason],
			Omitted: x.result.Discarded - len(x.named)}
		for n := range x.named {
			a.Messages = append(a.Messages, edi.AdvisedMessage{Index: n})
		}
		advice, err = x.g.advise(x.envelope, x.in.now, a)
	}
	return errors.Join(err, outbox.QueueEvents(tx.Batch, append(withAdvice(nil, advice, data), x.event(outbox.KindNotice, outbox.NoticeDiscarded, data))))
}
