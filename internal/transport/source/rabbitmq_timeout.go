package source

import (
	"context"
	"errors"
	"fmt"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// overdueAfter is the age from which a held message can have caused a consumer timeout. RabbitMQ supports no timeout
// below one minute, and starts counting before the message arrives.
const overdueAfter = 55 * time.Second

var errConsumerTimeout = errors.New("the broker's consumer timeout expired; it will deliver the messages again")

// arrivals is a ring of the times at which messages arrived, by delivery tag. It has room for all unacknowledged ones.
type arrivals []time.Time

func (a arrivals) note(tag uint64) { a[tag%uint64(len(a))] = time.Now() }

func (a arrivals) age(tag uint64) time.Duration { return time.Since(a[tag%uint64(len(a))]) }

// classifyCancellation sets timedOut or queueLost if the broker has cancelled the subscription. basic.cancel gives no
// reason, so the queue counts as lost unless all evidence points to a timeout. Call it as soon as the deliveries end:
// by the time the held messages are stored, a deleted queue may have been declared again.
func (c *queueConsumer) classifyCancellation(ctx context.Context, arrived arrivals) {
	if len(c.cancelled) == 0 {
		return
	}
	version, _ := c.conn.Properties["version"].(string)
	oldest := c.settled.Load() + 1
	holdsOverdue := oldest <= c.received.Load() && arrived.age(oldest) >= c.env.overdueAfter
	if cancelsOnTimeout(version) && holdsOverdue && c.queueSurvived(ctx) {
		c.timedOut.Store(true)
	} else {
		c.queueLost.Store(true)
	}
}

// cancelsOnTimeout reports whether a broker of that version cancels a consumer that times out. Before 4.3, RabbitMQ
// closes the channel instead.
func cancelsOnTimeout(version string) bool {
	var major, minor int
	_, err := fmt.Sscanf(version, "%d.%d", &major, &minor)
	return err == nil && (major > 4 || major == 4 && minor >= 3)
}

// queueSurvived reports whether the queue can have taken back the held messages. They are then ready or with another
// consumer, whereas a queue that has just been declared again has neither messages nor consumers.
func (c *queueConsumer) queueSurvived(ctx context.Context) bool {
	var state amqp.Queue
	err := c.request(context.WithoutCancel(ctx), func() (err error) {
		state, err = c.inspect(c.spec.Queue)
		return err
	})
	return err == nil && (state.Messages > 0 || state.Consumers > 0)
}
