package outbox_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/outbox"
)

func TestRabbitMQSpecNamesTheInvalidSetting(t *testing.T) {
	t.Parallel()
	type spec = outbox.RabbitMQSpec
	for _, c := range []struct {
		name   string
		change func(*spec)
		key    string // empty if the spec is valid
	}{
		{"queue", func(*spec) {}, ""},
		{"exchange", func(s *spec) { s.Queue, s.Exchange, s.RoutingKey = "", "edi", "events" }, ""},
		{"no broker", func(s *spec) { s.Brokers = nil }, "rabbitmq.brokers"},
		{"URL", func(s *spec) { s.Brokers = []string{"amqp://edigw:hunter2@mq.example:5672/"} }, "rabbitmq.brokers[1]"},
		{"no destination", func(s *spec) { s.Queue = "" }, "rabbitmq.queue"},
		{"two destinations", func(s *spec) { s.Exchange = "edi" }, "rabbitmq.queue"},
		{"routing key for a queue", func(s *spec) { s.RoutingKey = "events" }, "rabbitmq.routing_key"},
		{"long name", func(s *spec) { s.Queue = strings.Repeat("q", 256) }, "rabbitmq.queue"},
		{"NUL in the vhost", func(s *spec) { s.VHost = "a\x00" }, "rabbitmq.vhost"},
		{"no credentials", func(s *spec) { s.User, s.Secret = "", "" }, "rabbitmq.secret"},
		{"CA without TLS", func(s *spec) { s.CA = "x" }, "rabbitmq.ca"},
		{"key without a certificate", func(s *spec) { s.TLS, s.Key = true, "key" }, "rabbitmq.key"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := &spec{Queue: "events"}
			s.Brokers, s.User, s.Secret = []string{"mq.example:5672"}, "edigw", "mq"
			c.change(s)
			err := (&outbox.Spec{Name: "erp", RabbitMQ: s}).Complete()
			fault, _ := errors.AsType[*outbox.SpecFault](err)
			switch {
			case c.key == "" && (err != nil || s.VHost != "/"):
				t.Errorf("error %v and vhost %q, want none and /", err, s.VHost)
			case c.key != "" && (fault == nil || fault.Key != c.key || strings.Contains(fault.Text, "hunter2")):
				t.Errorf("got %v, want a fault in %s", err, c.key)
			}
		})
	}
}
