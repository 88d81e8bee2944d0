//go:build integration && long

package sources_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/protocol/rabbitmq"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/broker"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// openTarget opens a target on the shared broker. change adjusts a spec that logs in with a password, without TLS.
func openTarget(t *testing.T, change func(*outbox.RabbitMQSpec)) outbox.Sink {
	t.Helper()
	b := broker.SharedRabbitMQ(t)
	spec := outbox.Spec{Name: "erp", RabbitMQ: &outbox.RabbitMQSpec{
		RabbitMQBroker: outbox.RabbitMQBroker{Brokers: []string{b.Address}, User: broker.User, Secret: "password"},
	}}
	change(spec.RabbitMQ)
	check(t, spec.Complete())
	guard, err := targets.NewGuard([]string{"127.0.0.1"})
	check(t, err)
	secrets := map[string]string{"password": broker.Password, "wrong": "hunter2", "key": b.Key}
	sink, err := (&targets.RabbitMQ{
		Spec: *spec.RabbitMQ, Guard: guard, Secret: func(name string) (string, error) { return secrets[name], nil },
	}).Open()
	check(t, err)
	t.Cleanup(sink.Close)
	return sink
}

func events(partner string, n int) (list []*outbox.Record) {
	for range n {
		list = append(list, &outbox.Record{Partner: partner, ID: uuid.New(), Type: outbox.DocumentCreated, At: time.Now()})
	}
	return list
}

// send sends a batch and checks how many events arrived and why the next one did not.
func send(t *testing.T, sink outbox.Sink, batch []*outbox.Record, wantSent int, wantErr error) {
	t.Helper()
	sent, log, err := sink.Send(t.Context(), batch)
	switch {
	case sent != wantSent || !errors.Is(err, wantErr):
		t.Errorf("sent %d events with error %v, want %d with %v", sent, err, wantSent, wantErr)
	case errors.Is(err, outbox.ErrRefused) && wantErr != outbox.ErrRefused:
		t.Errorf("a transient failure would park the event: %v", err)
	case err != nil && (len(log) != 1 || log[0].Event != batch[sent].ID):
		t.Errorf("delivery log %+v, want one entry for event %s", log, batch[sent].ID)
	}
}

func TestRabbitMQTargetKeepsEachPartnersOrder(t *testing.T) {
	t.Parallel()
	queue := createQueue(t, nil)
	sink := openTarget(t, func(s *outbox.RabbitMQSpec) { s.Queue = queue })
	const each = rabbitmq.Window + 10
	want := map[any][]*outbox.Record{}
	var senders sync.WaitGroup
	for i := range 4 {
		batch := events(fmt.Sprint("partner", i), each)
		want[batch[0].Partner] = batch
		senders.Go(func() { send(t, sink, batch, each, nil) })
	}
	senders.Wait()
	for _, m := range take(t, queue, 4*each) {
		partner := m.Headers["partnerid"]
		next := want[partner][0]
		want[partner] = want[partner][1:]
		if m.MessageId != next.ID.String() || string(m.Body) != string(next.AppendCloudEvent(nil)) ||
			m.ContentType != outbox.CloudEventType || m.Type != "io.edigw.document.created" || m.DeliveryMode != amqp.Persistent {
			t.Fatalf("got %+v, want event %s", m, next.ID)
		}
	}
}

func TestRabbitMQTargetRetriesUntilAnEventIsRouted(t *testing.T) {
	t.Parallel()
	b, exchange, queue := broker.SharedRabbitMQ(t), broker.Name(t), createQueue(t, nil)
	sink := openTarget(t, func(s *outbox.RabbitMQSpec) { s.Exchange = exchange })
	batch := events(partner, 3)
	batch[1].Type = "alert.opened"
	if sent, _, err := sink.Send(t.Context(), batch); sent != 0 || !rabbitmq.HasCode(err, amqp.NotFound) {
		t.Fatalf("without the exchange: sent %d events with error %v", sent, err)
	}
	check(t, b.Do(func(ch *amqp.Channel) error {
		return ch.ExchangeDeclare(exchange, "topic", true, false, false, false, nil)
	}))
	bind := func(pattern string) {
		check(t, b.Do(func(ch *amqp.Channel) error { return ch.QueueBind(queue, pattern, exchange, false, nil) }))
	}
	send(t, sink, batch, 0, rabbitmq.ErrUnroutable)
	bind("document.*")
	send(t, sink, batch, 1, rabbitmq.ErrUnroutable)
	bind("alert.*")
	send(t, sink, batch[1:], 2, nil)
}

