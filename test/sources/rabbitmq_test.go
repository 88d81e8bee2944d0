//go:build integration

package sources_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/internal/testkit/broker"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// createQueue creates a quorum queue on the shared broker and returns its name.
func createQueue(t *testing.T, arguments amqp.Table) string {
	t.Helper()
	name := broker.Name(t)
	check(t, broker.SharedRabbitMQ(t).CreateQueue(name, arguments))
	return name
}

func publish(t *testing.T, queue string, messages ...amqp.Publishing) {
	t.Helper()
	check(t, broker.SharedRabbitMQ(t).Publish(t.Context(), queue, messages...))
}

func take(t *testing.T, queue string, n int) []amqp.Delivery {
	t.Helper()
	messages, err := broker.SharedRabbitMQ(t).Take(t.Context(), queue, n)
	check(t, err)
	return messages
}

func inspectQueue(t *testing.T, queue string) (state amqp.Queue) {
	t.Helper()
	check(t, broker.SharedRabbitMQ(t).Do(func(ch *amqp.Channel) (err error) {
		state, err = ch.QueueDeclarePassive(queue, true, false, false, false, nil)
		return err
	}))
	return state
}

// awaitReady waits until a queue has n messages that no consumer holds.
func awaitReady(t *testing.T, queue string, n int) {
	t.Helper()
	wait.Until(t, fmt.Sprintf("%s has %d ready messages", queue, n), func() bool { return inspectQueue(t, queue).Messages == n })
}

func invoiceMessage(n int64) amqp.Publishing {
	return amqp.Publishing{MessageId: fmt.Sprint("m-", n), Body: invoic.Long(n, 1)}
}

// addRabbitSource adds the source "queue", which logs in with a password. settings are further keys of its rabbitmq
// block, in YAML flow style.
func (g *gateway) addRabbitSource(address, settings string) {
	g.t.Helper()
	g.secret("broker", broker.Password)
	g.apply("sources", fmt.Sprintf("{name: queue, partner: %s, rabbitmq: {brokers: [%q], user: %s, secret: broker, %s}}",
		partner, address, broker.User, settings))
}

// awaitAcknowledged waits until the source has acknowledged all messages, of which the broker must have sent it the
// last. It pauses the source, which returns any others to the queue.
func (g *gateway) awaitAcknowledged(queue string) {
	g.t.Helper()
	g.run("", "sources", "pause", "queue")
	wait.Until(g.t, "the source has disconnected", func() bool { return inspectQueue(g.t, queue).Consumers == 0 })
	if n := inspectQueue(g.t, queue).Messages; n != 0 {
		g.t.Errorf("%d messages were not acknowledged", n)
	}
}

func TestRabbitMQSourceStoresEveryKindOfMessage(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	in, dead, replies, bystander := createQueue(t, nil), createQueue(t, nil), createQueue(t, nil), createQueue(t, nil)
	invoice, changed := example(t, "invoice.edi"), example(t, "invoice-changed.edi")
	publish(t, in,
		amqp.Publishing{MessageId: "1", Body: invoice},
		amqp.Publishing{MessageId: "1", Body: invoice},
		amqp.Publishing{Body: invoice},
		amqp.Publishing{MessageId: "2", Body: changed, CorrelationId: "order-7", UserId: broker.User, Expiration: "3600000",
			Headers: amqp.Table{"tenant": "north", "edigw-reason": "stale", "CC": []any{bystander}}},
		amqp.Publishing{MessageId: "3\x00\xff", Body: []byte("not EDI"),
			Headers: amqp.Table{"binary": []byte{0, 0xff}, "nested": amqp.Table{"n": 1}, "large": strings.Repeat("x", 100<<10)}},
		amqp.Publishing{},
		invoiceMessage(7))
	g.addRabbitSource(broker.SharedRabbitMQ(t).Address, fmt.Sprintf("queue: %s, dead_letter_queue: %s, reply_queue: %s", in, dead, replies))

	g.awaitCount(2, "document")
	g.awaitCount(1, "drift_alert where state = 'open'")
	g.awaitCount(7, "(select distinct delivery_id from delivery where transport = 'rabbitmq' and remote like $1) d", "%queue="+in+"%")

	letters := take(t, dead, 3)
	var reasons []any
	for _, l := range letters {
		reasons = append(reasons, l.Headers["edigw-reason"])
	}
	if diff := cmp.Diff([]any{"payload-drift", "unreadable-interchange", "empty"}, reasons); diff != "" {
		t.Errorf("dead-letter reasons (-want +got):\n%s", diff)
	}
	drift := letters[0]
	if !bytes.Equal(drift.Body, changed) || drift.MessageId != "2" || drift.CorrelationId != "order-7" ||
		drift.Headers["tenant"] != "north" || drift.Expiration != "" || drift.DeliveryMode != amqp.Persistent {
		t.Errorf("dead letter of the drift: %+v", drift)
	}
	g.awaitCount(1, "drift_alert where alert_id::text = $1", drift.Headers["edigw-alert-id"])
	if n := inspectQueue(t, bystander).Messages; n != 1 {
		t.Errorf("the queue named in the CC header has %d messages, want only the producer's", n)
	}

	reply := take(t, replies, 1)[0]
	if reply.Type != "CONTRL" || reply.MessageId == "" || reply.Headers["edigw-partner"] != partner ||
		!bytes.Contains(reply.Body, []byte("UCI+")) {
		t.Errorf("reply: %+v", reply)
	}

	publish(t, in, amqp.Publishing{MessageId: "1", Body: invoice}, invoiceMessage(8))
	g.awaitCount(3, "document")
	g.awaitSource("the lag is 0", func(s sourceStatus) bool { return s.Lag != nil && *s.Lag == 0 })
	g.awaitAcknowledged(in)
}

