package outbox

import "slices"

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

func (k *KafkaSpec) complete(fault faultFunc) error {
	if len(k.Brokers) == 0 {
		return fault("kafka.brokers", "must name at least one broker, such as kafka.example:9092")
	}
	for _, b := range k.Brokers {
		if !isHostPort(b) {
			return fault("kafka.brokers", "must be a host and port, such as kafka.example:9092, not %q", b)
		}
	}
	if !kafkaTopic.MatchString(k.Topic) || k.Topic == "." || k.Topic == ".." {
		return fault("kafka.topic", "must be a topic name of up to 249 letters, digits, dots, hyphens and underscores, not %q", k.Topic)
	}
	if err := checkClientTLS("kafka", k.TLS, k.CA, k.Certificate, k.Key, fault); err != nil {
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
	return checkLogin(k.User, k.Secret, "kafka", fault)
}
