//go:build integration

package stops_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/crypto/ssh"

	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/broker"
	"github.com/edigw/edigw/internal/testkit/dovecot"
	"github.com/edigw/edigw/internal/testkit/mailtest"
	"github.com/edigw/edigw/internal/testkit/sshd"
)

// origin is the server from which the source "in" reads.
type origin struct {
	spec   string
	put    func(n int, content string, headers ...string) // headers are names and values, which only brokers have
	expire func()                                         // Kafka deletes the documents of the stop
}

// sourceTypes starts a server for each type of source.
var sourceTypes = map[string]func(*rig) origin{"kafka": kafkaTopic, "rabbitmq": rabbitQueue, "sftp": sftpDirectory, "imap": mailbox}

// useSource makes the partner send through a source.
func useSource(kind string) func(*rig) {
	return func(r *rig) {
		r.origin = sourceTypes[kind](r)
		r.origin.spec = "{name: in, partner: acme, " + kind + ": {" + r.origin.spec + "}}"
		r.send = func(n int) { r.origin.put(n, invoice(n)) }
		r.transmit = func(id int, content string) { r.origin.put(id, content) }
		changeSource()(r)
	}
}

// changeSource returns a step that applies the source's original settings, with replacements.
func changeSource(pairs ...string) func(*rig) {
	return func(r *rig) {
		r.apply("sources", strings.NewReplacer(pairs...).Replace(r.origin.spec))
		r.restart() // so that the change has taken effect
	}
}

func (r *rig) writeSecret(value string) {
	testkit.WriteFile(r.t, filepath.Join(filepath.Dir(r.program.DataDir), "login"), []byte(value))
}

