package targets

import (
	"errors"
	"net"
	"testing"

	"github.com/edigw/edigw/internal/protocol/rabbitmq"
	"github.com/edigw/edigw/internal/store/outbox"
)

func TestRabbitMQObeysTheEgressPolicy(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }() // nothing connects to it
	guard, err := NewGuard(nil)
	if err != nil {
		t.Fatal(err)
	}
	for tls, want := range map[bool]error{true: ErrGuarded, false: rabbitmq.ErrPlaintext} {
		broker := outbox.RabbitMQBroker{Brokers: []string{listener.Addr().String()}, TLS: tls, User: "edigw", Secret: "password"}
		q := &RabbitMQ{Spec: outbox.RabbitMQSpec{RabbitMQBroker: broker, Queue: "events"}, Guard: guard,
			Secret: func(string) (string, error) { return "password", nil }}
		sink, err := q.Open()
		if err != nil {
			t.Fatal(err)
		}
		defer sink.Close()
		if sent, _, err := sink.Send(t.Context(), []*outbox.Record{{}}); sent != 0 || !errors.Is(err, want) {
			t.Errorf("tls %t: sent %d events with error %v, want %v", tls, sent, err, want)
		}
	}
}

// RefuseSpec only inspects the addresses; it neither resolves nor dials them.
func TestRabbitMQNeedsTLSUnlessItsHostIsListed(t *testing.T) {
	t.Parallel()
	guard, err := NewGuard([]string{"listed.example"})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		second  string
		tls, ok bool
	}{
		{"listed.example:5673", false, true},
		{"other.example:5671", true, true},
		{"other.example:5672", false, false},
		{"127.0.0.1:5671", true, false},
	} {
		broker := outbox.RabbitMQBroker{Brokers: []string{"listed.example:5672", c.second}, TLS: c.tls}
		err := guard.RefuseSpec(&outbox.Spec{RabbitMQ: &outbox.RabbitMQSpec{RabbitMQBroker: broker}})
		if fault, refused := errors.AsType[*outbox.SpecFault](err); refused == c.ok || refused && fault.Key != "rabbitmq.brokers[2]" {
			t.Errorf("%s with tls %t: %v", c.second, c.tls, err)
		}
	}
}

func TestRabbitMQDoesNotOpenWithoutItsSecret(t *testing.T) {
	t.Parallel()
	q := &RabbitMQ{Secret: func(string) (string, error) { return "", ErrNoSecret }}
	q.Spec.User, q.Spec.Secret = "edigw", "password"
	if _, err := q.Open(); !errors.Is(err, ErrNoSecret) {
		t.Errorf("got %v, want ErrNoSecret", err)
	}
}
