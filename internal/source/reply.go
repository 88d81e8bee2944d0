package source

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/outbox"
	"github.com/edigw/edigw/targets"
)

// A reply is retried for about two days, like other acknowledgements.
const (
	replyAttempts  = 600
	lastReplyRetry = 5 * time.Minute
)

// requestReplies has the gateway write the replies to d to the outbox, in the transaction of the delivery.
func (e *Env) requestReplies(d *gateway.Delivery) {
	if slices.Contains(e.Spec.Replies, ReplyAcknowledgements) {
		d.ReplySource = e.Spec.Name
	}
	if slices.Contains(e.Spec.Replies, ReplyReceipts) {
		d.Elsewhere = &gateway.Elsewhere{Type: ReceiptType, Target: outbox.AcknowledgementSource, Address: e.Spec.Name}
	}
}

// Target returns the outbox target that sends replies to the sources' reply destinations.
func (r *Runner) Target() outbox.Target {
	return outbox.Target{
		Name: outbox.AcknowledgementSource, Send: r.sendReply, Attempts: replyAttempts, Most: lastReplyRetry,
		// A reply that may have arrived is sent again with the same ID.
		Ask: func(context.Context, *outbox.Step) (outbox.Outcome, error) { return outbox.NotDone, nil },
	}
}

func (r *Runner) sendReply(ctx context.Context, step *outbox.Step) error {
	name, reply, err := replyOf(step)
	if err != nil {
		return step.End(err, outbox.Refused)
	}
	r.mu.Lock()
	in := r.instances[name]
	r.mu.Unlock()
	if in == nil || !in.Traits().Replies {
		return r.noDestination(ctx, step, name)
	}
	step.Toward("source " + name)
	in.use.RLock()
	defer in.use.RUnlock()
	if in.connector == nil {
		return step.End(fmt.Errorf("source %s is not available in this process", name), outbox.TryOn)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(in.ctx, cancel)()
	err = in.connector.Reply(ctx, reply)
	if _, unsent := errors.AsType[unsentError](err); unsent {
		return step.End(err, outbox.TryOn)
	}
	return err
}

// noDestination ends an attempt for a source that has no reply destination in this process. The reply is given up
// unless the process is merely behind the stored configuration.
func (r *Runner) noDestination(ctx context.Context, step *outbox.Step, name string) error {
	s, err := r.Store.Get(ctx, name)
	switch {
	case errors.Is(err, ErrNotFound) || err == nil && s.Type() != "" && !s.Traits().Replies:
		return step.End(fmt.Errorf("source %s was deleted or no longer has a reply destination", name), outbox.Refused)
	case err == nil:
		err = fmt.Errorf("source %s has not started in this process", name)
	}
	return step.End(err, outbox.TryOn)
}

// replyOf decodes a delivery task and returns the name of its source.
func replyOf(step *outbox.Step) (source string, _ Reply, _ error) {
	reply := Reply{ID: step.Event, Partner: step.Partner, Doubtful: step.Doubtful}
	if step.Type == outbox.ReceiptDue {
		var body outbox.ReceiptBody
		err := json.Unmarshal(step.Body, &body)
		reply.Type, reply.MessageID, reply.ContentType, reply.Body = body.Type, body.MessageID, body.ContentType, body.Content
		return body.Address, reply, err
	}
	var body outbox.AcknowledgementBody
	err := json.Unmarshal(step.Body, &body)
	reply.Type, reply.MessageID, reply.ContentType, reply.Body = body.Type, body.MessageID, targets.MediaType(body.Syntax), body.Bytes()
	return body.Source, reply, err
}
