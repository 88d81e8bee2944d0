package targets

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/edigw/edigw/internal/tracing"
	"github.com/edigw/edigw/outbox"
)

// Kafka writes events to a topic as structured CloudEvents (Kafka protocol binding 1.0.2 §3.3). The record key is the
// partner, which keeps each partner's events in order in one partition. Writes wait for all in-sync replicas. The
// producer is idempotent, but a retry after a crash may write an event again with the same ID.
type Kafka struct {
	Spec   outbox.KafkaSpec
	Secret func(name string) (string, error)
	Guard  *Guard

	secure *tls.Config // nil: without TLS
	client *kgo.Client
}

// kafkaBatch is how many events are on their way at once for one partner.
const kafkaBatch = 2000

// kafkaTime is how long a batch may take until what is not under way is given up; what
// is under way is waited for, since it may have arrived.
const kafkaTime = 30 * time.Second

// Options returns the client options for the brokers, TLS and SASL in k.Spec. It reads the secrets that k.Spec names.
func (k *Kafka) Options() (opts []kgo.Opt, err error) {
	opts = []kgo.Opt{kgo.SeedBrokers(k.Spec.Brokers...), kgo.ClientID("edigw"), kgo.Dialer(k.dial)}
	if k.Spec.TLS {
		if k.secure, err = k.identity(); err != nil {
			return nil, err
		}
	}
	if k.Spec.Mechanism != "" {
		m, err := k.mechanism()
		if err != nil {
			return nil, err
		}
		opts = append(opts, kgo.SASL(m))
	}
	return opts, nil
}

// Open creates the client, which connects on first use.
func (k *Kafka) Open() (outbox.Sink, error) {
	opts, err := k.Options()
	if err != nil {
		return outbox.Sink{}, err
	}
	opts = append(opts,
		kgo.DefaultProduceTopic(k.Spec.Topic),
		kgo.RequiredAcks(kgo.AllISRAcks()), kgo.ProducerLinger(0), kgo.UnknownTopicRetries(2),
		kgo.MaxBufferedRecords(16*kafkaBatch), kgo.ProducerBatchCompression(kgo.Lz4Compression(), kgo.NoCompression()),
	)
	client, err := kgo.NewClient(opts...)
	if err != nil {
		return outbox.Sink{}, err
	}
	k.client = client
	return outbox.Sink{Send: k.send, Batch: kafkaBatch, Close: client.Close}, nil
}

// identity is by what brokers are known, and we by them.
func (k *Kafka) identity() (*tls.Config, error) {
	c, err := trusting(k.Spec.CA)
	if err != nil {
		return nil, fmt.Errorf("ca: %w", err)
	}
	if k.Spec.Certificate == "" {
		return c, nil
	}
	key, err := k.Secret(k.Spec.Key)
	if err != nil {
		return nil, err
	}
	pair, err := tls.X509KeyPair([]byte(k.Spec.Certificate), []byte(key))
	if err != nil {
		return nil, fmt.Errorf("load the client certificate with the key in secret %s: %w", k.Spec.Key, err)
	}
	c.Certificates = []tls.Certificate{pair}
	return c, nil
}

func (k *Kafka) mechanism() (sasl.Mechanism, error) {
	password, err := k.Secret(k.Spec.Secret)
	if err != nil {
		return nil, err
	}
	switch k.Spec.Mechanism {
	case "plain":
		return plain.Auth{User: k.Spec.User, Pass: password}.AsMechanism(), nil
	case "scram-sha-256":
		return scram.Auth{User: k.Spec.User, Pass: password}.AsSha256Mechanism(), nil
	case "scram-sha-512":
		return scram.Auth{User: k.Spec.User, Pass: password}.AsSha512Mechanism(), nil
	}
	return nil, fmt.Errorf("unknown SASL mechanism %q", k.Spec.Mechanism)
}

// dial goes where the guard lets it: to the brokers that are named, and to those that
// they name.
func (k *Kafka) dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := k.Guard.DialContext(ctx, network, address)
	if err != nil || k.secure == nil {
		return conn, err
	}
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	config := k.secure.Clone()
	config.ServerName = host
	secure := tls.Client(conn, config)
	if err := secure.HandshakeContext(ctx); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return secure, nil
}

// kafkaContentType is a header of every record.
var kafkaContentType = []byte(outbox.CloudEventType + "; charset=UTF-8")

func (k *Kafka) send(ctx context.Context, batch []*outbox.Record) (int, []outbox.Attempt, error) {
	// No RecordDeliveryTimeout: the client counts it from a record's own time, and that is
	// the event's.
	within, cancel := context.WithTimeout(ctx, kafkaTime)
	defer cancel()
	results := make([]error, len(batch))
	ended := make(chan struct{}, len(batch))
	size := 0
	for _, r := range batch {
		size += len(r.Body) + len(r.Subject) + len(r.Traceparent) + 400
	}
	values := make([]byte, 0, size) // of all records, one behind the other
	for i, r := range batch {
		from := len(values)
		values = r.AppendCloudEvent(values)
		record := &kgo.Record{Key: []byte(r.Partner), Value: values[from:len(values):len(values)], Timestamp: r.At, Headers: []kgo.RecordHeader{
			{Key: "content-type", Value: kafkaContentType}, {Key: "ce_id", Value: []byte(r.ID.String())}, {Key: "ce_type", Value: []byte(outbox.TypePrefix + r.Type)}}}
		if traceparent := r.TraceHeader(); traceparent != "" {
			record.Headers = append(record.Headers, kgo.RecordHeader{Key: tracing.Header, Value: []byte(traceparent)})
		}
		k.client.Produce(within, record, func(_ *kgo.Record, err error) {
			results[i] = err
			ended <- struct{}{}
		})
	}
	for range batch {
		select {
		case <-ended:
		case <-ctx.Done(): // what is under way may arrive; it comes again under the same ids
			return 0, nil, ctx.Err()
		}
	}
	for i, err := range results {
		if err != nil {
			return i, []outbox.Attempt{{Event: batch[i].ID, At: time.Now(), Failure: kafkaFault(err).Error()}}, kafkaFault(err)
		}
	}
	return len(batch), nil, nil
}

// kafkaFault says what an error means: only a record that is too large, or that the
// broker finds invalid or too old, is refused for its content.
func kafkaFault(err error) error {
	switch {
	case errors.Is(err, kerr.MessageTooLarge), errors.Is(err, kerr.RecordListTooLarge), errors.Is(err, kerr.InvalidRecord), errors.Is(err, kerr.InvalidTimestamp):
		return fmt.Errorf("%w: %w", outbox.ErrRefused, err)
	case errors.Is(err, kerr.UnknownTopicOrPartition):
		return fmt.Errorf("%w; create the topic, and give it several partitions if you want to consume different partners' events in parallel", err)
	}
	return err
}
