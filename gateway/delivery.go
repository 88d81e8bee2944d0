package gateway

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/unwrap"
	"github.com/edigw/edigw/internal/inbound/recorded"
	"github.com/edigw/edigw/internal/protocol/header"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/partners"
)

// Delivery is one arrival of a message over a transport. A retry is another delivery of the same message. The
// transport creates a Delivery after authenticating the partner and decrypting, verifying and decompressing the
// payload.
type Delivery struct {
	Transport string            // http, as2, as4
	Partner   *partners.Partner // the authenticated partner
	// TransportID is the transport key (see dedup.TransportKey), or "" if the sender supplied no ID.
	TransportID string
	// FormerTransportIDs lists keys under which an earlier release may have stored this message, in order of
	// preference. Receive replaces TransportID with the first one that exists.
	FormerTransportIDs []string

	Payload  *edi.Payload
	Parts    []int64  // end offsets of the parts of a multipart payload; an interchange cannot span parts
	SHA256   [32]byte // digest of the payload; see dedup.PartsDigest
	MaxBody  int64    // payload size limit, also applied after undeclared gzip data is decompressed; 0 means the default
	Received time.Time
	// Queued is when the message reached the broker, mailbox or folder from which it was read, or zero if that is unknown.
	Queued time.Time
	// Modified is when its file was last written, if that may precede Queued.
	Modified time.Time
	Remote   string // client address, for the journal
	Filename string // informational; never used as a path
	Signer   string // label of the partner certificate that signed the message, if any
	// StoredAt is set if the request was refused and stored at that time, and has now been authenticated. Its documents get
	// that time of arrival, and a Rejection is not journalled again.
	StoredAt time.Time
	// PartNames has the file name of each part of the payload, or "" for a part without one. It is nil if Filename suffices.
	PartNames []string
	// AddAttachments is set if Payload omits parts of the message because they cannot hold a document. It changes the
	// Delivery to include them. Receive calls it if the other parts have no document either.
	AddAttachments func()
	// UnreadAttachments lists those omitted parts that a person could read as a document; see unwrap.UnreadAttachments.
	UnreadAttachments []unwrap.File
	// AS4 holds the identifiers of an AS4 message. They are stored with its documents, and an acknowledgement can repeat them.
	AS4 *header.Correlation
	// Charsets has the character set that the transport declares for each part of the payload, or "". If they agree, that
	// character set applies to X12, which has none of its own.
	Charsets []string

	// Expired is set if the message is too old to be accepted as new. Receive returns this error and stores nothing, unless
	// the same payload has arrived under TransportID before.
	Expired error

	// Fault is set if the request names a known partner but could not be verified or decoded. The delivery is then
	// refused and recorded in the journal, and no key is stored.
	Fault *Rejection
	// Diagnosis is the actual cause of Fault, which the response may conceal. It is stored in the journal.
	Diagnosis *journal.Diagnosis
	// Refusal returns the HTTP status that the transport sends for a Rejection, so that the status can be recorded in
	// the journal. If Refusal is nil, the status that the plain HTTP transport would send is recorded.
	Refusal func(*Rejection) int

	// Evidence proves who sent the delivery. It is stored with the payload and has the same retention period. If Fault
	// is set, build the evidence with AsRequest.
	Evidence []journal.Exhibit

	// Render encodes the response. It is called before the commit, so that the exact bytes are stored.
	Render func(*Receipt) (Rendered, error)
	// Signs indicates that Render is expensive and that Render caches its own result. Render is then called early with
	// the expected receipt, before a database connection is acquired.
	Signs bool
	// Binding identifies the properties of the request that the response depends on; the sender verifies the response
	// against them. For AS2 these are the MIC, its algorithm and the requested receipt options. For AS4 they are the
	// signature references. For both protocols the binding also includes the gateway's signing certificate. If a
	// stored response has a different binding, the same outcome is rendered again. A nil Binding means that the
	// response is valid for any request.
	Binding []byte

	// Elsewhere, if set, causes the response to be sent through the outbox, as is required for an asynchronous MDN.
	// Receive clears Elsewhere if the delivery has a Fault and the partner has exceeded its daily quarantine quota.
	Elsewhere *Elsewhere
	// UnsentReceipt is set if the sender asked for the response at a URL that is not allowed. It holds the scheme and host
	// of that URL, or "invalid" if no setting could allow it, and is stored in the journal.
	UnsentReceipt string
	// WithAcknowledgement specifies that functional acknowledgements are included in the response.
	WithAcknowledgement bool
	// ReplySource names the source whose reply destination receives the functional acknowledgements that would otherwise
	// be returned in the response. They are sent through the outbox.
	ReplySource string

	// Turn, if set, orders the delivery among others that are received concurrently.
	Turn *Turn

	// Recorded is set only by ReceiveRecorded.
	Recorded *recorded.Delivery
}

