package outbox

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Prefixes of the names of secrets that are stored, encrypted, in the database. Any other name refers to a file or an
// environment variable of the gateway.
const (
	StoredPrefix = "stored:"
	HeaderPrefix = "header:" // followed by the lower-case name of a webhook header
)

var (
	secretName = regexp.MustCompile(`^(` + StoredPrefix + `)?[a-z0-9][a-z0-9._-]{0,39}$`)
	headerName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,99}$`)
)

// IsSecretName reports whether a setting may use name to refer to a secret.
func IsSecretName(name string) bool { return secretName.MatchString(name) }

// IsStored reports whether the named secret is stored in the database.
func IsStored(name string) bool {
	return strings.HasPrefix(name, StoredPrefix) || strings.HasPrefix(name, HeaderPrefix)
}

// HeaderSecret returns the name of the secret that holds the value of a webhook header.
func HeaderSecret(header string) string { return HeaderPrefix + strings.ToLower(header) }

// SecretUse is a reference from a subscription or source to a secret.
type SecretUse struct {
	Name string // of the secret
	Key  string // dotted path of the setting
	// Endpoint consists of the settings that determine who can read the secret. A stored secret is valid only for the
	// endpoint for which it was entered. Signing secrets are never transmitted, so their endpoint is empty.
	Endpoint string
}

// SecretUses returns the uses by one endpoint, given as pairs of setting and secret name. It omits empty names.
func SecretUses(endpoint []string, pairs ...string) (uses []SecretUse) {
	for pair := range slices.Chunk(pairs, 2) {
		if pair[1] != "" {
			uses = append(uses, SecretUse{Name: pair[1], Key: pair[0], Endpoint: fmt.Sprintf("%q", endpoint)})
		}
	}
	return uses
}

// Secrets returns the secrets that a completed spec refers to.
func (s *Spec) Secrets() (uses []SecretUse) {
	switch {
	case s.Webhook != nil:
		w := s.Webhook
		for _, name := range w.Secrets {
			uses = append(uses, SecretUse{Name: name, Key: "webhook.secrets"})
		}
		for _, header := range w.Headers {
			uses = append(uses, SecretUses([]string{w.URL, w.CA}, "webhook.headers", HeaderSecret(header))...)
		}
	case s.Kafka != nil:
		k := s.Kafka
		endpoint := append([]string{"kafka", fmt.Sprint(k.TLS), k.CA, k.Mechanism}, k.Brokers...)
		uses = SecretUses(endpoint, "kafka.secret", k.Secret, "kafka.key", k.Key)
	case s.RabbitMQ != nil:
		q := s.RabbitMQ
		endpoint := append([]string{"rabbitmq", fmt.Sprint(q.TLS), q.CA}, q.Brokers...)
		uses = SecretUses(endpoint, "rabbitmq.secret", q.Secret, "rabbitmq.key", q.Key)
	case s.Mail != nil:
		m := s.Mail
		uses = SecretUses([]string{"mail", m.Server, m.TLS, m.CA}, "mail.secret", m.Secret, "mail.token", m.Token)
	}
	return uses
}

// MaxHeaders is the largest number of entries in WebhookSpec.Headers.
const MaxHeaders = 10

// reservedHeaders are set by the gateway or control the connection (RFC 9110 §7.6.1).
var reservedHeaders = []string{
	"connection", "content-encoding", "content-length", "content-type", "expect", "host", "keep-alive",
	"proxy-authorization", "proxy-connection", "te", "traceparent", "trailer", "transfer-encoding", "upgrade",
	"webhook-id", "webhook-signature", "webhook-timestamp",
}

func (w *WebhookSpec) checkHeaders(fault faultOf) error {
	if len(w.Headers) > MaxHeaders {
		return fault("webhook.headers", "must name at most %d headers, not %d", MaxHeaders, len(w.Headers))
	}
	for i, name := range w.Headers {
		switch {
		case !headerName.MatchString(name): // not quoted, because it may include the value
			return fault("webhook.headers", "entry %d must be a header name such as Authorization, without its value", i+1)
		case slices.Contains(reservedHeaders, strings.ToLower(name)):
			return fault("webhook.headers", "%s is set by the gateway; remove it", name)
		case slices.ContainsFunc(w.Headers[:i], func(earlier string) bool { return strings.EqualFold(earlier, name) }):
			return fault("webhook.headers", "%s is listed twice", name)
		}
	}
	return nil
}
