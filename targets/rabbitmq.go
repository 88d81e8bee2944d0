package targets

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/edigw/edigw/internal/platform/rabbitmq"
	"github.com/edigw/edigw/internal/platform/tracing"
	"github.com/edigw/edigw/outbox"
)

// RabbitMQ publishes events to a queue or exchange as persistent, structured CloudEvents. An event counts as delivered
// when the broker has routed it to at least one queue and confirmed it. A retry may publish an event again with the
// same message-id.
type RabbitMQ struct {
	Spec   outbox.RabbitMQSpec
	Secret func(name string) (string, error)
	Guard  *Guard

	publisher *rabbitmq.Publisher
}

// Open checks the secrets and returns the sink, which connects on first use.
func (q *RabbitMQ) Open() (outbox.Sink, error) {
	dialer := &rabbitmq.Dialer{Broker: q.Spec.RabbitMQBroker, Name: "edigw events", Secret: q.Secret, Egress: q.Guard}
	if err := dialer.Check(); err != nil {
		return outbox.Sink{}, err
	}
	q.publisher = &rabbitmq.Publisher{Dialer: dialer}
	return outbox.Sink{Send: q.send, Batch: rabbitmq.Window, Close: q.publisher.Close}, nil
}

func (q *RabbitMQ) send(ctx context.Context, batch []*outbox.Record) (int, []outbox.Attempt, error) {
	messages := make([]rabbitmq.Message, len(batch))
	for i, r := range batch {
		messages[i] = rabbitmq.Message{
			Exchange: q.Spec.Exchange, Key: cmp.Or(q.Spec.Queue, q.Spec.RoutingKey, r.Type),
			Publishing: amqp.Publishing{
				MessageId: r.PublishedID().String(), Type: outbox.TypePrefix + r.Type, Timestamp: r.At, AppId: "edigw",
				ContentType: outbox.CloudEventType, Headers: amqp.Table{"partnerid": r.Partner}, Body: r.AppendCloudEvent(nil),
			},
		}
		if traceparent := r.TraceHeader(); traceparent != "" {
			messages[i].Headers[tracing.Header] = traceparent
		}
	}
	sent, err := q.publisher.Publish(ctx, messages...)
	if err == nil {
		return sent, nil, nil
	}
	if errors.Is(err, rabbitmq.ErrInvalid) {
		err = fmt.Errorf("%w: %w", outbox.ErrRefused, err)
	}
	return sent, []outbox.Attempt{{Event: batch[sent].ID, At: time.Now(), Failure: err.Error()}}, err
}

// RefuseRabbitMQ applies the egress policy to a RabbitMQ cluster at configuration time. If the policy forbids the
// cluster, it returns an error and the key of the offending setting.
func (g *Guard) RefuseRabbitMQ(b *outbox.RabbitMQBroker) (key string, err error) {
	for i, address := range b.Brokers {
		if err := cmp.Or(g.RefuseServer(address), rabbitmq.CheckPlaintext(b, address, g)); err != nil {
			return "rabbitmq.brokers[" + strconv.Itoa(i+1) + "]", err
		}
	}
	return "", nil
}
