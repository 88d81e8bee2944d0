package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/broker"
	"github.com/edigw/edigw/internal/transport/source"
)

// message is one broker message.
type message struct {
	invoice int
	id      string // the producer's message ID
	body    []byte
}

// messageBroker is a running broker. Each name is a topic or queue, and name+deadSuffix receives its dead letters.
type messageBroker interface {
	Start(context.Context) error
	Kill() error
	Close() error

	// create creates name and its dead-letter destination, and returns the settings of a source that consumes it.
	create(ctx context.Context, name string) (source.Blocks, error)
	// publish returns when the broker has confirmed all messages.
	publish(ctx context.Context, name string, messages []message) error
	// pending returns the number of unacknowledged messages, and whether a consumer may hold more.
	pending(ctx context.Context, name string) (n int64, consumers bool, err error)
	// deadLetters returns the dead letters with their reason codes.
	deadLetters(ctx context.Context, name string) ([]deadLetter, error)
}

type deadLetter struct {
	reason string
	body   []byte
}

const (
	deadSuffix = ".dead"
	partitions = 4
)

var starters = map[string]func(context.Context, broker.Options) (messageBroker, error){
	"kafka": func(ctx context.Context, o broker.Options) (messageBroker, error) {
		k, err := broker.StartKafka(ctx, o)
		return kafka{k}, err
	},
	"rabbitmq": func(ctx context.Context, o broker.Options) (messageBroker, error) {
		r, err := broker.StartRabbitMQ(ctx, o)
		return rabbit{r}, err
	},
}

// kafka names the consumer group after the topic.
type kafka struct{ *broker.Kafka }

func (k kafka) create(ctx context.Context, name string) (source.Blocks, error) {
	spec := &source.KafkaSpec{
		KafkaSpec: outbox.KafkaSpec{Brokers: []string{k.Address}, Topic: name}, Group: name, DeadLetterTopic: name + deadSuffix,
	}
	return source.Blocks{Kafka: spec}, errors.Join(k.CreateTopic(ctx, name, partitions), k.CreateTopic(ctx, name+deadSuffix, 1))
}

func (k kafka) with(f func(*kgo.Client) error, options ...kgo.Opt) error {
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(k.Address))...)
	if err != nil {
		return err
	}
	defer client.Close()
	return f(client)
}

func (k kafka) publish(ctx context.Context, name string, messages []message) error {
	records := make([]*kgo.Record, len(messages))
	for i, m := range messages {
		records[i] = &kgo.Record{Topic: name, Key: []byte(strconv.Itoa(m.invoice)), Value: m.body, Headers: []kgo.RecordHeader{
			{Key: "ce_source", Value: []byte("/bench")}, {Key: "ce_id", Value: []byte(m.id)},
		}}
	}
	return k.with(func(c *kgo.Client) error { return c.ProduceSync(ctx, records...).FirstErr() })
}

// recordCount returns the sum of a topic's end offsets.
func recordCount(ctx context.Context, c *kgo.Client, name string, partitions int32) (n int64, err error) {
	topic := kmsg.ListOffsetsRequestTopic{Topic: name}
	for id := range partitions {
		p := kmsg.NewListOffsetsRequestTopicPartition()
		p.Partition, p.Timestamp = id, -1 // latest
		topic.Partitions = append(topic.Partitions, p)
	}
	request := kmsg.NewPtrListOffsetsRequest()
	request.Topics = append(request.Topics, topic)
	response, err := request.RequestWith(ctx, c)
	if err != nil {
		return 0, err
	}
	for _, t := range response.Topics {
		for _, p := range t.Partitions {
			n, err = n+p.Offset, errors.Join(err, kerr.ErrorForCode(p.ErrorCode))
		}
	}
	return n, err
}

func (k kafka) pending(ctx context.Context, name string) (n int64, consumers bool, err error) {
	err = k.with(func(c *kgo.Client) (err error) {
		if n, err = recordCount(ctx, c, name, partitions); err != nil {
			return err
		}
		request := kmsg.NewPtrOffsetFetchRequest()
		request.Group = name
		response, err := request.RequestWith(ctx, c)
		if err != nil {
			return err
		}
		for _, t := range response.Topics {
			for _, p := range t.Partitions {
				n -= max(p.Offset, 0)
			}
		}
		return kerr.ErrorForCode(response.ErrorCode)
	})
	return n, false, err
}

// rewind sets the group's offsets to 0. It fails while the group has members.
func (k kafka) rewind(ctx context.Context, name string) error {
	topic := kmsg.OffsetCommitRequestTopic{Topic: name}
	for id := range int32(partitions) {
		topic.Partitions = append(topic.Partitions, kmsg.OffsetCommitRequestTopicPartition{Partition: id, LeaderEpoch: -1})
	}
	request := kmsg.NewPtrOffsetCommitRequest()
	request.Group, request.Topics = name, append(request.Topics, topic)
	return k.with(func(c *kgo.Client) error {
		response, err := request.RequestWith(ctx, c)
		if err != nil {
			return err
		}
		for _, t := range response.Topics {
			for _, p := range t.Partitions {
				err = errors.Join(err, kerr.ErrorForCode(p.ErrorCode))
			}
		}
		return err
	})
}

func (k kafka) deadLetters(ctx context.Context, name string) (list []deadLetter, err error) {
	topic := name + deadSuffix
	err = k.with(func(c *kgo.Client) error {
		total, err := recordCount(ctx, c, topic, 1)
		for err == nil && int64(len(list)) < total {
			fetches := c.PollFetches(ctx)
			err = fetches.Err()
			fetches.EachRecord(func(r *kgo.Record) {
				letter := deadLetter{body: r.Value}
				for _, h := range r.Headers {
					if h.Key == "edigw-reason" {
						letter.reason = string(h.Value)
					}
				}
				list = append(list, letter)
			})
		}
		return err
	}, kgo.ConsumeTopics(topic))
	return list, err
}

type rabbit struct{ *broker.RabbitMQ }

func (r rabbit) create(_ context.Context, name string) (source.Blocks, error) {
	spec := &source.RabbitMQSpec{
		RabbitMQBroker: outbox.RabbitMQBroker{Brokers: []string{r.Address}, User: broker.User, Secret: "broker"},
		Queue:          name, DeadLetterQueue: name + deadSuffix,
	}
	// The delivery limit is the default of RabbitMQ 4.
	return source.Blocks{RabbitMQ: spec},
		errors.Join(r.CreateQueue(name, amqp.Table{"x-delivery-limit": 20}), r.CreateQueue(name+deadSuffix, nil))
}

func (r rabbit) publish(ctx context.Context, name string, messages []message) error {
	list := make([]amqp.Publishing, len(messages))
	for i, m := range messages {
		list[i] = amqp.Publishing{MessageId: m.id, Body: m.body}
	}
	return r.Publish(ctx, name, list...)
}

func (r rabbit) pending(_ context.Context, name string) (n int64, consumers bool, err error) {
	err = r.Do(func(ch *amqp.Channel) error {
		q, err := ch.QueueDeclarePassive(name, true, false, false, false, nil)
		n, consumers = int64(q.Messages), q.Consumers > 0
		return err
	})
	return n, consumers, err
}

func (r rabbit) deadLetters(ctx context.Context, name string) (list []deadLetter, err error) {
	n, err := r.Ready(name + deadSuffix)
	if err != nil {
		return nil, err
	}
	deliveries, err := r.Take(ctx, name+deadSuffix, n)
	for _, d := range deliveries {
		list = append(list, deadLetter{fmt.Sprint(d.Headers["edigw-reason"]), d.Body})
	}
	return list, err
}
