package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// A reply is retried for about 36 hours, like other acknowledgements.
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
	target := channel.Acknowledgements{Channel: replyChannel{Runner: r}, Logged: true,
		Partner: func(id string) (*partners.Partner, error) { return &partners.Partner{ID: id}, nil }, // only the queued names apply
	}.Target(outbox.AcknowledgementSource)
	target.Attempts, target.Most = replyAttempts, lastReplyRetry
	return target
}

// replyChannel is the channel back to the source that a message came from.
type replyChannel struct {
	*Runner
	channel.Repeatable
}

// Send implements channel.Channel.
func (c replyChannel) Send(ctx context.Context, p *partners.Partner, m *channel.Message) (channel.Receipt, error) {
	name := m.Reply.Source
	c.mu.Lock()
	in := c.instances[name]
	c.mu.Unlock()
	if in == nil || !in.Traits().Replies {
		return channel.Receipt{}, c.noDestination(ctx, m)
	}
	receipt := channel.Receipt{Address: "source " + name}
	in.use.RLock()
	defer in.use.RUnlock()
	if in.connector == nil {
		return receipt, m.End(fmt.Errorf("source %s is not available in this process", name), outbox.TryOn)
	}
	body, err := io.ReadAll(m.Open())
	if err != nil {
		return receipt, m.End(err, outbox.TryOn)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(in.ctx, cancel)()
	err = in.connector.Reply(ctx, Reply{ID: m.ID, Partner: p.ID, Type: m.Type, MessageID: m.Reply.MessageID,
		ContentType: cmp.Or(m.Reply.MediaType, channel.MediaType(m.Syntax)), FileName: m.RoutedFilename(), Body: body, Doubtful: m.Doubtful})
	if _, unsent := errors.AsType[unsentError](err); unsent {
		return receipt, m.End(err, outbox.TryOn)
	}
	return receipt, err
}

// noDestination ends an attempt for a source that has no reply destination in this process. The reply is given up
// unless the process is merely behind the stored configuration.
func (c replyChannel) noDestination(ctx context.Context, m *channel.Message) error {
	name := m.Reply.Source
	s, err := c.Store.Get(ctx, name)
	switch {
	case errors.Is(err, ErrNotFound) || err == nil && s.Type() != "" && !s.Traits().Replies:
		return m.End(fmt.Errorf("source %s was deleted or no longer has a reply destination", name), outbox.Refused)
	case err == nil:
		err = fmt.Errorf("source %s has not started in this process", name)
	}
	return m.End(err, outbox.TryOn)
}
