package outbox

import (
	"cmp"
	"fmt"
	"net/mail"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
)

// Spec is the configuration of a subscription: which events are sent where.
type Spec struct {
	Name     string   `json:"name" yaml:"name"`
	Types    []string `json:"types" yaml:"types"`                           // such as document.created or document.*; empty means all events
	Partners []string `json:"partners,omitempty" yaml:"partners,omitempty"` // empty means all partners
	From     string   `json:"from" yaml:"from"`                             // where a new subscription starts: "now" or "beginning"
	// Refusals is how many times the target may reject an event before the event is parked (set aside for an operator)
	// and the next event is sent.
	Refusals int `json:"refusals" yaml:"refusals"`

	// Exactly one target must be set.
	Webhook *WebhookSpec `json:"webhook,omitempty" yaml:"webhook,omitempty"`
	Kafka   *KafkaSpec   `json:"kafka,omitempty" yaml:"kafka,omitempty"`
	Mail    *MailSpec    `json:"mail,omitempty" yaml:"mail,omitempty"`

	RabbitMQ *RabbitMQSpec `json:"rabbitmq,omitempty" yaml:"rabbitmq,omitempty"`
	Folder   *FolderSpec   `json:"folder,omitempty" yaml:"folder,omitempty"`
}

// WebhookSpec configures a Standard Webhooks receiver.
type WebhookSpec struct {
	URL string `json:"url" yaml:"url"`
	// Secrets names the signing secrets. Requests carry one signature for each secret, so list both the old and the
	// new secret during a rotation.
	Secrets []string `json:"secrets" yaml:"secrets"`
	Timeout string   `json:"timeout" yaml:"timeout"`           // per request
	CA      string   `json:"ca,omitempty" yaml:"ca,omitempty"` // PEM; replaces the system's root certificates

	// Headers names additional request headers, such as Authorization. Each value is the secret HeaderSecret(name).
	Headers []string `json:"headers,omitempty" yaml:"headers,omitempty"`
	// IncludeDocument adds the document, as it is at the time of sending, to the data of document events.
	IncludeDocument bool `json:"include_document,omitempty" yaml:"include_document,omitempty"`
}

// KafkaSpec configures an Apache Kafka topic.
type KafkaSpec struct {
	Brokers   []string `json:"brokers" yaml:"brokers"`
	Topic     string   `json:"topic" yaml:"topic"`
	TLS       bool     `json:"tls,omitempty" yaml:"tls,omitempty"`
	Mechanism string   `json:"mechanism,omitempty" yaml:"mechanism,omitempty"` // SASL: plain, scram-sha-256 or scram-sha-512
	User      string   `json:"user,omitempty" yaml:"user,omitempty"`
	Secret    string   `json:"secret,omitempty" yaml:"secret,omitempty"` // name of the secret that holds the password

	CA          string `json:"ca,omitempty" yaml:"ca,omitempty"`                   // PEM; replaces the system's root certificates
	Certificate string `json:"certificate,omitempty" yaml:"certificate,omitempty"` // PEM client certificate, followed by its chain
	Key         string `json:"key,omitempty" yaml:"key,omitempty"`                 // name of the secret that holds the PEM private key

	// Compression is none, gzip, snappy, lz4 or zstd. If it is empty, a subscription uses lz4.
	Compression string `json:"compression,omitempty" yaml:"compression,omitempty"`
	// MaxBatchBytes limits the size of a record batch before compression. If it is 0, a subscription uses a limit of
	// 1,000,012 bytes.
	MaxBatchBytes int `json:"max_batch_bytes,omitempty" yaml:"max_batch_bytes,omitempty"`
}

// MaxKafkaBatchBytes is the largest value of KafkaSpec.MaxBatchBytes.
const MaxKafkaBatchBytes = 64 << 20

