package source

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/edigw/edigw/internal/platform/periodic"
	"github.com/edigw/edigw/internal/protocol/kafka"
	"github.com/edigw/edigw/internal/store/outbox"
)

const (
	// Limits on one fetch from one broker, before decompression. A larger record batch is still returned.
	fetchBytes          = 1 << 20
	fetchPartitionBytes = 256 << 10
	// maxBatch bounds a decompressed record batch. A larger one stops its partition, since it can be neither stored nor
	// skipped.
	maxBatch = 64 << 20
	// fetchWait is short because a resumed partition is fetched only after the request in progress has returned.
	fetchWait = 250 * time.Millisecond

	// A partition is paused while more than partitionBacklog bytes wait for it, and polling stops while more than
	// sourceBacklog bytes wait for all partitions together.
	partitionBacklog = 1 << 20
	sourceBacklog    = 16 << 20
	recordOverhead   = 256 // estimated bytes of a record besides its key, value and headers

	commitInterval = time.Second
	// sessionTimeout is how long the partitions of a gateway that crashed stay unassigned.
	sessionTimeout    = 10 * time.Second
	heartbeatInterval = time.Second
	// leaveTimeout bounds the last commit of a partition, and leaving the group.
	leaveTimeout = 5 * time.Second
	lagInterval  = 5 * time.Second
	// settingsInterval is how often the settings of the topics are read again.
	settingsInterval = time.Minute
)

// consumer is one membership in the consumer group. It runs one worker for each assigned partition.
type consumer struct {
	*kafkaConnector
	client  *kgo.Client
	backlog atomic.Int64  // bytes that wait in all partitions
	drained chan struct{} // signals that backlog has decreased

	mu         sync.Mutex
	partitions map[int32]*partition
	oversized  sync.Map // partition ID to the error that stopped its fetches
	fetched    sync.Map // ID of each assigned partition to the offset after its last fetched record, or -1
}

// partition holds the fetched records of one partition until its worker takes them.
type partition struct {
	id      int32
	stop    context.CancelFunc
	stopped chan struct{}
	filled  chan struct{} // signals that queue has grown

	mu     sync.Mutex
	queue  []*kgo.Record
	bytes  int64
	paused bool
}

// Run consumes the topic as a member of the group. It commits an offset only when that record and all earlier ones of
// its partition are stored.
func (k *kafkaConnector) Run(ctx context.Context) error {
	if err := k.checkTopics(ctx); err != nil {
		return err
	}
	c := &consumer{kafkaConnector: k, drained: make(chan struct{}, 1), partitions: map[int32]*partition{}}
	start := kgo.NewOffset().AtStart()
	if k.spec.From == outbox.FromNow {
		// Not the end of the log: a partition without a committed offset would skip records after every restart.
		start = kgo.NewOffset().AfterMilli(k.env.Created.UnixMilli())
	}
	clientCtx, abort := context.WithCancel(context.WithoutCancel(ctx))
	defer abort()
	client, err := k.newClient(
		kgo.WithContext(clientCtx), kgo.ConsumerGroup(k.spec.Group), kgo.ConsumeTopics(k.spec.Topic),
		// An offset that no longer exists restarts at the beginning: that skips no record that is still there.
		kgo.ConsumeStartOffset(start), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		// Transaction markers are acknowledged too, or the lag of a transactional topic would never reach zero.
		kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.KeepControlRecords(),
		kgo.FetchMaxBytes(fetchBytes), kgo.FetchMaxPartitionBytes(fetchPartitionBytes), kgo.FetchMaxWait(fetchWait),
		kgo.MaxDecompressBatchBytes(maxBatch),
		kgo.AutoCommitMarks(), kgo.AutoCommitInterval(commitInterval),
		kgo.SessionTimeout(sessionTimeout), kgo.HeartbeatInterval(heartbeatInterval),
		kgo.BlockRebalanceOnPoll(),
		kgo.OnPartitionsAssigned(c.assigned), kgo.OnPartitionsRevoked(c.revoked), kgo.OnPartitionsLost(c.lost),
	)
	if err != nil {
		return err
	}
	c.client = client
	jobs := periodic.NewGroup(ctx)
	jobs.Go(func(ctx context.Context) { periodic.Run(ctx, lagInterval, func() { c.reportLag(ctx) }) })
	jobs.Go(func(ctx context.Context) {
		periodic.RunDelayed(ctx, settingsInterval, func() { c.readCleanup(ctx, client) })
	})

	err = c.poll(ctx)

	jobs.Stop()
	c.stopPartitions(func(int32) bool { return true })
	defer time.AfterFunc(2*leaveTimeout, abort).Stop()
	client.CloseAllowingRebalance() // calls revoked, which commits
	return err
}

