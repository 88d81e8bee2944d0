//go:build integration && long

package sources_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/internal/testkit/broker"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// writeInvoices writes the invoices from up to to, each with a key and a timestamp.
func (k topic) writeInvoices(from, to int64, key string, at time.Time) {
	k.t.Helper()
	for n := from; n < to; n++ {
		k.write(&kgo.Record{Key: []byte(key), Value: invoic.Long(n, 1), Timestamp: at})
	}
}

// first returns the offset of the oldest record in partition 0.
func (k topic) first() int64 {
	k.t.Helper()
	client := k.client(kgo.ConsumeTopics(k.name))
	defer client.Close()
	fetches := client.PollFetches(k.t.Context())
	check(k.t, fetches.Err())
	return fetches.Records()[0].Offset
}

// expire removes the records of partition 0 below an offset, as retention does.
func (k topic) expire(below int64) {
	k.t.Helper()
	request := kmsg.NewPtrDeleteRecordsRequest()
	request.Topics = []kmsg.DeleteRecordsRequestTopic{
		{Topic: k.name, Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{Offset: below}}},
	}
	response, err := request.RequestWith(k.t.Context(), k.client())
	check(k.t, err)
	check(k.t, kerr.ErrorForCode(response.Topics[0].Partitions[0].ErrorCode))
}

func TestKafkaExpiredRecordsAreReportedWithTheirRange(t *testing.T) {
	t.Parallel()
	g, in, now := newGateway(t), newTopic(t, 1), time.Now()
	in.writeInvoices(0, 1, "", now)
	in.expire(1) // before the source exists, so it is no gap
	g.apply("sources", in.source("topic", ""))
	g.awaitSource("it has connected", func(s sourceStatus) bool { return s.State == "active" })

	g.whilePaused("topic", func() { // the group has not committed anything yet
		in.writeInvoices(1, 4, "", now)
		in.expire(3)
	})
	g.awaitCount(1, "document")
	g.awaitGaps("expired partition=0 offsets=1-2")
	in.awaitCommitted(4)

	g.whilePaused("topic", func() { // no record follows the gap
		in.writeInvoices(4, 9, "", now)
		in.expire(9)
	})
	g.awaitGaps("expired partition=0 offsets=4-8", "expired partition=0 offsets=1-2")
	if !g.doctorFails("offsets=4-8") {
		t.Error("doctor did not report the gap")
	}
	console := g.signIn()
	for _, page := range []string{"/connections/sources/topic", "/failures"} {
		if !strings.Contains(console(page), "offsets=4-8") {
			t.Errorf("%s does not show the gap", page)
		}
	}
	in.writeInvoices(9, 10, "", now)
	in.awaitCommitted(10)

	g.whilePaused("topic", func() { // the group's offsets have expired too
		in.rewind()
		in.writeInvoices(10, 13, "", now)
		in.expire(12)
	})
	g.awaitCount(3, "document")
	g.awaitGaps("expired partition=0 offsets=10-11", "expired partition=0 offsets=4-8", "expired partition=0 offsets=1-2")
}

func TestKafkaCompactionIsFlaggedAndItsGapIsReported(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	in := newTopic(t, 1, "cleanup.policy=compact,delete", "segment.ms=1000", "min.cleanable.dirty.ratio=0.01")
	g.apply("sources", in.source("topic", ""))
	g.awaitSource("the policy is flagged", func(s sourceStatus) bool { return s.State == "active" && len(s.Risks) == 1 })
	if !g.doctorFails("cleanup.policy") {
		t.Error("doctor did not report the compaction")
	}
	g.whilePaused("topic", func() {
		in.writeInvoices(0, 5, partner, time.Now().Add(-time.Minute))
		in.writeInvoices(5, 6, "other", time.Now()) // starts a new segment, so that the first can be compacted
		wait.Until(t, "the topic is compacted", func() bool { return in.first() == 4 })
	})
	g.awaitCount(2, "document")
	g.awaitGaps("compacted partition=0 offsets=0-3")
}

func TestRabbitMQMessagesDroppedAtTheDeliveryLimitAreReported(t *testing.T) {
	t.Parallel()
	g, in := newGateway(t), createQueue(t, amqp.Table{"x-delivery-limit": 0})
	g.addRabbitSource(broker.SharedRabbitMQ(t).Address, "queue: "+in)
	g.holdMessages(in, invoiceMessage(1), invoiceMessage(2), invoiceMessage(3))
	if !g.doctorFails("x-delivery-limit") {
		t.Error("doctor did not report the limit")
	}
	g.whilePaused("queue", func() { g.pausePartner(false) })
	g.awaitGaps(`delivery-limit messages=3 first_id="m-1" last_id="m-3"`)
	publish(t, in, invoiceMessage(4))
	g.awaitCount(1, "document")
}

func TestRabbitMQAutoDeleteQueueSurvivesIdleTimeAndItsDeletionIsReported(t *testing.T) {
	t.Parallel()
	g, b, in := newGateway(t, "EDIGW_LOG_LEVEL=debug"), broker.SharedRabbitMQ(t), broker.Name(t)
	check(t, b.Do(func(ch *amqp.Channel) error {
		_, err := ch.QueueDeclare(in, true, true, false, false, nil)
		return err
	}))
	g.addRabbitSource(b.Address, "queue: "+in)
	g.awaitSource("the queue is flagged", func(s sourceStatus) bool { return strings.Contains(fmt.Sprint(s.Risks), "auto-delete") })
	g.process.AwaitLog(t, "renewed")
	publish(t, in, invoiceMessage(1))
	g.awaitCount(1, "document")
	g.awaitGaps()

	check(t, b.Do(func(ch *amqp.Channel) error {
		_, err := ch.QueueDelete(in, false, false, false)
		return err
	}))
	g.awaitGaps("queue-deleted ")
}

func TestRabbitMQOftenReturnedMessageIsReported(t *testing.T) {
	t.Parallel()
	g, b, in := newGateway(t), broker.SharedRabbitMQ(t), createQueue(t, amqp.Table{"x-delivery-limit": 20})
	publish(t, in, invoiceMessage(1))
	for range 12 {
		awaitReady(t, in, 1)
		check(t, b.Do(func(ch *amqp.Channel) error {
			_, _, err := ch.Get(in, false) // closing the connection returns it
			return err
		}))
	}
	g.addRabbitSource(b.Address, "queue: "+in)
	g.awaitCount(1, "document")
	g.awaitSource("the returns are reported", func(s sourceStatus) bool { return strings.Contains(s.LastError, "12 times") })
}
