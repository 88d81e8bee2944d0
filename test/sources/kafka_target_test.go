//go:build integration && long

package sources_test

import (
	"context"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/broker"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// target returns a target that writes to the topic. change adjusts one that uses neither TLS nor compression.
func (k topic) target(change ...func(*targets.Kafka)) *targets.Kafka {
	k.t.Helper()
	guard, err := targets.NewGuard([]string{"127.0.0.1"})
	check(k.t, err)
	target := &targets.Kafka{
		Spec:  outbox.KafkaSpec{Brokers: []string{broker.SharedKafka(k.t).Address}, Topic: k.name, Compression: "none"},
		Guard: guard,
	}
	for _, f := range change {
		f(target)
	}
	check(k.t, (&outbox.Spec{Name: "erp", Kafka: &target.Spec}).Complete())
	return target
}

func (k topic) sink(change ...func(*targets.Kafka)) outbox.Sink {
	k.t.Helper()
	sink, err := k.target(change...).Open()
	check(k.t, err)
	k.t.Cleanup(sink.Close)
	return sink
}

// expectEvents checks that the topic's only partition holds exactly these events, each partner's in order.
func (k topic) expectEvents(events ...*outbox.Record) {
	k.t.Helper()
	k.write(&kgo.Record{Value: []byte("end")})
	want, got := map[string][]string{}, map[string][]string{}
	for _, e := range events {
		want[e.Partner] = append(want[e.Partner], e.ID.String())
	}
	client := k.client(kgo.ConsumeTopics(k.name))
	ctx, cancel := context.WithTimeout(k.t.Context(), wait.Stall)
	defer cancel()
	for ended := false; !ended; {
		fetches := client.PollFetches(ctx)
		check(k.t, fetches.Err())
		fetches.EachRecord(func(r *kgo.Record) {
			if ended = string(r.Value) == "end"; !ended {
				got[string(r.Key)] = append(got[string(r.Key)], kafkaHeader(r, "ce_id"))
			}
		})
	}
	for partner := range want {
		if !slices.Equal(want[partner], got[partner]) {
			k.t.Errorf("%s: the %d records differ from the %d events", partner, len(got[partner]), len(want[partner]))
		}
	}
}

func eventBody(size int) json.RawMessage {
	return json.RawMessage(`"` + strings.Repeat("x", size) + `"`)
}

func TestKafkaTargetStampsAnOldEventWithTheSendTime(t *testing.T) {
	t.Parallel()
	out, batch, began := newTopic(t, 1), events(partner, 1), time.Now().Truncate(time.Millisecond)
	batch[0].At = time.Date(2020, 1, 2, 3, 4, 5, 0, time.UTC)
	send(t, out.sink(), batch, 1, nil)
	if r := out.read(1)[0]; r.Timestamp.Before(began) || !strings.Contains(string(r.Value), `"time":"2020-01-02T03:04:05`) {
		t.Errorf("timestamp %s of %s", r.Timestamp, r.Value)
	}
}

func TestKafkaTargetSplitsRejectedBatches(t *testing.T) {
	t.Parallel()
	out := newTopic(t, 1, "max.message.bytes=32768")
	batch := events(partner, 2000)
	send(t, out.sink(), batch, len(batch), nil)
	out.expectEvents(batch...)
}

func TestKafkaTargetSendsNothingBehindARejectedEvent(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ topicLimit, clientLimit int }{
		"rejected by the broker":      {32768, 0},
		"larger than max_batch_bytes": {1 << 20, 32768},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			out := newTopic(t, 1, fmt.Sprint("max.message.bytes=", c.topicLimit))
			sink := out.sink(func(k *targets.Kafka) { k.Spec.MaxBatchBytes = c.clientLimit })
			batch := events(partner, 500)
			batch[100].Body, batch[300].Body = eventBody(30000), eventBody(40000)
			send(t, sink, batch, 300, outbox.ErrRefused)
			send(t, sink, batch[300:], 0, outbox.ErrRefused)
			send(t, sink, batch[301:], 199, nil) // the event has been parked
			out.expectEvents(slices.Concat(batch[:300], batch[301:])...)
		})
	}
}

