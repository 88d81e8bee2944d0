package source

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/edigw/edigw/internal/kafka"
	"github.com/edigw/edigw/outbox"
)

// adminTimeout bounds a query for metadata or offsets.
const adminTimeout = 10 * time.Second

// checkTopics verifies the connection and the topics, which the consumer would retry without reporting an error. It
// also reads the topic's retention.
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
	k.readRetention(ctx, client)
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

// readRetention reports how long the topic keeps records. It stays unknown without the DescribeConfigs permission.
func (k *kafkaConnector) readRetention(ctx context.Context, client *kgo.Client) {
	request := kmsg.NewPtrDescribeConfigsRequest()
	request.Resources = []kmsg.DescribeConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: k.spec.Topic, ConfigNames: []string{"retention.ms", "cleanup.policy"},
	}}
	response, err := request.RequestWith(ctx, client)
	if err != nil || len(response.Resources) != 1 {
		return
	}
	settings := map[string]string{}
	for _, c := range response.Resources[0].Configs {
		if c.Value != nil {
			settings[c.Name] = *c.Value
		}
	}
	ms, err := strconv.ParseInt(settings["retention.ms"], 10, 64)
	switch {
	case err != nil:
	case ms < 0 || settings["cleanup.policy"] == "compact":
		k.env.SetRetention(Forever)
	default:
		k.env.SetRetention(ms / 1000)
	}
}

// lag returns the number of records in all partitions that the group has not committed.
func (k *kafkaConnector) lag(ctx context.Context, client *kgo.Client) (lag int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, adminTimeout)
	defer cancel()
	partitions, err := partitionsOf(ctx, client, k.spec.Topic)
	if err != nil {
		return 0, err
	}
	committed, err := k.committedOffsets(ctx, client, partitions)
	if err != nil {
		return 0, fmt.Errorf("read the offsets of group %s: %w", k.spec.Group, err)
	}
	starts, err := k.listOffsets(ctx, client, partitions, earliestOffset)
	if err != nil {
		return 0, kafka.TopicError(k.spec.Topic, err)
	}
	ends, err := k.listOffsets(ctx, client, partitions, latestOffset)
	if err != nil {
		return 0, kafka.TopicError(k.spec.Topic, err)
	}
	initial := starts // where a partition without a committed offset begins; -1 is its end
	if k.spec.From == outbox.FromNow && len(committed) < len(partitions) {
		if initial, err = k.listOffsets(ctx, client, partitions, k.env.Created.UnixMilli()); err != nil {
			return 0, kafka.TopicError(k.spec.Topic, err)
		}
	}
	for id, end := range ends {
		position, ok := committed[id]
		switch {
		case !ok:
			position = initial[id]
		case position > end || position < starts[id]:
			position = starts[id]
		}
		if position >= 0 {
			lag += max(0, end-position)
		}
	}
	return lag, nil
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
