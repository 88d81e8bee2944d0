package source

import (
	"strings"

	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/store/outbox"
)

// RabbitMQSpec configures a source that consumes a RabbitMQ queue. All its queues must exist.
type RabbitMQSpec struct {
	outbox.RabbitMQBroker `yaml:",inline"`

	Queue string `json:"queue" yaml:"queue"`
	// Prefetch is the number of unacknowledged messages that each gateway holds in memory.
	Prefetch        int    `json:"prefetch" yaml:"prefetch"`
	DeadLetterQueue string `json:"dead_letter_queue,omitempty" yaml:"dead_letter_queue,omitempty"`
	ReplyQueue      string `json:"reply_queue,omitempty" yaml:"reply_queue,omitempty"`
}

const (
	defaultPrefetch = 256
	maxPrefetch     = 2000 // a quorum queue's own limit
)

func (q *RabbitMQSpec) complete(_ *Spec, fault faultFunc) error {
	queues := [][2]string{{"queue", q.Queue}, {"dead_letter_queue", q.DeadLetterQueue}, {"reply_queue", q.ReplyQueue}}
	if err := q.Complete(fault, queues...); err != nil {
		return err
	}
	if q.Queue == "" {
		return fault("rabbitmq.queue", "must name the queue to consume, such as edi.inbound")
	}
	for _, output := range queues[1:] {
		if output[1] == q.Queue {
			return fault("rabbitmq."+output[0], "must differ from rabbitmq.queue, or the source would consume its own output")
		}
	}
	if q.Prefetch == 0 {
		q.Prefetch = defaultPrefetch
	}
	if q.Prefetch < 1 || q.Prefetch > maxPrefetch {
		return fault("rabbitmq.prefetch", "must be between 1 and %d, not %d", maxPrefetch, q.Prefetch)
	}
	return nil
}

// destination returns the broker settings in the form that subscriptions use.
func (q *RabbitMQSpec) destination() *outbox.Spec {
	return &outbox.Spec{RabbitMQ: &outbox.RabbitMQSpec{RabbitMQBroker: q.RabbitMQBroker}}
}

func (q *RabbitMQSpec) secrets() []outbox.SecretUse { return q.destination().Secrets() }

func (q *RabbitMQSpec) checkEgress(guard *targets.Guard) error {
	return guard.RefuseSpec(q.destination())
}

func (q *RabbitMQSpec) traits() Traits {
	return Traits{Address: strings.Join(q.Brokers, ",") + "/" + q.Queue, Replies: q.ReplyQueue != ""}
}
