package outbox

import (
	"fmt"
	"strings"
	"unicode"
)

// RabbitMQBroker describes how to connect to a RabbitMQ cluster.
type RabbitMQBroker struct {
	Brokers []string `json:"brokers" yaml:"brokers"`                 // host:port of each node, tried in order
	VHost   string   `json:"vhost,omitempty" yaml:"vhost,omitempty"` // default "/"
	TLS     bool     `json:"tls,omitempty" yaml:"tls,omitempty"`
	// User and Secret select PLAIN authentication; Secret names the secret that holds the password. Without them, the
	// client certificate identifies the user (EXTERNAL).
	User   string `json:"user,omitempty" yaml:"user,omitempty"`
	Secret string `json:"secret,omitempty" yaml:"secret,omitempty"`

	CA          string `json:"ca,omitempty" yaml:"ca,omitempty"`                   // PEM; replaces the system's root certificates
	Certificate string `json:"certificate,omitempty" yaml:"certificate,omitempty"` // PEM client certificate, followed by its chain
	Key         string `json:"key,omitempty" yaml:"key,omitempty"`                 // name of the secret that holds the PEM private key
}

// RabbitMQSpec configures delivery to a RabbitMQ queue or exchange. Exactly one of Queue and Exchange must be set.
type RabbitMQSpec struct {
	RabbitMQBroker `yaml:",inline"`

	Queue      string `json:"queue,omitempty" yaml:"queue,omitempty"`
	Exchange   string `json:"exchange,omitempty" yaml:"exchange,omitempty"`
	RoutingKey string `json:"routing_key,omitempty" yaml:"routing_key,omitempty"` // for Exchange; default: the event type
}

func (r *RabbitMQSpec) complete(fault faultFunc) error {
	names := [][2]string{{"queue", r.Queue}, {"exchange", r.Exchange}, {"routing_key", r.RoutingKey}}
	if err := r.Complete(fault, names...); err != nil {
		return err
	}
	switch {
	case (r.Queue == "") == (r.Exchange == ""):
		return fault("rabbitmq.queue", "exactly one of \"queue\" and \"exchange\" must be set")
	case r.RoutingKey != "" && r.Exchange == "":
		return fault("rabbitmq.routing_key", "has no effect with \"queue\": remove it, or use \"exchange\"")
	}
	return nil
}

// Complete sets defaults and validates the broker settings. It also validates the names argument, each element of
// which pairs a setting's key with its value: a queue name, exchange name or routing key. For the first invalid
// setting, Complete calls fault with the setting's key, prefixed with "rabbitmq.", and returns the result.
func (b *RabbitMQBroker) Complete(fault func(key, format string, args ...any) error, names ...[2]string) error {
	if len(b.Brokers) == 0 {
		return fault("rabbitmq.brokers", "must name at least one broker, such as rabbitmq.example:5671")
	}
	for i, address := range b.Brokers {
		if !isHostPort(address) { // not quoted, because a URL may contain a password
			return fault(fmt.Sprintf("rabbitmq.brokers[%d]", i+1), "must be host:port, such as rabbitmq.example:5671; "+
				"instead of an amqp:// URL, use the settings tls, vhost, user and secret")
		}
	}
	if b.VHost == "" {
		b.VHost = "/"
	}
	for _, name := range append([][2]string{{"vhost", b.VHost}}, names...) {
		// Each is sent as a short string (AMQP 0-9-1 §4.2.5.3).
		if len(name[1]) > 255 || strings.ContainsFunc(name[1], unicode.IsControl) {
			return fault("rabbitmq."+name[0], "must be a name of up to 255 bytes on one line")
		}
	}
	if err := checkClientTLS("rabbitmq", b.TLS, b.CA, b.Certificate, b.Key, fault); err != nil {
		return err
	}
	if b.Certificate != "" && b.User == "" && b.Secret == "" {
		return nil
	}
	return checkLogin(b.User, b.Secret, "rabbitmq", fault)
}