func TestRabbitMQTargetStopsAtAFullQueue(t *testing.T) {
	t.Parallel()
	queue := createQueue(t, amqp.Table{"x-queue-type": "classic", "x-max-length": 2, "x-overflow": "reject-publish"})
	sink := openTarget(t, func(s *outbox.RabbitMQSpec) { s.Queue = queue })
	batch := events(partner, 3)
	send(t, sink, batch[:2], 2, nil)
	send(t, sink, batch[2:], 0, rabbitmq.ErrNacked)
	take(t, queue, 2)
	send(t, sink, batch[2:], 1, nil)
}

func TestRabbitMQTargetLetsNoEventOvertakeOneAboutItsDocument(t *testing.T) {
	t.Parallel()
	b, queue := broker.SharedRabbitMQ(t), createQueue(t, nil)
	sink := openTarget(t, func(s *outbox.RabbitMQSpec) { s.Exchange = "amq.topic" })
	bind := func(key string) {
		check(t, b.Do(func(ch *amqp.Channel) error { return ch.QueueBind(queue, key, "amq.topic", false, nil) }))
	}
	batch := events(partner, 2)
	batch[0].Type = outbox.PaymentReleased
	batch[1].Type = outbox.PaymentRejected
	batch[0].Body = json.RawMessage(`{"document_key": "` + uuid.NewString() + `"}`)
	batch[1].Body = batch[0].Body
	bind(outbox.PaymentRejected)
	send(t, sink, batch, 0, rabbitmq.ErrUnroutable)
	bind(outbox.PaymentReleased)
	send(t, sink, batch, 2, nil)
	for i, m := range take(t, queue, 2) {
		if m.MessageId != batch[i].ID.String() {
			t.Errorf("message %d is %s, want %s", i+1, m.Type, batch[i].Type)
		}
	}
}

func TestRabbitMQTargetRejectsOnlyTheOversizedEvent(t *testing.T) {
	t.Parallel()
	queue := createQueue(t, nil)
	sink := openTarget(t, func(s *outbox.RabbitMQSpec) { s.Queue = queue })
	batch := events(partner, 5)
	batch[3].Body = json.RawMessage(`"` + strings.Repeat("x", broker.RabbitMQMaxMessage) + `"`)
	send(t, sink, batch, 3, outbox.ErrRefused)
	send(t, sink, batch[4:], 1, nil)
}

func TestRabbitMQTargetReconnects(t *testing.T) {
	t.Parallel()
	queue, p := createQueue(t, nil), newProxy(t, broker.SharedRabbitMQ(t).Address)
	sink := openTarget(t, func(s *outbox.RabbitMQSpec) { s.Brokers, s.Queue = []string{p.address}, queue })
	send(t, sink, events(partner, 1), 1, nil)
	p.cut()
	wait.Until(t, "an event is delivered", func() bool {
		sent, _, err := sink.Send(t.Context(), events(partner, 1))
		if errors.Is(err, outbox.ErrRefused) {
			t.Fatalf("a lost connection would park the event: %v", err)
		}
		return sent == 1
	})
	take(t, queue, 2)
}

func TestRabbitMQTargetAuthenticates(t *testing.T) {
	t.Parallel()
	b, queue := broker.SharedRabbitMQ(t), createQueue(t, nil)
	secure := func(s *outbox.RabbitMQSpec) { s.Brokers, s.TLS, s.CA = []string{b.TLSAddress}, true, b.CA }
	for _, c := range []struct {
		name   string
		change func(*outbox.RabbitMQSpec)
		remedy string // part of the error; empty if the event is delivered
	}{
		{"password over TLS", secure, ""},
		{"client certificate", func(s *outbox.RabbitMQSpec) {
			secure(s)
			s.User, s.Secret, s.Certificate, s.Key = "", "", b.Certificate, "key"
		}, ""},
		{"unknown CA", func(s *outbox.RabbitMQSpec) { secure(s); s.CA = "" }, "x509"},
		{"TLS port without TLS", func(s *outbox.RabbitMQSpec) { s.Brokers = []string{b.TLSAddress} }, "tls"},
		{"wrong password", func(s *outbox.RabbitMQSpec) { s.Secret = "wrong" }, "credentials"},
		{"unknown vhost", func(s *outbox.RabbitMQSpec) { s.VHost = "other" }, `vhost "other"`},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			sink := openTarget(t, func(s *outbox.RabbitMQSpec) { s.Queue = queue; c.change(s) })
			_, _, err := sink.Send(t.Context(), events(partner, 1))
			if text := fmt.Sprint(err); (err == nil) != (c.remedy == "") || !strings.Contains(text, c.remedy) ||
				strings.Contains(text, "hunter2") || errors.Is(err, outbox.ErrRefused) {
				t.Errorf("error %v, want a transient one that mentions %q", err, c.remedy)
			}
		})
	}
}
