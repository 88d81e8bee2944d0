package api

import (
	"github.com/google/uuid"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/transport/source"
	"github.com/edigw/edigw/internal/transport/source/mailpreview"
)

// SourceSpec is the body that creates, updates or tests a source. It requires either partner or partners, and exactly
// one of kafka, rabbitmq, sftp and imap.
type SourceSpec struct {
	source.Spec `required:"false"`
	// Values of the secrets named `stored:NAME` in the settings, and of webhook headers (`header:` and the header name
	// in lower case). They are stored encrypted and never returned. An omitted secret keeps its value, unless the
	// address or TLS settings have changed.
	SecretValues map[string]string `json:"secret_values,omitempty"`
}

// SourcePause pauses a source.
type SourcePause struct {
	Reason string `json:"reason" required:"false"`
}

// MailAssignment assigns an email to one of its source's partners.
type MailAssignment struct {
	Partner string `json:"partner"`
}

// MailPreview shows the documents of an email, and the result of assigning it.
type MailPreview struct {
	// The partner with which the documents were compared. Without one, only the documents are listed.
	Partner   string                     `json:"partner,omitempty"`
	Documents []mailpreview.MailDocument `json:"documents"`
	// The number of further documents, which are invalid, have no mapping or exceed the limit of 100
	Unlisted int `json:"documents_unlisted,omitempty"`
	// The number of documents that would be posted at once. Duplicates, held and deferred documents do not count.
	Posts   int             `json:"posts"`
	Verdict gateway.Verdict `json:"verdict,omitempty"`
	// The first reasons why documents would be rejected
	Errors []string `json:"errors,omitempty"`
	// Whether a second person must approve the assignment
	NeedsApproval bool `json:"needs_approval"`
}

// AssignedMail is the result of an assignment.
type AssignedMail struct {
	// The email. If it has no resolution, it has a proposal, or its reason says why it still needs an operator.
	Record source.Rejected `json:"record"`
	// The delivery in the journal. It is absent if the email holds no structured document.
	Delivery *uuid.UUID `json:"delivery_id,omitempty"`
	// The number of documents that were posted. Duplicates and held documents do not count.
	Posted int `json:"posted"`
}

// RecordDismissal resolves a rejected record without receiving it.
type RecordDismissal struct {
	Reason string `json:"reason" minLength:"1" maxLength:"500"`
}
