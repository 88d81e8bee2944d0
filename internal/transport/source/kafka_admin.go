package source

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/edigw/edigw/internal/protocol/kafka"
	"github.com/edigw/edigw/internal/store/outbox"
)

// adminTimeout bounds a query for metadata or offsets.
const adminTimeout = 10 * time.Second

// checkTopics verifies the connection and the topics, which the consumer would retry without reporting an error. It
// also reads their cleanup settings.
func (k *kafkaConnector) checkTopics(ctx context.Context, more ...string) error {
	client, err := k.newClient(kgo.RequestRetries(1))
	if err != nil {
		return err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(ctx, adminTimeout)
	defer cancel()
	for _, topic := range append([]string{k.spec.Topic, k.spec.DeadLetterTopic}, more...) {
		if topic == "" {
			continue
		}
		if _, err := partitionsOf(ctx, client, topic); err != nil {
			return err
		}
	}
	k.readCleanup(ctx, client)
	return nil
}

func partitionsOf(ctx context.Context, client *kgo.Client, topic string) (ids []int32, err error) {
	request := kmsg.NewPtrMetadataRequest()
	request.Topics, request.AllowAutoTopicCreation = []kmsg.MetadataRequestTopic{{Topic: &topic}}, false
	response, err := request.RequestWith(ctx, client)
	if err != nil {
		return nil, fmt.Errorf("connect to Kafka: %w", err)
	}
	for _, t := range response.Topics {
		if err := kerr.ErrorForCode(t.ErrorCode); err != nil {
			return nil, kafka.TopicError(topic, err)
		}
		for _, p := range t.Partitions {
			ids = append(ids, p.Partition)
		}
	}
	return ids, nil
}

// readCleanup reports how long the topic keeps records, and the settings of all topics that can lose some. They stay
// unknown without the DescribeConfigs permission.
func (k *kafkaConnector) readCleanup(ctx context.Context, client *kgo.Client) {
	cleanup, ok := kafka.DescribeCleanup(ctx, client, k.spec.Topic)
	if !ok {
		return
	}
	k.compacted.Store(cleanup.Compacted)
	if cleanup.Retention < 0 {
		k.env.SetRetention(Forever)
	} else {
		k.env.SetRetention(cleanup.Retention / 1000)
	}
	risks := cleanup.Risks()
	for _, topic := range slices.Compact([]string{k.spec.DeadLetterTopic, k.spec.ReplyTopic}) {
		if topic == "" {
			continue
		}
		if cleanup, ok := kafka.DescribeCleanup(ctx, client, topic); ok {
			risks = append(risks, cleanup.Risks()...)
		}
	}
	k.env.setRisks(risks)
}

// offsets describes a partition. Its records are those from start up to, but not including, end.
type offsets struct {
	start, end int64
	committed  int64 // by the group; -1 if there is none
	initial    int64 // where the source begins without a committed offset
}

// next returns the offset at which a new member of the group would begin.
func (o offsets) next() int64 {
	switch {
	case o.committed < 0:
		return o.initial
	case o.committed < o.start || o.committed > o.end:
		return o.start
	}
	return o.committed
}

// describePartitions returns the offsets of all partitions.
func (k *kafkaConnector) describePartitions(ctx context.Context, client *kgo.Client) (map[int32]offsets, error) {
	ctx, cancel := context.WithTimeout(ctx, adminTimeout)
	defer cancel()
	partitions, err := partitionsOf(ctx, client, k.spec.Topic)
	if err != nil {
		return nil, err
	}
	committed, err := k.committedOffsets(ctx, client, partitions)
	if err != nil {
		return nil, fmt.Errorf("read the offsets of group %s: %w", k.spec.Group, err)
	}
	starts, err := k.listOffsets(ctx, client, partitions, earliestOffset)
	if err != nil {
		return nil, kafka.TopicError(k.spec.Topic, err)
	}
	ends, err := k.listOffsets(ctx, client, partitions, latestOffset)
	if err != nil {
		return nil, kafka.TopicError(k.spec.Topic, err)
	}
	initial := starts
	if k.spec.From == outbox.FromNow && len(committed) < len(partitions) {
		if initial, err = k.listOffsets(ctx, client, partitions, k.env.Created.UnixMilli()); err != nil {
			return nil, kafka.TopicError(k.spec.Topic, err)
		}
	}
	all := map[int32]offsets{}
	for id, end := range ends {
		o := offsets{start: starts[id], end: end, committed: -1, initial: initial[id]}
		if at, ok := committed[id]; ok {
			o.committed = at
		}
		if o.initial < 0 { // no record is that recent
			o.initial = end
		}
		all[id] = o
	}
	return all, nil
}

// The timestamps that select the ends of a partition in a ListOffsets request.
const (
	latestOffset   = -1
	earliestOffset = -2
)

// listOffsets returns the offset of each partition at a timestamp, excluding open transactions.
func (k *kafkaConnector) listOffsets(ctx context.Context, client *kgo.Client, partitions []int32, at int64) (map[int32]int64, error) {
	topic := kmsg.ListOffsetsRequestTopic{Topic: k.spec.Topic}
	for _, id := range partitions {
		p := kmsg.NewListOffsetsRequestTopicPartition()
		p.Partition, p.Timestamp = id, at
		topic.Partitions = append(topic.Partitions, p)
	}
	request := kmsg.NewPtrListOffsetsRequest()
	request.Topics, request.IsolationLevel = []kmsg.ListOffsetsRequestTopic{topic}, 1 // read committed
	response, err := request.RequestWith(ctx, client)
	if err != nil {
		return nil, err
	}
	offsets := map[int32]int64{}
	for _, t := range response.Topics {
		for _, p := range t.Partitions {
			if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
				return nil, err
			}
			offsets[p.Partition] = p.Offset
		}
	}
	return offsets, nil
}

// committedOffsets returns the group's offsets for the partitions that have one.
func (k *kafkaConnector) committedOffsets(ctx context.Context, client *kgo.Client, partitions []int32) (map[int32]int64, error) {
	request := kmsg.NewPtrOffsetFetchRequest()
	request.Group, request.Topics = k.spec.Group, []kmsg.OffsetFetchRequestTopic{{Topic: k.spec.Topic, Partitions: partitions}}
	response, err := request.RequestWith(ctx, client)
	if err == nil {
		err = kerr.ErrorForCode(response.ErrorCode)
	}
	if err != nil {
		return nil, err
	}
	offsets := map[int32]int64{}
	for _, t := range response.Topics {
		for _, p := range t.Partitions {
			if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
				return nil, err
			}
			if p.Offset >= 0 {
				offsets[p.Partition] = p.Offset
			}
		}
	}
	return offsets, nil
}