// kafkaTopic has a partition for each document, so that none waits for the retries of another.
func kafkaTopic(r *rig) origin {
	server, topic := broker.SharedKafka(r.t), broker.Name(r.t)
	must(r.t, server.CreateTopic(r.t.Context(), topic, stopped+2))
	client, err := kgo.NewClient(kgo.SeedBrokers(server.Address), kgo.DefaultProduceTopic(topic), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	must(r.t, err)
	r.t.Cleanup(client.Close)
	return origin{spec: fmt.Sprintf("brokers: [%q], topic: %s, group: %[2]s", server.Address, topic),
		put: func(n int, content string, headers ...string) {
			record := &kgo.Record{Partition: int32(n % firstAttempt), Value: []byte(content)}
			for pair := range slices.Chunk(headers, 2) {
				record.Headers = append(record.Headers, kgo.RecordHeader{Key: pair[0], Value: []byte(pair[1])})
			}
			must(r.t, client.ProduceSync(r.t.Context(), record).FirstErr())
		},
		expire: func() {
			request := kmsg.NewPtrDeleteRecordsRequest()
			request.Topics = []kmsg.DeleteRecordsRequestTopic{{Topic: topic}}
			for n := int32(1); n <= stopped; n++ {
				request.Topics[0].Partitions = append(request.Topics[0].Partitions, kmsg.DeleteRecordsRequestTopicPartition{Partition: n, Offset: 1})
			}
			response, err := request.RequestWith(r.t.Context(), client)
			must(r.t, err)
			for _, p := range response.Topics[0].Partitions {
				must(r.t, kerr.ErrorForCode(p.ErrorCode))
			}
		}}
}

func rabbitQueue(r *rig) origin {
	server, queue := broker.SharedRabbitMQ(r.t), broker.Name(r.t)
	must(r.t, server.CreateQueue(queue, nil))
	r.writeSecret(broker.Password)
	return origin{spec: fmt.Sprintf("brokers: [%q], user: %s, secret: login, queue: %s", server.Address, broker.User, queue),
		put: func(_ int, content string, headers ...string) {
			message := amqp.Publishing{Body: []byte(content), Headers: amqp.Table{}}
			for pair := range slices.Chunk(headers, 2) {
				message.Headers[pair[0]] = pair[1]
			}
			must(r.t, server.Publish(r.t.Context(), queue, message))
		}}
}

func sftpDirectory(r *rig) origin {
	server := sshd.Start(r.t)
	dir := server.Mkdir("out")
	r.writeSecret(string(server.PrivateKey))
	return origin{
		spec: fmt.Sprintf("host: %q, host_keys: [%q], user: %s, private_key_secret: login, directory: out, poll: 1s, settle: 1s",
			server.Address, ssh.FingerprintSHA256(server.HostKeys[0]), sshd.User),
		put: func(n int, content string, _ ...string) {
			upload := filepath.Join(dir, ".upload")
			must(r.t, os.WriteFile(upload, []byte(content), 0o644))
			must(r.t, os.Chmod(upload, 0o644))
			must(r.t, os.Rename(upload, filepath.Join(dir, number(n)+".edi")))
		}}
}

func mailbox(r *rig) origin {
	server, sent := dovecot.Start(r.t), map[string][]byte{}
	r.writeSecret(server.Password)
	return origin{
		spec: fmt.Sprintf("host: %q, ca: %q, user: %q, password_secret: login, poll: 1s, senders: {acme.example: acme}, trust_mailbox: true",
			server.Address, server.CA, dovecot.User),
		put: func(n int, content string, _ ...string) {
			if sent[content] == nil {
				sent[content] = mailtest.Mail("billing@acme.example", number(n), mailtest.File("invoice.edi", []byte(content)))
			}
			server.Deliver(sent[content])
		}}
}

// resendAndDismiss is the recovery if nothing shows that the resent documents are the missing ones.
func resendAndDismiss(r *rig) {
	resend(r)
	r.awaitArrival("before the dismissal")
	r.dismissRows()
}

func resendAndDismissMail(r *rig) {
	resend(r)
	r.awaitArrival("before the dismissal")
	var ids []string
	must(r.t, r.db.QueryRow(r.t.Context(), `select array_agg(record_id::text) from source_record`).Scan(&ids))
	for _, id := range ids {
		_, err := r.api.Call(r.t.Context(), http.MethodPost, "/sources/in/rejected/"+id+"/dismiss", nil, map[string]string{"reason": "resent"}, nil)
		must(r.t, err)
	}
}

// sourceStops has the stops and refusals of sources. A name is the type of source and the cause or reason; see reasonsInSource.
func sourceStops() (list []scenario) {
	pause := func(r *rig) {
		r.run("sources", "pause", "in")
		r.restart() // so that the pause has taken effect
	}
	resume := command("sources", "resume", "in")
	for kind, wrong := range map[string][]string{
		"kafka": {"topic: ", "topic: no-"}, "rabbitmq": {"queue: ", "queue: no-"}, "sftp": {"user: ", "user: no-"}, "imap": {`user: "`, `user: "no-`},
	} {
		list = append(list,
			scenario{name: kind + "/source-paused", uncounted: true, stop: pause, repair: resume},
			scenario{name: kind + "/source-failing", uncounted: true, stop: changeSource(wrong...), repair: changeSource()},
			scenario{name: kind + "/source-failing for a paused partner", uncounted: true, stop: pausePartner, repair: resumePartner})
	}
	changed := func(change func(string) string, headers ...string) func(*rig, int) {
		return func(r *rig, n int) { r.origin.put(n, change(invoice(n)), headers...) }
	}
	withBolt := func(partners string) func(*rig) {
		return func(r *rig) {
			r.apply("partners", `{kind: Partner, id: bolt, organisation: north, identifiers: [{qualifier: "14", id: "9520001000027"}]}`)
			changeSource("partner: acme", partners)(r)
		}
	}
	smallBodies, tooLarge := restartWith("EDIGW_MAX_BODY=10000"), changed(padded(10000))
	list = append(list, []scenario{
		{name: "sftp/source-not-running", uncounted: true, repair: execute(`update source set lease_id = null`), stop: func(r *rig) {
			r.execSQL(`update source set lease_id = gen_random_uuid(), lease_until = now() + interval '1 hour'`) // of a gateway that hangs
			r.restart()
		}},
		{name: "kafka/source-gap", uncounted: true, dismissed: true, send: afterLast(func(r *rig) { r.origin.expire() }),
			stop: func(r *rig) {
				r.awaitSQL("the source has connected", `exists (select from source where positions <> '{}')`)
				pause(r)
			},
			repair: func(r *rig) {
				resume(r)
				r.awaitSQL("the gap has been found", `exists (select from source_gap)`)
			}, recover: resendAndDismiss},

		{name: "rabbitmq/unknown-partner", stop: withBolt("partners: [bolt]"), repair: changeSource(), recover: resend},
		{name: "sftp/unknown-partner", stop: withBolt("partners: [bolt]"), repair: changeSource(), recover: resend},
		{name: "rabbitmq/partner-paused", repair: resumePartner, recover: resend, stop: func(r *rig) {
			pausePartner(r)
			withBolt("partners: [acme, bolt]")(r)
		}},
		{name: "kafka/invalid-cloudevent", send: changed(padded(0), "content-type", "application/cloudevents+json"),
			recover: resendAndDismiss, dismissed: true},
		{name: "rabbitmq/too-large", stop: restartWith("EDIGW_MAX_BODY=300"), repair: restartWith("EDIGW_MAX_BODY=10000"), recover: resend},
		{name: "sftp/too-large", stop: smallBodies, send: tooLarge, recover: resendAndDismiss, dismissed: true},
		{name: "kafka/processing-failed", repair: execute(`drop trigger fails on inbox`), recover: resend,
			stop: execute(`create function fails() returns trigger language plpgsql as $$ begin raise 'planted'; end $$;
				create trigger fails before insert on inbox for each row execute function fails()`),
			send: afterLast(func(r *rig) {
				r.awaitSQL("the source has given up", fmt.Sprint(`(select count(*) from source_record) = `, stopped))
			})},
		{name: "rabbitmq/partly-rejected", recover: resendAndDismiss, dismissed: true,
			send: func(r *rig, n int) { r.origin.put(n, besideAnother(n)) }},

		{name: "imap/unknown-partner", stop: changeSource("acme.example", "other.example"), repair: changeSource(), recover: resend},
		{name: "imap/unauthenticated", repair: changeSource(), recover: resend, stop: func(r *rig) {
			changeSource("trust_mailbox: true", fmt.Sprintf("dns_server: %q", mailtest.StartDNS(r.t, "acme.example").Address))(r)
		}},
		{name: "imap/no-invoice", recover: resendAndDismissMail, dismissed: true,
			send: func(r *rig, n int) { r.origin.put(n, "A scan of "+number(n)+" follows.") }},
		{name: "imap/too-large", stop: smallBodies, send: tooLarge, recover: resendAndDismissMail, dismissed: true},
	}...)
	for i, s := range list {
		kind, _, _ := strings.Cut(s.name, "/")
		list[i].setUp = useSource(kind)
	}
	return list
}
