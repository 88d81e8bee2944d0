//go:build integration

package sources_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/broker"
)

// customer is a partner's HTTP endpoint that does not deduplicate.
type customer struct {
	mu       sync.Mutex
	received []string
}

// addCustomer configures the partner "customer" to receive documents by HTTP.
func (g *gateway) addCustomer() *customer {
	c := &customer{}
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		c.mu.Lock()
		defer c.mu.Unlock()
		if err == nil {
			c.received = append(c.received, string(body))
		}
	}))
	g.t.Cleanup(server.Close)
	g.apply("partners", fmt.Sprintf("kind: Partner\nid: customer\norganisation: nordhandel\nidentifiers: [{qualifier: \"14\", id: \"9520003000018\"}]\n"+
		"send: {by: http, http: {url: %q}}\n", server.URL))
	return c
}

// has requires one INVOIC for each number, in order and with consecutive control numbers.
func (c *customer) has(g *gateway, numbers ...string) {
	g.t.Helper()
	g.awaitCount(len(numbers), `outbound_message where status = 'delivered'`)
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.received) != len(numbers) || g.count(`outbound_message`) != len(numbers) || g.count(`document`) != 0 {
		g.t.Fatalf("the partner received %q, want the invoices %q", c.received, numbers)
	}
	for i, text := range c.received {
		if !strings.Contains(text, "BGM+380+"+numbers[i]+"+") || !strings.HasSuffix(strings.TrimSpace(text), fmt.Sprintf("UNZ+1+%d'", i+1)) {
			g.t.Errorf("interchange %d is %s, want invoice %s", i+1, text, numbers[i])
		}
	}
}

// bareInvoice returns the example invoice without its envelope, under another number.
func bareInvoice(t *testing.T, number string) []byte {
	text := example(t, "invoice.edi")
	text = text[bytes.Index(text, []byte("UNH")):bytes.Index(text, []byte("UNZ"))]
	return bytes.Replace(text, []byte("RE-1001"), []byte(number), 1)
}

func TestInvoiceIssuedThatKafkaDeliversThreeTimesIsSentOnce(t *testing.T) {
	t.Parallel()
	// The submission is committed and sent, but the source does not get to commit its offset.
	g, k := newGateway(t, "EDIGW_FAULT=submission committed=stop:10m"), newTopic(t, 1)
	c := g.addCustomer()
	issued := func(number string) *kgo.Record {
		event, err := json.Marshal(map[string]string{"specversion": "1.0", "type": "InvoiceIssued", "source": "/billing",
			"id": "issued-" + number, "data": string(bareInvoice(t, number))})
		check(t, err)
		return &kgo.Record{Value: event, Headers: []kgo.RecordHeader{{Key: "content-type", Value: []byte("application/cloudevents+json")}}}
	}
	k.write(issued("RE-1"))
	source := "{name: billing, direction: outbound, partner: customer, kafka: {brokers: [%q], topic: %s, group: %[2]s}}"
	g.apply("sources", fmt.Sprintf(source, broker.SharedKafka(t).Address, k.name))
	c.has(g, "RE-1")
	if g.kill(); k.committed(k.client()) > 0 {
		t.Fatal("the offset was committed before the crash")
	}

	k.write(issued("RE-1"), issued("RE-2")) // the producer repeats it too
	g.start()
	k.awaitCommitted(3)
	c.has(g, "RE-1", "RE-2")
	if n := g.count(`source where spec ? 'kafka'`); n != 0 {
		t.Error("the source is stored in a form that the previous release would run as an inbound source")
	}
}

func TestRabbitMQSourceSubmitsInOrderAndKeepsWhatItRefuses(t *testing.T) {
	t.Parallel()
	g, queue, dead := newGateway(t), createQueue(t, nil), createQueue(t, nil)
	c := g.addCustomer()
	var numbers []string
	var messages []amqp.Publishing
	for i := range 20 {
		numbers = append(numbers, fmt.Sprint("RE-", i+1))
		messages = append(messages, amqp.Publishing{MessageId: numbers[i], Body: bareInvoice(t, numbers[i])})
	}
	messages = slices.Insert(messages, 5, messages[2], amqp.Publishing{MessageId: "RE-1", Body: bareInvoice(t, "RE-99")}, amqp.Publishing{Body: []byte("UNH+1")})
	publish(t, queue, messages...)
	g.secret("broker", broker.Password)
	g.apply("sources", fmt.Sprintf("{name: queue, direction: outbound, partner: customer, rabbitmq: {brokers: [%q], user: %s, secret: broker, "+
		"queue: %s, dead_letter_queue: %s}}", broker.SharedRabbitMQ(t).Address, broker.User, queue, dead))
	c.has(g, numbers...)
	letters := take(t, dead, 2)
	if a, b := letters[0].Headers["edigw-reason"], letters[1].Headers["edigw-reason"]; a != "idempotency-key-reused" || b != "invalid-document" {
		t.Errorf("the dead letters have the reasons %v and %v", a, b)
	}
	g.awaitCount(2, `source_record`)
	g.wantQueued(2, "A document from the source queue was refused")
}

func TestWatchSubmitsAFolderOldestFirst(t *testing.T) {
	t.Parallel()
	g, dir := newGateway(t), t.TempDir()
	c := g.addCustomer()
	whole := bareInvoice(t, "RE-3")
	for i, f := range []struct {
		name string
		text []byte
	}{
		{"z.edi", bareInvoice(t, "RE-1")}, {"copy.edi", bareInvoice(t, "RE-1")}, {"a.edi", bareInvoice(t, "RE-2")},
		{"invalid.edi", bytes.Replace(bareInvoice(t, "RE-4"), []byte("UNT+42"), []byte("UNT+41"), 1)}, {"stalled.edi", whole[:len(whole)/2]},
	} {
		testkit.WriteFile(t, filepath.Join(dir, f.name), f.text)
		at := time.Now().Add(time.Duration(i-10) * time.Second)
		check(t, os.Chtimes(filepath.Join(dir, f.name), at, at))
	}
	watch := []string{"sources", "watch", dir, "--send", "--partner", "customer", "--once", "--settle", "10ms"}
	if out, err := g.edigw.Command(watch...).CombinedOutput(); err == nil {
		t.Errorf("watch succeeded although a file is invalid:\n%s", out)
	}
	c.has(g, "RE-1", "RE-2")
	if reason, err := os.ReadFile(filepath.Join(dir, "error", "invalid.edi.reason.txt")); !bytes.Contains(reason, []byte("UNT")) {
		t.Errorf("the reason is %q, %v", reason, err)
	}
	g.wantQueued(1, "A file in an outbound folder was refused")
	testkit.WriteFile(t, filepath.Join(dir, "stalled.edi"), whole)
	g.run("", watch...)
	c.has(g, "RE-1", "RE-2", "RE-3")
}

// wantQueued checks how many items of the work queue have the text.
func (g *gateway) wantQueued(n int, text string) {
	g.t.Helper()
	if items := g.run("", "queue", "--kind", "failure", "-o", "json"); bytes.Count(items, []byte(text)) != n {
		g.t.Errorf("want %d items that say %q:\n%s", n, text, items)
	}
}
