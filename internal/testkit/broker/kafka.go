package broker

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Kafka is a single Apache Kafka process that is both broker and controller (KRaft). It supports transactions, does
// not create topics automatically, and accepts group session timeouts from one second.
type Kafka struct {
	server
	Address    string // without TLS or authentication
	TLSAddress string // TLS with SASL PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512
}

var sharedKafka = sync.OnceValues(func() (*Kafka, error) { return StartKafka(context.Background(), Options{}) })

// SharedKafka returns the broker that all tests of this process share. Use Name for topics and groups, and do not
// kill it.
func SharedKafka(t testing.TB) *Kafka {
	t.Helper()
	return must(t, sharedKafka)
}

// NewKafka starts a broker for one test, which may kill and restart it.
func NewKafka(t testing.TB) *Kafka {
	t.Helper()
	k := must(t, func() (*Kafka, error) { return StartKafka(t.Context(), Options{}) })
	closeAfter(t, &k.server)
	return k
}

const kafkaProperties = `
process.roles=broker,controller
node.id=1
controller.quorum.voters=1@{controller}
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://{plain},SASL_SSL://{tls},CONTROLLER://{controller}
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT
log.dirs={dir}/data
auto.create.topics.enable=false
offsets.topic.replication.factor=1
offsets.topic.num.partitions=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
transaction.state.log.num.partitions=1
broker.heartbeat.interval.ms=500
broker.session.timeout.ms=5000
group.initial.rebalance.delay.ms=0
group.min.session.timeout.ms=1000
log.cleaner.backoff.ms=500
log.cleaner.dedupe.buffer.size=2097152
sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512
listener.name.sasl_ssl.plain.sasl.jaas.config={module}.plain.PlainLoginModule required user_{user}="{password}";
listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config={module}.scram.ScramLoginModule required;
listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config={module}.scram.ScramLoginModule required;
ssl.keystore.type=PEM
ssl.keystore.location={dir}/server.pem
`

// quickJVM trades peak speed for a shorter start.
var quickJVM = []string{"-Xms128m", "-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
	"-XX:-UsePerfData", "-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote"}

// StartKafka starts a broker and waits until it is ready. The caller must close it.
func StartKafka(ctx context.Context, o Options) (_ *Kafka, err error) {
	jars, err := installed("kafka", "jars")
	if err != nil {
		return nil, err
	}
	addresses, err := reserveAddresses(3)
	if err != nil {
		return nil, err
	}
	k := &Kafka{Address: addresses[0], TLSAddress: addresses[1]}
	defer func() {
		if err != nil {
			err = errors.Join(fmt.Errorf("start Kafka: %w", err), k.Close())
		}
	}()
	if err := k.open("kafka"); err != nil {
		return nil, err
	}
	properties := strings.NewReplacer("{plain}", k.Address, "{tls}", k.TLSAddress, "{controller}", addresses[2],
		"{dir}", k.dir, "{user}", User, "{password}", Password, "{module}", "org.apache.kafka.common.security",
	).Replace(kafkaProperties)
	if err := k.write("server.properties", properties); err != nil {
		return nil, err
	}
	java := func(flags []string, args ...string) *exec.Cmd {
		common := []string{"-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp", filepath.Join(jars, "*")}
		return exec.Command("java", slices.Concat(flags, common, args)...)
	}
	login := "=[name=" + User + ",password=" + Password + "]"
	format := java(quickJVM, "kafka.tools.StorageTool", "format", "-t", "MkU3OEVBNTcwNTJENDM2Qg",
		"-c", k.path("server.properties"), "-S", "SCRAM-SHA-256"+login, "-S", "SCRAM-SHA-512"+login)
	if err := k.format(format, filepath.Join(filepath.Dir(jars), "formatted")); err != nil {
		return nil, err
	}
	flags := quickJVM
	if o.Benchmark {
		flags = []string{"-Xmx512m"}
	}
	k.command = func() *exec.Cmd { return java(flags, "kafka.Kafka", k.path("server.properties")) }
	k.ready = k.ping
	return k, k.Start(ctx)
}

