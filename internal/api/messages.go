package api

import (
	"cmp"
	"encoding/json"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/unwrap"
	"github.com/edigw/edigw/internal/store/journal"
)

// MessageDetail is everything that is stored under one deduplication key.
type MessageDetail struct {
	Partner   string    `json:"partner"`
	MessageID string    `json:"message_id"`
	Kind      string    `json:"kind" enum:"transport,interchange"`
	Epoch     int32     `json:"epoch"` // How many times the reference has been reused
	FirstAt   time.Time `json:"first_at"`
	LastAt    time.Time `json:"last_at"` // Accurate to the day
	PurgeOn   string    `json:"purge_on" format:"date"`
	// The reasons why the message cannot be purged
	KeptBy             []string       `json:"kept_by" enum:"open_drift,held_message,pending,dead"`
	Carried            []MessageRef   `json:"carried,omitempty"` // For a transport key, its interchanges
	Variants           []Variant      `json:"variants"`
	Receptions         []JournalEntry `json:"receptions"` // The deliveries, newest first
	ReceptionsOmitted  bool           `json:"receptions_omitted,omitempty"`
	Alerts             []AlertItem    `json:"alerts"`
	Documents          []DocumentItem `json:"documents"`
	DocumentsContinued string         `json:"documents_continued,omitempty"` // URL of the remaining documents

	// The functional acknowledgements for this message that are delivered separately from the response
	Sent []SentAcknowledgement `json:"sent_acknowledgements,omitempty"`
	// If this interchange is a partner's response, the acknowledgements that it refers to
	Answers []SentAcknowledgement `json:"answers,omitempty"`
}

// AuditSubjects returns the subjects under which the audit log records actions on the message.
func (m *MessageDetail) AuditSubjects() []string {
	subjects := []string{m.MessageID}
	for _, a := range m.Alerts[:min(len(m.Alerts), MaxFollowed)] {
		subjects = append(subjects, a.ID.String())
	}
	return subjects
}

// DisplayState returns the state of v to show to a user. Under a transport key, the state "accepted" only means that
// the payload was recorded under the key: its content may have been rejected.
func (m *MessageDetail) DisplayState(v Variant) string {
	if m.Kind == "transport" && v.State == "accepted" {
		return "recorded"
	}
	return v.State
}

// MessageRef identifies another message.
type MessageRef struct {
	Partner   string `json:"partner"`
	MessageID string `json:"message_id"`
	SHA256    string `json:"payload_sha256,omitempty" format:"sha256"`
	Self      string `json:"message"`
}

// Variant is one of the distinct payloads received under a deduplication key.
type Variant struct {
	Told gateway.Answer `json:"-"`

	// Absent if the key was imported without a digest
	SHA256          string        `json:"payload_sha256,omitempty" format:"sha256"`
	Content         string        `json:"content_sha256,omitempty" format:"sha256"`
	State           string        `json:"state" enum:"received,accepted,partly,rejected,dead,quarantined,refused,superseded,imported"`
	Current         bool          `json:"current"`
	Epoch           int32         `json:"epoch"`
	Answer          string        `json:"answer"` // The outcome reported to the partner
	Delivery        uuid.UUID     `json:"delivery_id"`
	Bytes           int64         `json:"bytes"`
	Raw             string        `json:"raw,omitempty"` // URL of the payload
	Alert           *uuid.UUID    `json:"alert_id,omitempty"`
	Messages        []MessageFate `json:"messages"`
	MessagesOmitted int           `json:"messages_omitted,omitempty"`
	// The background job that processes the pending messages
	Pending         *PendingWork           `json:"pending,omitempty"`
	Acknowledgement *StoredAcknowledgement `json:"acknowledgement,omitempty"` // Absent if it has been purged

	States MessageStates `json:"-"` // validation and processing of an interchange
}

// MessageFate is the state of one message in an interchange.
type MessageFate struct {
	SHA256   string `json:"message_sha256" format:"sha256"`
	State    string `json:"state" enum:"posted,absorbed,held,refused,dead,pending,discarded,undecided"`
	Attempts uint8  `json:"attempts,omitempty"`
	// Absent for an ordinary new document, and for a message that an earlier release processed
	Decision *DocumentDecision `json:"decision,omitempty"`
}

