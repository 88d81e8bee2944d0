package source

import (
	"errors"
	"regexp"
	"strings"

	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/store/outbox"
)

// KafkaSpec configures a source that consumes an Apache Kafka topic. It has the connection settings of a Kafka
// subscription.
type KafkaSpec struct {
	outbox.KafkaSpec `yaml:",inline"`

	Group           string `json:"group" yaml:"group"` // consumer group; the default is edigw-NAME
	From            string `json:"from" yaml:"from"`   // where a new group starts: beginning or now
	DeadLetterTopic string `json:"dead_letter_topic,omitempty" yaml:"dead_letter_topic,omitempty"`
	ReplyTopic      string `json:"reply_topic,omitempty" yaml:"reply_topic,omitempty"`
}

// kafkaName matches the names of topics and consumer groups.
var kafkaName = regexp.MustCompile(`^[a-zA-Z0-9._-]{1,249}$`)

func (k *KafkaSpec) complete(s *Spec, fault faultFunc) error {
	connection := outbox.Spec{Name: s.Name, Kafka: &k.KafkaSpec}
	if invalid, ok := errors.AsType[*outbox.SpecFault](connection.Complete()); ok {
		return fault(invalid.Key, "%s", invalid.Text)
	}
	if k.Group == "" {
		k.Group = "edigw-" + s.Name
	}
	if k.From == "" {
		k.From = outbox.FromBeginning
	}
	if k.From != outbox.FromBeginning && k.From != outbox.FromNow {
		return fault("kafka.from", `must be "beginning" or "now", not %q`, k.From)
	}
	for _, setting := range []Header{{"group", k.Group}, {"dead_letter_topic", k.DeadLetterTopic}, {"reply_topic", k.ReplyTopic}} {
		key, name := "kafka."+setting.Name, setting.Value
		if name != "" && (!kafkaName.MatchString(name) || name == "." || name == "..") {
			return fault(key, "must be a name of up to 249 letters, digits, dots, hyphens and underscores, not %q", name)
		}
		if name == k.Topic && setting.Name != "group" {
			return fault(key, "must differ from kafka.topic, or the source would consume its own output")
		}
	}
	return nil
}

// destination returns the broker settings in the form that subscriptions use.
func (k *KafkaSpec) destination() *outbox.Spec { return &outbox.Spec{Kafka: &k.KafkaSpec} }

func (k *KafkaSpec) secrets() []outbox.SecretUse { return k.destination().Secrets() }

func (k *KafkaSpec) checkEgress(guard *targets.Guard) error { return guard.RefuseSpec(k.destination()) }

func (k *KafkaSpec) traits() Traits {
	return Traits{Address: strings.Join(k.Brokers, ",") + "/" + k.Topic, Replies: k.ReplyTopic != ""}
}
