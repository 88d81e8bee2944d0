package api

import (
	"cmp"
	"encoding/json"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/journal"
)

// TookMS returns the response time in milliseconds.
func (d JournalEntry) TookMS() float64 { return float64(d.Took/100) / 10 }

// Told returns the part of the receipt that concerns this interchange.
func (a *StoredAcknowledgement) Told() (told gateway.InterchangeReceipt) {
	if a != nil {
		_ = json.Unmarshal(a.Answer, &told) // that of a transport id is a list, and its receipt says the same
	}
	return told
}

// AwaitsAcknowledgement reports whether d has a functional acknowledgement that was not sent and is still current.
func (d JournalEntry) AwaitsAcknowledgement() bool {
	return d.States.Functional == "not_sent" && d.States.Processing != "superseded"
}

// MessageDetail is a key with all that is known under it.
type MessageDetail struct {
	Partner            string         `json:"partner"`
	MessageID          string         `json:"message_id"`
	Kind               string         `json:"kind"` // transport, interchange
	Epoch              int32          `json:"epoch"`
	FirstAt            time.Time      `json:"first_at"`
	LastAt             time.Time      `json:"last_at"` // to the day
	PurgeOn            string         `json:"purge_on"`
	KeptBy             []string       `json:"kept_by"`           // what forbids purging it
	Carried            []MessageRef   `json:"carried,omitempty"` // transport keys: the interchanges under it
	Variants           []Variant      `json:"variants"`
	Receptions         []JournalEntry `json:"receptions"` // the latest first
	ReceptionsOmitted  bool           `json:"receptions_omitted,omitempty"`
	Alerts             []AlertItem    `json:"alerts"`
	Documents          []DocumentItem `json:"documents"`
	DocumentsContinued string         `json:"documents_continued,omitempty"` // where the rest is

	Sent    []SentAcknowledgement `json:"sent_acknowledgements,omitempty"` // by another way than the response, the latest first
	Answers []SentAcknowledgement `json:"answers,omitempty"`               // those of ours that it says something of
}

// MessageRef names another message.
type MessageRef struct {
	Partner   string `json:"partner"`
	MessageID string `json:"message_id"`
	SHA256    string `json:"payload_sha256,omitempty"`
	Self      string `json:"message"`
}

// Variant is one digest seen under a key.
type Variant struct {
	Told gateway.Answer `json:"-"`

	SHA256          string                 `json:"payload_sha256,omitempty"` // absent: imported without one
	Content         string                 `json:"content_sha256,omitempty"`
	State           string                 `json:"state"`
	Current         bool                   `json:"current"`
	Epoch           int32                  `json:"epoch"`
	Answer          string                 `json:"answer"` // outcome that the partner was told
	Delivery        uuid.UUID              `json:"delivery_id"`
	Bytes           int64                  `json:"bytes"`
	Raw             string                 `json:"raw,omitempty"` // where the payload is read; absent where none was stored
	Alert           *uuid.UUID             `json:"alert_id,omitempty"`
	Messages        []MessageFate          `json:"messages"`
	MessagesOmitted int                    `json:"messages_omitted,omitempty"`
	Pending         *PendingWork           `json:"pending,omitempty"`
	Acknowledgement *StoredAcknowledgement `json:"acknowledgement,omitempty"` // absent where it is no longer kept

	States MessageStates `json:"-"` // of an interchange, but for its acknowledgement
}

// MessageFate is where one message of an interchange stands.
type MessageFate struct {
	SHA256   string `json:"message_sha256"`
	State    string `json:"state"`
	Attempts uint8  `json:"attempts,omitempty"`
}

// StoredAcknowledgement is what was answered, as it was stored.
type StoredAcknowledgement struct {
	Status      int16           `json:"status,omitempty"`
	ContentType string          `json:"content_type,omitempty"`
	Receipt     string          `json:"receipt,omitempty"` // the bytes as sent
	Answer      json.RawMessage `json:"answer,omitempty"`  // an interchange's part of the receipt
	Functional  string          `json:"functional,omitempty"`
}

// JournalEntryDetail is a line of the journal with what it was answered.
type JournalEntryDetail struct {
	Delivery JournalEntry           `json:"delivery"`
	Answer   *StoredAcknowledgement `json:"acknowledgement,omitempty"` // findings quote the payload: for who may see that
}

