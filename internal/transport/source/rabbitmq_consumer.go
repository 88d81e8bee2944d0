package source

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/edigw/edigw/internal/platform/periodic"
	"github.com/edigw/edigw/internal/protocol/rabbitmq"
)

const (
	// rabbitTimeout bounds one request to the broker.
	rabbitTimeout = 30 * time.Second
	// renewAfter is how long a subscription may be idle before it is replaced. When a quorum queue is deleted and
	// declared again, RabbitMQ 3 can move the subscription to the new queue and then deliver nothing. The client cannot
	// tell that from an empty queue.
	renewAfter = 15 * time.Second
)

// queueConsumer is one subscription to the queue, on its own channel.
type queueConsumer struct {
	*rabbit
	conn       *rabbitmq.Conn
	channel    *amqp.Channel
	deliveries <-chan amqp.Delivery
	closed     chan *amqp.Error
	cancelled  chan string // receives the consumer tag if the broker cancels the subscription

	// Delivery tags count the messages of a channel from 1.
	received atomic.Uint64       // tag of the last message from the broker
	settled  atomic.Uint64       // all messages up to this tag may be acknowledged
	advanced chan struct{}       // signals that settled has grown
	next     chan *queueConsumer // receives the subscription that replaces an idle one

	timedOut  atomic.Bool // the broker has cancelled the subscription after its consumer timeout
	queueLost atomic.Bool // the broker has cancelled the subscription, and the queue is deleted or unavailable

	mu      sync.Mutex
	atLimit []heldMessage // messages that the broker drops if they are returned once more
}

// Run consumes the queue, and acknowledges a message only when it and all earlier ones are stored.
//
// A quorum queue drops a message that has been returned to it too often (20 times by default since RabbitMQ 4.0). Run
// therefore never rejects a message, but retries it in memory. If the broker ends the subscription meanwhile, as it does
// after its consumer timeout, Run still stores the messages it holds before it returns. However long the database is
// down, this gateway returns each message only once.
func (q *rabbit) Run(ctx context.Context) error {
	conn, err := q.dialer.Dial(ctx)
	if err != nil {
		return err
	}
	var workers sync.WaitGroup
	defer workers.Wait()
	defer conn.Shutdown()
	c := q.newConsumer(conn)
	if err := c.awaitPartner(ctx); err != nil {
		return err
	}
	if err := c.request(ctx, func() error { c.describeQueues(); return c.subscribe() }); err != nil {
		return err
	}
	q.env.Healthy()
	for c != nil && err == nil {
		c, err = c.consume(ctx, &workers)
	}
	return err
}

func (q *rabbit) newConsumer(conn *rabbitmq.Conn) *queueConsumer {
	return &queueConsumer{rabbit: q, conn: conn, advanced: make(chan struct{}, 1), next: make(chan *queueConsumer, 1)}
}

// awaitPartner waits while the source's only partner is paused. A subscription would hold messages that it cannot
// store, and every restart would count towards their delivery limit.
func (c *queueConsumer) awaitPartner(ctx context.Context) error {
	for waited := time.Duration(0); ; waited += syncInterval {
		paused := c.env.checkOnlyPartner()
		if paused == nil {
			return nil
		}
		if waited%lagInterval == 0 {
			if err := c.measureLag(ctx); err != nil {
				return err
			}
			c.env.Fail(paused)
		}
		if !sleep(ctx, syncInterval) {
			return ctx.Err()
		}
	}
}

