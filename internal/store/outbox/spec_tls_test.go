package outbox_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/outbox"
)

func TestSpecCertificatesAreValidated(t *testing.T) {
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	der, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{}, &x509.Certificate{}, public, private)
	if err != nil {
		t.Fatal(err)
	}
	block := func(typ string, content []byte) string {
		return string(pem.EncodeToMemory(&pem.Block{Type: typ, Bytes: content}))
	}
	valid, invalid := block("CERTIFICATE", der), block("CERTIFICATE", []byte("x"))
	webhook := func(address, ca string) outbox.Spec {
		return outbox.Spec{Name: "erp", Webhook: &outbox.WebhookSpec{URL: address, Secrets: []string{"erp"}, CA: ca}}
	}
	https := func(ca string) outbox.Spec { return webhook("https://erp.example/", ca) }
	kafka := func(k outbox.KafkaSpec) outbox.Spec {
		k.Brokers, k.Topic = []string{"kafka.example:9092"}, "edi"
		return outbox.Spec{Name: "erp", Kafka: &k}
	}
	mail := &outbox.MailSpec{Server: "mail.example:25", TLS: "none", From: "a@b.example", To: []string{"c@d.example"}, CA: valid}
	for _, c := range []struct {
		name string
		spec outbox.Spec
		key  string // the invalid setting; empty if the spec is valid
	}{
		{"valid CA", https(valid), ""},
		{"valid client certificate", kafka(outbox.KafkaSpec{TLS: true, Certificate: valid, Key: "kafka"}), ""},
		{"not PEM", https("ca.pem"), "webhook.ca"},
		{"invalid certificate", https(invalid), "webhook.ca"},
		{"private key", https(valid + block("EC PRIVATE KEY", der)), "webhook.ca"},
		{"certificate request", https(block("CERTIFICATE REQUEST", der)), "webhook.ca"},
		{"NUL byte", https("\x00\n" + valid), "webhook.ca"},
		{"white space", https(" \n"), "webhook.ca"},
		{"too large", https(strings.Repeat(valid, 1000)), "webhook.ca"},
		{"webhook CA without TLS", webhook("http://erp.example/", valid), "webhook.ca"},
		{"Kafka CA without TLS", kafka(outbox.KafkaSpec{CA: valid}), "kafka.ca"},
		{"mail CA without TLS", outbox.Spec{Name: "erp", Mail: mail}, "mail.ca"},
		{"invalid client certificate", kafka(outbox.KafkaSpec{TLS: true, Certificate: invalid, Key: "kafka"}), "kafka.certificate"},
		{"key without a certificate", kafka(outbox.KafkaSpec{TLS: true, Key: "kafka"}), "kafka.key"},
		{"NUL byte in the user name", kafka(outbox.KafkaSpec{TLS: true, User: "edi\x00", Secret: "kafka"}), "kafka.user"},
	} {
		t.Run(c.name, func(t *testing.T) {
			err, got := c.spec.Complete(), ""
			if fault, ok := errors.AsType[*outbox.SpecFault](err); ok {
				got = fault.Key
			}
			if got != c.key {
				t.Errorf("got %v, want a fault in %q", err, c.key)
			}
		})
	}
}