// DocumentDecision says by which rule the document in a message was posted, absorbed or held.
type DocumentDecision struct {
	Message  int            `json:"message"` // Position in the interchange, counted from 0
	Number   string         `json:"number"`
	Rule     string         `json:"rule"`               // Its name in docs/reference/outcomes.md
	Action   string         `json:"action"`             // Such as hold, absorb, post or supersede
	HeldBy   string         `json:"held_by,omitempty"`  // The rule that held it, also after an operator's decision
	Original *dedup.Earlier `json:"original,omitempty"` // The document that it repeats, changes or resembles
}

// StoredAcknowledgement is the stored response to a delivery.
type StoredAcknowledgement struct {
	Status      int16  `json:"status,omitempty"`
	ContentType string `json:"content_type,omitempty"`
	Receipt     string `json:"receipt,omitempty"` // The receipt as sent
	// The part of the receipt that applies to this interchange: an object, or for a transport ID a list of them
	Answer     json.RawMessage `json:"answer,omitempty"`
	Functional string          `json:"functional,omitempty"`
}

// Told returns the part of the receipt that concerns this interchange.
func (a *StoredAcknowledgement) Told() (told gateway.InterchangeReceipt) {
	if a != nil {
		_ = json.Unmarshal(a.Answer, &told) // fails for a transport key, whose part is a list
	}
	return told
}

// JournalEntryDetail is a journal entry with the response that the partner received.
type JournalEntryDetail struct {
	Delivery JournalEntry `json:"delivery"`
	// The acknowledgement, in the same format as in a payload variant. Present only if the acknowledgement is still
	// stored and the user has permission to view payloads
	Answer *StoredAcknowledgement `json:"acknowledgement,omitempty"`
	// The outcome of each part of an email, or of each file in a container such as a ZIP archive, at the time of the
	// delivery. Present only if the payload is still stored and the user has permission to view payloads
	Parts []unwrap.File `json:"parts,omitempty"`
}

// MessageEvents lists the events and notices about a message, oldest first.
type MessageEvents struct {
	Items   []MessageEvent `json:"items"`
	Omitted bool           `json:"omitted,omitempty"` // Whether later events were omitted
}

// MessageEvent identifies an event or notice about a message.
type MessageEvent struct {
	ID   uuid.UUID `json:"event_id"`
	Type string    `json:"type"`
	At   time.Time `json:"at"`
}

// MaxFollowed limits how many of a message's latest alerts, transport IDs and acknowledgements are each read with a
// query of their own.
const MaxFollowed = 10

// MessageStates are the current states of delivered content, which can differ from the outcome reported on arrival.
// Validation, processing and acknowledgement can each fail independently.
type MessageStates struct {
	Validation string `json:"validation" enum:"valid,partly,invalid,undecided,unverified"`
	Processing string `json:"processing" enum:"processed,partly,pending,held,decided,dead,superseded,none"`
	// `delivered` means only that no acknowledgement is queued or has failed
	Acknowledgement string `json:"acknowledgement" enum:"delivered,pending,failed"`
	Receipt         string `json:"receipt,omitempty" enum:"returned,delivered,pending,failed,unknown,none"`
	Functional      string `json:"functional_acknowledgement,omitempty" enum:"returned,delivered,pending,failed,not_sent,withdrawn,unknown,none"`
}

// CurrentState is the part of a journal entry that can change after the delivery.
type CurrentState struct {
	// The current validation, processing and acknowledgement states of the delivered content
	States MessageStates `json:"states,omitzero"`
	// The numbers of up to three documents received under the same deduplication key
	Numbers        []string `json:"document_numbers,omitempty"`
	NumbersOmitted bool     `json:"document_numbers_omitted,omitempty"`

	Diagnosed *Diagnosis `json:"diagnosis,omitempty"`

	Key            string `json:"-"` // the deduplication key; "" if there is none or it was purged
	FunctionalType string `json:"-"` // 997, CONTRL and so on; "" if there is none

	LatestAnswer uuid.UUID `json:"-"` // the ID of the latest stored response to the payload
	Messages     int       `json:"-"` // in the payload
	Absorbed     int       `json:"-"` // messages that were duplicates
	Held         int       `json:"-"` // messages that are held for review, or were refused in it
}