// MailSpec configures email delivery, which combines several events in one message.
type MailSpec struct {
	Server string   `json:"server" yaml:"server"` // host:port
	TLS    string   `json:"tls" yaml:"tls"`       // "starttls", "tls" or "none"
	User   string   `json:"user,omitempty" yaml:"user,omitempty"`
	Secret string   `json:"secret,omitempty" yaml:"secret,omitempty"` // name of the secret that holds the password
	From   string   `json:"from" yaml:"from"`
	To     []string `json:"to" yaml:"to"`
	Every  string   `json:"every" yaml:"every"`               // minimum interval between messages about one partner
	CA     string   `json:"ca,omitempty" yaml:"ca,omitempty"` // PEM; replaces the system's root certificates

	// Token names the secret that holds an OAuth 2.0 access token for XOAUTH2. It is preferred to the password.
	Token string `json:"token,omitempty" yaml:"token,omitempty"`
	// HelloName is the EHLO argument. The default is the fully qualified host name, or else the local address.
	HelloName string `json:"hello_name,omitempty" yaml:"hello_name,omitempty"`
}

// Starting positions of a new subscription.
const (
	FromNow       = "now"
	FromBeginning = "beginning"
)

// SpecFault is a validation error in a Spec.
type SpecFault struct {
	Name string // subscription name
	Key  string // dotted path of the setting
	Text string
}

// Error returns a message such as "subscription erp: webhook.url: must be …".
func (f *SpecFault) Error() string {
	return fmt.Sprintf("subscription %s: %s: %s", f.Name, f.Key, f.Text)
}

var (
	plainName  = regexp.MustCompile(`^[a-z0-9][a-z0-9._-]{0,39}$`)
	kafkaTopic = regexp.MustCompile(`^[a-zA-Z0-9._-]{1,249}$`)
	domainName = regexp.MustCompile(`^[a-zA-Z0-9]+(-+[a-zA-Z0-9]+)*(\.[a-zA-Z0-9]+(-+[a-zA-Z0-9]+)*)*$`)
)

const (
	defaultRefusals = 3
	defaultTimeout  = "15s"
	defaultEvery    = "5m"
)

// Complete sets defaults and validates the spec. The error is a *SpecFault.
func (s *Spec) Complete() error {
	fault := func(key, format string, args ...any) error {
		return &SpecFault{s.Name, key, fmt.Sprintf(format, args...)}
	}
	if !plainName.MatchString(s.Name) {
		return fault("name", "must be a short name such as \"erp\" (up to 40 lower-case letters, digits, dots, hyphens and underscores), not %q", s.Name)
	}
	if len(s.Types) == 0 && s.Folder != nil {
		s.Types = []string{"document.*"}
	}
	if len(s.Types) == 0 {
		s.Types = []string{"*"}
	}
	slices.Sort(s.Types)
	s.Types = slices.Compact(s.Types)
	for _, pattern := range s.Types {
		if len(typesOf(pattern)) == 0 {
			return fault("types", "unknown event type %q: use %s, or a pattern such as document.*", pattern, strings.Join(Types, ", "))
		}
	}
	slices.Sort(s.Partners)
	s.Partners = slices.Compact(s.Partners)
	for _, p := range s.Partners {
		if !plainName.MatchString(p) {
			return fault("partners", "invalid partner ID %q", p)
		}
	}
	if s.From == "" {
		s.From = FromNow
	}
	if s.From != FromNow && s.From != FromBeginning {
		return fault("from", "must be \"now\" or \"beginning\", not %q", s.From)
	}
	if s.Refusals == 0 {
		s.Refusals = defaultRefusals
	}
	if s.Refusals < 1 || s.Refusals > 100 {
		return fault("refusals", "must be between 1 and 100, not %d", s.Refusals)
	}
	n := 0
	for _, given := range []bool{s.Webhook != nil, s.Kafka != nil, s.RabbitMQ != nil, s.Mail != nil, s.Folder != nil} {
		if given {
			n++
		}
	}
	if n != 1 {
		return fault("webhook", "exactly one of \"webhook\", \"kafka\", \"rabbitmq\", \"mail\" and \"folder\" must be set; found %d", n)
	}
	switch {
	case s.Webhook != nil:
		return s.Webhook.complete(fault)
	case s.Kafka != nil:
		return s.Kafka.complete(fault)
	case s.RabbitMQ != nil:
		return s.RabbitMQ.complete(fault)
	case s.Folder != nil:
		return s.Folder.complete(s, fault)
	}
	return s.Mail.complete(fault)
}

type faultOf = func(key, format string, args ...any) error