// MessageEvents are the events and notices about a key, the earliest first.
type MessageEvents struct {
	Items   []MessageEvent `json:"items"`
	Omitted bool           `json:"omitted,omitempty"` // there are later ones
}

type MessageEvent struct {
	ID   uuid.UUID `json:"event_id"`
	Type string    `json:"type"`
	At   time.Time `json:"at"`
}

// MaxFollowed bounds the alerts, transport ids and acknowledgements of a key that are each read
// by statements of their own: the latest.
const MaxFollowed = 10

// AuditSubjects are the names under which the audit log speaks of a key.
func (m *MessageDetail) AuditSubjects() []string {
	subjects := []string{m.MessageID}
	for _, a := range m.Alerts[:min(len(m.Alerts), MaxFollowed)] {
		subjects = append(subjects, a.ID.String())
	}
	return subjects
}

// MessageStates say where a content stands now, whatever was answered when it came. They are
// apart since each can go wrong alone: what is valid may be dead, what is processed unacknowledged.
type MessageStates struct {
	Validation      string `json:"validation"`
	Processing      string `json:"processing"`
	Acknowledgement string `json:"acknowledgement"` // "delivered" means only that none is queued or failed
	Receipt         string `json:"receipt,omitempty"`
	Functional      string `json:"functional_acknowledgement,omitempty"`
}

// CurrentState is what a line of the journal does not know itself.
type CurrentState struct {
	States         MessageStates `json:"states,omitzero"`
	Numbers        []string      `json:"document_numbers,omitempty"` // of documents under its key
	NumbersOmitted bool          `json:"document_numbers_omitted,omitempty"`

	Diagnosed *Diagnosis `json:"diagnosis,omitempty"`

	Key            string `json:"-"` // "" where it took none, or that is purged
	FunctionalType string `json:"-"` // 997, CONTRL and so on; "" if there is none
}

// Content names what a line is about.
func (d JournalEntry) Content() (a dedup.Asked) {
	copy(a.SHA256[:], d.Delivery.SHA256)
	a.Ref = dedup.Ref{Partner: d.Partner, ID: cmp.Or(d.MessageID, d.TransportID, dedup.DigestKey(a.SHA256))}
	return a
}

// MessageStatus reports the three deliveries that follow a message. Each can fail on its own.
type MessageStatus struct {
	Receipt    StatusItem   `json:"receipt"`
	Functional StatusItem   `json:"functional_acknowledgement"`
	ERP        []StatusItem `json:"erp"`                 // one item per destination, or one that says why there is none
	Diagnosis  *Diagnosis   `json:"diagnosis,omitempty"` // why the message is rejected or dead
}

// StatusItem is the state of one delivery.
type StatusItem struct {
	State       string     `json:"state"`
	Type        string     `json:"type,omitempty"`    // MDN, 997, CONTRL and so on
	Channel     string     `json:"channel,omitempty"` // the transport, or the name of the destination
	Explanation string     `json:"explanation,omitempty" amounts:"keep"`
	Failure     string     `json:"failure,omitempty" amounts:"omit"`
	Remedy      string     `json:"remedy,omitempty" amounts:"keep"`
	At          *time.Time `json:"delivered_at,omitempty"`

	// Set if POST /acknowledgements/send can send the functional acknowledgement now.
	MessageID string `json:"message_id,omitempty"`
	SHA256    string `json:"payload_sha256,omitempty"`

	Subscription bool `json:"-"` // Channel names a subscription
}

// JournalEntry is a line of the journal: an interchange of a delivery.
type JournalEntry struct {
	*journal.Delivery
	SHA256 string `json:"payload_sha256,omitempty"`
	Self   string `json:"message,omitempty"` // where to read more; "" of what failed verification

	NextTry *time.Time `json:"next_try,omitempty"` // of what is pending still
	CurrentState
}

// PendingWork is the work that pending messages of a payload wait for.
type PendingWork struct {
	Since    time.Time `json:"since"`
	NextTry  time.Time `json:"next_try"`
	Running  bool      `json:"running"` // a worker has it; the next try is the end of its lease
	Failures int       `json:"failures"`
	Passing  int       `json:"passing"`           // runs in a row that failed on what passes
	Failure  string    `json:"failure,omitempty"` // the last one
}
