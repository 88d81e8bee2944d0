//go:build integration

package retention_test

import (
	"bytes"
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/crypto/ssh"

	"github.com/edigw/edigw/as2"
	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/as4/wssec"
	"github.com/edigw/edigw/internal/protocol/cms"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/broker"
	"github.com/edigw/edigw/internal/testkit/dovecot"
	"github.com/edigw/edigw/internal/testkit/mailtest"
	"github.com/edigw/edigw/internal/testkit/sshd"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// A transport delivers a partner's files, each under marked IDs and names, and returns when the gateway has stored them.
type transport func(p *partner, files [][]byte)

func token(p *partner) string { return "edigw_p_token-of-" + p.id }

// do returns the body of the response. A rejected file is not an error.
func (in *installation) do(request *http.Request) []byte {
	in.t.Helper()
	response, err := http.DefaultClient.Do(request)
	check(in.t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	check(in.t, err)
	if response.StatusCode >= 300 && response.StatusCode != http.StatusUnprocessableEntity && response.StatusCode != http.StatusBadRequest {
		in.t.Fatalf("%s: %s\n%s", request.URL, response.Status, body)
	}
	return body
}

func (in *installation) postFile(path string, body []byte, header http.Header) {
	in.t.Helper()
	request, err := http.NewRequestWithContext(in.t.Context(), http.MethodPost, in.gateway.Ingress+path, bytes.NewReader(body))
	check(in.t, err)
	request.Header = header
	in.do(request)
}

func (in *installation) overHTTP(p *partner, files [][]byte) {
	for _, file := range files {
		in.postFile("/in/"+p.id, file, http.Header{"Authorization": {"Bearer " + token(p)}, "Idempotency-Key": {p.mark("HTTP key")},
			"Content-Disposition": {"attachment; filename=" + p.mark("HTTP file name")}})
	}
}

// signer is the key with which all partners sign.
type signer struct {
	key         crypto.Signer
	certificate *x509.Certificate
	file        string
}

func (in *installation) newSigner() signer {
	certFile, keyFile := testkit.Certificate(in.t, in.t.TempDir(), "partner")
	pair, err := tls.LoadX509KeyPair(certFile, keyFile)
	check(in.t, err)
	return signer{pair.PrivateKey.(crypto.Signer), pair.Leaf, certFile}
}

// createKey gives an organisation a key for AS2 and AS4, and returns its certificate.
func (in *installation) createKey(organisation string) *x509.Certificate {
	in.run("", "keys", "create", organisation, "edi", "--algorithm", "rsa-2048", "--for", "as2_sign,as2_decrypt,as4_sign,as4_decrypt")
	block, _ := pem.Decode([]byte(in.run("", "keys", "show", organisation, "edi")))
	certificate, err := x509.ParseCertificate(block.Bytes)
	check(in.t, err)
	return certificate
}

func (in *installation) overAS2(s signer) transport {
	certificate, err := cms.CertificateOf(s.certificate)
	check(in.t, err)
	wrapping := as2.Wrapping{Signature: &cms.Signature{Key: s.key, Certificate: certificate, Hash: crypto.SHA256, Time: time.Now()}}
	return func(p *partner, files [][]byte) {
		for _, file := range files {
			entity := as2.Composed{ContentType: "application/octet-stream", Body: file,
				Disposition: "attachment; filename=" + p.mark("AS2 file name")}
			message, _, err := wrapping.Wrap(entity, crypto.SHA256)
			check(in.t, err)
			in.postFile("/as2", message.Body, http.Header{
				"As2-Version": {"1.2"}, "As2-From": {p.id}, "As2-To": {p.organisation}, "Content-Type": {message.ContentType},
				"Message-Id":                  {"<" + p.mark("AS2 message ID") + "@" + p.domain() + ">"},
				"Disposition-Notification-To": {"edi@" + p.domain()},
				"Disposition-Notification-Options": {
					"signed-receipt-protocol=required, pkcs7-signature; signed-receipt-micalg=required, sha-256"},
			})
		}
	}
}

const as4PartyType = "urn:oasis:names:tc:ebcore:partyid-type:unregistered"

func (in *installation) overAS4(s signer, recipients map[string]*x509.Certificate) transport {
	sender := as4.Sender{HTTP: http.DefaultClient}
	return func(p *partner, files [][]byte) {
		recipient := recipients[p.organisation]
		conversation, property := p.mark("AS4 conversation"), p.mark("AS4 property") // a duplicate's header is not stored
		for _, file := range files {
			message, err := as4.Compose(&as4.UserMessage{
				MessageInfo:   as4.MessageInfo{Timestamp: time.Now(), MessageID: p.mark("AS4 message ID") + "@" + p.domain()},
				From:          as4.Party{ID: p.id, Type: as4PartyType, Role: as4.InitiatorRole},
				To:            as4.Party{ID: p.organisation, Type: as4PartyType, Role: as4.ResponderRole},
				Collaboration: as4.CollaborationInfo{Service: "urn:edi", Action: "Deliver", ConversationID: conversation},
				Properties:    []as4.Property{{Name: "trackingIdentifier", Value: property}},
			}, []as4.Payload{as4.Bytes(file, "application/octet-stream")},
				&wssec.Signing{Key: s.key, Certificate: s.certificate}, &wssec.Encrypting{Recipient: recipient})
			check(in.t, err)
			_, err = sender.Send(in.t.Context(), in.gateway.Ingress+"/as4", message, []*x509.Certificate{recipient})
			if _, refused := errors.AsType[*as4.Refused](err); !refused {
				check(in.t, err)
			}
		}
	}
}

func (in *installation) addSource(name string, settings object) {
	in.t.Helper()
	settings["name"] = name
	in.call(http.MethodPut, "/sources/"+name, settings, nil)
}

// secret writes a secret, and returns its name.
func (in *installation) secret(name, value string) string {
	testkit.WriteFile(in.t, filepath.Join(in.secrets, name), []byte(value))
	return name
}

// mailbox is the source "mail".
type mailbox struct {
	in     *installation
	server *dovecot.Server
	sent   int
}

func (in *installation) addMailbox(partners []*partner) *mailbox {
	server := dovecot.Start(in.t)
	var ids, domains []string
	senders := object{}
	for _, p := range partners {
		ids = append(ids, p.id)
		domains = append(domains, p.domain())
		senders[p.domain()] = p.id
	}
	in.addSource("mail", object{"partners": ids, "imap": object{
		"host": server.Address, "ca": server.CA, "user": dovecot.User, "password_secret": in.secret("imap", server.Password),
		"poll": "1s", "dns_server": mailtest.StartDNS(in.t, domains...).Address, "senders": senders}})
	return &mailbox{in: in, server: server}
}

func compose(p *partner, file []byte) []byte {
	body := mailtest.Multipart("mixed", mailtest.Text(p.mark("email text")), mailtest.File(p.mark("attachment name"), file))
	return mailtest.Message(p.mark("email sender")+"@"+p.domain(), p.mark("email subject"), body)
}

// send signs each email.
func (m *mailbox) send(p *partner, files [][]byte) {
	var emails [][]byte
	for _, file := range files {
		emails = append(emails, mailtest.Sign(m.in.t, p.domain(), compose(p, file)))
	}
	m.deliver(emails...)
}

func (m *mailbox) deliver(emails ...[]byte) {
	m.server.Deliver(emails...)
	m.sent += len(emails)
	wait.Progress(m.in.t, "all emails are processed", func() (string, bool) {
		n := len(m.server.Messages("Processed"))
		return fmt.Sprint(n), n == m.sent
	})
}

// putFiles writes complete files, of which the first is the oldest.
func (in *installation) putFiles(dir string, p *partner, files [][]byte) {
	for i, file := range files {
		upload, modified := filepath.Join(dir, ".upload"), time.Now().Add(time.Duration(i-len(files))*time.Minute-time.Hour)
		check(in.t, errors.Join(os.WriteFile(upload, file, 0o644), os.Chmod(upload, 0o644), os.Chtimes(upload, modified, modified),
			os.Rename(upload, filepath.Join(dir, p.mark("file name")))))
	}
}

func (in *installation) overFolder(p *partner, files [][]byte) {
	const someRejected = 5
	dir := in.t.TempDir()
	in.putFiles(dir, p, files)
	out, err := in.program.Command("sources", "watch", dir, "--partner", p.id, "--once", "--settle", "10ms", "--jobs", "1").CombinedOutput()
	if exit, ok := errors.AsType[*exec.ExitError](err); !ok || exit.ExitCode() != someRejected {
		in.t.Fatalf("sources watch: %v\n%s", err, out)
	}
}

// drain adds a source that has n records waiting, and deletes it when they are in the journal.
func (in *installation) drain(p *partner, kind string, n int, connection object) {
	name := kind + "-" + p.id
	in.addSource(name, object{"partner": p.id, kind: connection})
	wait.Progress(in.t, name+" has delivered", func() (string, bool) {
		stored := in.count(`(select distinct delivery_id from delivery where partner_id = $1 and transport = $2) d`, p.id, kind)
		return fmt.Sprint(stored), stored >= n
	})
	in.call(http.MethodDelete, "/sources/"+name, nil, nil)
}

func (in *installation) overSFTP(p *partner, files [][]byte) {
	server := sshd.Start(in.t)
	in.putFiles(server.Mkdir("out"), p, files)
	in.drain(p, "sftp", len(files), object{
		"host": server.Address, "host_keys": []string{ssh.FingerprintSHA256(server.HostKeys[0])}, "user": sshd.User,
		"private_key_secret": in.secret("sftp-"+p.id, string(server.PrivateKey)), "directory": "out", "poll": "1s", "settle": "1s"})
}

func (in *installation) overKafka(p *partner, files [][]byte) {
	kafka, topic := broker.SharedKafka(in.t), broker.Name(in.t)
	check(in.t, kafka.CreateTopic(in.t.Context(), topic, 1))
	producer, err := kgo.NewClient(kgo.SeedBrokers(kafka.Address))
	check(in.t, err)
	defer producer.Close()
	for _, file := range files {
		check(in.t, producer.ProduceSync(in.t.Context(), &kgo.Record{Topic: topic, Value: file, Headers: []kgo.RecordHeader{
			{Key: "ce_source", Value: []byte(p.mark("CloudEvents source"))}, {Key: "ce_id", Value: []byte(p.mark("CloudEvents ID"))},
		}}).FirstErr())
	}
	in.drain(p, "kafka", len(files), object{"brokers": []string{kafka.Address}, "topic": topic, "group": topic})
}

func (in *installation) overRabbitMQ(p *partner, files [][]byte) {
	rabbit, queue := broker.SharedRabbitMQ(in.t), broker.Name(in.t)
	check(in.t, rabbit.CreateQueue(queue, nil))
	for _, file := range files {
		check(in.t, rabbit.Publish(in.t.Context(), queue, amqp.Publishing{MessageId: p.mark("AMQP message ID"), Body: file}))
	}
	in.drain(p, "rabbitmq", len(files), object{
		"brokers": []string{rabbit.Address}, "user": broker.User, "secret": in.secret("rabbitmq", broker.Password), "queue": queue})
}