func (w *WebhookSpec) complete(fault faultOf) error {
	u, err := url.Parse(w.URL)
	switch {
	case err != nil || u.Host == "" || u.Scheme != "https" && u.Scheme != "http":
		return fault("webhook.url", "must be a URL like https://erp.example/edigw, not %q", w.URL)
	case u.User != nil:
		return fault("webhook.url", "must not contain a user name or password: use an Authorization header instead")
	case u.Fragment != "":
		return fault("webhook.url", "must not have a fragment (#…), because fragments are not sent to the server")
	case len(w.Secrets) == 0 || len(w.Secrets) > 5:
		return fault("webhook.secrets", "must name 1 to 5 secrets, not %d; create one with `edigw subscriptions secret`", len(w.Secrets))
	}
	for _, name := range w.Secrets {
		if !IsSecretName(name) {
			return fault("webhook.secrets", "%q is not a valid secret name; use a name such as \"erp-2026\", not the secret itself", shortened(name))
		}
	}
	if err := w.checkHeaders(fault); err != nil {
		return err
	}
	if err := trusted(w.CA, "webhook.ca", u.Scheme == "https", "use an https:// URL", fault); err != nil {
		return err
	}
	return duration(&w.Timeout, defaultTimeout, time.Second, 5*time.Minute, "webhook.timeout", fault)
}

func (k *KafkaSpec) complete(fault faultOf) error {
	if len(k.Brokers) == 0 {
		return fault("kafka.brokers", "must name at least one broker, such as kafka.example:9092")
	}
	for _, b := range k.Brokers {
		if !hostAndPort(b) {
			return fault("kafka.brokers", "must be a host and port, such as kafka.example:9092, not %q", b)
		}
	}
	if !kafkaTopic.MatchString(k.Topic) || k.Topic == "." || k.Topic == ".." {
		return fault("kafka.topic", "must be a topic name of up to 249 letters, digits, dots, hyphens and underscores, not %q", k.Topic)
	}
	if err := clientTLS("kafka", k.TLS, k.CA, k.Certificate, k.Key, fault); err != nil {
		return err
	}
	if !slices.Contains([]string{"", "none", "gzip", "snappy", "lz4", "zstd"}, k.Compression) {
		return fault("kafka.compression", `must be "none", "gzip", "snappy", "lz4" or "zstd", not %q`, k.Compression)
	}
	if k.MaxBatchBytes != 0 && (k.MaxBatchBytes < 1024 || k.MaxBatchBytes > MaxKafkaBatchBytes) {
		return fault("kafka.max_batch_bytes", "must be between 1024 and %d bytes, not %d", MaxKafkaBatchBytes, k.MaxBatchBytes)
	}
	if k.Mechanism == "" && (k.User != "" || k.Secret != "") {
		k.Mechanism = "scram-sha-512"
	}
	if k.Mechanism == "" {
		return nil
	}
	if !slices.Contains([]string{"plain", "scram-sha-256", "scram-sha-512"}, k.Mechanism) {
		return fault("kafka.mechanism", "must be \"plain\", \"scram-sha-256\" or \"scram-sha-512\", not %q", k.Mechanism)
	}
	if k.Mechanism == "plain" && !k.TLS {
		return fault("kafka.mechanism", "the \"plain\" mechanism would send the password unencrypted; set `tls: true`, or use \"scram-sha-512\"")
	}
	return login(k.User, k.Secret, "kafka", fault)
}

// clientTLS validates the TLS settings in the block named where.
func clientTLS(where string, tls bool, ca, certificate, key string, fault faultOf) error {
	if err := trusted(ca, where+".ca", tls, "set tls: true", fault); err != nil {
		return err
	}
	if err := trusted(certificate, where+".certificate", tls, "set tls: true", fault); err != nil {
		return err
	}
	if (certificate == "") != (key == "") || key != "" && !IsSecretName(key) {
		return fault(where+".key", "\"certificate\" and \"key\" (the name of the secret that holds the private key) must be set together")
	}
	return nil
}

