// Package kafka writes records to Apache Kafka for subscriptions and sources.
package kafka

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/semaphore"
)

const (
	// timeout bounds connecting, and the write of one batch.
	timeout = 30 * time.Second
	// maxClients bounds the number of concurrent writes, and with it the connections to each broker.
	maxClients = 32
	// Upper bounds of the framing in the record batch format, in bytes.
	batchOverhead, recordOverhead, headerOverhead = 128, 36, 10
)

var codecs = map[string]kgo.CompressionCodec{
	"none": kgo.NoCompression(), "gzip": kgo.GzipCompression(), "snappy": kgo.SnappyCompression(),
	"lz4": kgo.Lz4Compression(), "zstd": kgo.ZstdCompression(),
}

// Producer writes records idempotently and waits for all in-sync replicas. It is safe for concurrent use.
//
// A broker accepts or rejects a record batch as a whole, and a client fills its batches with the records of all its
// callers. Each write therefore borrows a client for itself, so that it never fails because of another write's records.
type Producer struct {
	options     func() ([]kgo.Opt, error)
	compression string
	batchBytes  int
	writers     *semaphore.Weighted

	mu     sync.Mutex
	idle   []*client
	closed bool
}

// NewProducer returns a producer that connects on first use. options returns the connection settings of a new client.
// compression is none, gzip, snappy, lz4 or zstd. batchBytes limits the size of a batch before compression.
func NewProducer(options func() ([]kgo.Opt, error), compression string, batchBytes int) *Producer {
	return &Producer{
		options: options, compression: compression, batchBytes: batchBytes, writers: semaphore.NewWeighted(maxClients),
	}
}

// Write writes records that have the same topic and key, in order, and returns how many were acknowledged. It sends
// one batch at a time, so no record can overtake one that failed, and it splits a batch that the broker rejects.
//
// If Rejected(err) is true, records[written] was rejected on its own. After any other error, further records may have
// been written, in order.
func (p *Producer) Write(ctx context.Context, records ...*kgo.Record) (written int, err error) {
	if err := p.writers.Acquire(ctx, 1); err != nil {
		return 0, err
	}
	defer p.writers.Release(1)
	c, err := p.borrow(ctx)
	if err != nil {
		return 0, err
	}
	// After a timeout the client may still hold records, which must not be sent with a later write.
	defer func() { p.release(c, err == nil || Rejected(err)) }()
	for limit := p.batchBytes; written < len(records); {
		rest := records[written:]
		if rest[0].Topic != c.topic {
			// Records that wait for a topic's metadata can be spread over several batches, so the first goes alone.
			rest = rest[:1]
		}
		batch, size := nextBatch(rest, limit)
		n, err := c.write(ctx, batch)
		written += n
		switch {
		case err == nil:
			c.topic = batch[0].Topic
		case Rejected(err) && len(batch) > 1:
			limit = size / 2
		default:
			return written, TopicError(batch[0].Topic, err)
		}
	}
	return written, nil
}

// nextBatch returns the longest prefix of records that fits in limit bytes, but at least one record, and an upper
// bound of its size.
func nextBatch(records []*kgo.Record, limit int) (batch []*kgo.Record, size int) {
	size = batchOverhead
	for i, r := range records {
		n := recordOverhead + len(r.Key) + len(r.Value)
		for _, h := range r.Headers {
			n += headerOverhead + len(h.Key) + len(h.Value)
		}
		if i > 0 && size+n > limit {
			return records[:i], size
		}
		size += n
	}
	return records, size
}

// Rejected reports whether err means that records were not written because of their size, content or timestamp.
func Rejected(err error) bool {
	return errors.Is(err, kerr.MessageTooLarge) || errors.Is(err, kerr.RecordListTooLarge) ||
		errors.Is(err, kerr.InvalidRecord) || errors.Is(err, kerr.InvalidTimestamp)
}

// TopicError adds the topic's name to err, and the remedy if one is known.
func TopicError(topic string, err error) error {
	switch {
	case errors.Is(err, kerr.UnknownTopicOrPartition):
		return fmt.Errorf("topic %s does not exist and must be created: %w", topic, err)
	case errors.Is(err, kerr.MessageTooLarge):
		return fmt.Errorf("topic %s: the record exceeds kafka.max_batch_bytes or the topic's max.message.bytes: %w", topic, err)
	case errors.Is(err, kerr.UnsupportedCompressionType), errors.Is(err, kerr.UnsupportedForMessageFormat):
		return fmt.Errorf("topic %s: %w; try `compression: none`", topic, err)
	}
	return fmt.Errorf("topic %s: %w", topic, err)
}