func TestRabbitMQSourceAcknowledgesOnlyAfterTheDeadLetterIsConfirmed(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	in := createQueue(t, nil)
	full := createQueue(t, amqp.Table{"x-queue-type": "classic", "x-max-length": 1, "x-overflow": "reject-publish"})
	publish(t, full, amqp.Publishing{Body: []byte("filler")})
	publish(t, in, amqp.Publishing{MessageId: "bad", Body: []byte("not EDI")})
	g.addRabbitSource(broker.SharedRabbitMQ(t).Address, fmt.Sprintf("queue: %s, dead_letter_queue: %s", in, full))
	g.awaitSource("the dead letter fails", func(s sourceStatus) bool { return strings.Contains(s.LastError, full) })
	g.kill()
	awaitReady(t, in, 1)

	take(t, full, 1)
	g.start()
	if letter := take(t, full, 1)[0]; letter.MessageId != "bad" {
		t.Errorf("dead letter %q, want bad", letter.MessageId)
	}
}

// pausePartner sets the state of the partner.
func (g *gateway) pausePartner(paused bool) {
	g.t.Helper()
	state := map[bool]string{true: "paused", false: "active"}[paused]
	g.run(examplePartners(g.t)+"state: "+state+"\n", "partners", "apply", "-f", "-", "--overwrite")
}

// holdMessages publishes messages that a running source receives but cannot store, because the partner is paused.
func (g *gateway) holdMessages(queue string, messages ...amqp.Publishing) {
	g.t.Helper()
	g.awaitSource("it has subscribed", func(s sourceStatus) bool { return s.State == "active" })
	g.pausePartner(true)
	publish(g.t, queue, messages...)
	g.awaitSource("the source waits", func(s sourceStatus) bool {
		return s.State == "failing" && s.Lag != nil && *s.Lag == int64(len(messages))
	})
}

func TestRabbitMQSourceRecoversFromConfigurationErrors(t *testing.T) {
	t.Parallel()
	g, b := newGateway(t), broker.SharedRabbitMQ(t)
	queue := broker.Name(t)
	spec, err := json.Marshal(map[string]any{
		"name": "queue", "partner": partner, "rabbitmq": map[string]any{
			"brokers": []string{reserve(t), b.TLSAddress}, "queue": queue, // the first node is down
			"tls": true, "ca": b.CA, "certificate": b.Certificate, "key": "client-key",
		}})
	check(t, err)
	g.secret("client-key", "not a key")
	g.apply("sources", string(spec))
	g.awaitSource("the key is unusable", func(s sourceStatus) bool { return strings.Contains(s.LastError, "client-key") })

	g.secret("client-key", b.Key)
	g.awaitSource("the queue is missing", func(s sourceStatus) bool { return strings.Contains(s.LastError, "404") })

	for n := range int64(2) { // the second time, the broker cancels a running consumer
		check(t, b.Do(func(ch *amqp.Channel) error {
			_, err := ch.QueueDelete(queue, false, false, false)
			return err
		}))
		check(t, b.CreateQueue(queue, nil))
		publish(t, queue, invoiceMessage(n))
		g.awaitCount(int(n)+1, "document")
	}
}

func TestRabbitMQSubscriptionDeliversEvents(t *testing.T) {
	t.Parallel()
	g, address := newGateway(t), broker.SharedRabbitMQ(t).Address
	in, out := createQueue(t, nil), createQueue(t, nil)
	publish(t, in, invoiceMessage(1))
	g.addRabbitSource(address, "queue: "+in)
	g.apply("subscriptions", fmt.Sprintf(
		"{name: erp, types: [document.created], from: beginning, rabbitmq: {brokers: [%q], user: %s, secret: broker, queue: %s}}",
		address, broker.User, out))
	m := take(t, out, 1)[0]
	var event struct{ ID, Type string }
	check(t, json.Unmarshal(m.Body, &event))
	if event.Type != "io.edigw.document.created" || event.ID != m.MessageId {
		t.Errorf("message %s holds %s", m.MessageId, m.Body)
	}
	exported := string(g.run("", "subscriptions", "export"))
	g.apply("subscriptions", exported)
	if again := string(g.run("", "subscriptions", "export")); again != exported || !strings.Contains(again, out) {
		t.Errorf("the export changed from\n%s\nto\n%s", exported, again)
	}
}
