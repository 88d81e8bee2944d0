package targets

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/edigw/edigw/internal/platform/tracing"
	"github.com/edigw/edigw/internal/protocol/kafka"
	"github.com/edigw/edigw/internal/store/outbox"
)

// Kafka writes events to a topic as structured CloudEvents (Kafka protocol binding 1.0.2 §3.3). The record key is the
// partner, which keeps each partner's events in order in one partition. Writes wait for all in-sync replicas. The
// producer is idempotent, but a retry after a crash may write an event again with the same ID.
type Kafka struct {
	Spec   outbox.KafkaSpec
	Secret func(name string) (string, error)
	Guard  *Guard

	producer *kafka.Producer
}

const (
	// kafkaBatch is the maximum number of events in one Send.
	kafkaBatch = 2000
	// kafkaBatchBytes is the default of max_batch_bytes. It fits the default max.message.bytes of every Kafka version.
	kafkaBatchBytes = 1_000_012
)

// Options returns the client options for the brokers, TLS and SASL in k.Spec. It checks that the secrets are
// available. They are read again for each connection.
func (k *Kafka) Options() (opts []kgo.Opt, err error) {
	dial, err := k.dialer()
	if err != nil {
		return nil, err
	}
	opts = []kgo.Opt{kgo.SeedBrokers(k.Spec.Brokers...), kgo.ClientID("edigw"), kgo.Dialer(dial)}
	if k.Spec.Mechanism != "" {
		m, err := k.mechanism()
		if err != nil {
			return nil, err
		}
		opts = append(opts, kgo.SASL(m))
	}
	return opts, nil
}

// Open checks the secrets and returns the sink, which connects on first use.
func (k *Kafka) Open() (outbox.Sink, error) {
	if _, err := k.Options(); err != nil {
		return outbox.Sink{}, err
	}
	k.producer = kafka.NewProducer(k.Options, cmp.Or(k.Spec.Compression, "lz4"),
		cmp.Or(k.Spec.MaxBatchBytes, kafkaBatchBytes))
	return outbox.Sink{Send: k.send, Batch: kafkaBatch, Close: k.producer.Close}, nil
}

// Risks describes the topic's settings that can remove unread events. It is empty if they cannot be read.
func (k *Kafka) Risks(ctx context.Context) ([]string, error) {
	opts, err := k.Options()
	if err != nil {
		return nil, err
	}
	client, err := kgo.NewClient(opts...)
	if err != nil {
		return nil, err
	}
	defer client.Close()
	if cleanup, ok := kafka.DescribeCleanup(ctx, client, k.Spec.Topic); ok {
		return cleanup.Risks(), nil
	}
	return nil, nil
}

// identity returns the TLS configuration: the trusted CAs and the client certificate.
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
	if _, err := k.Secret(k.Spec.Secret); err != nil {
		return nil, err
	}
	scramAuth := func(context.Context) (scram.Auth, error) {
		password, err := k.Secret(k.Spec.Secret)
		return scram.Auth{User: k.Spec.User, Pass: password}, err
	}
	switch k.Spec.Mechanism {
	case "plain":
		return plain.Plain(func(context.Context) (plain.Auth, error) {
			password, err := k.Secret(k.Spec.Secret)
			return plain.Auth{User: k.Spec.User, Pass: password}, err
		}), nil
	case "scram-sha-256":
		return scram.Sha256(scramAuth), nil
	case "scram-sha-512":
		return scram.Sha512(scramAuth), nil
	}
	return nil, fmt.Errorf("unknown SASL mechanism %q", k.Spec.Mechanism)
}

type dialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

// dialer returns a dial function that applies the egress policy, both to the configured brokers and to those that they
// advertise.
func (k *Kafka) dialer() (dialFunc, error) {
	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		return k.Guard.dial(ctx, network, address, k.checkAddress)
	}
	if !k.Spec.TLS {
		return dial, nil
	}
	if _, err := k.identity(); err != nil {
		return nil, err
	}
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		config, err := k.identity()
		if err != nil {
			return nil, err
		}
		if config.ServerName, _, err = net.SplitHostPort(address); err != nil {
			return nil, err
		}
		conn, err := dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		// Without a limit, one frozen broker would use up the time in which the others are to be tried.
		ctx, cancel := context.WithTimeout(ctx, kafkaHandshakeTimeout)
		defer cancel()
		secure := tls.Client(conn, config)
		if err := secure.HandshakeContext(ctx); err != nil {
			return nil, errors.Join(err, conn.Close())
		}
		return secure, nil
	}, nil
}

// checkAddress applies the egress policy to the address of a broker.
func (k *Kafka) checkAddress(host string, ip netip.Addr) error {
	if k.Spec.TLS {
		return k.Guard.checkAddress(host, ip)
	}
	return k.Guard.checkUnencrypted(host, ip)
}

const kafkaHandshakeTimeout = 10 * time.Second

// kafkaContentType is a header of every record.
var kafkaContentType = []byte(outbox.CloudEventType + "; charset=UTF-8")

func (k *Kafka) send(ctx context.Context, batch []*outbox.Record) (int, []outbox.Attempt, error) {
	size := 0
	for _, r := range batch {
		size += len(r.Body) + len(r.Subject) + len(r.Traceparent) + 400
	}
	values := make([]byte, 0, size) // one allocation for the values of all records
	records := make([]*kgo.Record, len(batch))
	for i, r := range batch {
		from := len(values)
		values = r.AppendCloudEvent(values)
		// The client stamps the send time. Retention counts from the timestamp, so an old event would expire at once.
		records[i] = &kgo.Record{
			Topic: k.Spec.Topic, Key: []byte(r.Partner), Value: values[from:len(values):len(values)],
			Headers: []kgo.RecordHeader{
				{Key: "content-type", Value: kafkaContentType},
				{Key: "ce_id", Value: []byte(r.PublishedID().String())},
				{Key: "ce_type", Value: []byte(outbox.TypePrefix + r.Type)},
			},
		}
		if traceparent := r.TraceHeader(); traceparent != "" {
			records[i].Headers = append(records[i].Headers, kgo.RecordHeader{Key: tracing.Header, Value: []byte(traceparent)})
		}
	}
	sent, err := k.producer.Write(ctx, records...)
	if err == nil {
		return sent, nil, nil
	}
	if kafka.Rejected(err) {
		err = fmt.Errorf("%w: %w", outbox.ErrRefused, err)
	}
	return sent, []outbox.Attempt{{Event: batch[sent].ID, At: time.Now(), Failure: err.Error()}}, err
}