// Rendered is an encoded response. It is stored, and duplicates receive the same bytes.
type Rendered struct {
	Status      int
	ContentType string
	Fields      journal.Fields // other header fields
	Body        []byte
}

// Receipt is the committed result of one delivery.
type Receipt struct {
	Partner   string
	MessageID string // the transport key, or else the interchange key, or else "sha256:" followed by the payload digest
	SHA256    [32]byte
	Answer    Answer // the overall response, computed from the items by Overall
	Items     []Item

	// The remaining fields describe this delivery, for response headers, metrics and logs.
	Verdict  Verdict // Mixed if the interchanges have different verdicts
	Repeat   bool    // a stored response is being sent again
	Delivery uuid.UUID
	Rendered Rendered
	Keys     []string
	Rules    []string // the outcome table rules that applied
	AlertID  uuid.UUID
	Posted   int // documents posted
	// Unstored is set if a rejected part of the payload was not stored, because the partner's daily quarantine quota is
	// used up.
	Unstored bool

	Taken []Taken // the interchanges that got a positive response
	// Files has the outcome of each part of an email, and of each file in a container such as a ZIP archive.
	Files []unwrap.File
}

// Taken holds the key and payload digest of an interchange that was acknowledged positively.
type Taken struct {
	dedup.Ref
	SHA256 [32]byte
	// Content identifies its documents regardless of envelope, references and notation. It is zero for a duplicate or drift.
	Content [32]byte
}

// take adds an interchange to Taken if its response is positive.
func (r *Receipt) take(res *result) {
	if res.p == nil || res.key == nil || res.variant == nil || !res.item.Answer.positive() {
		return
	}
	r.Taken = append(r.Taken, Taken{dedup.Ref{Partner: res.key.Partner, ID: res.key.ID}, res.p.ic.PayloadSHA256, res.content()})
}

// content returns Taken.Content. A message without a mapped document counts by its bytes.
func (r *result) content() (digest [32]byte) {
	p := r.p
	if r.stored || !p.prepared || len(p.ic.Messages) == 0 || r.variant.State == dedup.Quarantined {
		return digest
	}
	if p.isUnparsed() {
		return p.ic.PayloadSHA256
	}
	if p.ic.Test {
		digest[0] = 1
	}
	var pair [64]byte
	for i := range p.ic.Messages {
		message := cmp.Or(p.ids.Content(i), p.ic.Messages[i].SHA256)
		copy(pair[:32], digest[:])
		copy(pair[32:], message[:])
		digest = sha256.Sum256(pair[:])
	}
	return digest
}

// Positive reports whether at least part of the delivery was acknowledged positively. The partner need not send that
// part again.
func (r *Receipt) Positive() bool { return r.Answer.positive() || len(r.Taken) > 0 }

// PartialNotice is the sentence that every transport adds to a negative response for a Partial delivery.
const PartialNotice = "Part of the payload was accepted; that part will not be processed twice if it is sent again."

// Partial reports whether some of the delivery was processed and some was not. A negative response
// must then say so, because the sender may otherwise assume that nothing took effect.
func (r *Receipt) Partial() bool {
	some, all := false, true
	for _, it := range r.Items {
		some = some || it.Answer.positive() || it.Answer == ToldDeadRefused && it.tookEffect()
		all = all && it.Answer.positive() && it.Answer != ToldPartly
	}
	return some && !all
}

// tookEffect reports whether a document that the item lists was posted, deduplicated or held.
func (it Item) tookEffect() bool {
	var ic InterchangeReceipt
	return json.Unmarshal(it.JSON, &ic) == nil && slices.ContainsFunc(ic.Documents, func(d DocumentReceipt) bool {
		return d.State == dedup.Posted.String() || d.State == dedup.Absorbed.String() || d.State == dedup.Held.String()
	})
}

// Outcome returns the outcome of the whole delivery. The result is "partly" if Partial reports true, and
// r.Answer.Told().Word otherwise. Thus "accepted" means that everything was processed, and "rejected" means that
// nothing was.
func (r *Receipt) Outcome() string {
	if r.Answer != ToldTryAgain && r.Partial() {
		return ToldPartly.Told().Word
	}
	return r.Answer.Told().Word
}

