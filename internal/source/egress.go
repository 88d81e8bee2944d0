package source

import (
	"errors"

	"github.com/edigw/edigw/outbox"
	"github.com/edigw/edigw/targets"
)

// CheckEgress returns a *SpecError if the egress policy visibly forbids an address of a completed spec. Host names are
// checked when they are dialled.
func (s *Spec) CheckEgress(guard *targets.Guard) error {
	var destination outbox.Spec
	switch {
	case s.Kafka != nil:
		destination.Kafka = &s.Kafka.KafkaSpec
	case s.SFTP != nil:
		if err := guard.RefuseServer(s.SFTP.Host); err != nil {
			return &SpecError{s.Name, "sftp.host", err.Error()}
		}
	case s.RabbitMQ != nil:
		destination.RabbitMQ = &outbox.RabbitMQSpec{RabbitMQBroker: s.RabbitMQ.RabbitMQBroker}
	}
	if refused, ok := errors.AsType[*outbox.SpecFault](guard.RefuseSpec(&destination)); ok {
		return &SpecError{s.Name, refused.Key, refused.Text}
	}
	return nil
}
