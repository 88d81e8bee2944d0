package source

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

const (
	// defaultDeliveryLimit is how often a quorum queue takes a message back, since RabbitMQ 4.0.
	defaultDeliveryLimit = 20
	// manyReturns is the number of returns from which a message is reported.
	manyReturns = defaultDeliveryLimit / 2
)

// describeQueues reports the properties of the queues that can lose messages, and notes the delivery limit.
func (c *queueConsumer) describeQueues() {
	limit := int64(defaultDeliveryLimit)
	if version, _ := c.conn.Properties["version"].(string); strings.HasPrefix(version, "3.") {
		limit = -1
	}
	var risks []string
	for _, queue := range slices.Compact([]string{c.spec.Queue, c.spec.DeadLetterQueue, c.spec.ReplyQueue}) {
		if queue == "" {
			continue
		}
		d, ok := c.conn.Describe(queue)
		if !ok {
			continue
		}
		risks = append(risks, d.Risks()...)
		if queue != c.spec.Queue {
			continue
		}
		if d.HasDefaultLimit() && limit >= 0 {
			risks = append(risks, fmt.Sprintf("queue %s discards a message that is returned %d times, unless a policy "+
				"prevents that; give it a dead-letter exchange", queue, limit))
		}
		if declared, ok := d.Arguments["x-delivery-limit"].(int64); ok {
			limit = declared
		}
	}
	c.deliveryLimit.Store(limit)
	c.env.setRisks(risks)
}

// heldMessage identifies a message that the source has received.
type heldMessage struct {
	tag uint64
	id  string
}

// noteReturns warns about a message that has often been returned to a quorum queue.
func (c *queueConsumer) noteReturns(d *amqp.Delivery) {
	returns, _ := d.Headers["x-delivery-count"].(int64)
	limit := c.deliveryLimit.Load()
	if returns >= manyReturns && returns >= limit/2 {
		c.env.report("messages are close to the delivery limit", fmt.Errorf("queue %s holds messages that were returned "+
			"%d times; make sure that it has a dead-letter exchange before you restart a gateway or pause the source",
			c.spec.Queue, returns))
	}
	// A higher count shows that a policy has raised the limit.
	if returns == limit {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.atLimit = append(c.atLimit, heldMessage{d.DeliveryTag, d.MessageId})
	}
}

// reportDropped reports the messages that were at the delivery limit and are about to be returned without being stored.
func (c *queueConsumer) reportDropped(ctx context.Context) {
	c.mu.Lock()
	lost := slices.DeleteFunc(slices.Clone(c.atLimit), func(m heldMessage) bool { return m.tag <= c.settled.Load() })
	c.mu.Unlock()
	if len(lost) > 0 {
		c.reportQueueGap(ctx, GapDeliveryLimit,
			fmt.Sprintf(" messages=%d first_id=%.100q last_id=%.100q", len(lost), lost[0].id, lost[len(lost)-1].id))
	}
}

// reportDeleted reports a queue that was lost during the subscription. AMQP does not say what the queue held.
func (c *queueConsumer) reportDeleted(ctx context.Context) {
	if c.timedOut.Load() {
		_ = c.measureLag(ctx) // only a missing queue matters here, and that sets queueLost
	}
	if c.queueLost.Load() {
		c.reportQueueGap(ctx, GapQueueDeleted, "")
	}
}

func (c *queueConsumer) reportQueueGap(ctx context.Context, cause, detail string) {
	missing := fmt.Sprintf("queue=%s at=%s%s", c.spec.Queue, time.Now().UTC().Format(time.RFC3339), detail)
	if err := c.env.reportGap(ctx, Gap{Missing: missing, Cause: cause}); err != nil {
		c.env.Log.Error("failed to store a gap", "missing", missing, "err", err)
	}
}