// status returns the HTTP status of the response to d: 200 instead of 201 for a duplicate, and 204 if the receipt is
// sent asynchronously.
func (r *Receipt) status(d *Delivery) int16 {
	switch {
	case r.Repeat && r.Rendered.Status == 201:
		return 200
	case d.Elsewhere != nil && r.Rendered.Status == 200:
		return 204
	}
	return int16(r.Rendered.Status)
}

// Mixed is the verdict of a delivery whose interchanges have different verdicts.
const Mixed Verdict = "mixed"

// Item is the part of a receipt that concerns one interchange. JSON is an encoded InterchangeReceipt; the response to
// a duplicate repeats it byte for byte.
type Item struct {
	Answer       Answer
	JSON         json.RawMessage
	Acknowledged bool // the partner also gets this result in a functional acknowledgement
}

// InterchangeReceipt is the result for one interchange.
type InterchangeReceipt struct {
	Syntax           string                     `json:"syntax,omitempty"`
	MessageID        string                     `json:"message_id,omitempty"`
	Verdict          Verdict                    `json:"verdict"`
	Outcome          string                     `json:"outcome"`
	Problem          string                     `json:"problem,omitempty"`
	Detail           string                     `json:"detail,omitempty"`
	PayloadSHA256    string                     `json:"payload_sha256,omitempty"`
	ContentSHA256    string                     `json:"content_sha256,omitempty"`
	Alert            string                     `json:"alert_id,omitempty"`
	Documents        []DocumentReceipt          `json:"documents,omitempty"`
	DocumentsOmitted int                        `json:"documents_omitted,omitempty"`
	DocumentsAt      string                     `json:"documents_at,omitempty"`
	Acknowledgement  *FunctionalAcknowledgement `json:"acknowledgement,omitempty"`
	Findings         []Finding                  `json:"findings,omitempty"`
	FindingsOmitted  int                        `json:"findings_omitted,omitempty"`
	ReplySource      string                     `json:"reply_source,omitempty"` // see Delivery.ReplySource; set while processing is deferred
}

// DocumentReceipt is the result for one document of an interchange.
type DocumentReceipt struct {
	Type     string     `json:"type"`
	Number   string     `json:"number"`
	Document *uuid.UUID `json:"document_id,omitempty"`
	State    string     `json:"state"` // posted, absorbed, held, refused, dead
}

// FunctionalAcknowledgement is a CONTRL, or a TA1 with a 997 or 999. Content that is not valid UTF-8 is returned in
// the Base64 field instead. Content and Base64 are both empty if the acknowledgement is sent through another channel.
type FunctionalAcknowledgement struct {
	Type    string `json:"type"`
	By      string `json:"by,omitempty"` // the acknowledge_by channel; empty if the acknowledgement is included in the response
	Content string `json:"content,omitempty"`
	Base64  []byte `json:"content_base64,omitempty"`
}

// Finding is an edi.Error in a receipt.
type Finding struct {
	Severity string        `json:"severity"`
	Code     string        `json:"code"`
	Standard string        `json:"standard,omitempty"`
	Message  string        `json:"message"`
	Location *edi.Location `json:"location,omitempty"`

	// MessageIndex and MessageReference identify the message that the finding is about. Both are zero if the finding
	// is about the envelope.
	MessageIndex     int    `json:"message_index,omitempty"`     // position in the interchange, starting at 1
	MessageReference string `json:"message_reference,omitempty"` // as sent, with the reference of the message's group as a prefix
}

// FindingOf converts a parse or validation error to a Finding.
func FindingOf(e *edi.Error) Finding {
	f := Finding{Severity: e.Severity.String(), Code: e.Code, Standard: e.Standard, Message: e.Text}
	if e.Location != (edi.Location{}) || e.Stray() {
		l := e.Location
		f.Location = &l
	}
	return f
}

// Refuses reports whether the finding is an error. An error causes its message or interchange to be rejected.
func (f Finding) Refuses() bool { return f.Severity == edi.SeverityError.String() }

// Rejection is an error that the sender must correct. Other errors are internal failures.
type Rejection struct {
	Answer Answer
	Reason string // stable code for metrics and the journal
	Detail string // explanation for the partner
}

// Error returns the reason and the detail.
func (r *Rejection) Error() string { return fmt.Sprintf("%s: %s", r.Reason, r.Detail) }

// ErrBusy means that the delivery timed out while waiting for another copy of the message to be processed. The
// transport asks the partner to retry (409 or 503).
var ErrBusy = errors.New("the first copy of this message is still being processed")
