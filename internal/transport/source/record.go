package source

import (
	"context"
	"encoding/json"
	"io"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/outbound"
)

// Record is one broker message or file.
type Record struct {
	// Body is the content of a broker message. A file is streamed from Reader instead, and Size is its length or -1.
	Body   []byte
	Reader io.Reader
	Size   int64

	// Headers holds the message headers by lower-case name, including content-type.
	Headers map[string]string
	// ID is the message ID that the producer set in the protocol's own field, such as the AMQP message-id. It must never
	// be a delivery tag, an offset or a file name: those are reused for different content, which would be false drift.
	ID string
	// Origin locates the record for the journal, as in "partition=3 offset=17 topic=edi group=edigw".
	Origin   string
	Filename string
	// Queued is the timestamp of a broker message or remote file, or the time at which an email reached the mailbox. It may be zero.
	Queued time.Time
	// Skip marks a broker record that is not a message, such as a transaction marker. It is only acknowledged.
	Skip bool

	// Ack acknowledges the record to the broker. Consume calls it in record order, from one goroutine.
	Ack func()
	// DeadLetter copies the record to the dead-letter destination with additional headers, and returns nil once the
	// copy is durable. It is nil if there is no such destination. Consume retries it, unless the error wraps
	// outbox.ErrFinal because the destination will never accept this record.
	DeadLetter func(ctx context.Context, headers []Header) error

	turn    *gateway.Turn            // set by Consume
	partner string                   // the authenticated sender of an email
	inspect func(*edi.Payload) error // may decline a file once it is buffered; nil for a broker message
	removed func() bool              // reports whether reading a file has removed it from its server; may be nil
}

// Result describes a record that is stored and may be acknowledged, archived or deleted.
type Result struct {
	// Reason is empty if the record was accepted or is an accepted duplicate. Otherwise it is a problem code of the
	// HTTP endpoint, such as invalid-interchange or payload-drift, or one of the Reason constants.
	Reason  string
	Partner string           // empty if none could be selected
	Receipt *gateway.Receipt // nil for a rejected record

	Submitted *outbound.Message // set instead of Receipt by an outbound source
}

// Reason codes that the HTTP endpoint does not have.
const (
	ReasonUnknownPartner    = "unknown-partner"    // the header or sender names none of the source's partners
	ReasonPartnerPaused     = "partner-paused"     // the sender is paused, and the record cannot wait in the source
	ReasonInvalidCloudEvent = "invalid-cloudevent" // a structured CloudEvent has no usable data
	ReasonTooLarge          = "too-large"          // the record exceeds --max-body
	ReasonPartlyRejected    = "partly-rejected"    // some messages of the record were rejected
	ReasonFailed            = "processing-failed"  // the record repeatedly caused an internal error
)

// deadLetterHeaders returns the headers of a dead-letter copy. They hold codes and IDs, never error text.
func (r Result) deadLetterHeaders(source, origin string) []Header {
	headers := []Header{{"edigw-reason", r.Reason}, {"edigw-source", source}, {"edigw-origin", origin}}
	if r.Partner != "" {
		headers = append(headers, Header{"edigw-partner", r.Partner})
	}
	if r.Receipt != nil {
		headers = append(headers, Header{"edigw-delivery-id", r.Receipt.Delivery.String()})
		if r.Receipt.AlertID != uuid.Nil {
			headers = append(headers, Header{"edigw-alert-id", r.Receipt.AlertID.String()})
		}
	}
	return headers
}

// reasonOf returns the Result.Reason for a receipt.
func reasonOf(r *gateway.Receipt) string {
	switch problem := r.Answer.Told().Problem; {
	case problem != "":
		return problem
	case hasAnswer(r, gateway.ToldDriftHeld):
		return gateway.ToldDrift.Told().Problem
	case hasAnswer(r, gateway.ToldPartly):
		return ReasonPartlyRejected
	}
	return ""
}

func hasAnswer(r *gateway.Receipt, a gateway.Answer) bool {
	for _, item := range r.Items {
		if item.Answer == a {
			return true
		}
	}
	return false
}

func (r *Record) header(name string) string {
	return strings.TrimSpace(r.Headers[strings.ToLower(name)])
}

// cloudEventPrefixes are the header prefixes of binary-mode CloudEvents in the Kafka, AMQP and HTTP bindings.
var cloudEventPrefixes = []string{"ce_", "cloudevents_", "cloudevents:", "ce-"}

// form is the way in which a broker message holds its payload.
type form int

const (
	formInvalid form = iota // a structured CloudEvent without text or binary data
	formBytes
	formText // a JSON string, whose characters have yet to be encoded; see Env.encodeText
)

// content returns the payload of a broker message and the producer's ID for it, which may be empty.
func (r *Record) content(idHeader string) (payload []byte, id string, as form) {
	payload, id, as = r.Body, r.ID, formBytes
	for _, prefix := range cloudEventPrefixes {
		if eventID := r.header(prefix + "id"); eventID != "" {
			id = cloudEventID(r.header(prefix+"source"), eventID)
			break
		}
	}
	if strings.HasPrefix(strings.ToLower(r.header("content-type")), "application/cloudevents") {
		var event struct {
			ID     string  `json:"id"`
			Source string  `json:"source"`
			Data   *string `json:"data"`
			Base64 []byte  `json:"data_base64"`
		}
		// Unmarshal would replace bytes that are not UTF-8.
		if !utf8.Valid(r.Body) || json.Unmarshal(r.Body, &event) != nil || event.ID == "" || (event.Data == nil) == (event.Base64 == nil) {
			return nil, "", formInvalid
		}
		if payload, id = event.Base64, cloudEventID(event.Source, event.ID); event.Data != nil {
			payload, as = []byte(*event.Data), formText
		}
	}
	if idHeader != "" {
		id = r.header(idHeader)
	}
	return payload, id, as
}

// cloudEventID joins the attributes that identify an event (CloudEvents 1.0 §3.1.1). A source is a URI reference and
// has no spaces; one that does is quoted, so that different pairs never give the same ID.
func cloudEventID(source, id string) string {
	if strings.ContainsAny(source, ` "`) {
		source = strconv.Quote(source)
	}
	return source + " " + id
}
