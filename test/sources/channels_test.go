//go:build integration && long

package sources_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/edigw/edigw/internal/testkit/broker"
	"github.com/edigw/edigw/internal/testkit/sshd"
	"github.com/edigw/edigw/internal/testkit/wait"
)

func TestOneInterchangeOverFiveChannelsIsOneDocument(t *testing.T) {
	t.Parallel()
	server, kafka, queue, topic := sshd.Start(t), broker.SharedKafka(t), createQueue(t, nil), broker.Name(t)
	check(t, kafka.CreateTopic(t.Context(), topic, 1))
	producer, err := kgo.NewClient(kgo.SeedBrokers(kafka.Address))
	check(t, err)
	defer producer.Close()
	g, invoice, out := newGateway(t), example(t, "invoice.edi"), server.Mkdir("out")
	g.apply("partners", as2Partners)
	token := strings.TrimSpace(string(g.run("", "partners", "token", partner, "--label", "test")))
	g.addSFTPSource(sftpSource{server: server})
	g.addRabbitSource(broker.SharedRabbitMQ(t).Address, "queue: "+queue)
	g.apply("sources", fmt.Sprintf("{name: topic, partner: %s, kafka: {brokers: [%q], topic: %s}}", partner, kafka.Address, topic))

	// The channels race for the first delivery.
	put(t, out, "invoice.edi", invoice)
	publish(t, queue, amqp.Publishing{MessageId: "rabbit-1", Body: invoice})
	check(t, producer.ProduceSync(t.Context(), &kgo.Record{Topic: topic, Value: invoice, Headers: []kgo.RecordHeader{
		{Key: "ce_source", Value: []byte("erp")}, {Key: "ce_id", Value: []byte("kafka-1")},
	}}).FirstErr())
	g.post("/in/"+partner, invoice, http.Header{"Authorization": {"Bearer " + token}, "Idempotency-Key": {"http-1"}})
	g.post("/as2", invoice, http.Header{
		"As2-Version": {"1.2"}, "As2-From": {"MUSTER"}, "As2-To": {"NORDHANDEL"}, "Message-Id": {"<as2-1@muster.example>"},
		"Content-Type": {"application/EDIFACT"}, "Disposition-Notification-To": {"edi@muster.example"},
	})
	awaitFiles(t, 1, out, archived+"invoice.edi")
	wait.Until(t, "every channel has delivered", func() bool { return g.count("(select distinct transport from delivery) d") == 5 })

	g.awaitCount(1, "document")
	g.awaitCount(0, "drift_alert")
	verdicts := map[string]int{}
	all := g.deliveries()
	for _, d := range all {
		verdicts[d.Verdict+" "+d.Outcome+" "+d.MessageID]++
	}
	const key = "unb:9520001000010:14:9520002000019:14:1001"
	if diff := cmp.Diff(map[string]int{"first accepted " + key: 1, "duplicate accepted " + key: 4}, verdicts); diff != "" {
		t.Errorf("deliveries (-want +got):\n%s", diff)
	}

	console := g.signIn()
	for id, label := range map[string]string{"rabbit-1": "RabbitMQ", "erp kafka-1": "Kafka"} {
		list := console("/messages?reference=" + url.QueryEscape(id))
		if strings.Count(list, "<tr data-row>") != 1 || !strings.Contains(list, "<small>"+label+"</small>") {
			t.Errorf("a search for %s does not find the delivery by %s:\n%s", id, label, list)
		}
	}
	message := console("/messages/" + partner + "/" + url.PathEscape(key))
	for _, c := range []struct{ transport, label, origin string }{
		{"http", "HTTP", "127.0.0.1"},
		{"as2", "AS2", "127.0.0.1"},
		{"kafka", "Kafka", "topic=" + topic},
		{"rabbitmq", "RabbitMQ", "queue=" + queue},
		{"sftp", "SFTP", "source=files file=invoice.edi"},
	} {
		found := g.deliveries("--transport", c.transport)
		if len(found) != 1 || found[0].Transport != c.transport || !strings.Contains(found[0].Remote, c.origin) {
			t.Errorf("%s: the API lists %+v", c.transport, found)
			continue
		}
		if id := found[0].TransportID; id != "" {
			if byKey := g.deliveries("--message-id", id); !cmp.Equal(byKey, found) {
				t.Errorf("a search for %s finds %+v", id, byKey)
			}
		}
		if !strings.Contains(message, c.label) || !strings.Contains(message, c.origin) {
			t.Errorf("the message page lacks %s or %s", c.label, c.origin)
		}
		if list := console("/messages?transport=" + c.transport); strings.Count(list, "<small>"+c.label+"</small>") != 1 {
			t.Errorf("the console does not list one delivery by %s:\n%s", c.label, list)
		}
	}
}

// delivery is an item of `edigw messages list`.
type delivery struct {
	Transport, Verdict, Outcome, Remote string
	TransportID                         string `json:"transport_id"`
	MessageID                           string `json:"message_id"`
}

func (g *gateway) deliveries(filters ...string) []delivery {
	g.t.Helper()
	var list struct{ Items []delivery }
	check(g.t, json.Unmarshal(g.run("", append([]string{"messages", "list", "-o", "json"}, filters...)...), &list))
	return list.Items
}

// signIn creates a console user and returns a function that fetches a page.
func (g *gateway) signIn() func(path string) string {
	g.t.Helper()
	g.run("", "access", "users", "add", "admin", "--role", "admin")
	link, err := url.Parse(string(regexp.MustCompile(`http://\S+`).Find(g.run("", "access", "users", "link", "admin"))))
	check(g.t, err)
	jar, err := cookiejar.New(nil)
	check(g.t, err)
	browser, base := &http.Client{Jar: jar}, "http://"+link.Host
	const password = "five channels, one invoice"
	response, err := browser.PostForm(base+link.Path, url.Values{
		"link": link.Query()["link"], "person": {"admin"}, "password": {password}, "again": {password},
	})
	successfulBody(g.t, response, err)
	return func(path string) string {
		response, err := browser.Get(base + path)
		return successfulBody(g.t, response, err)
	}
}