// borrow returns an idle client, or connects a new one.
func (p *Producer) borrow(ctx context.Context) (*client, error) {
	p.mu.Lock()
	if last := len(p.idle) - 1; last >= 0 {
		c := p.idle[last]
		p.idle = p.idle[:last]
		p.mu.Unlock()
		return c, nil
	}
	p.mu.Unlock()

	codec, ok := codecs[p.compression]
	if !ok {
		return nil, fmt.Errorf("unknown compression %q", p.compression)
	}
	opts, err := p.options()
	if err != nil {
		return nil, err
	}
	c := &client{}
	c.Client, err = kgo.NewClient(append(opts,
		kgo.RequiredAcks(kgo.AllISRAcks()), kgo.ManualFlushing(), kgo.ProducerLinger(0), kgo.UnknownTopicRetries(2),
		kgo.ProducerBatchMaxBytes(int32(p.batchBytes)), kgo.ProducerBatchCompression(codec, kgo.NoCompression()),
		kgo.WithHooks(&c.connections),
	)...)
	if err != nil {
		return nil, err
	}
	// Produce retries connection errors until its timeout, whereas Ping reports them at once.
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if err := c.Ping(ctx); err != nil {
		c.Close()
		return nil, fmt.Errorf("connect to Kafka: %w", err)
	}
	return c, nil
}

func (p *Producer) release(c *client, reusable bool) {
	p.mu.Lock()
	if reusable = reusable && !p.closed; reusable {
		p.idle = append(p.idle, c)
	}
	p.mu.Unlock()
	if !reusable {
		c.Close()
	}
}

// Close closes the idle clients. Writes that are in progress close theirs when they end.
func (p *Producer) Close() {
	p.mu.Lock()
	idle := p.idle
	p.idle, p.closed = nil, true
	p.mu.Unlock()
	for _, c := range idle {
		c.Close()
	}
}

// client is used by one write at a time.
type client struct {
	*kgo.Client
	topic       string // a topic whose metadata is loaded
	connections connectionWatcher
}

// write sends records as one batch and returns how many were acknowledged.
func (c *client) write(ctx context.Context, batch []*kgo.Record) (int, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, timeout,
		fmt.Errorf("no acknowledgement within %v: %w", timeout, context.DeadlineExceeded))
	defer cancel()
	ctx, abort := context.WithCancelCause(ctx)
	defer abort(nil)
	c.connections.watch(abort)
	results := make([]error, len(batch))
	for i, r := range batch {
		r.Context = ctx // a record of a rejected batch still has the context of that attempt
		c.Produce(ctx, r, func(_ *kgo.Record, err error) { results[i] = err })
	}
	if c.Flush(ctx) != nil {
		return 0, c.connections.explain(context.Cause(ctx))
	}
	for i, err := range results {
		if err != nil && ctx.Err() != nil {
			return i, c.connections.explain(context.Cause(ctx))
		}
		if err != nil {
			return i, err
		}
	}
	return len(batch), nil
}

// connectionWatcher keeps the connection errors that the client retries without reporting them.
type connectionWatcher struct {
	mu    sync.Mutex
	last  error
	abort context.CancelCauseFunc
}

// watch starts a write. abort ends that write if authentication fails.
func (w *connectionWatcher) watch(abort context.CancelCauseFunc) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.last, w.abort = nil, abort
}

// OnBrokerConnect implements kgo.HookBrokerConnect.
func (w *connectionWatcher) OnBrokerConnect(broker kgo.BrokerMetadata, _ time.Duration, _ net.Conn, err error) {
	if err == nil || errors.Is(err, context.Canceled) {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.last = fmt.Errorf("connect to broker %s: %w", net.JoinHostPort(broker.Host, fmt.Sprint(broker.Port)), err)
	if w.abort != nil && errors.Is(err, kerr.SaslAuthenticationFailed) {
		w.abort(w.last)
	}
}

// explain adds the latest connection error to a timeout.
func (w *connectionWatcher) explain(err error) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.last == nil || !errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	return fmt.Errorf("%w: %w", err, w.last)
}