// DeliverySummary says what a delivery contained and what became of it.
type DeliverySummary struct {
	// The outcome of this delivery, whatever happened to later deliveries of the same payload. A `retry` repeats an
	// interchange, and a `duplicate` has known documents in a new interchange. `held` becomes `decided` after the review
	Result string     `json:"result" enum:"accepted,partly,duplicate,partly_duplicate,retry,held,decided,deferred,rejected,dead,unverified"`
	Count  int        `json:"document_count"`     // 0 if unknown
	Alert  *uuid.UUID `json:"alert_id,omitempty"` // The drift or suspected duplicate
	// The number of the document that was searched for, or else of the first
	Number   string `json:"number,omitempty"`
	Type     string `json:"message_type,omitempty"`
	Class    string `json:"class,omitempty" enum:"$classes"`
	TypeCode string `json:"type_code,omitempty"`
	Supplier string `json:"supplier_name,omitempty"` // The seller that the document names
	// The amount of `document` or, for a held delivery, of its only document
	Amount   model.Number `json:"amount,omitzero"`
	Currency string       `json:"currency,omitempty"`
	// The document that the delivery posted or repeated. If it has several, present only for one that was searched for
	Document *DocumentItem `json:"document,omitempty"`
}

// MessageStatus reports the three deliveries that follow a message. Each can fail on its own.
type MessageStatus struct {
	Receipt    StatusItem   `json:"receipt"`
	Functional StatusItem   `json:"functional_acknowledgement"`
	ERP        []StatusItem `json:"erp"`                 // One item per destination, or one that says why there is none
	Diagnosis  *Diagnosis   `json:"diagnosis,omitempty"` // Why the message is rejected or dead
}

// StatusItem is the state of one delivery.
type StatusItem struct {
	State       string     `json:"state" enum:"returned,delivered,pending,retrying,paused,failed,not_sent,withdrawn,unknown,none"`
	Type        string     `json:"type,omitempty"`    // MDN, 997, CONTRL and so on
	Channel     string     `json:"channel,omitempty"` // The transport or the name of the destination
	Explanation string     `json:"explanation,omitempty" amounts:"keep"`
	Failure     string     `json:"failure,omitempty" amounts:"omit"`
	Remedy      string     `json:"remedy,omitempty" amounts:"keep"`
	At          *time.Time `json:"delivered_at,omitempty"`

	MessageID string `json:"message_id,omitempty"` // Present if the acknowledgement can be sent now
	SHA256    string `json:"payload_sha256,omitempty" format:"sha256"`

	Subscription bool `json:"-"` // Channel names a subscription
}

// JournalEntry records one interchange of a delivery.
type JournalEntry struct {
	*journal.Delivery
	SHA256 string `json:"payload_sha256,omitempty" format:"sha256"`
	Self   string `json:"message,omitempty"` // URL of the message; absent if verification failed

	NextTry *time.Time `json:"next_try,omitempty"` // The time of the next attempt, if processing is pending
	CurrentState

	Summary *DeliverySummary `json:"summary,omitempty"` // Present if requested with with=summary

	NoAcknowledgement string `json:"-"` // why no valid functional acknowledgement exists

	Receipt gateway.InterchangeReceipt `json:"-" amounts:"omit"` // the stored response, unless the delivery was accepted
}

// TookMS returns the response time in milliseconds.
func (d JournalEntry) TookMS() float64 { return float64(d.Took/100) / 10 }

// AwaitsAcknowledgement reports whether d has a functional acknowledgement that was not sent and is still current.
func (d JournalEntry) AwaitsAcknowledgement() bool {
	return d.States.Functional == "not_sent" && d.States.Processing != "superseded"
}

// Content returns the deduplication key and digest of the entry's payload.
func (d JournalEntry) Content() (a dedup.Asked) {
	copy(a.SHA256[:], d.Delivery.SHA256)
	a.Ref = dedup.Ref{Partner: d.Partner, ID: cmp.Or(d.MessageID, d.TransportID, dedup.DigestKey(a.SHA256))}
	return a
}

// PendingWork is the background job that processes the pending messages of a payload.
type PendingWork struct {
	Since   time.Time `json:"since"`
	NextTry time.Time `json:"next_try"`
	// Whether a worker is running the job. If true, next_try is the time when the worker's lease expires
	Running  bool `json:"running"`
	Failures int  `json:"failures"`
	// The number of consecutive transient failures. These do not count as attempts
	Passing int    `json:"passing"`
	Failure string `json:"failure,omitempty"` // The latest error
}
