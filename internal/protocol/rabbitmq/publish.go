package rabbitmq

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// Window is the number of messages that Publish sends before it waits for their confirms.
const Window = 256

// confirmTimeout limits one window. A broker with a memory or disk alarm stops reading and never confirms.
const confirmTimeout = time.Minute

// Errors returned by Publish.
var (
	ErrUnroutable = errors.New("the broker has no queue for the message")
	ErrNacked     = errors.New("the broker did not accept the message: check whether the queue is full or has lost its quorum")
	ErrInvalid    = errors.New("the broker rejected the message") // usually for its size; a retry will not help

	errNoConfirm = errors.New("the broker did not confirm the message in time: check whether the broker has a memory or disk alarm")
	errClosed    = errors.New("the publisher is closed")
)

// Message is a message with its destination. An empty Exchange sends it to the queue named Key.
type Message struct {
	Exchange, Key string
	amqp.Publishing
}

// Publisher publishes persistent, mandatory messages and waits for the broker to confirm them. It connects on first use
// and again after a failure. It is safe for concurrent use.
//
// A publisher has its own connection, because the broker blocks publishing connections during an alarm, and consumers
// must still be able to acknowledge.
type Publisher struct {
	Dialer *Dialer

	mu      sync.Mutex
	dialing chan struct{} // not nil while a call is connecting; closed when it has finished
	conn    *Conn
	idle    []*channel // of conn
	closed  bool
}

// channel is a channel in confirm mode. One call uses it at a time.
type channel struct {
	*amqp.Channel
	conn    *Conn
	returns chan amqp.Return
	closes  chan *amqp.Error
}

// Publish sends messages in order and returns the length of the prefix that the broker has routed to a queue and
// confirmed. The error applies to the next message; it and later ones may or may not have arrived.
func (p *Publisher) Publish(ctx context.Context, messages ...Message) (confirmed int, err error) {
	for size := Window; confirmed < len(messages); {
		window := messages[confirmed:min(confirmed+size, len(messages))]
		n, err := p.publish(ctx, window)
		confirmed += n
		switch {
		case err == nil:
		case !HasCode(err, amqp.PreconditionFailed):
			return confirmed, err
		case len(window) == 1:
			return confirmed, fmt.Errorf("%w: %w", ErrInvalid, err)
		default:
			// The broker closes the channel without identifying the invalid message, and drops pending confirms.
			size = 1
		}
	}
	return confirmed, nil
}

func (p *Publisher) publish(ctx context.Context, window []Message) (confirmed int, err error) {
	conn, ch, err := p.acquire(ctx)
	if err != nil {
		return 0, err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, confirmTimeout, errNoConfirm)
	defer cancel()
	defer context.AfterFunc(ctx, conn.Abort)()
	if ch == nil {
		ch, err = openChannel(conn)
	}
	if err == nil {
		confirmed, err = ch.publish(window)
		p.release(ch)
	}
	if err != nil && ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	return confirmed, err
}

// acquire returns an open connection, and an idle channel of it if there is one.
func (p *Publisher) acquire(ctx context.Context) (*Conn, *channel, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for p.dialing != nil {
		dialing := p.dialing
		p.mu.Unlock()
		select {
		case <-dialing:
		case <-ctx.Done():
		}
		p.mu.Lock()
		if ctx.Err() != nil {
			return nil, nil, context.Cause(ctx)
		}
	}
	if !p.closed && (p.conn == nil || p.conn.IsClosed()) {
		p.conn, p.idle, p.dialing = nil, nil, make(chan struct{})
		p.mu.Unlock()
		conn, err := p.Dialer.Dial(ctx)
		p.mu.Lock()
		close(p.dialing)
		if p.conn, p.dialing = conn, nil; err != nil {
			return nil, nil, err
		}
		if p.closed {
			conn.Abort()
		}
	}
	if p.closed {
		return nil, nil, errClosed
	}
	for len(p.idle) > 0 {
		ch := p.idle[len(p.idle)-1]
		if p.idle = p.idle[:len(p.idle)-1]; !ch.IsClosed() {
			return p.conn, ch, nil
		}
	}
	return p.conn, nil, nil
}

func (p *Publisher) release(ch *channel) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if ch.conn == p.conn {
		p.idle = append(p.idle, ch)
	}
}

// Close closes the connection. Calls in progress fail.
func (p *Publisher) Close() {
	p.mu.Lock()
	conn := p.conn
	p.conn, p.idle, p.closed = nil, nil, true
	p.mu.Unlock()
	if conn != nil {
		conn.Shutdown()
	}
}

func openChannel(conn *Conn) (*channel, error) {
	ch, err := conn.Channel()
	if err != nil {
		return nil, fmt.Errorf("open a channel: %w", err)
	}
	if err := ch.Confirm(false); err != nil {
		return nil, fmt.Errorf("enable publisher confirms: %w", err)
	}
	// The library drops a notification that nobody receives, so there must be room for a whole window of returns.
	return &channel{ch, conn, ch.NotifyReturn(make(chan amqp.Return, Window)), ch.NotifyClose(make(chan *amqp.Error, 1))}, nil
}

// publish sends a window and waits for all its confirms, so that none is left over for the channel's next user.
func (ch *channel) publish(window []Message) (confirmed int, err error) {
	confirms := make([]*amqp.DeferredConfirmation, 0, len(window))
	for _, m := range window {
		m.DeliveryMode = amqp.Persistent
		c, failure := ch.PublishWithDeferredConfirm(m.Exchange, m.Key, true, false, m.Publishing)
		if err = failure; err != nil {
			if !ch.IsClosed() {
				ch.conn.Abort() // part of the message may have been written
			}
			break
		}
		confirms = append(confirms, c)
	}
	confirmed = len(confirms)
	for i, c := range confirms {
		if !c.Wait() && i < confirmed {
			confirmed, err = i, ErrNacked
		}
	}
	if err != nil && ch.IsClosed() { // the library reports pending confirms of a closed channel as nacks
		if reason := <-ch.closes; reason != nil {
			err = reason
		} else {
			err = amqp.ErrClosed
		}
		if HasCode(err, amqp.NotFound) {
			err = fmt.Errorf("%w; create the exchange", err)
		}
	}
	// The broker returns an unroutable message before it confirms it.
	for len(ch.returns) > 0 {
		returned := <-ch.returns
		i := max(0, slices.IndexFunc(window, func(m Message) bool { return m.MessageId == returned.MessageId }))
		if i < confirmed {
			confirmed, err = i, unroutable(window[i])
		}
	}
	return confirmed, err
}

func unroutable(m Message) error {
	if m.Exchange == "" {
		return fmt.Errorf("%w: create the queue %q", ErrUnroutable, m.Key)
	}
	return fmt.Errorf("%w: bind a queue to exchange %q for routing key %q", ErrUnroutable, m.Exchange, m.Key)
}