// poll distributes fetched records to the partition workers until ctx is done or a fetch fails.
func (c *consumer) poll(ctx context.Context) (failure error) {
	for failure == nil {
		for c.backlog.Load() > sourceBacklog && ctx.Err() == nil {
			select {
			case <-c.drained:
			case <-ctx.Done():
			}
		}
		fetches := c.client.PollFetches(ctx)
		if ctx.Err() != nil {
			return nil
		}
		fetches.EachPartition(func(p kgo.FetchTopicPartition) {
			if len(p.Records) > 0 {
				c.fetched.Store(p.Partition, p.Records[len(p.Records)-1].Offset+1)
				c.enqueue(c.partition(ctx, p.Partition), p.Records)
			}
		})
		fetches.EachError(func(_ string, _ int32, err error) {
			_, truncated := errors.AsType[*kgo.ErrDataLoss](err)
			_, session := errors.AsType[*kgo.ErrGroupSession](err)
			switch batch, oversized := errors.AsType[*kgo.ErrDecompressTooLarge](err); {
			case oversized:
				err = fmt.Errorf("partition %d is stopped: the batch at offset %d expands to more than %d MiB; pause the source, "+
					"save the records in that batch, and reset the group to offset %d", batch.Partition, batch.Offset, maxBatch>>20, batch.NextOffset)
				c.oversized.Store(batch.Partition, err)
				c.env.Fail(err)
			case session || truncated:
				c.env.Fail(err) // the client recovers by itself
			default:
				failure = kafka.TopicError(c.spec.Topic, err)
			}
		})
		c.client.AllowRebalance()
	}
	return failure
}

// partition returns the state of an assigned partition, and starts its worker if it has none.
func (c *consumer) partition(ctx context.Context, id int32) *partition {
	c.mu.Lock()
	defer c.mu.Unlock()
	if p := c.partitions[id]; p != nil {
		return p
	}
	ctx, stop := context.WithCancel(ctx)
	p := &partition{id: id, stop: stop, stopped: make(chan struct{}), filled: make(chan struct{}, 1)}
	c.partitions[id] = p
	go func() {
		defer close(p.stopped)
		records := make(chan *Record)
		var feeder sync.WaitGroup
		feeder.Go(func() { c.feed(ctx, p, records) })
		c.env.Consume(ctx, records)
		feeder.Wait()
	}()
	return p
}

func (c *consumer) enqueue(p *partition, records []*kgo.Record) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.queue = append(p.queue, records...)
	for _, r := range records {
		c.account(p, recordSize(r))
	}
	signal(p.filled)
}

// dequeue returns the next record of p, or nil.
func (c *consumer) dequeue(p *partition) *kgo.Record {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.queue) == 0 {
		return nil
	}
	r := p.queue[0]
	p.queue[0], p.queue = nil, p.queue[1:]
	c.account(p, -recordSize(r))
	return r
}

// account changes the backlog of p, and pauses or resumes its fetches. The caller holds p.mu.
func (c *consumer) account(p *partition, bytes int64) {
	p.bytes += bytes
	if c.backlog.Add(bytes) <= sourceBacklog && bytes < 0 {
		signal(c.drained)
	}
	if pause := p.bytes > partitionBacklog; pause != p.paused {
		if p.paused = pause; pause {
			c.client.PauseFetchPartitions(map[string][]int32{c.spec.Topic: {p.id}})
		} else {
			c.client.ResumeFetchPartitions(map[string][]int32{c.spec.Topic: {p.id}})
		}
	}
}

func recordSize(r *kgo.Record) int64 {
	size := recordOverhead + len(r.Key) + len(r.Value)
	for _, h := range r.Headers {
		size += len(h.Key) + len(h.Value)
	}
	return int64(size)
}

