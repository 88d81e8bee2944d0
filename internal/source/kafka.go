package source

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/semaphore"

	"github.com/edigw/edigw/outbox"
	"github.com/edigw/edigw/targets"
)

const (
	// kafkaTimeout bounds one request or write.
	kafkaTimeout = 30 * time.Second
	// maxKafkaRecord is the largest dead letter or reply that the client attempts to write. The topic's own limit
	// is usually lower.
	maxKafkaRecord = 64 << 20
	// writeBytes bounds the records that are written at once. The topic's size limit applies to whole batches, so a
	// large record must not share one and have the others rejected with it.
	writeBytes = 256 << 10
)

// kafka is the connector for a Kafka topic.
type kafka struct {
	env     *Env
	spec    *KafkaSpec
	writing *semaphore.Weighted // see writeBytes

	mu       sync.Mutex
	producer *kgo.Client // for dead letters and replies; nil until first used and after a failure
}

func (k *KafkaSpec) open(env *Env) (Connector, error) {
	return &kafka{env: env, spec: k, writing: semaphore.NewWeighted(writeBytes)}, nil
}

// newClient returns a client with the source's connection settings and current secrets.
func (k *kafka) newClient(extra ...kgo.Opt) (*kgo.Client, error) {
	opts, err := (&targets.Kafka{Spec: k.spec.KafkaSpec, Secret: k.env.Secret, Guard: k.env.Guard}).Options()
	if err != nil {
		return nil, err
	}
	return kgo.NewClient(append(opts, extra...)...)
}

// Reply writes r to the reply topic, keyed by partner.
func (k *kafka) Reply(ctx context.Context, r Reply) error {
	headers := kafkaHeaders(append(r.Headers(), Header{"content-type", r.ContentType}))
	return k.produce(ctx, &kgo.Record{Topic: k.spec.ReplyTopic, Key: []byte(r.Partner), Value: r.Body, Headers: headers})
}

// deadLetter copies r with its key and headers. Headers that edigw added to an earlier copy are replaced.
func (k *kafka) deadLetter(ctx context.Context, r *kgo.Record, added []Header) error {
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

// produce writes a record and waits for all in-sync replicas.
func (k *kafka) produce(ctx context.Context, r *kgo.Record) error {
	size := min(recordSize(r), writeBytes)
	if err := k.writing.Acquire(ctx, size); err != nil {
		return err
	}
	defer k.writing.Release(size)
	client, err := k.openProducer()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, kafkaTimeout)
	defer cancel()
	done := make(chan error, 1)
	client.Produce(ctx, r, func(_ *kgo.Record, err error) { done <- err })
	select {
	case err = <-done:
	case <-ctx.Done(): // the client keeps a record that is in flight, whatever its context says
		err = ctx.Err()
	}
	switch {
	case err == nil:
		return nil
	case errors.Is(err, kerr.MessageTooLarge), errors.Is(err, kerr.RecordListTooLarge), errors.Is(err, kerr.InvalidRecord):
		return fmt.Errorf("topic %s: %w: %w", r.Topic, outbox.ErrFinal, err)
	}
	k.dropProducer(client) // the next attempt reads the secrets again
	return topicError(r.Topic, err)
}

func topicError(topic string, err error) error {
	if errors.Is(err, kerr.UnknownTopicOrPartition) {
		return fmt.Errorf("topic %s does not exist; create it: %w", topic, err)
	}
	return fmt.Errorf("topic %s: %w", topic, err)
}

func (k *kafka) openProducer() (_ *kgo.Client, err error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.producer == nil {
		k.producer, err = k.newClient(kgo.RequiredAcks(kgo.AllISRAcks()), kgo.ProducerLinger(0), kgo.UnknownTopicRetries(2),
			kgo.ProducerBatchMaxBytes(maxKafkaRecord),
			kgo.ProducerBatchCompression(kgo.NoCompression())) // some consumers need an extra library for each codec
	}
	return k.producer, err
}

// dropProducer closes the producer if it is still client.
func (k *kafka) dropProducer(client *kgo.Client) {
	k.mu.Lock()
	current := client != nil && k.producer == client
	if current {
		k.producer = nil
	}
	k.mu.Unlock()
	if current {
		client.Close()
	}
}

// Close closes the producer.
func (k *kafka) Close() {
	k.mu.Lock()
	client := k.producer
	k.mu.Unlock()
	k.dropProducer(client)
}