func (m *MailSpec) complete(fault faultOf) error {
	if !hostAndPort(m.Server) {
		return fault("mail.server", "must be a host and port, such as mail.example:587, not %q", m.Server)
	}
	if m.TLS == "" {
		m.TLS = "starttls"
	}
	if !slices.Contains([]string{"starttls", "tls", "none"}, m.TLS) {
		return fault("mail.tls", "must be \"starttls\", \"tls\" or \"none\", not %q", m.TLS)
	}
	if m.Token != "" && (m.User == "" || !IsSecretName(m.Token)) {
		return fault("mail.token", `"user" and "token" (the name of the secret that holds the access token) must be set together`)
	}
	if m.User != "" || m.Secret != "" {
		if m.TLS == "none" {
			return fault("mail.tls", `"none" would send the credentials unencrypted; use "starttls" or "tls", `+
				`or remove "user", "secret" and "token"`)
		}
		if err := login(m.User, cmp.Or(m.Secret, m.Token), "mail", fault); err != nil {
			return err
		}
	}
	if m.HelloName != "" && !validHelloName(m.HelloName) {
		return fault("mail.hello_name", "must be a host name like edi.north.example or an address like [192.0.2.1], not %q",
			m.HelloName)
	}
	if err := trusted(m.CA, "mail.ca", m.TLS != "none", "set tls to \"starttls\" or \"tls\"", fault); err != nil {
		return err
	}
	if _, err := mail.ParseAddress(m.From); err != nil {
		return fault("mail.from", "must be an address like edigw@north.example, not %q", m.From)
	}
	if len(m.To) == 0 {
		return fault("mail.to", "must name at least one address")
	}
	for _, to := range m.To {
		if _, err := mail.ParseAddress(to); err != nil {
			return fault("mail.to", "each entry must be an address such as edi@north.example, not %q", to)
		}
	}
	return duration(&m.Every, defaultEvery, time.Second, 24*time.Hour, "mail.every", fault)
}

// validHelloName reports whether s is a domain or an address literal (RFC 5321 §4.1.2 and §4.1.3).
func validHelloName(s string) bool {
	if !strings.HasPrefix(s, "[") || !strings.HasSuffix(s, "]") {
		_, err := netip.ParseAddr(s) // an address needs brackets
		return err != nil && len(s) <= 255 && domainName.MatchString(s)
	}
	literal, tagged := strings.CutPrefix(s[1:len(s)-1], "IPv6:")
	ip, err := netip.ParseAddr(literal)
	return err == nil && ip.Zone() == "" && ip.Is6() == tagged
}

func login(user, secret, where string, fault faultOf) error {
	if user == "" || !IsSecretName(secret) {
		return fault(where+".secret", "\"user\" and \"secret\" (the name of the secret that holds the password) must be set together")
	}
	if len(user) > 200 || strings.ContainsFunc(user, unicode.IsControl) {
		return fault(where+".user", "must be a name of up to 200 characters on one line")
	}
	return nil
}

func duration(into *string, otherwise string, least, most time.Duration, key string, fault faultOf) error {
	if *into == "" {
		*into = otherwise
	}
	if d, err := time.ParseDuration(*into); err != nil || d < least || d > most {
		return fault(key, "must be a duration from %v to %v, like %s, not %q", least, most, otherwise, *into)
	}
	return nil
}

// hostAndPort checks without a look-up: a name or an address, and a port.
func hostAndPort(s string) bool {
	if _, err := netip.ParseAddrPort(s); err == nil {
		return true
	}
	u, err := url.Parse("//" + s)
	return err == nil && u.Host == s && u.Hostname() != "" && u.Port() != ""
}

// shortened keeps what may be a secret out of messages.
func shortened(s string) string {
	if len(s) > 8 {
		return s[:8] + "…"
	}
	return s
}

// Wants returns the event types that match the spec's patterns.
func (s *Spec) Wants() []string {
	var list []string
	for _, pattern := range s.Types {
		list = append(list, typesOf(pattern)...)
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// typesOf gives the types a pattern stands for. The bare asterisk is all events;
// notices have to be named.
func typesOf(pattern string) (list []string) {
	prefix, all := strings.CutSuffix(pattern, "*")
	for _, typ := range Types {
		notice := strings.HasPrefix(typ, "alert.") || strings.HasPrefix(typ, "notice.")
		if typ == pattern || all && (pattern == "*" && !notice || strings.HasSuffix(prefix, ".") && strings.HasPrefix(typ, prefix)) {
			list = append(list, typ)
		}
	}
	return list
}