func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// feed passes the queued records of p to its worker until ctx is done. A gap is stored before any record behind it,
// so that no committed offset can hide it.
func (c *consumer) feed(ctx context.Context, p *partition, to chan<- *Record) {
	for next := int64(-1); ctx.Err() == nil; {
		if r := c.dequeue(p); r != nil {
			if r.Offset > next && !c.env.retry(ctx, func() error { return c.checkContinuity(ctx, p.id, next, r.Offset) }) {
				return
			}
			next = r.Offset + 1
			select {
			case to <- c.record(r):
			case <-ctx.Done():
			}
			continue
		}
		select {
		case <-p.filled:
		case <-ctx.Done():
		}
	}
}

// record converts a Kafka record. Its key is not an ID: producers use keys to group records.
func (c *consumer) record(r *kgo.Record) *Record {
	record := &Record{
		Body: r.Value, Queued: r.Timestamp, Headers: make(map[string]string, len(r.Headers)),
		Origin: fmt.Sprintf("partition=%d offset=%d topic=%s group=%s", r.Partition, r.Offset, r.Topic, c.spec.Group),
		Skip:   r.Attrs.IsControl() || r.Value == nil && r.Key != nil, // a transaction marker or a tombstone
		Ack:    func() { c.client.MarkCommitRecords(r) },
	}
	for _, h := range r.Headers {
		record.Headers[strings.ToLower(h.Key)] = string(h.Value)
	}
	if c.spec.DeadLetterTopic != "" {
		record.DeadLetter = func(ctx context.Context, added []Header) error { return c.deadLetter(ctx, r, added) }
	}
	return record
}

func (c *consumer) assigned(_ context.Context, _ *kgo.Client, partitions map[string][]int32) {
	for _, id := range partitions[c.spec.Topic] {
		c.fetched.LoadOrStore(id, int64(-1))
	}
}

// revoked finishes the work in progress on partitions that move to another member, and commits their offsets.
func (c *consumer) revoked(ctx context.Context, client *kgo.Client, partitions map[string][]int32) {
	c.lost(ctx, client, partitions)
	ctx, cancel := context.WithTimeout(ctx, leaveTimeout)
	defer cancel()
	if err := client.CommitMarkedOffsets(ctx); err != nil {
		c.env.Log.Warn("failed to commit offsets; the most recent records will be received again as duplicates", "err", err)
	}
	if err := c.storeCommitted(ctx, partitions[c.spec.Topic]); err != nil {
		c.env.Log.Warn("failed to save the latest offsets; a later gap may be reported as larger than it is", "err", err)
	}
}

// lost stops the workers of partitions that this member no longer owns.
func (c *consumer) lost(_ context.Context, _ *kgo.Client, partitions map[string][]int32) {
	gone := map[int32]bool{}
	for _, id := range partitions[c.spec.Topic] {
		gone[id] = true
		c.oversized.Delete(id)
		c.fetched.Delete(id)
	}
	c.stopPartitions(func(id int32) bool { return gone[id] })
}

// stopPartitions stops the selected workers, waits for them and discards their queues.
func (c *consumer) stopPartitions(selected func(id int32) bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for id, p := range c.partitions {
		if selected(id) {
			p.stop()
		}
	}
	for id, p := range c.partitions {
		if !selected(id) {
			continue
		}
		<-p.stopped
		p.mu.Lock()
		p.queue = nil
		c.account(p, -p.bytes)
		p.mu.Unlock()
		delete(c.partitions, id)
	}
}

// reportLag also serves as the health check, because the client retries an unreachable broker silently.
func (c *consumer) reportLag(ctx context.Context) {
	partitions, err := c.describePartitions(ctx, c.client)
	if err == nil {
		var lag int64 // expired records count until their gap is reported, so that the source never seems to have caught up
		lag, err = c.advancePositions(ctx, partitions)
		for _, o := range partitions {
			lag += max(0, o.end-o.next())
		}
		c.env.SetLag(lag)
	}
	for _, stopped := range c.oversized.Range {
		err = stopped.(error)
	}
	switch {
	case ctx.Err() != nil:
	case err != nil:
		c.env.Fail(err)
	default:
		c.env.Healthy()
	}
}
