package source

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/edigw/edigw/internal/protocol/rabbitmq"
	"github.com/edigw/edigw/internal/store/outbox"
)

// rabbit is the connector for a RabbitMQ queue.
type rabbit struct {
	env       *Env
	spec      *RabbitMQSpec
	dialer    *rabbitmq.Dialer
	publisher *rabbitmq.Publisher // for dead letters and replies

	deliveryLimit atomic.Int64 // of the queue, as far as it is known; -1 if there is none
}

func (q *RabbitMQSpec) open(env *Env) (Connector, error) {
	dialer := &rabbitmq.Dialer{
		Broker: rabbitmq.Broker(q.RabbitMQBroker), Name: "edigw source " + env.Spec.Name, Secret: env.Secret, Egress: env.Guard,
	}
	return &rabbit{env: env, spec: q, dialer: dialer, publisher: &rabbitmq.Publisher{Dialer: dialer}}, nil
}

// Close closes the publisher's connection.
func (q *rabbit) Close() { q.publisher.Close() }

// Reply publishes r to the reply queue. The reply-to property of the original message is not used, because it would
// let a producer write to any queue with the gateway's permissions.
func (q *rabbit) Reply(ctx context.Context, r Reply) error {
	m := amqp.Publishing{
		MessageId: r.ID.String(), Type: r.Type, AppId: "edigw", ContentType: r.ContentType, Headers: amqp.Table{}, Body: r.Body,
	}
	return q.publish(ctx, q.spec.ReplyQueue, m, r.Headers())
}

// deadLetter copies d to the dead-letter queue. The copy does not expire, and has no user-id, which the broker accepts
// only from that user.
func (q *rabbit) deadLetter(ctx context.Context, d *amqp.Delivery, added []Header) error {
	return q.publish(ctx, q.spec.DeadLetterQueue, amqp.Publishing{
		MessageId: d.MessageId, CorrelationId: d.CorrelationId, Type: d.Type, AppId: d.AppId, Timestamp: d.Timestamp,
		ContentType: d.ContentType, ContentEncoding: d.ContentEncoding, ReplyTo: d.ReplyTo,
		Headers: q.copyHeaders(d.Headers), Body: d.Body,
	}, added)
}

// maxCopiedHeaders limits the printed size of the headers that a dead letter keeps. All headers must fit into one
// frame, or the broker closes the connection.
const maxCopiedHeaders = 16 << 10

// copyHeaders returns the headers that a dead letter keeps from the original message.
func (q *rabbit) copyHeaders(headers amqp.Table) amqp.Table {
	copied, size := amqp.Table{}, 0
	for name, value := range headers {
		configured := strings.EqualFold(name, q.env.Spec.PartnerHeader) || strings.EqualFold(name, q.env.Spec.IDHeader)
		n := len(name) + len(fmt.Sprint(value))
		switch {
		case name == "CC" || name == "BCC": // the broker would also route the copy to the queues that they name
		case name == "x-delivery-count", strings.HasPrefix(name, "edigw-") && !configured:
		case size+n > maxCopiedHeaders || (amqp.Table{name: value}).Validate() != nil:
		default:
			copied[name], size = value, size+n
		}
	}
	return copied
}

// publish sends m with additional headers to a queue, and waits for the broker's confirm.
func (q *rabbit) publish(ctx context.Context, queue string, m amqp.Publishing, added []Header) error {
	for _, h := range added {
		m.Headers[h.Name] = h.Value
	}
	switch _, err := q.publisher.Publish(ctx, rabbitmq.Message{Key: queue, Publishing: m}); {
	case errors.Is(err, rabbitmq.ErrInvalid):
		return fmt.Errorf("queue %s: %w: %w", queue, outbox.ErrFinal, err)
	case err != nil:
		return fmt.Errorf("queue %s: %w", queue, err)
	}
	return nil
}
