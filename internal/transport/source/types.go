package source

import (
	"context"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/store/outbox"
)

// Blocks holds the type-specific settings of a source. Exactly one field is set.
type Blocks struct {
	Kafka    *KafkaSpec    `json:"kafka,omitempty" yaml:"kafka,omitempty"`
	RabbitMQ *RabbitMQSpec `json:"rabbitmq,omitempty" yaml:"rabbitmq,omitempty"`
	SFTP     *SFTPSpec     `json:"sftp,omitempty" yaml:"sftp,omitempty"`
	IMAP     *IMAPSpec     `json:"imap,omitempty" yaml:"imap,omitempty"`
}

// types lists the source types.
func (b *Blocks) types() []sourceType {
	return []sourceType{
		{"kafka", b.Kafka != nil, b.Kafka},
		{"rabbitmq", b.RabbitMQ != nil, b.RabbitMQ},
		{"sftp", b.SFTP != nil, b.SFTP},
		{"imap", b.IMAP != nil, b.IMAP},
	}
}

// sourceType is one entry of the list of types. The name is the block's YAML key, and the transport in keys, the
// journal and metrics.
type sourceType struct {
	name  string
	set   bool
	block block
}

// block is the configuration of one source type.
type block interface {
	// complete sets defaults and validates the block without any I/O. Keys passed to fault include the block's name,
	// as in "kafka.topic".
	complete(s *Spec, fault faultFunc) error
	// traits describes a completed block.
	traits() Traits
	// secrets lists the secrets that a completed block refers to.
	secrets() []outbox.SecretUse
	// checkEgress returns an *outbox.SpecFault if guard forbids an address of a completed block.
	checkEgress(guard *targets.Guard) error
	// open creates the connector. It must not connect.
	open(env *Env) (Connector, error)
}

// Traits describes a source independently of its type.
type Traits struct {
	Address   string // where it reads from, for display; contains no secret
	Replies   bool   // it has a destination for replies
	Exclusive bool   // only one gateway may run it at a time
}

// Connector connects one source to its broker or server.
type Connector interface {
	// Run receives until ctx is done or the connection fails. After a failure the caller records the error and calls
	// Run again with backoff, so Run needs no reconnect loop. For an exclusive source, ctx also ends when this gateway
	// loses its lease.
	Run(ctx context.Context) error
	// Reply sends r to the reply destination and returns nil once it is durable there. It is called concurrently and
	// independently of Run, on any gateway, and again with the same ID after a failure or crash. An error that wraps
	// outbox.ErrFinal stops the retries. After any other error but an unsentError, the reply may have arrived.
	Reply(ctx context.Context, r Reply) error
	// Close releases the connections after Run has returned.
	Close()
}

// Reply is a functional acknowledgement or a JSON receipt for the sender of a record.
type Reply struct {
	ID          uuid.UUID // the same on every attempt
	Partner     string
	Type        string // CONTRL, TA1, 997, 999 or ReceiptType
	MessageID   string // key of the interchange or delivery that it answers
	ContentType string
	FileName    string // from route.file_name, or empty
	Body        []byte
	Doubtful    bool // an earlier attempt may have delivered it
}

// unsentError marks a failed attempt that has certainly not delivered a reply.
type unsentError struct{ error }

// Unwrap returns the cause.
func (e unsentError) Unwrap() error { return e.error }

// ReceiptType is the Type of a reply that holds a JSON receipt.
const ReceiptType = "receipt"

// Headers returns the message headers that describe the reply.
func (r Reply) Headers() []Header {
	return []Header{
		{"edigw-reply-id", r.ID.String()}, {"edigw-reply-type", r.Type},
		{"edigw-partner", r.Partner}, {"edigw-message-id", r.MessageID},
	}
}

// Header is a message header that edigw writes.
type Header struct{ Name, Value string }