// consume stores the subscription's messages. It returns the subscription that has replaced c, or nil if ctx is done.
func (c *queueConsumer) consume(ctx context.Context, workers *sync.WaitGroup) (*queueConsumer, error) {
	reporting, stopReporting := context.WithCancel(ctx)
	defer stopReporting()
	workers.Go(func() { c.reportLag(reporting) })
	workers.Go(func() { c.renewWhenIdle(reporting) })

	// The broker sends at most Prefetch unacknowledged messages, so all of them fit.
	records := make(chan *Record, c.spec.Prefetch)
	workers.Go(func() {
		defer close(records)
		arrived := make(arrivals, c.spec.Prefetch)
		for d := range c.deliveries {
			arrived.note(d.DeliveryTag)
			c.received.Store(d.DeliveryTag)
			c.noteReturns(&d)
			select {
			case records <- c.record(&d):
			case <-reporting.Done():
			}
		}
		c.classifyCancellation(ctx, arrived)
	})

	acknowledged := make(chan struct{})
	workers.Go(func() {
		defer close(acknowledged)
		c.acknowledge()
	})
	c.env.Consume(ctx, records)
	close(c.advanced)
	select {
	case <-acknowledged:
	case <-time.After(leaveTimeout): // the unacknowledged messages come again as duplicates
	}
	c.reportDropped(context.WithoutCancel(ctx))
	c.reportDeleted(context.WithoutCancel(ctx))
	if ctx.Err() != nil {
		return nil, nil
	}
	select {
	case reason := <-c.closed:
		if reason != nil {
			return nil, fmt.Errorf("consume queue %s: %w", c.spec.Queue, reason)
		}
	default:
	}
	select {
	case next := <-c.next:
		c.env.Log.Debug("renewed an idle subscription")
		return next, queueError(c.spec.Queue, c.request(context.WithoutCancel(ctx), c.channel.Close))
	default:
	}
	if c.timedOut.Load() && !c.queueLost.Load() {
		return nil, fmt.Errorf("consume queue %s: %w", c.spec.Queue, errConsumerTimeout)
	}
	return nil, fmt.Errorf("the broker stopped delivering from queue %s: check whether the queue was deleted", c.spec.Queue)
}

// renewWhenIdle replaces the subscription once it has held no message for renewAfter, which ends the deliveries. It
// subscribes before it cancels, because an auto-delete queue is deleted with its last consumer.
func (c *queueConsumer) renewWhenIdle(ctx context.Context) {
	var settled uint64
	since, renewed := time.Now(), false
	periodic.Run(ctx, lagInterval, func() {
		if c.received.Load() != settled {
			settled, since = c.settled.Load(), time.Now()
			return
		}
		if renewed || time.Since(since) < renewAfter {
			return
		}
		next := c.newConsumer(c.conn)
		if err := c.request(context.WithoutCancel(ctx), next.subscribe); err != nil {
			c.env.recordError(err)
			return
		}
		renewed = true
		c.next <- next
		cancel := func() error { return c.channel.Cancel(c.tag(), false) }
		_ = c.request(context.WithoutCancel(ctx), cancel) // a failure closes the channel, and consume reports it
	})
}

func (c *queueConsumer) tag() string { return "edigw-" + c.env.Spec.Name }

// request runs calls to the broker, and aborts the connection if they outlast ctx or rabbitTimeout.
func (c *queueConsumer) request(ctx context.Context, calls func() error) error {
	ctx, cancel := context.WithTimeout(ctx, rabbitTimeout)
	defer cancel()
	defer context.AfterFunc(ctx, c.conn.Abort)()
	err := calls()
	if err != nil && ctx.Err() != nil {
		return fmt.Errorf("the broker did not respond: %w", ctx.Err())
	}
	return err
}

func (c *queueConsumer) subscribe() (err error) {
	if queue := c.spec.DeadLetterQueue; queue != "" {
		// The user may be allowed to publish to a queue without being allowed to inspect it.
		if _, err := c.inspect(queue); err != nil && !rabbitmq.HasCode(err, amqp.AccessRefused) {
			return err
		}
	}
	if c.channel, err = c.conn.Channel(); err != nil {
		return queueError(c.spec.Queue, err)
	}
	c.closed = c.channel.NotifyClose(make(chan *amqp.Error, 1))
	// The broker can repeat the cancellation for each message that times out, and a full channel delays the connection.
	c.cancelled = c.channel.NotifyCancel(make(chan string, c.spec.Prefetch+1))
	if err = c.channel.Qos(c.spec.Prefetch, 0, false); err == nil {
		c.deliveries, err = c.channel.Consume(c.spec.Queue, c.tag(), false, false, false, false, nil)
	}
	return queueError(c.spec.Queue, err)
}

