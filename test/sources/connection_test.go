//go:build integration && long

package sources_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	"golang.org/x/crypto/ssh"

	"github.com/edigw/edigw/internal/testkit/broker"
	"github.com/edigw/edigw/internal/testkit/sshd"
)

// call sends a request to the API and returns the body of its successful response.
func (g *gateway) call(t *testing.T, method, route, body string) []byte {
	t.Helper()
	var access struct{ URL, Token string }
	text, err := os.ReadFile(filepath.Join(g.edigw.DataDir, "api.json"))
	check(t, err)
	check(t, json.Unmarshal(text, &access))
	request, err := http.NewRequestWithContext(t.Context(), method, access.URL+"/api/v1"+route, strings.NewReader(body))
	check(t, err)
	request.Header.Set("Authorization", "Bearer "+access.Token)
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	check(t, err)
	defer response.Body.Close()
	text, err = io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		t.Fatalf("%s %s: %d %s: %v", method, route, response.StatusCode, text, err)
	}
	return text
}

func TestConnectionTestsReportTheCause(t *testing.T) {
	t.Parallel()
	g, server := newGateway(t, "EDIGW_MASTER_KEY="+strings.Repeat("5a", 32)), sshd.Start(t)
	put(t, server.Mkdir("out"), "invoice.edi", example(t, "invoice.edi"))
	events, queue := newTopic(t, 1), createQueue(t, amqp.Table{"x-dead-letter-exchange": "amq.fanout"})
	compacted := newTopic(t, 1, "cleanup.policy=compact,delete").name
	risky := func(argument string, value any) string {
		return createQueue(t, amqp.Table{"x-queue-type": "classic", argument: value})
	}

	from := fmt.Sprintf(`"partner": %q, `, partner)
	kafka := func(topic string) string {
		return fmt.Sprintf(`"kafka": {"brokers": [%q], "topic": %q}`, broker.SharedKafka(t).Address, topic)
	}
	rabbit := func(queue, password string) string {
		return fmt.Sprintf(`"rabbitmq": {"brokers": [%q], "queue": %q, "user": %q, "secret": "stored:p"}, "secret_values": {"stored:p": %q}`,
			broker.SharedRabbitMQ(t).Address, queue, broker.User, password)
	}
	sftp := func(directory string) string {
		return fmt.Sprintf(`"sftp": {"host": %q, "host_keys": [%q], "user": %q, "private_key_secret": "stored:k", "directory": %q,
			"poll": "1s", "settle": "1s"}, "secret_values": {"stored:k": %q}`,
			server.Address, ssh.FingerprintSHA256(server.HostKeys[0]), sshd.User, directory, server.PrivateKey)
	}
	for _, c := range []struct{ name, route, settings, cause string }{
		{"Kafka source", "sources", from + kafka(events.name), ""},
		{"Kafka source without its topic", "sources", from + kafka("absent"), "absent"},
		{"compacted Kafka source", "sources", from + kafka(compacted), "cleanup.policy"},
		{"Kafka source with a short retention", "sources", from + kafka(newTopic(t, 1, "retention.ms=60000").name), "retention.ms"},
		{"compacted Kafka destination", "subscriptions", kafka(compacted), "cleanup.policy"},
		{"queue with a time to live", "sources", from + rabbit(risky("x-message-ttl", 1000), broker.Password), "x-message-ttl"},
		{"queue that expires", "sources", from + rabbit(risky("x-expires", 3600000), broker.Password), "x-expires"},
		{"queue with a length limit", "sources", from + rabbit(risky("x-max-length", 10), broker.Password), "x-overflow"},
		{"Kafka destination", "subscriptions", kafka(events.name), ""},
		{"RabbitMQ source", "sources", from + rabbit(queue, broker.Password), ""},
		{"RabbitMQ source without its queue", "sources", from + rabbit("absent", broker.Password), "NOT_FOUND"},
		{"RabbitMQ destination", "subscriptions", rabbit(queue, broker.Password), ""},
		{"RabbitMQ destination without its queue", "subscriptions", rabbit("absent", broker.Password), `queue "absent"`},
		{"SFTP", "sources", from + sftp("out"), ""},
		{"SFTP without its directory", "sources", from + sftp("absent"), "does not exist"},
	} {
		var result struct {
			OK      bool
			Failure string
		}
		check(t, json.Unmarshal(g.call(t, http.MethodPost, "/"+c.route+"/x/test", "{"+c.settings+"}"), &result))
		if result.OK != (c.cause == "") || !strings.Contains(result.Failure, c.cause) {
			t.Errorf("%s: %+v, want the cause %q", c.name, result, c.cause)
		}
	}
	for _, event := range [][]byte{events.read(1)[0].Value, take(t, queue, 1)[0].Body} {
		if !strings.Contains(string(event), `"type":"io.edigw.connection.test"`) {
			t.Errorf("test event: %s", event)
		}
	}
	if n := g.count("delivery") + g.count("source") + g.count("connection_secret"); n != 0 {
		t.Errorf("the tests stored %d rows", n)
	}

	g.call(t, http.MethodPut, "/sources/files", "{"+from+sftp("out")+"}")
	g.awaitCount(1, "document") // fetched with the stored key
}
