package source_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/transport/source"
)

func TestInvalidSpecNamesTheSetting(t *testing.T) {
	t.Parallel()
	guard, err := targets.NewGuard(nil)
	if err != nil {
		t.Fatal(err)
	}
	const kafka = `kafka: {brokers: ["kafka.example:9092"], topic: edi`
	for text, key := range map[string]string{
		`name: in, partner: a, ` + kafka + `}`:                                   "",
		`name: In, partner: a, ` + kafka + `}`:                                   "name",
		`name: in, ` + kafka + `}`:                                               "partner",
		`name: in, partner: a, partners: [b], ` + kafka + `}`:                    "partner",
		`name: in, partners: [a, "*"], ` + kafka + `}`:                           "partners",
		`name: in, partner: a, partner_header: p, ` + kafka + `}`:                "partner_header",
		`name: in, partner: a, id_header: "a b", ` + kafka + `}`:                 "id_header",
		`name: in, partner: a`:                                                   "kafka",
		`name: in, partner: a, rabbitmq: {queue: q}, ` + kafka + `}`:             "kafka",
		`name: in, partner: a, replies: [receipts], ` + kafka + `}`:              "replies",
		`name: in, partner: a, replies: [mdn], ` + kafka + `, reply_topic: out}`: "replies",
		`name: in, partner: a, ` + kafka + `, reply_topic: edi}`:                 "kafka.reply_topic",
		`name: in, partner: a, ` + kafka + `, dead_letter_topic: edi}`:           "kafka.dead_letter_topic",
		`name: in, partner: a, ` + kafka + `, group: "a b"}`:                     "kafka.group",
		`name: in, partner: a, ` + kafka + `, from: earliest}`:                   "kafka.from",
		`name: in, partner: a, ` + kafka + `, user: u}`:                          "kafka.secret",
		`name: in, partner: a, kafka: {brokers: ["127.0.0.1:9092"], topic: edi}`: "kafka.brokers[1]",
	} {
		var spec source.Spec
		if err := yaml.UnmarshalWithOptions([]byte("{"+text+"}"), &spec, yaml.DisallowUnknownField()); err != nil {
			t.Fatal(err)
		}
		err := spec.Complete()
		if err == nil {
			err = spec.CheckEgress(guard)
		}
		got := ""
		if invalid, ok := errors.AsType[*source.SpecError](err); ok {
			got = invalid.Key
		}
		equal(t, text, key, got)
	}
}

func TestEveryTypeReportsItsSecretsAndForbiddenAddresses(t *testing.T) {
	t.Parallel()
	guard, err := targets.NewGuard(nil)
	if err != nil {
		t.Fatal(err)
	}
	hostKey := "SHA256:" + strings.Repeat("A", 43)
	for _, c := range []struct{ block, secretKey, addressKey string }{
		{`kafka: {brokers: ["127.0.0.1:9092"], topic: edi, tls: true, user: u, secret: pw}`, "kafka.secret", "kafka.brokers[1]"},
		{`rabbitmq: {brokers: ["127.0.0.1:5671"], queue: edi, tls: true, user: u, secret: pw}`, "rabbitmq.secret", "rabbitmq.brokers[1]"},
		{`sftp: {host: 127.0.0.1, host_keys: ["` + hostKey + `"], user: u, password_secret: pw, directory: out}`, "sftp.password_secret", "sftp.host"},
	} {
		var spec source.Spec
		if err := yaml.Unmarshal([]byte("{name: in, partner: a, "+c.block+"}"), &spec); err != nil {
			t.Fatal(err)
		}
		if err := spec.Complete(); err != nil {
			t.Fatal(err)
		}
		if uses := spec.Secrets(); len(uses) != 1 || uses[0].Name != "pw" || uses[0].Key != c.secretKey {
			t.Errorf("%s: secrets %+v, want pw in %s", spec.Type(), uses, c.secretKey)
		}
		if refused, ok := errors.AsType[*source.SpecError](spec.CheckEgress(guard)); !ok || refused.Key != c.addressKey {
			t.Errorf("%s: egress error %v, want one for %s", spec.Type(), refused, c.addressKey)
		}
	}
}