// inspect counts the consumers of a queue and the messages that none of them holds. It uses a channel of its own,
// because a failed request closes its channel.
func (c *queueConsumer) inspect(queue string) (amqp.Queue, error) {
	ch, err := c.conn.Channel()
	if err != nil {
		return amqp.Queue{}, queueError(queue, err)
	}
	state, err := ch.QueueDeclarePassive(queue, true, false, false, false, nil)
	if err == nil {
		err = ch.Close()
	}
	return state, queueError(queue, err)
}

func queueError(queue string, err error) error {
	switch {
	case err == nil:
		return nil
	case rabbitmq.HasCode(err, amqp.NotFound):
		return fmt.Errorf("queue %s does not exist or is unavailable (create it if it is missing): %w", queue, err)
	}
	return fmt.Errorf("queue %s: %w", queue, err)
}

// acknowledge acknowledges settled messages until c.advanced is closed. One frame covers all messages that were
// settled while the previous frame was being written.
func (c *queueConsumer) acknowledge() {
	var sent uint64
	for range c.advanced {
		if tag := c.settled.Load(); tag > sent {
			if c.channel.Ack(tag, true) != nil {
				return // the channel is closed, which also ends the deliveries
			}
			sent = tag
		}
	}
}

// reportLag reports the messages that are ready in the queue or held by this gateway, until ctx is done. AMQP does not
// show how many other gateways hold.
func (c *queueConsumer) reportLag(ctx context.Context) {
	periodic.Run(ctx, lagInterval, func() {
		if err := c.measureLag(ctx); err != nil { // if the connection or the queue is gone, Run reports that
			c.env.Log.Debug("failed to read the queue length", "err", err)
		}
	})
}

func (c *queueConsumer) measureLag(ctx context.Context) error {
	// Shutting down must not abort the connection before the last acknowledgement is sent.
	return c.request(context.WithoutCancel(ctx), func() error {
		state, err := c.inspect(c.spec.Queue)
		switch {
		case err == nil:
			settled := c.settled.Load()
			c.env.SetLag(int64(state.Messages) + int64(c.received.Load()-settled))
		case c.timedOut.Load() && rabbitmq.HasCode(err, amqp.NotFound):
			c.queueLost.Store(true) // the broker no longer notifies this consumer
		}
		return err
	})
}

// record converts a delivery. Its origin stays the same when the broker delivers it again.
func (c *queueConsumer) record(d *amqp.Delivery) *Record {
	r := &Record{
		Body: d.Body, ID: d.MessageId, Queued: d.Timestamp, Headers: make(map[string]string, len(d.Headers)+1),
		Origin: fmt.Sprintf("queue=%s vhost=%s exchange=%q routing_key=%q", c.spec.Queue, c.spec.VHost, d.Exchange, d.RoutingKey),
		Ack: func() {
			c.settled.Store(d.DeliveryTag)
			signal(c.advanced)
		},
	}
	for name, value := range d.Headers {
		switch value := value.(type) {
		case nil, amqp.Table, []any: // no ID or partner has such a value
		case []byte:
			r.Headers[strings.ToLower(name)] = string(value)
		default:
			r.Headers[strings.ToLower(name)] = fmt.Sprint(value)
		}
	}
	delete(r.Headers, "x-delivery-count")
	if d.ContentType != "" {
		r.Headers["content-type"] = d.ContentType
	}
	if c.spec.DeadLetterQueue != "" {
		r.DeadLetter = func(ctx context.Context, added []Header) error { return c.deadLetter(ctx, d, added) }
	}
	return r
}
