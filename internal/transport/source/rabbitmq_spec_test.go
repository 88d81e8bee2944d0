package source

import (
	"errors"
	"testing"
)

func TestRabbitMQSpecNamesTheInvalidSetting(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name string
		spec RabbitMQSpec
		key  string // empty if the spec is valid
	}{
		{"defaults", RabbitMQSpec{Queue: "in"}, ""},
		{"no queue", RabbitMQSpec{}, "rabbitmq.queue"},
		{"dead letters loop", RabbitMQSpec{Queue: "in", DeadLetterQueue: "in"}, "rabbitmq.dead_letter_queue"},
		{"replies loop", RabbitMQSpec{Queue: "in", ReplyQueue: "in"}, "rabbitmq.reply_queue"},
		{"line break in a name", RabbitMQSpec{Queue: "in", ReplyQueue: "a\nb"}, "rabbitmq.reply_queue"},
		{"negative prefetch", RabbitMQSpec{Queue: "in", Prefetch: -1}, "rabbitmq.prefetch"},
		{"excessive prefetch", RabbitMQSpec{Queue: "in", Prefetch: 2001}, "rabbitmq.prefetch"},
	} {
		t.Run(c.name, func(t *testing.T) {
			q := &c.spec
			q.Brokers, q.User, q.Secret = []string{"mq.example:5672"}, "edigw", "mq"
			err := (&Spec{Name: "queue", Partner: "acme", Blocks: Blocks{RabbitMQ: q}}).Complete()
			invalid, _ := errors.AsType[*SpecError](err)
			switch {
			case c.key == "" && (err != nil || q.Prefetch != 256):
				t.Errorf("error %v and prefetch %d, want none and 256", err, q.Prefetch)
			case c.key != "" && (invalid == nil || invalid.Key != c.key):
				t.Errorf("got %v, want an error in %s", err, c.key)
			}
		})
	}
}