func TestKafkaTargetIsolatesPartnersThatShareAPartition(t *testing.T) {
	t.Parallel()
	out := newTopic(t, 1, "max.message.bytes=32768")
	sink := out.sink()
	var want []*outbox.Record
	var senders sync.WaitGroup
	for i := range 3 {
		batch := events(fmt.Sprint("partner", i), 30)
		want = append(want, batch...)
		senders.Go(func() {
			for one := range slices.Chunk(batch, 1) {
				send(t, sink, one, 1, nil)
			}
		})
	}
	oversized := events(partner, 1)
	oversized[0].Body = eventBody(40000)
	for range 30 {
		send(t, sink, oversized, 0, outbox.ErrRefused)
	}
	senders.Wait()
	out.expectEvents(want...)
}

func TestKafkaTargetCompressesAsConfigured(t *testing.T) {
	t.Parallel()
	out := newTopic(t, 1)
	codecs := map[string]uint8{"none": 0, "gzip": 1, "snappy": 2, "lz4": 3, "zstd": 4, "": 3} // record batch attributes
	for name := range codecs {
		batch := events("codec-"+name, 1)
		batch[0].Body = eventBody(2000)
		send(t, out.sink(func(k *targets.Kafka) { k.Spec.Compression = name }), batch, 1, nil)
	}
	for _, r := range out.read(len(codecs)) {
		if want := codecs[strings.TrimPrefix(string(r.Key), "codec-")]; r.Attrs.CompressionType() != want {
			t.Errorf("%s: compression type %d, want %d", r.Key, r.Attrs.CompressionType(), want)
		}
	}
}

// withLogin makes a target log in over TLS with whatever password returns at the time.
func withLogin(t *testing.T, mechanism string, password func() string) func(*targets.Kafka) {
	b := broker.SharedKafka(t)
	return func(k *targets.Kafka) {
		k.Spec.Brokers, k.Spec.TLS, k.Spec.CA = []string{b.TLSAddress}, true, b.CA
		k.Spec.Mechanism, k.Spec.User, k.Spec.Secret = mechanism, broker.User, "kafka"
		k.Secret = func(string) (string, error) { return password(), nil }
	}
}

func TestKafkaPasswordIsReadForEachAuthentication(t *testing.T) {
	t.Parallel()
	out := newTopic(t, 1)
	for _, mechanism := range []string{"plain", "scram-sha-256", "scram-sha-512"} {
		var password atomic.Value
		password.Store("hunter2")
		login := withLogin(t, mechanism, func() string { return password.Load().(string) })
		sink := out.sink(login)
		opts, err := out.target(login).Options() // as for the long-lived consumer of a source
		check(t, err)
		client, err := kgo.NewClient(opts...)
		check(t, err)
		t.Cleanup(client.Close)

		send(t, sink, events(partner, 1), 0, kerr.SaslAuthenticationFailed)
		password.Store(broker.Password)
		send(t, sink, events(partner, 1), 1, nil)
		check(t, client.Ping(t.Context()))
	}
}

func TestKafkaTargetReportsWhyItCannotConnect(t *testing.T) {
	t.Parallel()
	out := newTopic(t, 1)

	// The password is read when the sink opens, when a client is created, and for the first connection. It is wrong for
	// the later connections, which the client opens in the background.
	var reads atomic.Int32
	revoked := func() string {
		if reads.Add(1) > 3 {
			return "hunter2"
		}
		return broker.Password
	}
	send(t, out.sink(withLogin(t, "plain", revoked)), events(partner, 1), 0, kerr.SaslAuthenticationFailed)

	send(t, out.sink(func(k *targets.Kafka) { k.Guard = &targets.Guard{} }), events(partner, 1), 0, targets.ErrGuarded)

	untrusted := out.sink(withLogin(t, "plain", revoked), func(k *targets.Kafka) { k.Spec.CA = "" })
	_, _, err := untrusted.Send(t.Context(), events(partner, 1))
	if _, ok := errors.AsType[x509.UnknownAuthorityError](err); !ok {
		t.Errorf("with an unknown CA: %v", err)
	}
}
