//go:build integration && long

package sources_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/internal/testkit/broker"
	"github.com/edigw/edigw/internal/testkit/wait"
)

func TestTracesPassThroughBrokers(t *testing.T) {
	t.Parallel()
	collector := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(collector.Close)
	g := newGateway(t, "OTEL_EXPORTER_OTLP_ENDPOINT="+collector.URL)
	kafka, rabbit := broker.SharedKafka(t), broker.SharedRabbitMQ(t)
	inTopic, outTopic, inQueue, outQueue := broker.Name(t), broker.Name(t), createQueue(t, nil), createQueue(t, nil)
	check(t, kafka.CreateTopic(t.Context(), inTopic, 1))
	check(t, kafka.CreateTopic(t.Context(), outTopic, 1))
	client, err := kgo.NewClient(kgo.SeedBrokers(kafka.Address), kgo.ConsumeTopics(outTopic))
	check(t, err)
	defer client.Close()

	const viaKafka, viaRabbit = "7d1c5e0b9a3f4c62b8e4d0a1f6c93b57", "52c8f1e7064b4d93a1b7c3e95d20f846"
	const parent = "-3e9a41c7d25b08f6-01"
	check(t, client.ProduceSync(t.Context(), &kgo.Record{Topic: inTopic, Value: invoic.Long(1, 1),
		Headers: []kgo.RecordHeader{{Key: "traceparent", Value: []byte("00-" + viaKafka + parent)}}}).FirstErr())
	publish(t, inQueue, amqp.Publishing{Body: invoic.Long(2, 1), Headers: amqp.Table{"traceparent": "00-" + viaRabbit + parent}})
	g.addRabbitSource(rabbit.Address, "queue: "+inQueue)
	g.apply("sources", fmt.Sprintf("{name: topic, partner: %s, kafka: {brokers: [%q], topic: %s, group: %[3]s, from: beginning}}",
		partner, kafka.Address, inTopic))
	const subscription = "{name: %s, types: [document.created], from: beginning, %[1]s: {brokers: [%q], %s}}"
	g.apply("subscriptions", fmt.Sprintf(subscription, "kafka", kafka.Address, "topic: "+outTopic))
	g.apply("subscriptions", fmt.Sprintf(subscription, "rabbitmq", rabbit.Address,
		fmt.Sprintf("queue: %s, user: %s, secret: broker", outQueue, broker.User)))

	// arrived holds each target with the trace ID of each event that reached it.
	arrived := map[[2]string]bool{}
	record := func(target, header string, body []byte) {
		var event struct{ Traceparent string }
		check(t, json.Unmarshal(body, &event))
		trace, _, _ := strings.Cut(strings.TrimPrefix(header, "00-"), "-")
		if trace != viaKafka && trace != viaRabbit || !strings.Contains(event.Traceparent, trace) || event.Traceparent == header {
			t.Fatalf("%s: header %q and attribute %q, want two spans of a producer's trace", target, header, event.Traceparent)
		}
		arrived[[2]string{target, trace}] = true
	}
	ctx, cancel := context.WithTimeout(t.Context(), wait.Stall)
	defer cancel()
	for len(arrived) < 2 {
		fetches := client.PollFetches(ctx)
		check(t, ctx.Err())
		for _, r := range fetches.Records() {
			header := ""
			for _, h := range r.Headers {
				if h.Key == "traceparent" {
					header = string(h.Value)
				}
			}
			record("kafka", header, r.Value)
		}
	}
	for len(arrived) < 4 {
		m := take(t, outQueue, 1)[0]
		header, _ := m.Headers["traceparent"].(string)
		record("rabbitmq", header, m.Body)
	}
	for _, trace := range []string{viaKafka, viaRabbit} {
		g.process.AwaitLog(t, `"trace_id":"`+trace)
	}
}
