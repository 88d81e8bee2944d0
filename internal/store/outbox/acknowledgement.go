package outbox

import (
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/edigw/edigw/internal/protocol/header"
)

// AcknowledgementDue is the type of an outbox row that holds a functional acknowledgement to be sent. Subscriptions
// cannot select this type.
const AcknowledgementDue = "acknowledgement.due"

// Targets of functional acknowledgements, one for each acknowledge_by setting.
const (
	AcknowledgementWebhook = "acknowledgement-webhook"
	AcknowledgementFolder  = "acknowledgement-folder"
	AcknowledgementAS2     = "acknowledgement-as2"
	AcknowledgementAS4     = "acknowledgement-as4"
)

// AcknowledgementSource is the target that sends acknowledgements and receipts to the reply destination of the source
// that the delivery came from. BySource is the By value of those replies; it is not an acknowledge_by setting.
const (
	AcknowledgementSource = "acknowledgement-source"
	BySource              = "source"
)

// ReceiptType is the type of a JSON receipt that is sent to a source.
const ReceiptType = "receipt"

// AcknowledgementTargets maps each acknowledge_by setting, and BySource, to its target.
var AcknowledgementTargets = map[string]string{"webhook": AcknowledgementWebhook, "folder": AcknowledgementFolder,
	"as2": AcknowledgementAS2, "as4": AcknowledgementAS4, BySource: AcknowledgementSource}

// AcknowledgementBody is the body of an AcknowledgementDue row.
type AcknowledgementBody struct {
	Type      string `json:"type"`      // CONTRL, TA1, 997 or 999; APERAK or 824
	Syntax    string `json:"syntax"`    // edifact or x12
	Reference string `json:"reference"` // control reference of the outgoing interchange
	MessageID string `json:"message_id"`
	Content   string `json:"content,omitempty"`
	Base64    []byte `json:"content_base64,omitempty"` // used if the content is not UTF-8
	Source    string `json:"source,omitempty"`         // name of the source, for AcknowledgementSource

	// The parts of the route that every attempt keeps. Carrier is empty unless a hub carries the acknowledgement.
	Carrier string       `json:"carrier,omitempty"`
	Names   header.Names `json:"names,omitzero"`

	Checks   []string `json:"checks,omitempty"`   // digests that the partner's receipt must return; see Awaited.Expect
	Refusals int      `json:"refusals,omitempty"` // number of ErrUnexplained results since sending began or was last restarted
}

// Bytes returns the content to send.
func (b *AcknowledgementBody) Bytes() []byte {
	if b.Base64 != nil {
		return b.Base64
	}
	return []byte(b.Content)
}

// Acknowledgement is the record of a functional acknowledgement, application advice or transport receipt that is
// delivered separately from the transport response.
type Acknowledgement struct {
	Partner    string     `json:"partner"`
	Event      uuid.UUID  `json:"event_id"`
	Month      time.Time  `json:"-"`
	Reference  string     `json:"reference"`
	Type       string     `json:"type"`
	By         string     `json:"by"`
	MessageID  string     `json:"message_id"`
	SHA256     [32]byte   `json:"-"`
	Created    time.Time  `json:"created_at"`
	State      State      `json:"-"`
	Attempts   int        `json:"attempts"`
	Failure    string     `json:"failure,omitempty"`
	Ended      *time.Time `json:"sent_at,omitempty"`
	AnsweredBy string     `json:"answered_by,omitempty"`
	Acceptance string     `json:"acceptance,omitempty"`
	AnswerID   string     `json:"answer_message_id,omitempty"`
	Answered   *time.Time `json:"answered_at,omitempty"`
	Answers    []Answer   `json:"answers,omitempty"` // the partner's responses, newest first; the fields above describe the newest

	Binding []byte `json:"-"` // for a transport receipt, identifies the request it answers
	First   bool   `json:"-"` // the key is known to have no earlier acknowledgement, so none is looked up

	Subjects []string `json:"-"` // the parts of the interchange that it answers, or nil if unknown; see QueueSupersede
	Names    []string `json:"-"` // the partner's functional groups that a 997 or 999 names
	Rejects  []string `json:"-"` // those among Names that it rejects, wholly or in part

	Group  string      `json:"group_reference,omitempty"`   // GS06 of the first group
	Number string      `json:"message_reference,omitempty"` // 0062 or ST02 of the first message
	Groups []SentGroup `json:"-"`                           // X12 only
}

// SentGroup is a functional group in an outgoing acknowledgement: an FA group with one transaction set for each
// acknowledged group, or the AG group of an 824.
type SentGroup struct {
	Reference string `json:"reference"` // GS06
	Form      string `json:"form"`      // 997, 999 or 824
	Sets      int    `json:"sets"`      // number of transaction sets, with ST02 counting from 0001
}

// QueueAcknowledgements queues the statement that records the acknowledgements. Their content is stored in the
// corresponding events.
func QueueAcknowledgements(b *pgx.Batch, list []Acknowledgement) {
	if len(list) == 0 {
		return
	}
	var partner, reference, typ, by, message, group, number []string
	var id pgtype.FlatArray[pgtype.UUID]
	var month pgtype.FlatArray[pgtype.Date]
	var digest, binding [][]byte
	var groups, subjects []any
	for _, a := range list {
		partner, reference, typ, by, message = append(partner, a.Partner), append(reference, a.Reference), append(typ, a.Type), append(by, a.By), append(message, a.MessageID)
		id, month = append(id, pgtype.UUID{Bytes: a.Event, Valid: true}), append(month, pgtype.Date{Time: a.Month, Valid: true})
		digest = append(digest, a.SHA256[:])
		group, number, binding = append(group, a.Group), append(number, a.Number), append(binding, a.Binding)
		groups = append(groups, nullIfEmpty(a.Groups))
		subjects = append(subjects, nullIfEmpty(a.Subjects))
	}
	b.Queue(`
		insert into functional_acknowledgement (partner_id, event_id, event_month, reference, type, by, message_id, payload_sha256, group_reference, message_reference, groups, binding, subjects)
		select unnest($1::text[]), unnest($2::uuid[]), unnest($3::date[]), unnest($4::text[]), unnest($5::text[]), unnest($6::text[]), unnest($7::text[]), unnest($8::bytea[]),
			unnest($9::text[]), unnest($10::text[]), unnest($11::jsonb[]), unnest($12::bytea[]), unnest($13::jsonb[])`,
		partner, id, month, reference, typ, by, message, digest, group, number, groups, binding, subjects)
}

// nullIfEmpty returns the value of a jsonb parameter that is NULL for an empty list.
func nullIfEmpty[T any](list []T) any {
	if len(list) == 0 {
		return nil
	}
	return list
}