// format creates the data directory. Formatting needs a JVM of its own, so the result is cached.
func (k *Kafka) format(cmd *exec.Cmd, cache string) error {
	if _, err := os.Stat(cache); err == nil {
		return os.CopyFS(k.path("data"), os.DirFS(cache))
	}
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("format the storage: %w\n%s", err, out)
	}
	temporary, err := os.MkdirTemp(filepath.Dir(cache), "formatting-")
	if err != nil {
		return err
	}
	if err := os.CopyFS(temporary, os.DirFS(k.path("data"))); err != nil {
		return err
	}
	if os.Rename(temporary, cache) != nil { // another process was first
		return os.RemoveAll(temporary)
	}
	return nil
}

func (k *Kafka) ping(ctx context.Context) error {
	metadata, err := request[*kmsg.MetadataResponse](ctx, k, kmsg.NewPtrMetadataRequest())
	if err == nil && len(metadata.Brokers) == 0 {
		return errors.New("the broker is still fenced")
	}
	return err
}

// request sends one request over a new connection.
func request[R kmsg.Response](ctx context.Context, k *Kafka, r kmsg.Request) (response R, err error) {
	client, err := kgo.NewClient(kgo.SeedBrokers(k.Address), kgo.RequestRetries(0))
	if err != nil {
		return response, err
	}
	defer client.Close()
	answer, err := client.SeedBrokers()[0].Request(ctx, r)
	if err != nil {
		return response, err
	}
	return answer.(R), nil
}

// CreateTopic creates a topic and waits until its partitions have a leader. Each setting has the form
// "retention.ms=60000".
func (k *Kafka) CreateTopic(ctx context.Context, name string, partitions int, settings ...string) error {
	topic := kmsg.NewCreateTopicsRequestTopic()
	topic.Topic, topic.NumPartitions, topic.ReplicationFactor = name, int32(partitions), 1
	for _, s := range settings {
		key, value, _ := strings.Cut(s, "=")
		topic.Configs = append(topic.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: key, Value: &value})
	}
	create := kmsg.NewPtrCreateTopicsRequest()
	create.Topics = append(create.Topics, topic)
	response, err := request[*kmsg.CreateTopicsResponse](ctx, k, create)
	if err == nil {
		err = kerr.ErrorForCode(response.Topics[0].ErrorCode)
	}
	if err != nil {
		return fmt.Errorf("create topic %s: %w", name, err)
	}
	return k.awaitTopic(ctx, name, true)
}

// DeleteTopic deletes a topic and waits until it is gone.
func (k *Kafka) DeleteTopic(ctx context.Context, name string) error {
	remove := kmsg.NewPtrDeleteTopicsRequest()
	remove.TopicNames, remove.Topics = []string{name}, []kmsg.DeleteTopicsRequestTopic{{Topic: &name}}
	response, err := request[*kmsg.DeleteTopicsResponse](ctx, k, remove)
	if err == nil {
		err = kerr.ErrorForCode(response.Topics[0].ErrorCode)
	}
	if err != nil {
		return fmt.Errorf("delete topic %s: %w", name, err)
	}
	return k.awaitTopic(ctx, name, false)
}

// awaitTopic waits for the broker's metadata to catch up with the controller.
func (k *Kafka) awaitTopic(ctx context.Context, name string, exists bool) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	describe := kmsg.NewPtrMetadataRequest()
	describe.Topics = []kmsg.MetadataRequestTopic{{Topic: &name}}
	leaderless := func(p kmsg.MetadataResponseTopicPartition) bool { return p.Leader < 0 }
	for ; ; time.Sleep(20 * time.Millisecond) {
		response, err := request[*kmsg.MetadataResponse](ctx, k, describe)
		if err != nil {
			return fmt.Errorf("describe topic %s: %w", name, err)
		}
		topic := response.Topics[0]
		if exists == (topic.ErrorCode == 0 && !slices.ContainsFunc(topic.Partitions, leaderless)) {
			return nil
		}
	}
}
