package outbox_test

import (
	"errors"
	"testing"

	"github.com/edigw/edigw/internal/store/outbox"
)

func TestKafkaAndMailSettingsAreValidated(t *testing.T) {
	t.Parallel()
	check := func(s outbox.Spec, wantKey string) {
		t.Helper()
		s.Name = "erp"
		key := ""
		if fault, ok := errors.AsType[*outbox.SpecFault](s.Complete()); ok {
			key = fault.Key
		}
		if key != wantKey {
			t.Errorf("%+v %+v: fault in %q, want %q", s.Kafka, s.Mail, key, wantKey)
		}
	}
	for k, key := range map[*outbox.KafkaSpec]string{
		{Compression: "zstd", MaxBatchBytes: 1024}:     "",
		{Compression: "brotli"}:                        "kafka.compression",
		{MaxBatchBytes: 1023}:                          "kafka.max_batch_bytes",
		{MaxBatchBytes: outbox.MaxKafkaBatchBytes + 1}: "kafka.max_batch_bytes",
	} {
		k.Brokers, k.Topic = []string{"kafka.example:9092"}, "edi"
		check(outbox.Spec{Kafka: k}, key)
	}
	for m, key := range map[*outbox.MailSpec]string{
		{User: "edi", Token: "oauth"}:                     "",
		{User: "edi", Token: "oauth", Secret: "password"}: "",
		{User: "edi"}:                              "mail.secret",
		{Token: "oauth"}:                           "mail.token",
		{User: "edi", Token: "eyJ0eXAiOiJKV1Qi"}:   "mail.token",
		{User: "edi", Token: "oauth", TLS: "none"}: "mail.tls",

		{User: "edi", TokenURL: "https://id.example/token", ClientID: "app", ClientSecret: "oauth"}:              "",
		{User: "edi", TokenURL: "https://id.example/token", ClientID: "app"}:                                     "mail.client_secret",
		{User: "edi", TokenURL: "https://id.example/token", ClientID: "app", ClientSecret: "a8Q~x/y"}:            "mail.client_secret",
		{User: "edi", TokenURL: "https://id.example/token", ClientSecret: "oauth"}:                               "mail.client_id",
		{User: "edi", TokenURL: "id.example", ClientID: "app", ClientSecret: "oauth"}:                            "mail.token_url",
		{TokenURL: "https://id.example/token", ClientID: "app", ClientSecret: "oauth"}:                           "mail.user",
		{User: "edi", TokenURL: "https://id.example/token", ClientID: "app", ClientSecret: "oauth", Token: "t"}:  "mail.token",
		{User: "edi", TokenURL: "https://id.example/token", ClientID: "app", ClientSecret: "oauth", TLS: "none"}: "mail.tls",

		{HelloName: "edi-1.North.example"}: "",
		{HelloName: "[192.0.2.1]"}:         "",
		{HelloName: "[IPv6:2001:db8::1]"}:  "",
		{HelloName: "192.0.2.1"}:           "mail.hello_name",
		{HelloName: "[2001:db8::1]"}:       "mail.hello_name",
		{HelloName: "edi.example\r\nQUIT"}: "mail.hello_name",
	} {
		m.Server, m.From, m.To = "mail.example:587", "edigw@north.example", []string{"edi@north.example"}
		check(outbox.Spec{Mail: m}, key)
	}
}
