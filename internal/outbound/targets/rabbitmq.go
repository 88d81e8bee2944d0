package targets

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/google/uuid"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/edigw/edigw/internal/platform/tracing"
	"github.com/edigw/edigw/internal/protocol/rabbitmq"
	"github.com/edigw/edigw/internal/store/outbox"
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
	dialer := &rabbitmq.Dialer{Broker: rabbitmq.Broker(q.Spec.RabbitMQBroker), Name: "edigw events", Secret: q.Secret, Egress: q.Guard}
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
	var sent int
	var err error
	for sent < len(batch) && err == nil {
		var confirmed int
		confirmed, err = q.publisher.Publish(ctx, messages[sent:sent+independentEvents(batch[sent:])]...)
		sent += confirmed
	}
	if err == nil {
		return sent, nil, nil
	}
	if errors.Is(err, rabbitmq.ErrInvalid) {
		err = fmt.Errorf("%w: %w", outbox.ErrRefused, err)
	}
	return sent, []outbox.Attempt{{Event: batch[sent].ID, At: time.Now(), Failure: err.Error()}}, err
}

// independentEvents returns the length of the longest prefix of batch that has no two events about one document. A broker can
// refuse a message and take the next, so only such events may be published without waiting for each confirmation.
func independentEvents(batch []*outbox.Record) int {
	seen := map[uuid.UUID]bool{}
	for i, r := range batch {
		key := r.DocumentKey()
		if key != uuid.Nil && seen[key] {
			return i
		}
		seen[key] = true
	}
	return len(batch)
}

// RefuseRabbitMQ applies the egress policy to a RabbitMQ cluster at configuration time. If the policy forbids the
// cluster, it returns an error and the key of the offending setting.
func (g *Guard) RefuseRabbitMQ(b *outbox.RabbitMQBroker) (key string, err error) {
	for i, address := range b.Brokers {
		if err := cmp.Or(g.RefuseServer(address), rabbitmq.CheckPlaintext(rabbitmq.Broker(*b), address, g)); err != nil {
			return "rabbitmq.brokers[" + strconv.Itoa(i+1) + "]", err
		}
	}
	return "", nil
}
