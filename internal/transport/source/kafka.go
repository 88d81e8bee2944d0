package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/protocol/kafka"
	"github.com/edigw/edigw/internal/store/outbox"
)

// kafkaConnector is the connector for a Kafka topic.
type kafkaConnector struct {
	env      *Env
	spec     *KafkaSpec
	options  func() ([]kgo.Opt, error) // the connection settings
	producer *kafka.Producer           // for dead letters and replies

	compacted atomic.Bool // the topic is known to be compacted
}

func (k *KafkaSpec) open(env *Env) (Connector, error) {
	options := (&targets.Kafka{Spec: k.KafkaSpec, Secret: env.Secret, Guard: env.Guard}).Options
	// Compression is off by default because some consumers need an extra library for each codec.
	producer := kafka.NewProducer(options, cmp.Or(k.Compression, "none"), cmp.Or(k.MaxBatchBytes, outbox.MaxKafkaBatchBytes))
	return &kafkaConnector{env: env, spec: k, options: options, producer: producer}, nil
}

// newClient returns a client with the source's connection settings.
func (k *kafkaConnector) newClient(extra ...kgo.Opt) (*kgo.Client, error) {
	opts, err := k.options()
	if err != nil {
		return nil, err
	}
	return kgo.NewClient(append(opts, extra...)...)
}

// Reply writes r to the reply topic, keyed by partner.
func (k *kafkaConnector) Reply(ctx context.Context, r Reply) error {
	headers := kafkaHeaders(append(r.Headers(), Header{"content-type", r.ContentType}))
	return k.produce(ctx, &kgo.Record{Topic: k.spec.ReplyTopic, Key: []byte(r.Partner), Value: r.Body, Headers: headers})
}

// deadLetter copies r with its key and headers. Headers that edigw added to an earlier copy are replaced.
func (k *kafkaConnector) deadLetter(ctx context.Context, r *kgo.Record, added []Header) error {
	headers := slices.DeleteFunc(slices.Clone(r.Headers), func(h kgo.RecordHeader) bool {
		return strings.HasPrefix(h.Key, "edigw-") && !strings.EqualFold(h.Key, k.env.Spec.PartnerHeader) &&
			!strings.EqualFold(h.Key, k.env.Spec.IDHeader)
	})
	return k.produce(ctx, &kgo.Record{
		Topic: k.spec.DeadLetterTopic, Key: r.Key, Value: r.Value, Headers: append(headers, kafkaHeaders(added)...),
	})
}

func kafkaHeaders(headers []Header) (list []kgo.RecordHeader) {
	for _, h := range headers {
		list = append(list, kgo.RecordHeader{Key: h.Name, Value: []byte(h.Value)})
	}
	return list
}

// produce writes a record. The error wraps outbox.ErrFinal if the topic will never accept the record.
func (k *kafkaConnector) produce(ctx context.Context, r *kgo.Record) error {
	_, err := k.producer.Write(ctx, r)
	if kafka.Rejected(err) && !errors.Is(err, kerr.InvalidTimestamp) { // a retry has a new timestamp
		return fmt.Errorf("%w: %w", outbox.ErrFinal, err)
	}
	return err
}

// Close closes the producer.
func (k *kafkaConnector) Close() { k.producer.Close() }
